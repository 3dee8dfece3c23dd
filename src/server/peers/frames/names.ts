/** Names of nodes, clusters and hosts as bytes: one byte of length, then UTF-8. */
import { isUtf8 } from 'node:buffer';
import { invariant } from '../../../protocols/consensus/invariant.js';

/** Four names, a nonce, two ports and the magic bytes fit into the longest handshake message. */
export const NAME_BYTES_MAX = 128;

export function encodeName(name: string): Buffer {
  const length = Buffer.byteLength(name);
  invariant(
    length > 0 && length <= NAME_BYTES_MAX,
    () => `a name must have 1 to ${NAME_BYTES_MAX} bytes: ${name}`,
  );
  const bytes = Buffer.allocUnsafe(1 + length);
  bytes.writeUInt8(length, 0);
  bytes.write(name, 1);
  return bytes;
}

/** The names that fill `bytes` from `offset` on; null if one is empty, too long, cut short or not UTF-8. */
export function decodeNames(bytes: Buffer, offset: number): readonly string[] | null {
  const names: string[] = [];
  for (let at = offset; at < bytes.length;) {
    const length = bytes.readUInt8(at);
    const name = bytes.subarray(at + 1, at + 1 + length);
    if (length === 0 || length > NAME_BYTES_MAX || name.length < length || !isUtf8(name)) return null;
    names.push(name.toString('utf8'));
    at += 1 + length;
  }
  return names;
}
