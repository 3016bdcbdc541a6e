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
}

function capture(error: Error): void {
  const onUncaught = owners.get(error);
  if (onUncaught) {
    onUncaught();
  } else if (!process.emit("uncaughtException", error)) {
    // The error is the program's own, and has its usual effect.
    stopCapturing();
    process.nextTick(() => {
      throw error;
    });
  }
}

/** If nothing catches this error before the signal is aborted, only `onUncaught` is called. */
export function guard(error: object, onUncaught: () => void, until: AbortSignal): void {
  owners.set(error, onUncaught);
  if (!isCapturing) {
    try {
      // Unlike a listener, this comes before the program's listeners, which usually exit.
      process.setUncaughtExceptionCaptureCallback(capture);
      isCapturing = true;
    } catch {
      return; // the program has such a callback, or uses domains
    }
  }
  if (guarded.has(until)) return;
  guarded.add(until);
  onAbort(until, () =>
    setImmediate(() => {
      guarded.delete(until);
      if (guarded.size === 0) stopCapturing();
    }),
  );
}
