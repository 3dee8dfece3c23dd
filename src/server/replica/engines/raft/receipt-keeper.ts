/**
 * Keeps the receipts of one replica within the bound of its node, and lets them expire while the log stands still. That needs no entry,
 * because replicas may differ in their receipts. It also keeps deleted values out of requested snapshots.
 */
import { SLOW_MACHINE } from '../../../../base/progress/timeouts.js';
import { RECEIPT_MS, type Receipt, type SenderRecord } from '../../../store/receipts/receipt-table.js';
import { waitUntil } from '../../contract/node-replica.js';
import { hasTimedOut } from '../../contract/timeouts.js';
import type { RaftParts } from './raft-parts.js';

export class ReceiptKeeper {
  /** When the log's clock last moved, on the monotonic clock; null while there are no receipts. */
  private movedMs: number | null = null;
  private logTimeMs = 0;

  constructor(
    private readonly parts: Pick<RaftParts, 'host' | 'shares' | 'store'>,
    private readonly requestMs: number,
  ) {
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

  /**
   * Keeps the values in the present receipts out of all later snapshots, so that a user can erase deleted values from the disk. They stay
   * in memory for senders that ask. But a node that catches up from a snapshot, or restarts from one, would not find them. So this first
   * waits until each sender has its reply, or has waited for `requestMs` and given up.
   */
  async keepValuesOffDisk(isStopping: () => boolean): Promise<void> {
    const { host, store } = this.parts;
    const { logTimeMs, movedMs, requestMs } = this;
    const found = store.receipts.tables.flatMap((table) => table.withValues());
    const writtenMs = new Map(
      found.map(([, record]) => [record, (movedMs ?? 0) - (logTimeMs - record.timeMs)]),
    );
    const isSettled = ([{ number }, record]: readonly [Receipt, SenderRecord]): boolean =>
      number < record.firstOpen || hasTimedOut(host, writtenMs.get(record) ?? 0, requestMs, SLOW_MACHINE);
    await waitUntil(() => isStopping() || found.every(isSettled), requestMs, host);
    if (!isStopping()) for (const [receipt] of found) receipt.isMemoryOnly = true;
  }

  /** A pause of the whole machine does not count, because the senders could not ask during it. */
  tick(): void {
    const { host, store } = this.parts;
    if (this.movedMs === null || this.quietMs > 0 || !hasTimedOut(host, this.movedMs, RECEIPT_MS)) return;
    store.receipts.expire(Number.POSITIVE_INFINITY);
    this.changed();
  }
}
