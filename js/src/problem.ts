/** Why metrics do not arrive now. They are kept, and sent again. */
export class Problem extends Error {
  constructor(
    readonly reason: string,
    message: string,
    /** How long the server asks to wait. */
    readonly retryAfterMs = 0,
    /** Whether only another pass can help. */
    readonly needsPass = false,
  ) {
    super(message);
  }
}
