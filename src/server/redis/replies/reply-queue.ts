/**
 * The replies of one connection. They are sent in the order of the requests, whenever they become known. The
 * memory for unread replies is bounded. A long value of the store is copied only once there is room for it.
 */

import { BytesReply, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { replyBytes, replyBytesMax } from '../../../base/resp/reply-size.js';
import { type Piece, type ProtocolVersion, ReplyWriter } from '../../../base/resp/reply-writer.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import { Queue } from '../../replica/shared/queue.js';
import { type BugLog, encodingFailed } from '../../store/request-bugs.js';

const TOO_MUCH_WAITS = new ErrorReply(
  'TRYAGAIN too many earlier replies are unread; read them first. Nothing was changed',
);

/** About the memory of a slot and of its place in the queue. */
const SLOT_BYTES = 160;

/** The place of one reply, filled once the reply is known. */
export class ReplySlot {
  reply: Reply | undefined = undefined;
  /** The protocol version in force when the reply became known. */
  protocol: ProtocolVersion = 2;
  /** Whether the client wants no reply; null until the request has started, since it may change this itself. */
  isSilent: boolean | null = null;
  /** The request is done and gets no reply. */
  isLeftOut = false;
  /** The request only read, so an error may replace its reply. */
  isRead = false;
  /** The read can run again, which is better than an error. */
  mayRepeat = false;
  /** The request is for the replicated machine, or waits for those that are. */
  isAboutKeys = false;
  /** It answers no request, so no error can take its place. */
  isMessage = false;
  /** An injected fault holds the reply back, and with it all later ones. */
  isWithheld = false;
  /** The same, by a fault for single commands, which has its own end. */
  isDelayed = false;
  /** The size of the encoded reply; never too low, and little too high. */
  encodedBytesMax = 0;
  /** The memory of the reply without the long values that it refers to. */
  builtBytes = 0;
  /** What its objects take besides, once it has had to wait. */
  overheadBytes = 0;
  /** What `ReplyForecast` counts for it while its request runs. */
  expectedBytes = 0;
  /** It grows with each request of the connection. */
  position = 0;
}

export type Withhold = (slot: ReplySlot) => void;

export class ReplyQueue {
  private readonly writer = new ReplyWriter();
  private readonly slots = new Queue<ReplySlot>();
  /** Of replies that are known but not encoded, without the values that they refer to. */
  heldBytes = 0;
  /** What those replies take besides. It is most of their memory if they are short, or have many short items. */
  overheadBytes = 0;
  private reserved = 0;
  /** Whether out-of-band data exceeded the limit or could not be encoded. Some of it was dropped, so the connection must end. */
  hasOverflowed = false;
  /** The newest slot that holds a message, until it is encoded. */
  private lastMessage: ReplySlot | null = null;

  /**
   * `bytesMax` limits replies that are built but not encoded, and out-of-band data. If more than
   * `bytesAhead` are encoded, nothing else is encoded before `take`. `hasRoom` returns whether that many more
   * bytes may be encoded now, and `mayBuild` whether that many more may be built beyond `bytesMax`.
   */
  constructor(
    private readonly log: BugLog,
    private readonly bytesMax: number,
    private readonly bytesAhead: number,
    private readonly hasRoom: (bytes: number) => boolean = () => true,
    private readonly mayBuild: (bytes: number) => boolean = () => false,
  ) {}

  /** How many requests are not answered yet, or have an answer that is not encoded yet. */
  get waiting(): number {
    return this.slots.size;
  }

  /** Encoded and not yet taken, in bytes. */
  get encodedBytes(): number {
    return this.writer.length;
  }

  /**
   * The memory of replies that are known and not yet taken. Strings that belong to the store are not counted.
   */
  get bytes(): number {
    return this.writer.length + this.heldBytes;
  }

  /** What the known replies will take once they are encoded, in bytes. It looks at each of them. */
  countOwedBytes(): number {
    let bytes = this.writer.length;
    for (let at = 0; at < this.slots.size; at += 1) bytes += this.slots.at(at)?.encodedBytesMax ?? 0;
    return bytes;
  }

  isNext(slot: ReplySlot): boolean {
    return this.slots.first === slot;
  }

  /** Reserves the place after all others. */
  reserve(): ReplySlot {
    const slot = new ReplySlot();
    slot.position = this.reserved++;
    this.slots.push(slot);
    return slot;
  }

  /** `mayRefuse`: the request only read, so an error may replace its reply. */
  fill(slot: ReplySlot, reply: Reply, protocol: ProtocolVersion, mayRefuse = false): void {
    invariant(slot.reply === undefined && !slot.isLeftOut, 'a request was answered twice');
    slot.protocol = protocol;
    slot.isRead = mayRefuse;
    try {
      keep(slot, reply);
    } catch (error) {
      keep(slot, encodingFailed(this.log, error, mayRefuse));
    }
    // A string is never refused, so GET fails no more than it does in Redis. The node's ceiling bounds those.
    const mayBeLong = mayRefuse && !slot.mayRepeat && typeof reply === 'object' && this.heldBytes > 0;
    if (mayBeLong && this.heldBytes + slot.builtBytes > this.bytesMax && !this.mayBuild(slot.builtBytes))
      keep(slot, TOO_MUCH_WAITS);
    this.heldBytes += slot.builtBytes;
    if (this.slots.first === slot) {
      this.encode();
      if (this.slots.first !== slot) return;
    }
    slot.overheadBytes = overheadBytes(slot);
    this.overheadBytes += slot.overheadBytes;
  }

  /** The request is done and gets no reply. */
  leaveOut(slot: ReplySlot): void {
    slot.isLeftOut = true;
    if (this.slots.first === slot) this.encode();
  }

  /** Out-of-band data. It may be sent before the replies to earlier requests. */
  push(reply: Reply, protocol: ProtocolVersion): void {
    if (this.writer.length + replyBytesMax(reply) > this.bytesMax) this.hasOverflowed = true;
    else if (this.write(reply, protocol, true) !== null) this.hasOverflowed = true;
  }

  /**
   * Like `push`, but overtakes only requests that still run, and never an earlier message. `withhold` may hold it
   * back.
   */
  pushInOrder(reply: Reply, protocol: ProtocolVersion, withhold: Withhold | null): void {
    if (this.hasOverflowed) return;
    const { first } = this.slots;
    if (withhold === null && this.lastMessage === null && first?.reply === undefined && !first?.isDelayed) {
      this.push(reply, protocol);
      return;
    }
    this.hasOverflowed = this.bytes + replyBytesMax(reply) > this.bytesMax;
    if (this.hasOverflowed) return;
    this.lastMessage = this.reserve();
    this.lastMessage.isMessage = true;
    withhold?.(this.lastMessage);
    this.fill(this.lastMessage, reply, protocol);
  }

  /**
   * Like `pushInOrder`, but never overtakes a known reply about keys, which a client might cache. Nor does it wait behind a request that
   * runs after the last of these, which may block for ever.
   */
  pushBehindReplies(reply: Reply, protocol: ProtocolVersion, withhold: Withhold | null): void {
    this.hasOverflowed ||= this.bytes + replyBytesMax(reply) > this.bytesMax;
    if (this.hasOverflowed) return;
    let position = 0;
    for (let at = 0; at < this.slots.size; at += 1) {
      const earlier = this.slots.at(at);
      if (earlier?.reply !== undefined && (at === position || earlier.isAboutKeys)) position = at + 1;
    }
    const slot = new ReplySlot();
    slot.isMessage = true;
    this.slots.insert(position, slot);
    withhold?.(slot);
    this.fill(slot, reply, protocol);
  }

  /** The next piece that may be sent now; empty if there is nothing to send. */
  take(): Piece {
    if (this.writer.length === 0) this.encode();
    return this.writer.take();
  }

  clear(): void {
    this.slots.clear();
    this.lastMessage = null;
    this.heldBytes = 0;
    this.overheadBytes = 0;
    this.writer.clear();
  }

  private encode(): void {
    while (this.writer.length <= this.bytesAhead) {
      const slot = this.slots.first;
      if (slot === undefined || slot.isDelayed) break;
      if (slot.isLeftOut) {
        this.slots.shift();
        continue;
      }
      const { builtBytes, encodedBytesMax, protocol, reply } = slot;
      if (reply === undefined || slot.isWithheld || !this.hasRoom(encodedBytesMax)) break;
      this.heldBytes -= builtBytes;
      this.overheadBytes -= slot.overheadBytes;
      if (slot === this.lastMessage) this.lastMessage = null;
      const failure = this.write(reply, protocol, slot.isRead);
      if (failure !== null && slot.isMessage) this.hasOverflowed = true;
      else if (failure !== null) this.writer.write(failure, protocol);
      this.slots.shift();
    }
  }

  /** Writes all of a reply, or else nothing, and then returns the error that can replace it. */
  private write(reply: Reply, protocol: ProtocolVersion, isRead: boolean): ErrorReply | null {
    const { length } = this.writer;
    try {
      this.writer.write(reply, protocol);
      return null;
    } catch (error) {
      this.writer.truncate(length);
      return encodingFailed(this.log, error, isRead);
    }
  }
}

/** A reply may have a million items, so its size is determined only once. */
function keep(slot: ReplySlot, reply: Reply): void {
  slot.reply = reply;
  slot.encodedBytesMax = replyBytes(reply);
  slot.builtBytes = builtBytes(reply, slot.encodedBytesMax);
}

/** A long value that a write answers with has usually left the store, so it counts. */
function overheadBytes({ builtBytes: built, encodedBytesMax, isRead, reply = null }: ReplySlot): number {
  return SLOT_BYTES + replyBytesMax(reply) - (isRead ? encodedBytesMax : built);
}

function builtBytes(reply: Reply, encodedBytesMax: number): number {
  if (typeof reply === 'string') return reply.length;
  if (typeof reply !== 'object' || reply === null || reply instanceof BytesReply) return 0;
  if (!Array.isArray(reply)) return encodedBytesMax;
  let bytes = encodedBytesMax;
  for (const item of reply) if (item instanceof BytesReply) bytes -= item.bytes.length;
  return bytes;
}
