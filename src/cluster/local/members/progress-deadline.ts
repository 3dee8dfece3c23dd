/** A time limit for work that may take long as long as it advances: it counts only the time without progress. */
export class ProgressDeadline {
  private readonly reached = new Map<string, number>();
  /** Where each log ended when it was first seen. */
  private readonly firstEnds = new Map<string, number>();
  private deadline: number;

  constructor(
    readonly timeoutMs: number,
    private readonly nowMs: () => number = () => performance.now(),
  ) {
    this.deadline = nowMs() + timeoutMs;
  }

  get isOver(): boolean {
    return this.nowMs() >= this.deadline;
  }

  /**
   * `part` has a log up to `index`, of one that ends at `end` and grows. Only coming closer counts: a node that merely keeps pace
   * with the clients would extend the time for ever, whatever else the work waits for.
   */
  approach(part: string, index: number, end: number): void {
    const firstEnd = this.firstEnds.get(part) ?? end;
    this.firstEnds.set(part, firstEnd);
    this.advance(part, Math.min(index, firstEnd));
    this.advance(`${part} closeness`, 1 / (1 + Math.max(end - index, 0)));
  }

  /** `part` has come as far as `amount`. Only a new best extends the time. */
  advance(part: string, amount: number): void {
    if (amount <= (this.reached.get(part) ?? 0)) return;
    this.reached.set(part, amount);
    this.deadline = this.nowMs() + this.timeoutMs;
  }
}
