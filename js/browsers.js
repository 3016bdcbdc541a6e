// Fails if a page uses what its oldest browsers lack, according to MDN's browser-compat-data.
//
// It compares names, not types. So it finds `.findLast(`, but not a new option of an old function.

import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { transformSync } from "esbuild";

/** @typedef {import("@mdn/browser-compat-data").Identifier} Feature */
/** @typedef {Partial<Record<import("@mdn/browser-compat-data").BrowserName, string>>} Versions */

/** @type {import("@mdn/browser-compat-data").CompatData} */
const data = createRequire(import.meta.url)("@mdn/browser-compat-data");
const STATIC = new URL("../gaia_grpc/web/static/", import.meta.url);

/** `allowed` lists what is found, but does not stop the page in an old browser. */
const PAGES = [
  {
    file: "index.html",
    catalogues: "strings",
    allowed: [
      // Used only where the browser has them.
      ".moveBefore( Symbol.dispose navigator.userActivation navigator.wakeLock",
      ".vibrate( navigator.vibrate .showNotification( .requestPermission(",
      "Notification.permission Notification.requestPermission",
      // Our own methods.
      ".subscribe( .silent( .bytes(",
      // Refinements of the layout.
      ":has @container container-type @page print-color-adjust",
      "box-decoration-break hyphens resize text-wrap",
    ],
  },
  {
    file: "join/index.html",
    catalogues: "join/words",
    allowed: [
      // Used only where the browser has it.
      ".moveBefore(",
      // Our own methods.
      ".use( .notify( .transport( .watch( .take( .forget( .storage( .fetch( .show( .move( .hide(",
      // Spacing, which needs iOS 14.5.
      ":is inset margin-block padding-block padding-inline",
      // Refinements of the layout.
      ":has :focus-visible accent-color box-decoration-break color-scheme resize",
      "scroll-padding-block tab-size text-wrap",
    ],
  },
];

/** @param {string} path */
const read = (path) => readFileSync(new URL(path, STATIC), "utf8");

/** @param {Feature | undefined} parent @returns {[string, Feature][]} */
const membersOf = (parent) =>
  /** @type {[string, Feature][]} */ (Object.entries(parent ?? {})).filter(
    ([name]) => name !== "__compat",
  );

/** @param {Feature} feature @param {Versions} versions */
function isSupported(feature, versions) {
  return Object.entries(versions).every(([browser, version]) => {
    /** @param {string | false | undefined} since */
    const isReached = (since) =>
      since && since.replace("≤", "").localeCompare(version, "en", { numeric: true }) <= 0;
    const support = feature.__compat?.support[/** @type {keyof Versions} */ (browser)];
    return [support ?? []]
      .flat()
      .filter((each) => !each.flags && !each.prefix && !each.alternative_name)
      .some((each) => isReached(each.version_added) && !isReached(each.version_removed));
  });
}

/** Returns the features by their spelling in scripts: `Name`, `Name.member`, `.method(`. */
function indexScriptFeatures() {
  /** @type {Map<string, Feature[]>} */
  const index = new Map();
  /** @param {string} spelling @param {Feature} feature */
  const add = (spelling, feature) => index.set(spelling, [...(index.get(spelling) ?? []), feature]);
  const { builtins } = data.javascript;
  const { Intl: intl } = builtins ?? {};
  for (const [owner, feature] of [builtins, intl, data.api].flatMap(membersOf)) {
    add(owner, feature);
    for (const [key, member] of membersOf(feature)) {
      const name = key.replace(/_static$/, "");
      add(`${owner}.${name}`, member);
      // Minified methods look like the units of CSS, and like the channels of its colors.
      if (owner !== "CSS" && name.length > 1) add(`.${name}(`, member);
      if (owner === "Window") add(name, member);
      if (/^(Window|Document|Navigator|Crypto)$/.test(owner))
        add(`${owner.toLowerCase()}.${name}`, member);
    }
  }
  return index;
}

const SCRIPT_FEATURES = indexScriptFeatures();
const SPELLINGS = [
  /\.\w+\(/g,
  /(?<![.\w])\w+\.\w+/g,
  /(?<![.\w])\w+(?=\()|(?<=new |instanceof )\w+/g,
];

/** @param {string} script @param {Versions} versions */
function findInScript(script, versions) {
  const { code } = transformSync(script, { minify: true });
  const found = SPELLINGS.flatMap((pattern) => code.match(pattern) ?? []).filter((spelling) =>
    SCRIPT_FEATURES.get(spelling)?.every((feature) => !isSupported(feature, versions)),
  );
  // Safari has lookbehind since 16.4, and esbuild can't rewrite it.
  return [...found, ...(code.match(/\(\?<[=!]/g) ?? [])];
}

/** @param {string} style @param {Versions} versions */
function findInStyle(style, versions) {
  const { code } = transformSync(style, { loader: "css", minifyWhitespace: true });
  const { properties, selectors, types, "at-rules": rules } = data.css;
  const { color } = types ?? {};
  /** @type {[RegExp, Feature | undefined][]} */
  const kinds = [
    [/(?<=[{;])([a-z-]+)(?=:)/g, properties],
    [/:([a-z-]+)(?=[^;{}]*\{)/g, selectors],
    [/@([a-z-]+)/g, rules],
    [/([a-z-]+)\(/g, types],
    [/([a-z-]+)\(/g, color],
  ];
  return kinds.flatMap(([pattern, features]) =>
    [...code.matchAll(pattern)].flatMap(([spelling, name = ""]) => {
      const feature = features?.[name];
      return feature && !isSupported(feature, versions) ? [spelling] : [];
    }),
  );
}

for (const { file, catalogues, allowed } of PAGES) {
  const html = read(file);
  // The versions that the page names when it can't start.
  const [stated, safari_ios, chrome, firefox] =
    /Safari \(iOS ([\d.]+)\), Chrome (\d+), Firefox (\d+)/.exec(html) ?? [];
  if (!safari_ios || !chrome || !firefox) throw new Error(`${file} names no browser versions`);
  const linked = html.match(/(?<="\/static\/)[^"]+\.(js|css)(?=")/g) ?? [];
  const words = readdirSync(new URL(catalogues, STATIC)).map((name) => `${catalogues}/${name}`);
  for (const path of [...linked, ...words]) {
    const find = path.endsWith(".css") ? findInStyle : findInScript;
    for (const spelling of new Set(find(read(path), { safari_ios, chrome, firefox }))) {
      if (allowed.some((line) => line.split(" ").includes(spelling))) continue;
      console.error(`${path} uses ${spelling}, which is missing in one of ${stated}`);
      process.exitCode = 1;
    }
  }
}
