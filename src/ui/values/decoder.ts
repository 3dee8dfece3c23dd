/** Recognizes the formats in which applications store values, and takes off one layer after the other. */

import { attempt } from '../../base/errors/user-error.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { sizeText } from '../../base/text/figures.js';
import { jsonText } from '../../base/text/json-lines.js';
import { COMPRESSIONS } from './compression.js';
import { type Item, literal } from './item.js';
import { readMarshal } from './marshal.js';
import { isBeyondChance, readMessagePack } from './message-pack.js';
import { readPhp } from './php.js';
import { readPickle } from './pickle.js';
import { cacheEntryOfArray, readCacheEntry } from './rails.js';
import { readRailsMessagePack } from './rails-message-pack.js';

/** For a value, and for all that is unpacked from it together. */
export const DECODED_BYTES_MAX = 1024 * 1024;
const LAYERS_MAX = 8;

/** Both alphabets of Base64, and the line breaks that Ruby and Python add. Shorter words would too often be something by chance. */
const BASE64 = /^[\w+/-]{7}[\w+/\r\n-]*=?=?\r?\n?$/;

// biome-ignore-start lint/suspicious/noControlCharactersInRegex: Signatures are bytes.
const SERIALIZATIONS = [
  { name: 'pickle', start: /^\x80[\x02-\x05]/, read: readPickle },
  { name: 'PHP serialize', start: /^(?:N;|[bidsaOCE]:)/, read: readPhp },
  { name: 'MessagePack', start: /^[\x81-\x9f\xd9-\xdf]/, read: readMessagePack },
  { name: 'MessagePack', start: /^\xcc\x80/, read: readRailsMessagePack },
  { name: 'Ruby Marshal', start: /^\x04\x08/, read: readMarshal },
  { name: 'Rails cache', start: /^\0\x11[\x01-\x04\x81-\x84]/, read: readCacheEntry },
] as const;

/** In the format 7.0 of Rails's cache, the first byte says whether the array behind it is compressed. */
const RAILS_PREFIX = /^(?:\0\x04\x08\[|\x01x)/;

const ONLY_NAMED = [
  { name: 'Java serialization, not decoded', start: /^\xac\xed\0\x05[\x70-\x7e]/ },
  { name: 'LZ4, not unpacked', start: /^\x04"M\x18[\x40-\x7f]/ },
  { name: 'zstd, not unpacked', start: /^\(\xb5\/\xfd/ },
  // The signature is merely the number 2, so the start of an array, an object or a string must follow, or a whole number.
  {
    name: 'igbinary, not decoded',
    start:
      /^\0\0\0\x02(?:(?:\x14.|\x15..|\x16.{4})[\x06-\x0b\x0d\x11\x12]|\x17.[A-Za-z]|(?:\x11.|\x12..|\x13.{4})[ -~]|(?:\x14\0|[\x06\x07].|[\x08\x09]..|[\x0a\x0b].{4}|\x0c.{8})$)/s,
  },
] as const;
// biome-ignore-end lint/suspicious/noControlCharactersInRegex: Signatures are bytes.

export interface Decoded {
  /** From the outside in; empty if the value is in none of the formats. */
  readonly formats: readonly string[];
  readonly item: Item;
  /** The innermost format has types, so that a string must not look like a number. */
  readonly isTyped?: boolean;
}

/** Decodes one value and the strings in it, which share its bounds. */
export class Decoder {
  private unpackedBytesLeft = DECODED_BYTES_MAX;
  private readBytesLeft = 2 * DECODED_BYTES_MAX;

  decode(value: BinaryString): Decoded {
    return this.layers(value, LAYERS_MAX) ?? { formats: [], item: value };
  }

  private layers(value: BinaryString, layersLeft: number): Decoded | null {
    if (layersLeft === 0 || value.length > DECODED_BYTES_MAX) return null;
    const outer = this.unpacked(value) ?? this.read(value) ?? named(value);
    if (outer === null) return this.prefixed(value, layersLeft) ?? this.base64(value, layersLeft);
    const inner = typeof outer.item === 'string' ? this.layers(outer.item, layersLeft - 1) : null;
    return inner === null ? outer : { ...inner, formats: [...outer.formats, ...inner.formats] };
  }

  private unpacked(value: BinaryString): Decoded | null {
    const format = COMPRESSIONS.find(({ starts }) => starts.some((start) => value.startsWith(start)));
    if (format === undefined || this.unpackedBytesLeft <= 0) return null;
    try {
      const { bytes, isWhole } = format.unpack(value, this.unpackedBytesLeft);
      this.unpackedBytesLeft -= bytes.length;
      return isWhole ? { formats: [format.name], item: bytes } : null;
    } catch (error) {
      this.unpackedBytesLeft -= format.ratioMax * value.length;
      if ((error as { code?: unknown }).code !== 'ERR_BUFFER_TOO_LARGE') return null;
      return undecoded(`${format.name}, not unpacked beyond ${sizeText(DECODED_BYTES_MAX)}`, value);
    }
  }

  private read(value: BinaryString): Decoded | null {
    const format = SERIALIZATIONS.find(({ start }) => start.test(value));
    if (format === undefined || value.length > this.readBytesLeft) return null;
    this.readBytesLeft -= value.length;
    return attempt(() => ({ formats: [format.name], item: format.read(value), isTyped: true })) ?? null;
  }

  private prefixed(value: BinaryString, layersLeft: number): Decoded | null {
    const inner = RAILS_PREFIX.test(value) ? this.layers(value.slice(1), layersLeft - 1) : null;
    const item = inner?.formats.at(-1) === 'Ruby Marshal' ? cacheEntryOfArray(inner.item) : null;
    return inner === null || item === null ? null : { formats: ['Rails cache', ...inner.formats], item };
  }

  /** Most words and tokens are valid Base64, so it counts only around another format. */
  private base64(value: BinaryString, layersLeft: number): Decoded | null {
    if (value.length > this.readBytesLeft || !BASE64.test(value)) return null;
    this.readBytesLeft -= value.length;
    const bytes = fromBase64(value);
    if (bytes === null) return null;
    if (jsonText(bytes) !== null) return { formats: ['base64'], item: bytes };
    const inner = this.layers(bytes, layersLeft - 1);
    if (inner?.formats[0] === 'MessagePack' && !isBeyondChance(bytes)) return null;
    return inner && { ...inner, formats: ['base64', ...inner.formats] };
  }
}

function named(value: BinaryString): Decoded | null {
  const format = ONLY_NAMED.find(({ start }) => start.test(value));
  return format === undefined ? null : undecoded(format.name, value);
}

/** As a literal, the bytes are shown as they are stored. */
function undecoded(name: string, value: BinaryString): Decoded {
  return { formats: [name], item: literal(value) };
}

/** Null unless an encoder would have written this text, which must match `BASE64`. Node.js alone would skip whatever does not belong to it. */
function fromBase64(text: BinaryString): BinaryString | null {
  const bytes = Buffer.from(text, 'base64');
  const written = text.replaceAll(/[\r\n]/g, '');
  const isUrlSafe = /[_-]/.test(written);
  const bare = bytes.toString(isUrlSafe ? 'base64url' : 'base64').replace(/==?$/, '');
  const isExact = written === bare || written === bare.padEnd(4 * Math.ceil(bare.length / 4), '=');
  return isExact ? bytes.toString('latin1') : null;
}
