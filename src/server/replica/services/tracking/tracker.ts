/** One client that caches keys: what it has asked for, and the invalidations that it is about to get. */
import type { BinaryString } from '../../../../base/resp/reply.js';

/** With more at once, keys share their messages. Otherwise each has its own, as in Redis. */
const MESSAGE_KEYS_MAX = 1000;

/** Sends an invalidation, after all replies that are known by now. Null means all keys. */
export type Invalidate = (keys: readonly BinaryString[] | null) => void;

export class Tracker {
  /** The keys that it has read, and that have not changed since. `TrackedKeys` maintains them. */
  readonly keys = new Set<BinaryString>();
  /** The feeds of the keys that it has read since it last dropped everything. */
  readonly feeds = new Set<number>();
  /** Empty unless it gets all changes that begin with one of these, whatever it has read (BCAST). */
  prefixes: readonly BinaryString[] = [];
  private readonly dueKeys = new Set<BinaryString>();
  private isAllDue = false;

  /** `soon` runs an action before the next input is handled. */
  constructor(
    private readonly send: Invalidate,
    private readonly soon: (action: () => void) => void,
  ) {}

  get isBroadcast(): boolean {
    return this.prefixes.length > 0;
  }

  prefixOf(key: BinaryString): BinaryString | undefined {
    return this.prefixes.find((prefix) => key.startsWith(prefix));
  }

  /** Sending waits a moment, so that the reply to the write that causes it goes first. Null means all keys. */
  invalidate(key: BinaryString | null): void {
    if (this.isAllDue) return;
    if (this.dueKeys.size === 0) this.soon(() => this.sendDue());
    if (key === null) this.isAllDue = true;
    else this.dueKeys.add(key);
  }

  sendDue(): void {
    if (!this.isAllDue && this.dueKeys.size === 0) return;
    const messages = this.isAllDue ? [null] : this.messagesOf([...this.dueKeys]);
    this.isAllDue = false;
    this.dueKeys.clear();
    for (const keys of messages) this.send(keys);
  }

  private messagesOf(keys: readonly BinaryString[]): readonly (readonly BinaryString[])[] {
    const isSingle = !this.isBroadcast && keys.length <= MESSAGE_KEYS_MAX;
    if (isSingle) return keys.map((key) => [key]);
    const messages: BinaryString[][] = [];
    const latest = new Map<BinaryString | undefined, BinaryString[]>();
    for (const key of keys) {
      const prefix = this.prefixOf(key);
      let message = latest.get(prefix);
      if (message === undefined || message.length === MESSAGE_KEYS_MAX) {
        message = [];
        messages.push(message);
        latest.set(prefix, message);
      }
      message.push(key);
    }
    return messages;
  }
}
