/**
 * Adds up the time in which a process could have answered. On a busy machine, every process that has any work looks starved, also one that
 * receives nothing. But that one keeps running or sleeping without an answer, which a starved one does not.
 */
export class Chances {
  totalMs = 0;
  private seenMs: number | null = null;

  /** See `Timeouts.usableMs`. */
  constructor(private readonly usableMs: () => number) {}

  /** Call this repeatedly while waiting. `counts`: whether the time since the last call does. */
  look(counts = true): void {
    const usableMs = this.usableMs();
    if (counts) this.totalMs += Math.max(0, usableMs - (this.seenMs ?? usableMs));
    this.seenMs = usableMs;
  }

  /** The process has answered. */
  reset(): void {
    this.totalMs = 0;
    this.seenMs = null;
  }
}
