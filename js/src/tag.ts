// The script tag: /sdk/v1/gaia.js. It defines `Gaia`, and `gaia`, the app of the page's student.
//
// A tag without a pass that replaces one with `data-pass` signs the student out. After one with
// `data-pass-url`, that URL is asked again. The tag also works with `type="module"`, and before or
// after a hash router.
//
// When a tag with a new pass is added, the page's listeners stay registered.

import { addressAtLoad, keepPass, keptPass, takePass } from "./address.js";
import { type App, connect, type Options } from "./app.js";
import { Follower } from "./follower.js";
import type { H5PDispatcher } from "./h5p.js";
import { type PassSource, parsePass } from "./pass.js";

declare global {
  var Gaia: {
    connect: typeof connect;
    /** Makes `gaia` follow the student of a pass; by default that of the last tag, asked anew. */
    start(pass?: PassSource): void;
  };
  var gaia: App;
  var H5P: { externalDispatcher?: H5PDispatcher } | undefined;
}

const SERVED = /\/sdk\/v1\/gaia\.js([?#].*)?$/;
const BY_NAME = /\/gaia\.js([?#].*)?$/;

/** Null in a module. */
const first = document.currentScript as HTMLScriptElement | null;
/** The attributes of each tag when it was read. Some sites change a tag in place. */
const seen = new WeakMap<HTMLScriptElement, string>();
let last: Options = { url: "", pass: "" };
/** The tag that `last` has its pass from. */
let passTag: HTMLScriptElement | undefined;
/** Whether the tags leave the pass to the address. */
let isLaunched = true;
/** Whether the tab has kept the pass of this page. */
let wasKept = false;
/** The last tag's `data-pass-url`. */
let backend = "";
/** What `gaia` follows. */
let followed: PassSource = "";
/** Whether the backend has said since that nobody is signed in. */
let wasNobody = false;

const follower = new Follower(readTags, (pass) => {
  if (pass === keptPass()) keepPass("");
});

function start(pass: PassSource): void {
  [followed, wasNobody] = [pass, false];
  follower.start({ url: last.url, pass });
  followH5P();
}

function followH5P(): void {
  const dispatcher = globalThis.H5P?.externalDispatcher;
  if (dispatcher && follower.isStarted) follower.h5p(dispatcher);
}

function startFromAddress(earlier = ""): void {
  if (!isLaunched) return;
  const given = takePass(earlier);
  if (given !== undefined) keepPass(given);
  const pass = given ?? keptPass();
  if (pass !== undefined) start(pass);
  else if (wasKept) void follower.app.close(); // signed out on a later page
  wasKept = keptPass() !== undefined;
}

/** Returns the backend's answer; null if it says that nobody is signed in. */
async function fetchPass(address: string): Promise<string | null> {
  const response = await fetch(address, { cache: "no-store" });
  if (response.status === 401 || response.status === 403) return null;
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  const text = await response.text();
  return response.redirected && !parsePass(text) ? null : text;
}

function askingAt(address: string): () => Promise<string> {
  const source = async () => {
    const pass = await fetchPass(address);
    if (followed === source) {
      // What was recorded while nobody was signed in is not the work of whoever comes next.
      if (wasNobody && parsePass(pass) && parsePass(pass)?.holder !== follower.holder) {
        start(source);
        throw new Error("somebody has signed in since");
      }
      wasNobody = pass === null || (wasNobody && !parsePass(pass));
    }
    if (pass === null) throw new Error("nobody is signed in: 401, 403, or a page for signing in");
    return pass;
  };
  return source;
}

/** Somebody else may have signed in while the page was out of sight. */
async function askWhoIsThere(): Promise<void> {
  const [source, holder] = [followed, follower.holder];
  if (document.hidden || !backend || !holder || source !== last.pass) return;
  const pass = await fetchPass(backend).catch(() => "");
  const isOther = pass === null || (parsePass(pass)?.holder ?? holder) !== holder;
  if (isOther && followed === source) start(source);
}

function readTag(tag: HTMLScriptElement): void {
  const { url = tag.src.replace(SERVED, ""), pass, passUrl } = tag.dataset;
  const attributes = JSON.stringify([url, pass, passUrl]);
  if (seen.get(tag) === attributes) return;
  seen.set(tag, attributes);
  const given = passUrl ? askingAt(passUrl) : pass;
  if (given === undefined) {
    last.url ||= url;
    // Beside the tag with the pass, it says nothing. In its place, the student may have left.
    const replacesPass = passTag && (passTag === tag || !passTag.isConnected);
    if (!replacesPass || followed !== last.pass) return;
    if (!backend) last.pass = "";
    Gaia.start();
  } else {
    last = { url, pass: given };
    passTag = tag;
    backend = passUrl ?? "";
    isLaunched = false;
    Gaia.start();
  }
}

/** A new tag counts from the moment it is in the page: its script may take long to load. */
function readTags(): void {
  for (const each of Array.from(document.scripts)) {
    const isCopy = first?.src ? each.src === first.src : BY_NAME.test(each.src);
    if (isCopy || SERVED.test(each.src)) readTag(each);
  }
}

// The first copy of this script reads all later tags.
if (!globalThis.Gaia?.connect) {
  globalThis.gaia = follower.app;
  globalThis.Gaia = {
    connect,
    start(pass = last.pass) {
      keepPass("");
      start(pass);
    },
  };
  if (first) readTag(first);
  const look = () => {
    readTags();
    followH5P();
  };
  look();
  startFromAddress(addressAtLoad());
  document.addEventListener("DOMContentLoaded", look);
  // A tag or H5P may come at any time, with a script or a frame that loads.
  document.addEventListener("load", look, true);
  // A link to the open page loads nothing, though it may bring the next student's pass.
  addEventListener("hashchange", ({ newURL }) => {
    if (newURL?.includes("gaia_pass=")) startFromAddress(newURL);
  });
  // Back shows a page as it was left, though the tab may have another student by now.
  addEventListener("pageshow", ({ persisted }) => persisted && startFromAddress());
  document.addEventListener("visibilitychange", askWhoIsThere);
}
