/**
 * Keeps the receipts of one replica within the bound of its node, and lets them expire while the log stands still. That needs no entry,
 * because replicas may differ in their receipts.
 */
import { RECEIPT_MS } from '../../../store/receipts/receipt-table.js';
import { hasTimedOut } from '../../contract/timeouts.js';
import type { RaftParts } from './raft-parts.js';

export class ReceiptKeeper {
  /** When the log's clock last moved, on the monotonic clock; null while there are no receipts. */
  private movedMs: number | null = null;
  private logTimeMs = 0;

  constructor(private readonly parts: Pick<RaftParts, 'host' | 'shares' | 'store'>) {
    this.changed();
  }

  /** For how long `tick` has nothing to do. */
  get quietMs(): number {
    const { movedMs } = this;
    return movedMs === null ? Number.POSITIVE_INFINITY : movedMs + RECEIPT_MS - this.parts.host.nowMs();
  }

  /** Entries were applied, or a snapshot has replaced the store. */
  changed(): void {
    const { host, shares, store } = this.parts;
    shares.receipts.note(store);
    if (store.receipts.isEmpty) this.movedMs = null;
    else if (this.movedMs === null || store.timeMs !== this.logTimeMs) this.movedMs = host.nowMs();
    this.logTimeMs = store.timeMs;
  }

  /** A pause of the whole machine does not count, because the senders could not ask during it. */
  tick(): void {
    const { host, store } = this.parts;
    if (this.movedMs === null || this.quietMs > 0 || !hasTimedOut(host, this.movedMs, RECEIPT_MS)) return;
    store.receipts.expire(Number.POSITIVE_INFINITY);
    this.changed();
  }
}
