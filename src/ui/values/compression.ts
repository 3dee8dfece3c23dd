/** The formats of compression that Node.js can unpack. */
import zlib from 'node:zlib';
import type { BinaryString } from '../../base/resp/reply.js';
import { toBytes } from '../../base/text/binary-text.js';

interface Compression {
  readonly name: string;
  readonly starts: readonly BinaryString[];
  /** The format cannot pack more bytes into one. */
  readonly ratioMax: number;
  /** Throws for damaged bytes, and with the code ERR_BUFFER_TOO_LARGE for more than `bytesMax`. */
  unpack(value: BinaryString, bytesMax: number): { readonly bytes: BinaryString; readonly isWhole: boolean };
}

export const COMPRESSIONS: readonly Compression[] = [
  { name: 'gzip', starts: ['\x1f\x8b\x08'], ratioMax: 1032, unpack: unpacker(zlib.gunzipSync) },
  {
    name: 'zlib',
    starts: ['x\x01', 'x\x5e', 'x\x9c', 'x\xda'],
    ratioMax: 1032,
    unpack: unpacker(zlib.inflateSync),
  },
  { name: 'zstd', starts: ['(\xb5/\xfd'], ratioMax: 32_768, unpack: unpacker(zlib.zstdDecompressSync) },
];

function unpacker(
  unpack: (packed: Buffer, options: { maxOutputLength: number; info: true }) => Buffer,
): Compression['unpack'] {
  return (value, maxOutputLength) => {
    // With `info`, Node.js also returns the engine, which its types do not say.
    const { buffer, engine } = unpack(toBytes(value), { maxOutputLength, info: true }) as unknown as {
      buffer: Buffer;
      engine: { bytesWritten: number };
    };
    return { bytes: buffer.toString('latin1'), isWhole: engine.bytesWritten === value.length };
  };
}
