/** A progress line on stderr, if the command takes a while. */
const QUIET_MS = 1000;

export class Progress {
  private readonly startedMs = performance.now();
  private lineWrittenMs = this.startedMs;
  private shown = '';

  constructor(
    /** Null: show nothing. */
    private readonly stream: NodeJS.WriteStream | null,
    /** How often to write a line if the stream is not a terminal; by default never. */
    private readonly lineMs = Number.POSITIVE_INFINITY,
  ) {}

  get isOnTerminal(): boolean {
    return this.stream?.isTTY === true;
  }

  update(text: string): void {
    if (this.stream?.isTTY !== true) {
      this.writeLine(text);
      return;
    }
    const isEarly = performance.now() - this.startedMs < QUIET_MS;
    if (isEarly || text === this.shown) return;
    this.clear();
    this.stream.write(text);
    this.shown = text;
  }

  private writeLine(text: string): void {
    if (performance.now() - this.lineWrittenMs < this.lineMs) return;
    this.stream?.write(`${text}\n`);
    this.lineWrittenMs = performance.now();
  }

  /** Writes a line that stays. */
  warn(text: string): void {
    this.clear();
    this.stream?.write(`Warning: ${text}\n`);
  }

  /** Clears the progress line. */
  clear(): void {
    if (this.shown !== '') this.stream?.write('\r\u001b[K');
    this.shown = '';
  }
}
