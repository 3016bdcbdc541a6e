// The methods of a job throw, and a handler may catch that. But streams and timers call them too,
// and there an error would end the process with all its tasks.

import { setImmediate } from "node:timers";
import { onAbort } from "./waiting.js";

const owners = new WeakMap<object, () => void>();
const guarded = new Set<AbortSignal>();
let isCapturing = false;

function stopCapturing(): void {
  if (isCapturing) process.setUncaughtExceptionCaptureCallback(null);
  isCapturing = false;
  process.off("uncaughtException", onException).off("unhandledRejection", onRejection);
}

/** Gives an error of the program itself its usual effect. */
function crash(error: unknown): void {
  stopCapturing();
  process.nextTick(() => {
    throw error;
  });
}

function capture(error: Error): void {
  const onUncaught = owners.get(error);
  if (onUncaught) onUncaught();
  else if (!process.emit("uncaughtException", error)) crash(error);
}

function onException(error: Error): void {
  const onUncaught = owners.get(error);
  if (onUncaught) {
    onUncaught();
    return;
  }
  // This also removes the listener of `node:domain`, unless the program has one.
  process.off("uncaughtException", onException);
  if (process.listenerCount("uncaughtException") === 0) crash(error);
  else process.prependListener("uncaughtException", onException);
}

function onRejection(reason: unknown): void {
  const onUncaught = owners.get(reason as object);
  if (onUncaught) onUncaught();
  else if (process.listenerCount("unhandledRejection") === 1) throw reason;
}

function startCapturing(): void {
  stopCapturing();
  try {
    // Unlike a listener, this keeps the error from the program's listeners, which usually exit.
    process.setUncaughtExceptionCaptureCallback(capture);
    isCapturing = true;
  } catch {
    // The program has such a callback, or has loaded `node:domain`, as ts-node does.
    process.prependListener("uncaughtException", onException);
  }
  // Only without such a listener does a rejection become an uncaught exception.
  if (process.listenerCount("unhandledRejection") === 0) return;
  process.prependListener("unhandledRejection", onRejection);
}

/** If nothing catches this error before the signal is aborted, only `onUncaught` is called. */
export function guard(error: object, onUncaught: () => void, until: AbortSignal): void {
  owners.set(error, onUncaught);
  startCapturing();
  if (guarded.has(until)) return;
  guarded.add(until);
  onAbort(until, () =>
    setImmediate(() => {
      guarded.delete(until);
      if (guarded.size === 0) stopCapturing();
    }),
  );
}
