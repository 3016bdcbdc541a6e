// The script tag: /sdk/v1/gaia.js. It defines `Gaia`, and `gaia`, the app of the tag's student.

import { type App, connect } from "./app.js";
import type { H5PDispatcher } from "./h5p.js";
import type { PassSource } from "./pass.js";

declare global {
  var Gaia: { connect: typeof connect };
  var gaia: App;
  var H5P: { externalDispatcher?: H5PDispatcher } | undefined;
}

const IN_ADDRESS = /([#&?])gaia_pass=([^&]*)(&?)/;

const tag = document.currentScript as HTMLScriptElement | null;
const url = tag?.dataset.url ?? tag?.src.replace(/\/sdk\/v1\/gaia\.js([?#].*)?$/, "") ?? "";

/** Removes the pass from the address, so that it gets into no bookmark or shared link. */
function takePassFromAddress(): string | undefined {
  const found = IN_ADDRESS.exec(location.hash);
  if (!found) return undefined;
  const rest = location.hash.replace(IN_ADDRESS, found[3] ? "$1" : "");
  const address = new URL(location.href);
  address.hash = rest;
  history.replaceState(history.state, "", address);
  return new URLSearchParams(`pass=${found[2]}`).get("pass") ?? undefined;
}

function passOfTag(): PassSource | undefined {
  const { pass, passUrl } = tag?.dataset ?? {};
  if (!passUrl) return pass;
  return async () => {
    const response = await fetch(passUrl, { cache: "no-store" });
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    return response.text();
  };
}

let current: App | undefined;

function start(pass: PassSource): App {
  void current?.close();
  const app = connect({ url, pass });
  current = app;
  const followH5P = () => {
    const dispatcher = globalThis.H5P?.externalDispatcher;
    if (dispatcher) app.h5p(dispatcher);
  };
  followH5P();
  document.addEventListener("DOMContentLoaded", followH5P);
  // H5P may come at any time, with a script or a frame that loads.
  document.addEventListener("load", followH5P, true);
  return app;
}

function startFromAddress(): void {
  const pass = takePassFromAddress();
  if (pass !== undefined) start(pass);
}

// A second tag would count each H5P answer twice.
if (!globalThis.Gaia?.connect) {
  globalThis.Gaia = { connect };
  // Without a pass the page's calls must still work, and `gaia.problem` says what is missing.
  Object.defineProperty(globalThis, "gaia", {
    configurable: true,
    get: () => current ?? start(""),
    set: (value) => Object.defineProperty(globalThis, "gaia", { value, writable: true }),
  });
  const pass = passOfTag();
  if (pass === undefined) {
    startFromAddress();
    // A link to the open page loads nothing, though it may bring the next student's pass.
    addEventListener("hashchange", startFromAddress);
  } else {
    start(pass);
  }
}
