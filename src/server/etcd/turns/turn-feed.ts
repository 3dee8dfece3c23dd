/**
 * Follows the feed of changes while a gateway takes turns. The feed brings the writes of the other gateways before their hand-over,
 * so a turn begins with a current cache, and its first call does not lose a race.
 */
import type { KeyValue } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import type { ChangeWatch } from '../change-watch.js';
import type { HeldKey } from '../keys/held-key.js';
import type { KeyCache } from '../keys/key-cache.js';
import { PartedRecord } from '../keys/parted-record.js';

/** Keys that were contested a moment ago probably will be again. */
const FOLLOW_MS = 1000;

export class TurnFeed {
  private unsubscribe: (() => void) | null = null;
  private untilMs = 0;

  constructor(
    private readonly changes: ChangeWatch,
    private readonly cache: KeyCache,
    private readonly host: Pick<Host, 'nowMs'>,
    private readonly listener: {
      /** Gets the events of keys outside the databases. */
      noted(keyValue: KeyValue): void;
      /** The feed has begun, so earlier events may be missing. */
      live(): void;
    },
  ) {}

  get isLive(): boolean {
    return this.unsubscribe !== null && this.changes.isLive;
  }

  /** Call it regularly. */
  follow(isNeeded: boolean): void {
    const { changes, host, listener } = this;
    if (isNeeded) {
      this.untilMs = host.nowMs() + FOLLOW_MS;
      changes.onEvent ??= (keyValue, held) =>
        held === null ? listener.noted(keyValue) : this.remember(keyValue.key, held, keyValue.modRevision);
      this.unsubscribe ??= changes.subscribe({
        changed: () => undefined,
        missed: () => undefined,
        live: listener.live,
      });
    } else if (this.unsubscribe !== null && host.nowMs() > this.untilMs) {
      this.unsubscribe();
      this.unsubscribe = null;
      changes.onEvent = null;
    }
  }

  /** Puts a key that this gateway has written into the cache, unless the feed has already brought a later change. */
  noteWritten(name: string, held: HeldKey): void {
    const later =
      this.isLive &&
      held.record !== null &&
      this.changes.reachedRevision > held.modRevision &&
      this.cache.find(name);
    if (!later || later.modRevision <= held.modRevision) this.cache.put(name, held);
    else if (later.record instanceof PartedRecord) later.record.continueFrom(held.record);
  }

  private remember(name: string, held: HeldKey, revision: number): void {
    const cached = this.cache.find(name);
    if (cached !== undefined && cached.modRevision >= revision) return;
    if (held.record instanceof PartedRecord) held.record.continueFrom(cached?.record);
    this.cache.put(name, held);
  }
}
