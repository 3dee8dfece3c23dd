/**
 * An encoded command may end with a trailer, whose parts are announced by the high bits of its kind. In this order:
 *
 * 1. The reply of a request with scripts, and its length in 4 bytes. The command is then the effects of that request.
 * 2. The id that conclave's own client gave the write.
 * 3. The id that the forwarding node gave it.
 *
 * An id is its sender, its number and the sender's first open number, each a big-endian float64. The trailer is at the end, so that the
 * leader can add to it without decoding the command, and so that a command without one costs nothing.
 */
import { copyBytes } from '../../../base/bytes/copy-bytes.js';
import { MalformedBytesError, PayloadReader } from '../../../base/bytes/payload-reader.js';
import type { PayloadWriter } from '../../../base/bytes/payload-writer.js';
import { ITEM_LENGTH_BYTES, readItemLength, writeItemLength } from '../../../base/bytes/runs.js';
import type { Reply } from '../../../base/resp/reply.js';
import type { WriteId } from '../command.js';
import { decodeReply, encodedReply } from './reply-codec.js';

/** Where a command has its kind, after its time. */
export const KIND_AT = 8;
export const KIND_MASK = 0x0f;
const LAST_KIND = 2;
export const ID_BYTES = 24;

/** Stored on disk and sent to peers: never change. */
export const Trailer = { NodeId: 0x80, ClientId: 0x40, Reply: 0x20, Inquiry: 0x10 } as const;

/** The bits of `Trailer` that the command at `start` has. */
export function trailerOf(bytes: Uint8Array, start = 0): number {
  return (bytes[start + KIND_AT] ?? 0) & ~KIND_MASK;
}

/** Where the trailer begins. */
export function commandEnd(bytes: Uint8Array, start: number, end: number): number {
  const trailer = trailerOf(bytes, start);
  // What follows a kind from a later version is unknown, and whoever decodes the command reports that.
  if (trailer === 0 || ((bytes[start + KIND_AT] as number) & KIND_MASK) > LAST_KIND) return end;
  let at = end - idsBytes(trailer);
  if (trailer & Trailer.Reply) at -= ITEM_LENGTH_BYTES + readItemLength(bytes, at - ITEM_LENGTH_BYTES);
  if (at <= start + KIND_AT) throw new MalformedBytesError('the trailer is longer than the command', start);
  return at;
}

/** Appends an id to the command at `start`, which must be the last thing that `writer` has written. */
export function appendId(writer: PayloadWriter, start: number, part: number, id: WriteId): void {
  writer.buffer[start + KIND_AT] = (writer.buffer[start + KIND_AT] as number) | part;
  writer.writeFloat64(id.sender);
  writer.writeFloat64(id.number);
  writer.writeFloat64(id.firstOpen);
}

export function nodeIdIn(bytes: Uint8Array, start: number, end: number): WriteId | null {
  return trailerOf(bytes, start) & Trailer.NodeId ? idAt(bytes, end - ID_BYTES) : null;
}

export function clientIdIn(bytes: Uint8Array, start: number, end: number): WriteId | null {
  const trailer = trailerOf(bytes, start);
  return trailer & Trailer.ClientId ? idAt(bytes, end - idsBytes(trailer)) : null;
}

/** Undefined if the entry carries none. */
export function replyIn(bytes: Uint8Array, start: number, end: number): Reply | undefined {
  if (!(trailerOf(bytes, start) & Trailer.Reply)) return undefined;
  return decodeReply(new PayloadReader(bytes, commandEnd(bytes, start, end), end));
}

/** A copy of `effects`, which has no trailer, with the reply and the ids of the `request` that it stands for. */
export function withReply(effects: Uint8Array, reply: Reply, request: Uint8Array): Uint8Array {
  const trailer = trailerOf(request);
  const encoded = encodedReply(reply);
  const replyBytes = encoded.reduce((sum, { length }) => sum + length, 0);
  const idsAt = effects.length + replyBytes + ITEM_LENGTH_BYTES;
  const entry = Buffer.concat([effects, ...encoded], idsAt + idsBytes(trailer));
  writeItemLength(entry, idsAt - ITEM_LENGTH_BYTES, replyBytes);
  copyBytes(request, request.length - idsBytes(trailer), request.length, entry, idsAt);
  entry[KIND_AT] = (entry[KIND_AT] as number) | trailer | Trailer.Reply;
  return entry;
}

function idsBytes(trailer: number): number {
  return (trailer & Trailer.NodeId ? ID_BYTES : 0) + (trailer & Trailer.ClientId ? ID_BYTES : 0);
}

function idAt(bytes: Uint8Array, at: number): WriteId {
  const reader = new PayloadReader(bytes, at, at + ID_BYTES);
  return { sender: reader.readFloat64(), number: reader.readFloat64(), firstOpen: reader.readFloat64() };
}
