/** A value that costs etcd too much to read it with every status. */
export class SeldomRead<Value> {
  /** Null while it is unknown. */
  value: Value | null = null;
  private readMs = Number.NEGATIVE_INFINITY;
  private reading: Promise<void> | null = null;

  constructor(
    private readonly read: () => Promise<Value | null>,
    private readonly nowMs: () => number,
  ) {}

  async refresh(ageMsMax: number): Promise<void> {
    if (this.nowMs() - this.readMs < ageMsMax) return;
    this.reading ??= this.read().then((value) => {
      this.value = value;
      this.readMs = this.nowMs();
      this.reading = null;
    });
    await this.reading;
  }
}
