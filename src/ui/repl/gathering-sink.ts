/** Joins the answers of a script that are ready together, since a system call for each would take longer than its command. */
import type { Sink } from './session/run.js';

const GATHERED_BYTES_MAX = 64 * 1024;

export class GatheringSink implements Sink {
  private readonly chunks: Uint8Array[] = [];
  private bytes = 0;

  /** `isMoreReady`: another answer follows without any waiting. */
  constructor(
    private readonly sink: Sink,
    private readonly isMoreReady: () => boolean,
  ) {}

  write(chunk: string | Uint8Array): void {
    const isHeld = this.isMoreReady() && this.bytes + chunk.length < GATHERED_BYTES_MAX;
    if (isHeld) {
      this.chunks.push(typeof chunk === 'string' ? Buffer.from(chunk) : chunk);
      this.bytes += chunk.length;
      return;
    }
    this.release();
    this.sink.write(chunk);
  }

  writeMessage(text: string): void {
    this.release();
    this.sink.writeMessage(text);
  }

  release(): void {
    if (this.chunks.length > 0) this.sink.write(Buffer.concat(this.chunks.splice(0)));
    this.bytes = 0;
  }
}
