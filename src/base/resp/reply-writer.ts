/**
 * Encodes replies for either protocol version into memory that many small writes share. Long values are not copied:
 * they become pieces of their own. The buffers that `take` returns are never overwritten, so a socket may keep them.
 */
import { UNCOPIED_BYTES_MIN } from '../bytes/output-buffer.js';
import { formatDouble } from './double.js';
import {
  type BinaryString,
  BytesReply,
  DoubleReply,
  ErrorReply,
  MapReply,
  NestedMapReply,
  OK,
  PairsReply,
  PushReply,
  type Reply,
  SetReply,
  SharedPushReply,
  SimpleString,
  VerbatimReply,
} from './reply.js';

export type ProtocolVersion = 2 | 3;

const NOTHING = Buffer.alloc(0);
const SLAB_BYTES = 64 * 1024;
/** Up to this length, writing characters one by one beats the call into the runtime. */
const SHORT_TEXT_LENGTH_MAX = 24;
/** Room for the type byte, 20 digits with sign, and the line break. */
const HEADER_BYTES_MAX = 24;

const CARRIAGE_RETURN = 13;
const LINE_FEED = 10;
const PLUS = 43;
const MINUS = 45;
const ZERO = 48;
const COLON = 58;
const DOLLAR = 36;
const ASTERISK = 42;
const PERCENT = 37;
const TILDE = 126;
const GREATER_THAN = 62;
const EQUALS = 61;

export class ReplyWriter {
  /** Written before what is in the slab, and not yet taken. */
  private readonly pieces: Buffer[] = [];
  private piecesBytes = 0;
  private slab = Buffer.alloc(0);
  /** Where the bytes that are not taken start and end. */
  private start = 0;
  private end = 0;

  /** Bytes written and not yet taken. */
  get length(): number {
    return this.piecesBytes + this.end - this.start;
  }

  /** Appends one reply. Throws TypeError for a number that is not an integer: use DoubleReply. */
  write(reply: Reply, protocol: ProtocolVersion): void {
    if (typeof reply === 'string') this.writeBulk(reply);
    else if (reply === OK) this.writeLine(PLUS, 'OK');
    else if (typeof reply === 'number') this.writeInteger(reply);
    else if (reply === null) this.writeNull('$-1', protocol);
    else if (typeof reply === 'object') this.writeObject(reply, protocol);
    else if (typeof reply === 'bigint') this.writeText(`:${reply}\r\n`);
    else if (typeof reply === 'boolean') this.writeBoolean(reply, protocol);
    else this.writeNull('*-1', protocol);
  }

  /** Appends bytes that are already encoded. */
  writeEncoded(bytes: Uint8Array): void {
    this.reserve(bytes.length);
    this.slab.set(bytes, this.end);
    this.end += bytes.length;
  }

  /**
   * The next bytes that were written and not yet taken; empty if all were taken. They are not overwritten; new bytes
   * are written after them.
   */
  take(): Buffer {
    const piece = this.pieces.shift();
    if (piece === undefined) return this.takeSlab();
    this.piecesBytes -= piece.length;
    return piece;
  }

  /** Drops everything that was not taken. */
  clear(): void {
    this.pieces.length = 0;
    this.piecesBytes = 0;
    this.takeSlab();
  }

  /** Drops all but the first `length` bytes that were not taken. */
  truncate(length: number): void {
    while (this.piecesBytes > length) {
      const last = this.pieces.pop() ?? Buffer.alloc(0);
      this.piecesBytes -= last.length;
      if (this.piecesBytes < length) this.addPiece(last.subarray(0, length - this.piecesBytes));
    }
    this.end = this.start + length - this.piecesBytes;
  }

  private takeSlab(): Buffer {
    const taken = this.start === this.end ? NOTHING : this.slab.subarray(this.start, this.end);
    this.start = this.end;
    if (this.slab.length > SLAB_BYTES) {
      this.slab = Buffer.alloc(0);
      this.start = 0;
      this.end = 0;
    }
    return taken;
  }

  private writeObject(reply: Extract<Reply, object>, protocol: ProtocolVersion): void {
    const isThree = protocol === 3;
    if (reply instanceof BytesReply) this.writeBytes(reply.bytes);
    else if (reply instanceof SimpleString) this.writeLine(PLUS, withoutLineBreaks(reply.text));
    else if (reply instanceof ErrorReply) this.writeLine(MINUS, withoutLineBreaks(reply.message));
    else if (reply instanceof MapReply) this.writeMap(reply, protocol);
    else if (reply instanceof SetReply) this.writeItems(isThree ? TILDE : ASTERISK, reply.items, protocol);
    else if (reply instanceof DoubleReply) this.writeDouble(reply.value, protocol);
    else if (reply instanceof VerbatimReply) this.writeVerbatim(reply.text, protocol);
    else if (reply instanceof SharedPushReply) this.writeShared(reply, protocol);
    else if (reply instanceof PushReply) {
      this.writeItems(isThree ? GREATER_THAN : ASTERISK, reply.items, protocol);
    } else this.writeItems(ASTERISK, reply, protocol);
  }

  private writeShared({ encoded, items }: SharedPushReply, protocol: ProtocolVersion): void {
    let pieces = encoded[protocol];
    if (pieces === undefined) {
      const taken: Buffer[] = [];
      // A push that could not be encoded has left its beginning there.
      sharedWriter.clear();
      sharedWriter.write(new PushReply(items), protocol);
      while (sharedWriter.length > 0) taken.push(sharedWriter.take());
      pieces = taken;
      encoded[protocol] = taken;
    }
    for (const piece of pieces) this.writeLasting(piece);
  }

  private writeItems(type: number, items: readonly Reply[], protocol: ProtocolVersion): void {
    this.writeHeader(type, items.length);
    for (const item of items) this.write(item, protocol);
  }

  private writeMap(reply: MapReply, protocol: ProtocolVersion): void {
    const { entries } = reply;
    if (reply instanceof (protocol === 3 ? PairsReply : NestedMapReply)) {
      this.writeItems(ASTERISK, entries, protocol);
      return;
    }
    this.writeHeader(
      protocol === 3 ? PERCENT : ASTERISK,
      protocol === 3 ? entries.length : 2 * entries.length,
    );
    for (const [key, value] of entries) {
      this.write(key, protocol);
      this.write(value, protocol);
    }
  }

  private writeBulk(text: BinaryString): void {
    this.writeHeader(DOLLAR, text.length);
    this.writeText(text);
    this.writeLineBreak();
  }

  private writeBytes(bytes: Buffer): void {
    this.writeHeader(DOLLAR, bytes.length);
    this.writeLasting(bytes);
    this.writeLineBreak();
  }

  private writeLasting(bytes: Buffer): void {
    if (bytes.length < UNCOPIED_BYTES_MIN) this.writeEncoded(bytes);
    else {
      this.addPiece(this.takeSlab());
      this.addPiece(bytes);
    }
  }

  private addPiece(bytes: Buffer): void {
    this.pieces.push(bytes);
    this.piecesBytes += bytes.length;
  }

  private writeVerbatim(text: BinaryString, protocol: ProtocolVersion): void {
    if (protocol === 3) {
      this.writeHeader(EQUALS, text.length + 4);
      this.writeText('txt:');
      this.writeText(text);
      this.writeLineBreak();
    } else this.writeBulk(text);
  }

  private writeDouble(value: number, protocol: ProtocolVersion): void {
    const text = formatDouble(value);
    if (protocol === 2) this.writeBulk(text);
    else this.writeText(`,${text}\r\n`);
  }

  private writeBoolean(value: boolean, protocol: ProtocolVersion): void {
    if (protocol === 3) this.writeText(value ? '#t\r\n' : '#f\r\n');
    else this.writeText(value ? ':1\r\n' : ':0\r\n');
  }

  private writeNull(resp2: '$-1' | '*-1', protocol: ProtocolVersion): void {
    this.writeText(protocol === 3 ? '_\r\n' : `${resp2}\r\n`);
  }

  private writeInteger(value: number): void {
    if (!Number.isSafeInteger(value)) throw new TypeError(`${value} is not an integer reply`);
    if (value >= 0) this.writeHeader(COLON, value);
    else this.writeText(`:${value}\r\n`);
  }

  private writeLine(type: number, text: string): void {
    this.reserve(1);
    this.slab[this.end] = type;
    this.end += 1;
    this.writeText(text);
    this.writeLineBreak();
  }

  /** A type byte, a count of 0 or more, and the line break. */
  private writeHeader(type: number, count: number): void {
    this.reserve(HEADER_BYTES_MAX);
    const { slab } = this;
    slab[this.end] = type;
    let digits = 1;
    for (let bound = 10; count >= bound; bound *= 10) digits += 1;
    const last = this.end + digits;
    let left = count;
    for (let at = last; at > this.end; at -= 1) {
      const quotient = Math.floor(left / 10);
      slab[at] = ZERO + (left - quotient * 10);
      left = quotient;
    }
    slab[last + 1] = CARRIAGE_RETURN;
    slab[last + 2] = LINE_FEED;
    this.end = last + 3;
  }

  private writeLineBreak(): void {
    this.reserve(2);
    this.slab[this.end] = CARRIAGE_RETURN;
    this.slab[this.end + 1] = LINE_FEED;
    this.end += 2;
  }

  private writeText(text: BinaryString): void {
    const { length } = text;
    this.reserve(length);
    const { slab, end } = this;
    if (length > SHORT_TEXT_LENGTH_MAX) slab.write(text, end, length, 'latin1');
    else for (let at = 0; at < length; at += 1) slab[end + at] = text.charCodeAt(at);
    this.end = end + length;
  }

  /** Makes room for `byteCount` more bytes, in a new slab if needed. */
  private reserve(byteCount: number): void {
    if (this.end + byteCount <= this.slab.length) return;
    // Copying little saves a socket write. Copying a long reply again and again would take long.
    if (this.end - this.start > SLAB_BYTES / 2) this.addPiece(this.takeSlab());
    const written = this.end - this.start;
    const needed = written + byteCount;
    const grown = Buffer.allocUnsafeSlow(needed <= SLAB_BYTES / 2 ? SLAB_BYTES : 2 * needed);
    this.slab.copy(grown, 0, this.start, this.end);
    this.slab = grown;
    this.start = 0;
    this.end = written;
  }
}

const sharedWriter = new ReplyWriter();

/** As in Redis, a line must not contain line breaks: the text after one would be read as another reply. */
function withoutLineBreaks(text: string): string {
  return text.includes('\n') || text.includes('\r') ? text.replace(/[\r\n]/g, ' ') : text;
}
