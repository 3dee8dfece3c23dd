/** The copy of all keys that a client is reading; see `BACKUP`. */
import type { KeyCopy } from '../../../replica/key-copy.js';

export class HeldCopy {
  private held: KeyCopy | null = null;
  private isClosed = false;

  get copy(): KeyCopy | null {
    return this.held;
  }

  /** Replaces an earlier copy. */
  hold(copy: KeyCopy): void {
    this.end();
    if (this.isClosed) copy.end();
    else this.held = copy;
  }

  end(): void {
    this.held?.end();
    this.held = null;
  }

  /** The connection has ended. A copy that is still being opened is ended at once. */
  close(): void {
    this.isClosed = true;
    this.end();
  }
}
