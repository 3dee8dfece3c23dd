/** Joins small pieces of output that are ready together, since a system call for each would take longer than producing it. */
import type { CommandContext } from './command-context.js';

const GATHERED_LENGTH_MAX = 64 * 1024;

type Output = Pick<CommandContext, 'write' | 'writeMessage'>;

/** Call `release` before waiting for anything. */
export class GatheredOutput implements Output {
  private readonly chunks: (string | Uint8Array)[] = [];
  private length = 0;

  /** `isMoreReady`: another piece follows without any waiting. */
  constructor(
    private readonly output: Output,
    private readonly isMoreReady: () => boolean = () => true,
  ) {}

  write(chunk: string | Uint8Array): void {
    if (this.isMoreReady() && this.length + chunk.length < GATHERED_LENGTH_MAX) {
      this.chunks.push(chunk);
      this.length += chunk.length;
      return;
    }
    this.release();
    this.output.write(chunk);
  }

  writeMessage(text: string): void {
    this.release();
    this.output.writeMessage(text);
  }

  release(): void {
    const chunks = this.chunks.splice(0);
    this.length = 0;
    if (chunks.length === 0) return;
    const isText = chunks.every((chunk) => typeof chunk === 'string');
    this.output.write(isText ? chunks.join('') : Buffer.concat(chunks.map((chunk) => Buffer.from(chunk))));
  }
}
