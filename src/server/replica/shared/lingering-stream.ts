/** A stream that is open while it is used, and a little longer: a client that was just served usually waits again. */
import type { Host } from '../contract/host.js';
import type { Stream } from '../contract/stream.js';

const LINGER_MS = 2000;

export class LingeringStream {
  private stream: Stream | null = null;
  private users = 0;
  private cancelClosing: (() => void) | null = null;

  constructor(
    private readonly host: Pick<Host, 'after'>,
    private readonly open: () => Stream,
  ) {}

  /** Call the returned function once, when the stream is no longer needed. */
  use(): () => void {
    this.users += 1;
    this.cancelClosing?.();
    this.cancelClosing = null;
    this.stream ??= this.open();
    return () => {
      this.users -= 1;
      if (this.users === 0) this.cancelClosing = this.host.after(LINGER_MS, () => this.close());
    };
  }

  private close(): void {
    this.stream?.close();
    this.stream = null;
  }
}
