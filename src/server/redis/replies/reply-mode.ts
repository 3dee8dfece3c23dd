/** Whether a client receives replies, as set with CLIENT REPLY ON | OFF | SKIP. */

export class ReplyMode {
  private isOff = false;
  private skipsNext = false;
  private skipsCurrent = false;

  /** Whether the last request that was taken gets no reply. */
  get isSilent(): boolean {
    return this.isOff || this.skipsCurrent;
  }

  /** Call this when another request is taken. */
  next(): void {
    this.skipsCurrent = this.skipsNext;
    this.skipsNext = false;
  }

  turnOn(): void {
    this.isOff = false;
    this.skipsNext = false;
    this.skipsCurrent = false;
  }

  turnOff(): void {
    this.isOff = true;
  }

  /** Neither this request nor the next one gets a reply. */
  skipNext(): void {
    if (this.isOff) return;
    this.skipsCurrent = true;
    this.skipsNext = true;
  }
}
