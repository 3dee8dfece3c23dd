/**
 * A _receipt_ is the reply to a write that has an id, kept by every replica that applies it (dissertation, section 6.3). With it, a sender whose
 * reply was lost learns what became of the write. There are two kinds of sender: nodes that forward writes, and conclave's own clients. Each
 * has a table of its own, so that many short-lived clients cannot push out the nodes.
 *
 * No write enters the log twice, because a sender repeats it only once the receipts have shown that it was not done and never will be. So
 * applying a write never depends on receipts, and replicas may differ in them: the size of a reply, such as that of SCAN, may differ.
 *
 * The entry of a script has only its effects, from which no reply follows. So it also carries the script's reply.
 */
import { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { type BinaryString, ErrorReply, type Reply, SimpleString } from '../../../base/resp/reply.js';
import { NEVER_DONE, NUMBER_TOO_LOW } from '../../../contracts/versions/write-ids.js';
import type { LogIndex } from '../../../protocols/consensus/types.js';
import { clientIdIn, nodeIdIn, replyIn, Trailer, trailerOf } from '../codec/entry-trailer.js';
import type { WriteId } from '../command.js';
import { ReceiptTable, readRecord, replyOnRecord, type SenderRecord, writeRecord } from './receipt-table.js';

/** A read for a node without a replica. It is followed by the sender, and `recordIn` decodes its reply. */
export const RECEIPTS_READ = '#RECEIPTS';

/** The receipt of a write whose client asked about it before it arrived. */
const CANCELLED = new ErrorReply(NEVER_DONE);

/** No other status has a line feed. */
const QUOTED_ERROR = '\n';

export class Receipts {
  constructor(
    /** The position of a write is its log index. */
    readonly ofNodes: ReceiptTable = new ReceiptTable(),
    /** A client knows no log index. Its numbers are times in microseconds, so they serve as positions. */
    readonly ofClients: ReceiptTable = new ReceiptTable(),
  ) {}

  /** Throws `MalformedBytesError`. */
  static read(reader: PayloadReader): Receipts {
    return new Receipts(ReceiptTable.read(reader), ReceiptTable.read(reader));
  }

  get tables(): readonly ReceiptTable[] {
    return [this.ofClients, this.ofNodes];
  }

  get bytes(): number {
    return this.ofNodes.bytes + this.ofClients.bytes;
  }

  get isEmpty(): boolean {
    return this.ofNodes.isEmpty && this.ofClients.isEmpty;
  }

  /** Whether a reply in a snapshot of them may have a stored value in it. */
  get hasValues(): boolean {
    return this.tables.some((table) => table.withValues().length > 0);
  }

  /** For a snapshot. */
  encoded(): Buffer {
    const output = new OutputBuffer();
    this.ofNodes.write(output);
    this.ofClients.write(output);
    return Buffer.concat(output.take());
  }

  /** The entry from `start` to `end` has a trailer, and the machine has answered it with `reply`. Returns the reply of the entry. */
  applied(
    index: LogIndex,
    bytes: Uint8Array,
    start: number,
    end: number,
    reply: Reply,
    timeMs: number,
  ): Reply {
    const client = clientIdIn(bytes, start, end);
    const node = nodeIdIn(bytes, start, end);
    const carried = replyIn(bytes, start, end);
    const isInquiry = client !== null && (trailerOf(bytes, start) & Trailer.Inquiry) !== 0;
    const own = isInquiry ? quoted(this.settle(client, timeMs)) : reply;
    const kept = carried === undefined ? own : carried;
    if (client !== null && !isInquiry) this.ofClients.keep(client, client.number, kept, timeMs);
    if (node !== null) this.ofNodes.keep(node, index, kept, timeMs);
    return own;
  }

  /** Null if a client's write may enter the log. It may not if the client has asked about it, or may have. */
  refusalOf({ number, sender }: WriteId): ErrorReply | null {
    const record = this.ofClients.recordOf(sender);
    if (replyOnRecord(record, number, number) === undefined) return null;
    return number <= record.horizon ? new ErrorReply(`${NUMBER_TOO_LOW}${record.horizon}`) : CANCELLED;
  }

  expire(timeMs: number): void {
    this.ofNodes.expire(timeMs);
    this.ofClients.expire(timeMs);
  }

  /** The reply to `RECEIPTS_READ`. */
  describeNode(sender: number): BinaryString {
    const output = new OutputBuffer();
    writeRecord(output, this.ofNodes.recordOf(sender));
    return Buffer.concat(output.take()).toString('latin1');
  }

  /** A write that is not in the log may still be on its way, so the inquiry takes its id. */
  private settle(id: WriteId, timeMs: number): Reply {
    const reply = replyOnRecord(this.ofClients.recordOf(id.sender), id.number, id.number);
    if (reply !== undefined) return reply;
    this.ofClients.keep(id, id.number, CANCELLED, timeMs);
    return CANCELLED;
  }
}

export function recordIn(reply: BinaryString): SenderRecord {
  return readRecord(new PayloadReader(Buffer.from(reply, 'latin1')));
}

/** An error that the write got must differ from one that the inquiry got. An array around it could exceed the limit on nesting. */
function quoted(reply: Reply): Reply {
  return reply instanceof ErrorReply ? new SimpleString(QUOTED_ERROR + reply.message) : reply;
}

/** The reply to a write, from the reply to an inquiry about it, which must not be an error. */
export function outcomeIn(reply: Reply): Reply {
  const isQuoted = reply instanceof SimpleString && reply.text.startsWith(QUOTED_ERROR);
  return isQuoted ? new ErrorReply(reply.text.slice(QUOTED_ERROR.length), 'received') : reply;
}
