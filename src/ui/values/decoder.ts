/** Recognizes the formats in which applications store values, and takes off one layer after the other. */
import { gunzipSync, inflateSync } from 'node:zlib';
import type { BinaryString } from '../../base/resp/reply.js';
import { toBytes } from '../../base/text/binary-text.js';
import { sizeText } from '../../base/text/figures.js';
import type { Item } from './item.js';
import { readMessagePack } from './message-pack.js';
import { readPhp } from './php.js';
import { readPickle } from './pickle.js';

/** For a value, and for all that is unpacked from it together. */
export const DECODED_BYTES_MAX = 1024 * 1024;
const LAYERS_MAX = 8;
/** Deflate cannot pack more bytes into one. */
const DEFLATE_RATIO_MAX = 1032;

const COMPRESSIONS = [
  { name: 'gzip', starts: ['\x1f\x8b\x08'], unpack: gunzipSync },
  { name: 'zlib', starts: ['x\x01', 'x\x5e', 'x\x9c', 'x\xda'], unpack: inflateSync },
] as const;

const SERIALIZATIONS = [
  // biome-ignore lint/suspicious/noControlCharactersInRegex: The second byte is the number of the protocol.
  { name: 'pickle', start: /^\x80[\x02-\x05]/, read: readPickle },
  { name: 'PHP serialize', start: /^(?:N;|[bidsaOCE]:)/, read: readPhp },
  { name: 'MessagePack', start: /^[\x81-\x9f\xd9-\xdf]/, read: readMessagePack },
] as const;

export interface Decoded {
  /** From the outside in; empty if the value is in none of the formats. */
  readonly formats: readonly string[];
  readonly item: Item;
}

/** Decodes one value and the strings in it, which share its bounds. */
export class Decoder {
  private unpackedBytesLeft = DECODED_BYTES_MAX;
  private readBytesLeft = 2 * DECODED_BYTES_MAX;

  decode(value: BinaryString): Decoded {
    const formats: string[] = [];
    let item: Item = value;
    while (typeof item === 'string' && formats.length < LAYERS_MAX) {
      const layer: Decoded | null = this.unpacked(item) ?? this.read(item);
      if (layer === null) break;
      formats.push(...layer.formats);
      if (layer.item === item) break;
      item = layer.item;
    }
    return { formats, item };
  }

  private unpacked(value: BinaryString): Decoded | null {
    const format = COMPRESSIONS.find(({ starts }) => starts.some((start) => value.startsWith(start)));
    if (format === undefined || value.length > DECODED_BYTES_MAX || this.unpackedBytesLeft <= 0) return null;
    try {
      // With `info`, Node.js also returns the engine, which its types do not say.
      const { buffer, engine } = format.unpack(toBytes(value), {
        maxOutputLength: this.unpackedBytesLeft,
        info: true,
      }) as unknown as { buffer: Buffer; engine: { bytesWritten: number } };
      this.unpackedBytesLeft -= buffer.length;
      const isWhole = engine.bytesWritten === value.length;
      return isWhole ? { formats: [format.name], item: buffer.toString('latin1') } : null;
    } catch (error) {
      this.unpackedBytesLeft -= DEFLATE_RATIO_MAX * value.length;
      if ((error as { code?: unknown }).code !== 'ERR_BUFFER_TOO_LARGE') return null;
      return { formats: [`${format.name}, not unpacked beyond ${sizeText(DECODED_BYTES_MAX)}`], item: value };
    }
  }

  private read(value: BinaryString): Decoded | null {
    const format = SERIALIZATIONS.find(({ start }) => start.test(value));
    if (format === undefined || value.length > Math.min(DECODED_BYTES_MAX, this.readBytesLeft)) return null;
    this.readBytesLeft -= value.length;
    try {
      return { formats: [format.name], item: format.read(value) };
    } catch {
      return null;
    }
  }
}
