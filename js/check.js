// Checks every JavaScript and TypeScript file of the repository, so a new one needs no entry.
//
//   npm run lint     checks syntax, format, lint and types
//   npm run format   formats, and makes the linter's safe fixes

import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import vm from "node:vm";

const HERE = dirname(fileURLToPath(import.meta.url));
const ROOT = dirname(HERE);
const NOT_SOURCE = /^(\..*|__pycache__|node_modules|build|dist|gen|htmlcov)$/;
const VENDORED_OR_BUILT = /^gaia_grpc\/web\/(static\/vendor\/|sdk\/|static\/\w+\.bundle\.js$)/;
/** Their types need generated code. The build of js/node and its tests check them. */
const NODE_PACKAGE = /^(js\/node|examples\/node-package)\//;
/** Biome checks the JSON and CSS of these folders too. */
const WHOLE_FOLDERS = ["js"];

/**
 * Returns the scripts below a folder. All paths here start at the root.
 * @param {string} folder
 * @returns {string[]}
 */
function findScripts(folder) {
  if (existsSync(join(ROOT, folder, "pyvenv.cfg"))) return [];
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return NOT_SOURCE.test(entry.name) ? [] : findScripts(path);
    return /\.[cm]?[jt]s$/.test(path) ? [path] : [];
  });
}

/** Returns the old files, each with whether it is linted. */
function readOldFiles() {
  const lines = readFileSync(join(HERE, "old-files.txt"), "utf8").match(/^[^#\s].*/gm) ?? [];
  return new Map(lines.map((line) => [line.replace(/ lint$/, ""), line.endsWith(" lint")]));
}

/** @param {string} message */
function fail(message) {
  console.error(message);
  process.exitCode = 1;
}

/** @param {string} path */
function parse(path) {
  const input = readFileSync(join(ROOT, path), "utf8");
  try {
    // The parser of Chromium, which unlike esbuild's also reads regular expressions.
    new vm.SourceTextModule(input);
  } catch (error) {
    // Only this slower way tells the line.
    const done = spawnSync(process.execPath, ["--check", "--input-type=module"], { input });
    const place = `${done.stderr}`.split("\n\n")[0]?.replace("[stdin]", path);
    fail(`${place}\n${path} does not parse: ${error}`);
  }
}

/**
 * @param {string[]} command
 * @param {string[]} paths
 */
function biome(command, paths) {
  const options = ["--colors=off", "--error-on-warnings", "--config-path=."];
  const named = paths.map((path) => relative(HERE, join(ROOT, path)) || ".");
  const done = spawnSync("biome", [...command, ...options, ...named], {
    cwd: HERE,
    stdio: "inherit",
  });
  if (done.status !== 0) fail(`biome ${command[0]} failed ${done.error ?? ""}`);
}

/**
 * @param {string} config
 * @param {string[]} paths
 */
function checkTypes(config, paths) {
  // tsc takes either a configuration or files as arguments.
  const folder = mkdtempSync(join(tmpdir(), "gaia-tsc-"));
  const project = join(folder, "tsconfig.json");
  const files = paths.map((path) => join(ROOT, path));
  writeFileSync(project, JSON.stringify({ extends: join(HERE, config), files, include: [] }));
  const done = spawnSync("tsc", ["--pretty", "false", "--project", project], {
    cwd: ROOT,
    encoding: "utf8",
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  rmSync(folder, { recursive: true });
  if (done.status === 0) return;
  // A message goes on in indented lines.
  const messages = done.stdout?.match(/^\S.*(\n .*)*/gm) ?? [];
  if (messages.length === 0 || done.signal) fail(`tsc failed: ${done.error ?? done.stderr}`);
  // tsc also reports on the old files that a new one imports, and has no option against that.
  for (const message of messages) {
    const path = relative(ROOT, resolve(ROOT, message.split(/\(\d+,\d+\): /)[0] ?? ""));
    if (!isExempt(path)) fail(message);
  }
}

const old = readOldFiles();
/** @param {string} path */
const isExempt = (path) => old.has(path) || VENDORED_OR_BUILT.test(path);
const scripts = findScripts("");
const checked = scripts.filter((path) => !isExempt(path));

if (process.argv.includes("--format")) {
  biome(["check", "--write"], [...WHOLE_FOLDERS, ...checked]);
} else {
  for (const path of old.keys()) {
    if (!scripts.includes(path)) fail(`js/old-files.txt names ${path}, which does not exist`);
  }
  for (const path of scripts) if (path.endsWith("js")) parse(path);
  // The other tools would only repeat these errors.
  if (process.exitCode) process.exit();
  biome(["ci"], [...WHOLE_FOLDERS, ...checked]);
  const linted = scripts.filter((path) => old.get(path));
  if (linted.length > 0) biome(["lint"], linted);
  const sdk = checked.filter((path) => path.startsWith("js/src/"));
  const pages = checked.filter((path) => path.startsWith("gaia_grpc/"));
  const others = checked.filter(
    (path) => !sdk.includes(path) && !pages.includes(path) && !NODE_PACKAGE.test(path),
  );
  checkTypes("tsconfig.json", sdk);
  // The script tag declares the globals that a page may use.
  checkTypes("tsconfig.pages.json", [...pages, "js/src/tag.ts"]);
  checkTypes("tsconfig.node.json", others);
}
