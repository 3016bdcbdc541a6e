// Builds the SDK from src/.
//
//   node build.js             writes the two files that `gaia web` serves
//   node build.js --check     fails if they are not up to date
//   node build.js --package   writes dist/, for `npm pack`

import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { buildSync } from "esbuild";

const SERVED = "../gaia_grpc/web/sdk";

/**
 * @param {string} entry
 * @param {"iife" | "esm"} format
 */
function bundle(entry, format) {
  const { outputFiles } = buildSync({
    entryPoints: [entry],
    format,
    bundle: true,
    minify: true,
    // Schools keep their tablets for many years.
    target: ["chrome87", "firefox78", "safari14.1"],
    banner: { js: "/* GAIA's JavaScript SDK, Apache-2.0. Built from js/src by `make js`. */" },
    write: false,
  });
  return outputFiles.map((file) => file.text).join("");
}

const files = {
  "gaia.js": bundle("src/tag.ts", "iife"),
  "gaia.mjs": bundle("src/index.ts", "esm"),
};

if (process.argv.includes("--package")) {
  rmSync("dist", { recursive: true, force: true });
  execFileSync("tsc", ["--project", "tsconfig.package.json"], { stdio: "inherit" });
  writeFileSync("dist/gaia.js", files["gaia.js"]);
  copyFileSync("../LICENSE", "dist/LICENSE");
} else if (process.argv.includes("--check")) {
  for (const [name, text] of Object.entries(files)) {
    if (readFileSync(`${SERVED}/${name}`, "utf8") === text) continue;
    console.error(`gaia_grpc/web/sdk/${name} is not up to date: run \`make js\``);
    process.exitCode = 1;
  }
} else {
  mkdirSync(SERVED, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(`${SERVED}/${name}`, text);
}
