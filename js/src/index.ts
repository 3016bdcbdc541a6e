// The module: /sdk/v1/gaia.mjs, and the npm package.

export { type App, type CloseOptions, connect, type Options } from "./app.js";
export type { H5PDispatcher } from "./h5p.js";
export type { Counters } from "./outbox.js";
export type { PassSource } from "./pass.js";
export type { ProblemListener } from "./problem.js";
export type { WrittenAnswer } from "./written.js";
