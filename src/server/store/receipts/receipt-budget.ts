/** One bound on the receipts of all Raft groups of a node. Replicas may differ in their receipts, so each node keeps to its own. */
import { RECEIPT_BYTES_MAX, shrink } from './receipt-table.js';
import type { Receipts } from './receipts.js';

/** The share of the limit on data that receipts may take in addition. */
const DATA_SHARE = 1 / 4;
/** Even under a tiny limit, a few clients get their short replies. */
const RECEIPT_BYTES_MIN = 64 * 1024;

/** A snapshot replaces the receipts of a store. */
interface Holder {
  readonly receipts: Receipts;
}

export interface ReceiptUsage {
  readonly bytes: number;
  readonly bytesMax: number;
  /** A client that has no receipts yet must number its writes higher than this. */
  readonly clientHorizon: number;
}

export class ReceiptBudget implements ReceiptUsage {
  bytes = 0;
  readonly bytesMax: number;
  /** The size of each holder's receipts, as last noted. */
  private readonly holders = new Map<Holder, number>();

  constructor(dataBytesMax: number) {
    const share = Math.floor(DATA_SHARE * dataBytesMax);
    this.bytesMax = Math.min(Math.max(share, RECEIPT_BYTES_MIN), RECEIPT_BYTES_MAX);
  }

  get clientHorizon(): number {
    return Math.max(0, ...[...this.holders.keys()].map(({ receipts }) => receipts.ofClients.horizon));
  }

  /** Call this whenever the receipts of `holder` may have changed. It may take receipts from any holder. */
  note(holder: Holder): void {
    this.count(holder);
    if (this.bytes <= this.bytesMax) return;
    const holders = [...this.holders.keys()];
    shrink(
      holders.flatMap(({ receipts }) => receipts.tables),
      this.bytesMax,
    );
    for (const each of holders) this.count(each);
  }

  remove(holder: Holder): void {
    this.bytes -= this.holders.get(holder) ?? 0;
    this.holders.delete(holder);
  }

  private count(holder: Holder): void {
    const { bytes } = holder.receipts;
    const noted = this.holders.get(holder);
    if (bytes === noted) return;
    this.bytes += bytes - (noted ?? 0);
    this.holders.set(holder, bytes);
  }
}
