/**
 * Encodes replies for either protocol version. Short ones are joined as text, which a socket sends without a buffer
 * being made for it. Long values are not copied: they become pieces of their own.
 */
import { UNCOPIED_BYTES_MIN } from '../bytes/output-buffer.js';
import { reportProgress } from '../progress/work-meter.js';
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

/** A part of the encoded replies. Bytes never change, so a socket may keep them. */
export type Piece = BinaryString | Buffer;

/** Joined text keeps all its parts in the heap, at many times their length. From this length on it becomes bytes. */
const TEXT_LENGTH_MAX = 64 * 1024;

export class ReplyWriter {
  /** Written before `text`, and not yet taken. */
  private readonly pieces: Buffer[] = [];
  private piecesBytes = 0;
  private text: BinaryString = '';

  /** Bytes written and not yet taken. */
  get length(): number {
    return this.piecesBytes + this.text.length;
  }

  /** Appends one reply. Throws TypeError for a number that is not an integer: use DoubleReply. */
  write(reply: Reply, protocol: ProtocolVersion): void {
    if (typeof reply === 'string') this.writeBulk(reply);
    else if (reply === OK) this.writeText('+OK\r\n');
    else if (typeof reply === 'number') this.writeInteger(reply);
    else if (reply === null) this.writeText(protocol === 3 ? '_\r\n' : '$-1\r\n');
    else if (typeof reply === 'object') this.writeObject(reply, protocol);
    else if (typeof reply === 'bigint') this.writeText(`:${reply}\r\n`);
    else if (typeof reply === 'boolean') this.writeBoolean(reply, protocol);
    else this.writeText(protocol === 3 ? '_\r\n' : '*-1\r\n');
  }

  /** Appends what is already encoded. Long bytes are not copied, so they must not change. */
  writeEncoded(piece: Piece): void {
    if (typeof piece === 'string') this.writeText(piece);
    else if (piece.length < UNCOPIED_BYTES_MIN) this.writeText(piece.toString('latin1'));
    else {
      this.endText();
      this.addPiece(piece);
    }
  }

  /** The next piece that was written and not yet taken; empty if all were taken. */
  take(): Piece {
    const piece = this.pieces.shift();
    if (piece === undefined) return this.takeText();
    this.piecesBytes -= piece.length;
    return piece;
  }

  /** Drops everything that was not taken. */
  clear(): void {
    this.truncate(0);
  }

  /** Drops all but the first `length` bytes that were not taken. */
  truncate(length: number): void {
    while (this.piecesBytes > length) {
      const last = this.pieces.pop() ?? Buffer.alloc(0);
      this.piecesBytes -= last.length;
      if (this.piecesBytes < length) this.addPiece(last.subarray(0, length - this.piecesBytes));
    }
    this.text = this.text.slice(0, length - this.piecesBytes);
  }

  private writeObject(reply: Extract<Reply, object>, protocol: ProtocolVersion): void {
    const isThree = protocol === 3;
    if (reply instanceof BytesReply) this.writeBytes(reply.bytes);
    else if (reply instanceof SimpleString) this.writeText(`+${withoutLineBreaks(reply.text)}\r\n`);
    else if (reply instanceof ErrorReply) this.writeText(`-${withoutLineBreaks(reply.message)}\r\n`);
    else if (reply instanceof MapReply) this.writeMap(reply, protocol);
    else if (reply instanceof SetReply) this.writeItems(isThree ? '~' : '*', reply.items, protocol);
    else if (reply instanceof DoubleReply) this.writeDouble(reply.value, protocol);
    else if (reply instanceof VerbatimReply) this.writeVerbatim(reply.text, protocol);
    else if (reply instanceof SharedPushReply) this.writeShared(reply, protocol);
    else if (reply instanceof PushReply) this.writeItems(isThree ? '>' : '*', reply.items, protocol);
    else this.writeItems('*', reply, protocol);
  }

  private writeShared({ encoded, items }: SharedPushReply, protocol: ProtocolVersion): void {
    let pieces = encoded[protocol];
    if (pieces === undefined) {
      const writer = new ReplyWriter();
      writer.write(new PushReply(items), protocol);
      pieces = [...writer.pieces, writer.text];
      encoded[protocol] = pieces;
    }
    for (const piece of pieces) this.writeEncoded(piece);
  }

  private writeItems(type: '*' | '~' | '>', items: readonly Reply[], protocol: ProtocolVersion): void {
    this.writeText(`${type}${items.length}\r\n`);
    for (const item of items) this.write(item, protocol);
  }

  private writeMap(reply: MapReply, protocol: ProtocolVersion): void {
    const { entries } = reply;
    if (reply instanceof (protocol === 3 ? PairsReply : NestedMapReply)) {
      this.writeItems('*', entries, protocol);
      return;
    }
    this.writeText(protocol === 3 ? `%${entries.length}\r\n` : `*${2 * entries.length}\r\n`);
    for (const [key, value] of entries) {
      this.write(key, protocol);
      this.write(value, protocol);
    }
  }

  private writeBulk(text: BinaryString): void {
    if (text.length >= UNCOPIED_BYTES_MIN) this.writeBytes(bytesOf(text));
    else this.writeText(`${bulkHeader(text.length)}${text}\r\n`);
  }

  private writeBytes(bytes: Buffer): void {
    this.writeText(bulkHeader(bytes.length));
    this.writeEncoded(bytes);
    this.writeText('\r\n');
  }

  private writeVerbatim(text: BinaryString, protocol: ProtocolVersion): void {
    if (protocol === 3) this.writeText(`=${text.length + 4}\r\ntxt:${text}\r\n`);
    else this.writeBulk(text);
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

  private writeInteger(value: number): void {
    if (!Number.isSafeInteger(value)) throw new TypeError(`${value} is not an integer reply`);
    this.writeText(`:${value}\r\n`);
  }

  private writeText(text: BinaryString): void {
    this.text += text;
    if (this.text.length >= TEXT_LENGTH_MAX) this.endText();
  }

  private endText(): void {
    if (this.text !== '') this.addPiece(bytesOf(this.takeText()));
  }

  private takeText(): BinaryString {
    const { text } = this;
    this.text = '';
    return text;
  }

  private addPiece(bytes: Buffer): void {
    reportProgress();
    this.pieces.push(bytes);
    this.piecesBytes += bytes.length;
  }
}

/** A piece in a form that may be kept for long: it holds no more memory than its length, as a part of Node's pool would. */
export function bytesOf(piece: Piece): Buffer {
  if (typeof piece !== 'string') return piece;
  const bytes = Buffer.allocUnsafeSlow(piece.length);
  bytes.write(piece, 'latin1');
  return bytes;
}

const BULK_HEADERS = Array.from({ length: 512 }, (_, length) => `$${length}\r\n`);

function bulkHeader(length: number): BinaryString {
  return BULK_HEADERS[length] ?? `$${length}\r\n`;
}

/** As in Redis, a line must not contain line breaks: the text after one would be read as another reply. */
function withoutLineBreaks(text: string): string {
  return text.includes('\n') || text.includes('\r') ? text.replace(/[\r\n]/g, ' ') : text;
}
