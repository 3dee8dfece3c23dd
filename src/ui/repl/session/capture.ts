/** Collects output in memory. */
import { visible } from '../../../base/text/printable.js';
import type { Sink } from './run.js';

export class Capture implements Sink {
  private readonly chunks: Uint8Array[] = [];

  write(chunk: string | Uint8Array): void {
    this.chunks.push(Buffer.from(chunk));
  }

  writeMessage(text: string): void {
    this.write(text);
  }

  /** Bytes that are not UTF-8 become replacement characters, and terminal control sequences are escaped. */
  get text(): string {
    return visible(Buffer.concat(this.chunks).toString('utf8'));
  }
}
