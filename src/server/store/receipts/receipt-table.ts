/**
 * The replies to the recent writes of one kind of sender, with bounds on their age, their size and the number of senders.
 *
 * Whatever the table forgets, it never claims that a write was not done if it was. Each write has a _position_, which rises with the writes
 * of a sender, and which the sender knows or can bound from below. The table remembers the highest position that it has forgotten.
 */
import { readList, writeList } from '../../../base/bytes/composite-fields.js';
import type { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import type { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { replyBytesMax } from '../../../base/resp/reply-size.js';
import { decodeReply, encodeReply } from '../codec/reply-codec.js';
import type { WriteId } from '../command.js';

/** By the log's clock, from the last write of a sender. */
export const RECEIPT_MS = 60_000;
export const SENDERS_MAX = 2048;
export const KEPT_REPLY_BYTES_MAX = 4 * 1024 * 1024;
const TABLE_BYTES_MAX = 32 * 1024 * 1024;

export const REPLY_NOT_KEPT = new ErrorReply(
  `UNKNOWNOUTCOME the write was done, but its reply was lost with a node. Only replies of up to ${KEPT_REPLY_BYTES_MAX} bytes are kept`,
);
export const RECEIPT_EXPIRED = new ErrorReply(
  'UNKNOWNOUTCOME the cluster no longer remembers the write; it may or may not have happened',
);

interface Receipt {
  readonly number: number;
  readonly reply: Reply;
  readonly bytes: number;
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
  nextExpiryMs: number = Number.POSITIVE_INFINITY;
  /** The sender that wrote last comes last. */
  private readonly records = new Map<number, SenderRecord>();
  private newest: SenderRecord | undefined;
  private bytes = 0;

  /** Throws `MalformedBytesError`. */
  static read(reader: PayloadReader): ReceiptTable {
    const table = new ReceiptTable();
    table.horizon = reader.readFloat64();
    for (const [sender, record] of readList(
      reader,
      () => [reader.readFloat64(), readRecord(reader)] as const,
    )) {
      table.records.set(sender, record);
      table.nextExpiryMs = Math.min(table.nextExpiryMs, record.timeMs + RECEIPT_MS);
      for (const { bytes } of record.receipts) table.bytes += bytes;
    }
    return table;
  }

  get isUnused(): boolean {
    return this.horizon === 0 && this.records.size === 0;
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
    if (this.bytes > TABLE_BYTES_MAX || this.records.size > SENDERS_MAX) this.expire(timeMs);
  }

  /** Forgets the senders that have been silent the longest, until the table is within its bounds. */
  expire(timeMs: number): void {
    for (const [sender, record] of this.records) {
      this.nextExpiryMs = record.timeMs + RECEIPT_MS;
      const isFull = this.bytes > TABLE_BYTES_MAX || this.records.size > SENDERS_MAX;
      if (!isFull && timeMs < this.nextExpiryMs) return;
      this.release(record, Number.POSITIVE_INFINITY);
      this.records.delete(sender);
      this.horizon = Math.max(this.horizon, record.position);
    }
    this.newest = undefined;
    this.nextExpiryMs = Number.POSITIVE_INFINITY;
  }

  write(output: OutputBuffer): void {
    output.writeFloat64(this.horizon);
    writeList(output, [...this.records], (_, [sender, record]) => {
      output.writeFloat64(sender);
      writeRecord(output, record);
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
