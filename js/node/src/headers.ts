// The headers of a task, which carry the OpenTelemetry context if the program uses that.
//
// Every copy of @opentelemetry/api 1.x shares its state through one global. Using that needs no
// dependency, and also works in a bundle.

const MAX_HEADERS = 8;
const MAX_CHARACTERS = 512;
const PLAIN_ID = /^[\w.:-]{1,128}$/;

export type TaskHeaders = Readonly<Record<string, string>>;

interface Tracing {
  context?: { active(): unknown; with<T>(context: unknown, run: () => T): T };
  propagation?: {
    inject(context: unknown, carrier: object, setter: object): void;
    extract(context: unknown, carrier: object, getter: object): unknown;
  };
}

const tracing = (): Tracing => Reflect.get(globalThis, Symbol.for("opentelemetry.js.api.1")) ?? {};

/** Adds what fits of the trace context: large baggage must not make a call fail. */
export function withTraceContext(given: TaskHeaders = {}) {
  const isPlain = Object.prototype.toString.call(given) === "[object Object]"; // and not a Map
  if (!isPlain || Object.values(given).some((value) => typeof value !== "string"))
    throw new TypeError("headers must be an object of strings");
  const headers = new Map(Object.entries(given));
  const set = (_: object, key: string, value: string) => {
    const fits = headers.size < MAX_HEADERS && value.length <= MAX_CHARACTERS;
    if (fits && PLAIN_ID.test(key) && !headers.has(key)) headers.set(key, value);
  };
  const { context, propagation } = tracing();
  if (context) propagation?.inject(context.active(), {}, { set });
  return Array.from(headers, ([key, value]) => ({ key, value }));
}

/** Runs a handler in the caller's context. */
export function inTraceContext<T>(headers: TaskHeaders, run: () => T): T {
  const { context, propagation } = tracing();
  if (!context || !propagation) return run();
  const getter = { get: (_: object, key: string) => headers[key], keys: Object.keys };
  return context.with(propagation.extract(context.active(), headers, getter), run);
}
