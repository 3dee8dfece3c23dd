/**
 * The replies to the recent writes of one kind of sender, with bounds on their age, their size and the number of senders.
 *
 * Whatever the table forgets, it never claims that a write was not done if it was. Each write has a _position_, which rises with the writes
 * of a sender, and which the sender knows or can bound from below. The table remembers the highest position that it has forgotten.
 * It can also give up only a reply, and then still knows that the write was done.
 */
import { readList, writeList } from '../../../base/bytes/composite-fields.js';
import type { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import type { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { ErrorReply, type Reply, SimpleString } from '../../../base/resp/reply.js';
import { replyBytesMax } from '../../../base/resp/reply-size.js';
import { decodeReply, encodeReply } from '../codec/reply-codec.js';
import type { WriteId } from '../command.js';

/** By the log's clock, from the last write of a sender. */
export const RECEIPT_MS = 60_000;
export const SENDERS_MAX = 2048;
export const KEPT_REPLY_BYTES_MAX = 4 * 1024 * 1024;
export const RECEIPT_BYTES_MAX = 32 * 1024 * 1024;
/** Giving up a shorter reply would free too little. */
const LONG_REPLY_BYTES_MIN = 512;
/** Making room visits all receipts, so it frees a part of the bound at once. */
const SHRUNK_SHARE = 3 / 4;

export const REPLY_NOT_KEPT = new ErrorReply(
  'UNKNOWNOUTCOME the write was done, but its reply was lost with a node, and the cluster has not kept it',
);
export const RECEIPT_EXPIRED = new ErrorReply(
  'UNKNOWNOUTCOME the cluster no longer remembers the write; it may or may not have happened',
);

export interface Receipt {
  readonly number: number;
  readonly reply: Reply;
  readonly bytes: number;
  /** Snapshots leave its reply out, so that a deleted value can be erased from the disk while its sender may still ask for it. */
  isMemoryOnly?: true;
}

/** What is known of one sender. */
export interface SenderRecord {
  /** Writes up to this position may belong to an earlier record of the same sender, which has expired. */
  readonly horizon: number;
  /** The sender has given up the receipts of all lower numbers. */
  firstOpen: number;
  /** The highest position of its writes. */
  position: number;
  timeMs: number;
  /** In the order of the log. */
  readonly receipts: Receipt[];
}

/** The reply to a write, `RECEIPT_EXPIRED`, or undefined if the log up to this record does not have the write. */
export function replyOnRecord(record: SenderRecord, number: number, position: number): Reply | undefined {
  const receipt =
    position > record.position ? undefined : record.receipts.find((each) => each.number === number);
  if (receipt !== undefined) return receipt.reply;
  return number < record.firstOpen || position <= record.horizon ? RECEIPT_EXPIRED : undefined;
}

export class ReceiptTable {
  /** The highest position that an expired record had. */
  horizon = 0;
  /** No record expires before this time. */
  private nextExpiryMs: number = Number.POSITIVE_INFINITY;
  /** The sender that wrote last comes last. */
  private readonly records = new Map<number, SenderRecord>();
  private newest: SenderRecord | undefined;
  /** The size of all replies, by `replyBytesMax`. */
  bytes = 0;

  /** Throws `MalformedBytesError`. */
  static read(reader: PayloadReader): ReceiptTable {
    const table = new ReceiptTable();
    table.horizon = reader.readFloat64();
    for (const [sender, record] of readList(
      reader,
      () => [reader.readFloat64(), readRecord(reader)] as const,
    )) {
      table.records.set(sender, record);
      table.newest = record;
      table.nextExpiryMs = Math.min(table.nextExpiryMs, record.timeMs + RECEIPT_MS);
      for (const { bytes } of record.receipts) table.bytes += bytes;
    }
    return table;
  }

  get isEmpty(): boolean {
    return this.records.size === 0;
  }

  /** The receipts that could bring a stored value into a snapshot. */
  withValues(): readonly (readonly [Receipt, SenderRecord])[] {
    return [...this.records.values()].flatMap((record) =>
      record.receipts
        .filter(({ isMemoryOnly, reply }) => !isMemoryOnly && hasValue(reply))
        .map((receipt) => [receipt, record] as const),
    );
  }

  recordOf(sender: number): SenderRecord {
    return (
      this.records.get(sender) ?? {
        horizon: this.horizon,
        firstOpen: 0,
        position: 0,
        timeMs: 0,
        receipts: [],
      }
    );
  }

  keep({ firstOpen, number, sender }: WriteId, position: number, reply: Reply, timeMs: number): void {
    if (timeMs < (this.newest?.timeMs ?? 0)) this.expire(timeMs);
    const record = this.recordOf(sender);
    if (record !== this.newest) {
      this.records.delete(sender);
      this.records.set(sender, record);
      this.newest = record;
    }
    if (firstOpen > record.firstOpen) this.release(record, firstOpen);
    const bytes = replyBytesMax(reply);
    const receipt: Receipt =
      bytes > KEPT_REPLY_BYTES_MAX ? receiptOf(number, REPLY_NOT_KEPT) : { number, reply, bytes };
    record.receipts.push(receipt);
    record.position = Math.max(record.position, position);
    record.timeMs = timeMs;
    this.bytes += receipt.bytes;
    this.nextExpiryMs = Math.min(this.nextExpiryMs, timeMs + RECEIPT_MS);
    if (this.records.size > SENDERS_MAX) this.forgetSenders(() => this.records.size > SENDERS_MAX);
    if (this.bytes > RECEIPT_BYTES_MAX) shrink([this], RECEIPT_BYTES_MAX);
  }

  /** `timeMs` is the log's clock. If that was set back, the receipts would otherwise stay until it has caught up. */
  expire(timeMs: number): void {
    if (this.newest !== undefined && this.newest.timeMs > timeMs)
      for (const record of this.records.values()) record.timeMs = Math.min(record.timeMs, timeMs);
    else if (timeMs < this.nextExpiryMs) return;
    this.forgetSenders((record) => timeMs >= record.timeMs + RECEIPT_MS);
  }

  /** Forgets the senders that have been silent the longest, as long as `isDue`. */
  forgetSenders(isDue: (record: SenderRecord) => boolean): void {
    for (const [sender, record] of this.records) {
      this.nextExpiryMs = record.timeMs + RECEIPT_MS;
      if (!isDue(record)) return;
      this.release(record, Number.POSITIVE_INFINITY);
      this.records.delete(sender);
      this.horizon = Math.max(this.horizon, record.position);
    }
    this.newest = undefined;
    this.nextExpiryMs = Number.POSITIVE_INFINITY;
  }

  /** Gives up the replies that are due, beginning with those of the senders that have been silent the longest. */
  forgetReplies(isDue: (receipt: Receipt) => boolean): void {
    for (const { receipts } of this.records.values()) {
      for (const [at, receipt] of receipts.entries()) {
        if (!isDue(receipt)) continue;
        const kept = receiptOf(receipt.number, REPLY_NOT_KEPT);
        receipts[at] = kept;
        this.bytes += kept.bytes - receipt.bytes;
      }
    }
  }

  /** For a snapshot. */
  write(output: OutputBuffer): void {
    output.writeFloat64(this.horizon);
    writeList(output, [...this.records], (_, [sender, record]) => {
      output.writeFloat64(sender);
      const receipts = record.receipts.map((each) =>
        each.isMemoryOnly ? receiptOf(each.number, REPLY_NOT_KEPT) : each,
      );
      writeRecord(output, { ...record, receipts });
    });
  }

  private release(record: SenderRecord, firstOpen: number): void {
    const { receipts } = record;
    let count = 0;
    for (let first = receipts[0]; first !== undefined && first.number < firstOpen; first = receipts[count]) {
      this.bytes -= first.bytes;
      count += 1;
    }
    receipts.splice(0, count);
    record.firstOpen = firstOpen;
  }
}

/** Brings the tables well below a common bound, the largest first. Long replies go before any sender is forgotten. */
export function shrink(tables: readonly ReceiptTable[], bytesMax: number): void {
  const largestFirst = tables.toSorted((one, other) => other.bytes - one.bytes);
  const allowedIn = (table: ReceiptTable): number =>
    tables.reduce((bytes, other) => (other === table ? bytes : bytes - other.bytes), SHRUNK_SHARE * bytesMax);
  for (const table of largestFirst) {
    const allowed = allowedIn(table);
    table.forgetReplies(({ bytes }) => table.bytes > allowed && bytes >= LONG_REPLY_BYTES_MIN);
  }
  for (const table of largestFirst) {
    const allowed = allowedIn(table);
    table.forgetSenders(() => table.bytes > allowed);
  }
}

/** Whether a reply may have a stored value in it, rather than only counts, statuses and errors. */
function hasValue(reply: Reply): boolean {
  if (Array.isArray(reply)) return reply.some(hasValue);
  if (reply === null || reply instanceof SimpleString || reply instanceof ErrorReply) return false;
  return typeof reply === 'string' || typeof reply === 'object';
}

/** A stored format: it is part of snapshots. */
export function writeRecord(output: OutputBuffer, record: SenderRecord): void {
  for (const value of [record.horizon, record.firstOpen, record.position, record.timeMs])
    output.writeFloat64(value);
  writeList(output, record.receipts, (_, { number, reply }) => {
    output.writeFloat64(number);
    encodeReply(output, reply);
  });
}

export function readRecord(reader: PayloadReader): SenderRecord {
  return {
    horizon: reader.readFloat64(),
    firstOpen: reader.readFloat64(),
    position: reader.readFloat64(),
    timeMs: reader.readFloat64(),
    receipts: readList(reader, () => receiptOf(reader.readFloat64(), decodeReply(reader))),
  };
}

function receiptOf(number: number, reply: Reply): Receipt {
  return { number, reply, bytes: replyBytesMax(reply) };
}
