/** The errors of work that was interrupted. */

/** Whether work ended because its signal was aborted, by conclave or within Node. */
export function isAbort(error: unknown): boolean {
  return error instanceof Error && error.name === 'AbortError';
}

/** A command was stopped by Ctrl-C and has cleaned up. */
export class InterruptedError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'InterruptedError';
  }
}
