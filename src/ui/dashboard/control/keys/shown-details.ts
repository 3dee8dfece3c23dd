/** Keeps the details of the keys on the screen up to date, and of no others. */
import { errorMessage } from '../../../../base/errors/user-error.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Send } from '../../../../cluster/api/collection-pages.js';
import { type KeyDetails, readDetails } from '../../model/keys/key-details.js';
import { repeat } from './repeat.js';

export class ShownDetails {
  readonly known = new Map<BinaryString, KeyDetails>();
  /** Why the details of some key could not be read; null if all could. */
  failure: string | null = null;
  private keys: readonly BinaryString[] = [];
  private isFrozen = false;
  private isReading = false;
  private polling: AbortController | null = null;

  constructor(
    private readonly send: Send,
    private readonly onChange: () => void,
  ) {}

  /** An empty list ends the polling. While frozen, only details that are missing are read. */
  follow(keys: readonly BinaryString[], isFrozen: boolean): void {
    this.isFrozen = isFrozen;
    if (keys.length === this.keys.length && keys.every((key, at) => key === this.keys[at])) return;
    this.keys = keys;
    if (keys.length > 0) for (const key of this.known.keys()) if (!keys.includes(key)) this.known.delete(key);
    if (!this.isReading) this.restart();
  }

  private restart(): void {
    this.polling?.abort();
    this.polling = new AbortController();
    if (this.keys.length > 0) void repeat(() => this.read(), this.polling.signal);
  }

  /** One reading at a time, so that screens that the user scrolls past cost nothing. */
  private async read(): Promise<boolean> {
    const { keys } = this;
    let failure: string | null = null;
    this.isReading = true;
    const readOne = async (key: BinaryString): Promise<void> => {
      try {
        this.known.set(key, await readDetails(this.send, key));
      } catch (error) {
        // A key that got another type between two commands is read again soon.
        if ((error as { code?: unknown }).code !== 'WRONGTYPE') failure = errorMessage(error);
      }
    };
    await Promise.all(keys.filter((key) => !(this.isFrozen && this.known.has(key))).map(readOne));
    this.isReading = false;
    // The failure may be that of a key that is no longer shown.
    this.failure = keys === this.keys ? failure : null;
    if (keys !== this.keys) this.restart();
    this.onChange();
    return failure === null;
  }
}
