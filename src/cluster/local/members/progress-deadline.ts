/** A time limit for work that may take long as long as it advances: it counts only the time without progress. */
export class ProgressDeadline {
  private readonly reached = new Map<string, number>();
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

  /** `part` has come as far as `amount`. Only a new best extends the time. */
  advance(part: string, amount: number): void {
    if (amount <= (this.reached.get(part) ?? 0)) return;
    this.reached.set(part, amount);
    this.deadline = this.nowMs() + this.timeoutMs;
  }
}
