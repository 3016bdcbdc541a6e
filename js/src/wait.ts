/** Returns the result of `promise`, or undefined if it takes longer than `limitMs`. */
export function within<Result>(limitMs: number, promise: Promise<Result>) {
  return new Promise<Result | undefined>((resolve, reject) => {
    // A timer with a longer time would end at once.
    const timer = setTimeout(() => resolve(undefined), Math.min(limitMs, 2 ** 31 - 1));
    promise.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
