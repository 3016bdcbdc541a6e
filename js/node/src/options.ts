/** Throws for an option that the call does not know. One that is `undefined` asks for nothing. */
export function checkOptions(call: string, options: unknown, known: readonly string[]): void {
  const given = options ?? {};
  const takes = `it takes ${known.join(", ")}`;
  // A bare AbortSignal has no keys, and would pass for no options.
  if (typeof given !== "object" || given instanceof AbortSignal)
    throw new TypeError(`${call} needs an object of options; ${takes}`);
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined || known.includes(name)) continue;
    throw new TypeError(`${call} has no option ${JSON.stringify(name)}; ${takes}`);
  }
}
