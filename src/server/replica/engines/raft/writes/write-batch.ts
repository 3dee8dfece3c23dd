/**
 * The unit in which writes travel: commands in one run of bytes, and one record of who waits for them. A batch is routed, forwarded
 * and proposed as a whole, and its bytes become a range of log entries. Each command keeps its own entry and its own outcome, so a
 * batch is split wherever its commands fare differently.
 */
import { copyBytes } from '../../../../../base/bytes/copy-bytes.js';
import { PayloadWriter } from '../../../../../base/bytes/payload-writer.js';
import { ITEM_LENGTH_BYTES, readItemLength, writeItemLength } from '../../../../../base/bytes/runs.js';
import { ErrorReply, type Reply } from '../../../../../base/resp/reply.js';
import type { NodeId, Term } from '../../../../../protocols/consensus/types.js';
import { encodeCommand, writeCommand } from '../../../../store/codec/command-codec.js';
import { appendId, ID_BYTES, Trailer } from '../../../../store/codec/entry-trailer.js';
import type { Requester, WriteCommand } from '../../../../store/command.js';
import type { ForwardOrder } from '../../../contract/replica-message.js';

/** Batches share buffers, which grow from the smaller size to the larger one. So only a single command makes a larger batch. */
const BUFFER_BYTES_MIN = 1024;
export const BUFFER_BYTES_MAX = 64 * 1024;

/** The answer to a write that is not in the log and never will be, so that another leader may take it. It never reaches a client. */
export const NOT_DONE = new ErrorReply('TRYAGAIN this node does not lead that term; nothing was done');

/** Who waits for a batch. Its parts share this record. */
export interface Waiters {
  /** Called exactly once for the number of each write. */
  answer(number: number, reply: Reply): void;
  /** The only term in which the writes may be proposed, and only here; null if they may go to any leader. */
  readonly onlyInTerm: Term | null;
  /** Takes back writes that this node cannot propose, if they may go to any leader. The others are answered with `NOT_DONE`. */
  readonly giveBack?: (batch: WriteBatch) => void;
  /** Monotonic milliseconds. */
  readonly startedMs: number;
  /** The name of a single write in the trace; null if there were no subscribers when it arrived. */
  readonly origin: string | null;
  /** The node that has forwarded the writes; undefined for those of this node. */
  readonly clientNode?: NodeId;
  /** Of forwarded writes. */
  readonly order?: ForwardOrder | undefined;
  /** For a single write: see `Engine.write`. */
  readonly isWanted: (() => boolean) | undefined;
  /** All writes of a batch have the same generation: see `Requester`. */
  readonly generation?: number | undefined;
  /** Only the node that took the writes knows their connections. */
  readonly requesterOf?: (number: number) => Requester | undefined;
}

export class WriteBatch {
  constructor(
    /** The run is the range from `start` to `end`. The leader adds the time to each command, and nothing changes after that. */
    readonly bytes: Uint8Array,
    readonly start: number,
    readonly end: number,
    /** The writes have consecutive numbers from this on. On the node that took them, the numbers are the order of arrival. */
    readonly first: number,
    readonly count: number,
    readonly waiters: Waiters,
  ) {}

  /** The command of a batch that has only one. */
  get payload(): Uint8Array {
    return this.bytes.subarray(this.start + ITEM_LENGTH_BYTES, this.end);
  }

  /** The connection of its first write. */
  get requester(): Requester | undefined {
    return this.waiters.requesterOf?.(this.first);
  }

  answerAll(reply: Reply): void {
    for (let at = 0; at < this.count; at += 1) this.waiters.answer(this.first + at, reply);
  }

  /** The writes from position `from` up to but not including `to`. */
  slice(from: number, to: number): WriteBatch {
    if (to - from === this.count) return this;
    const start = this.skip(this.start, from);
    const end = to === this.count ? this.end : this.skip(start, to - from);
    return new WriteBatch(this.bytes, start, end, this.first + from, to - from, this.waiters);
  }

  /** A copy in which each write that `isVoid` only moves the clock, so that it keeps its number but does nothing. */
  voiding(isVoid: (write: WriteBatch) => boolean): WriteBatch {
    const empty = new BatchWriter().copy(encodeCommand({ kind: 'clock' }, 0), undefined, 0, this.waiters);
    const writes = this.split().map((write) => (isVoid(write) ? empty : write));
    const run = Buffer.concat(writes.map(({ bytes, end, start }) => bytes.subarray(start, end)));
    return new WriteBatch(run, 0, run.length, this.first, this.count, this.waiters);
  }

  /** A batch for each write. */
  split(): readonly WriteBatch[] {
    const singles: WriteBatch[] = [];
    let rest: WriteBatch = this;
    for (; rest.count > 1; rest = rest.slice(1, rest.count)) singles.push(rest.slice(0, 1));
    singles.push(rest);
    return singles;
  }

  private skip(from: number, count: number): number {
    let at = from;
    for (let left = count; left > 0; left -= 1) at += ITEM_LENGTH_BYTES + readItemLength(this.bytes, at);
    return at;
  }
}

/** Builds batches one after another, so that those which are proposed together usually lie together in memory. */
export class BatchWriter {
  private writer = new PayloadWriter(Buffer.alloc(0));
  private start = 0;
  private count = 0;

  /** Whether a command of at most this size can join the batch. An empty batch takes any. */
  hasRoom(commandBytes: number): boolean {
    return this.count === 0 || ITEM_LENGTH_BYTES + commandBytes <= this.writer.bytesLeft;
  }

  /** `commandBytes` is from `commandBytesMax`, and there must be room for it. */
  add(command: WriteCommand, commandBytes: number): void {
    const writer = this.reserve(ITEM_LENGTH_BYTES + commandBytes);
    const at = writer.skip(ITEM_LENGTH_BYTES);
    writeCommand(writer, command, 0);
    writeItemLength(writer.buffer, at, writer.length - at - ITEM_LENGTH_BYTES);
    this.count += 1;
  }

  /** The commands that were added since the last batch. */
  take(first: number, waiters: Waiters): WriteBatch {
    const { buffer, length } = this.writer;
    const batch = new WriteBatch(buffer, this.start, length, first, this.count, waiters);
    this.start = length;
    this.count = 0;
    // The buffer of one long command is not kept for the few bytes that it has left.
    if (buffer.length > BUFFER_BYTES_MAX) this.replaceBuffer(0);
    return batch;
  }

  /** A batch with a copy of one encoded command, or of a run of `count`. No other batch may be open. */
  copy(payload: Uint8Array, count: number | undefined, first: number, waiters: Waiters): WriteBatch {
    const writer = this.reserve(ITEM_LENGTH_BYTES + payload.length);
    if (count === undefined) writeItemLength(writer.buffer, writer.skip(ITEM_LENGTH_BYTES), payload.length);
    writer.buffer.set(payload, writer.skip(payload.length));
    this.count = count ?? 1;
    return this.take(first, waiters);
  }

  /** Like `copy`, but each command gets the id that its sender and its number give it. */
  copyWithIds(
    payload: Uint8Array,
    count: number | undefined,
    first: number,
    waiters: Waiters,
    { firstOpen, incarnation }: ForwardOrder,
  ): WriteBatch {
    const writer = this.reserve(ITEM_LENGTH_BYTES + payload.length + (count ?? 1) * ID_BYTES);
    const id = { sender: incarnation, number: first, firstOpen };
    for (let at = 0; at < payload.length; id.number += 1) {
      const from = count === undefined ? 0 : at + ITEM_LENGTH_BYTES;
      at = count === undefined ? payload.length : from + readItemLength(payload, at);
      writeItemLength(writer.buffer, writer.skip(ITEM_LENGTH_BYTES), at - from + ID_BYTES);
      const start = writer.skip(at - from);
      copyBytes(payload, from, at, writer.buffer, start);
      appendId(writer, start, Trailer.NodeId, id);
    }
    this.count = count ?? 1;
    return this.take(first, waiters);
  }

  private reserve(bytes: number): PayloadWriter {
    const { bytesLeft, length } = this.writer;
    if (bytes > bytesLeft)
      this.replaceBuffer(Math.max(bytes, Math.min(BUFFER_BYTES_MIN + 2 * length, BUFFER_BYTES_MAX)));
    return this.writer;
  }

  private replaceBuffer(bytes: number): void {
    this.writer = new PayloadWriter(Buffer.allocUnsafeSlow(bytes));
    this.start = 0;
  }
}
