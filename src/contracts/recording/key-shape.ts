/** The shape of a key: what is left without its numbers and IDs, so that `order:17` and `order:18` are alike. */
import type { BinaryString } from '../../base/resp/reply.js';
import { toText } from '../../base/text/binary-text.js';

/** The fixed texts of a key. Between each two of them was an ID: `order:17:items` has `order:` and `:items`. */
export type KeyShape = readonly BinaryString[];

/** Stands for an ID. No key has it, because the characters of keys are bytes. */
export const ID = '\u0100';
const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/gi;
/** All that base64 in its form for URLs, and most other IDs, consist of. */
const SEGMENT = /[\w+-]+/g;
/** Base64 in its usual form, after the words of a path, if any. */
const BASE64 =
  /(?<![\w+/-])((?:(?:[a-z]{3,}|v\d)\/)*)([A-Za-z0-9+/]{16,}={0,2}|[A-Za-z0-9+/]{10,}={1,2})(?![\w+/-])/g;
/** Random bytes rarely spell so much. */
const WORD = /[A-Z]?[a-z]{4,}/g;
const TOKEN = /[a-z0-9]+/gi;
/** As in `getHTTPStatus2`. */
const SYLLABLES = /[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g;
const NEIGHBOURS = new RegExp(`${ID}(?:[-_.+]*${ID})+|(?<![a-z0-9${ID}])-${ID}`, 'gi');

export function shapeOf(key: BinaryString): KeyShape {
  return withoutBytes(key)
    .replaceAll(BASE64, (all, path: string, text: string) => (isBase64(text) ? path + ID : all))
    .replaceAll(UUID, ID)
    .replaceAll(SEGMENT, (segment) => (isRandomSegment(segment) ? ID : segment.replaceAll(TOKEN, withoutIds)))
    .replaceAll(NEIGHBOURS, ID)
    .split(ID);
}

/** The parts that are not text are an ID, which may have colons itself. Words remain, as in the keys that Java has serialized. */
function withoutBytes(key: BinaryString): string {
  if (!/[^ -~]/.test(key)) return key;
  const parts = key.split(':');
  const isBinary = (part: string): boolean => /\p{Cc}/u.test(toText(part) ?? '\0');
  const [first, last] = [parts.findIndex(isBinary), parts.findLastIndex(isBinary)];
  if (first === -1) return key;
  const words =
    parts
      .slice(first, last + 1)
      .join(':')
      .match(WORD) ?? [];
  return parts.toSpliced(first, last - first + 1, ['', ...words, ''].join(ID)).join(':');
}

/** Names have few capital letters or nothing else, and a path has words. */
function isBase64(text: string): boolean {
  if (text.endsWith('=')) return text.length % 4 === 0 && /[A-Z]/.test(text);
  const capitals = text.replaceAll(/[^A-Z]/g, '').length;
  return (
    /[+/]/.test(text) &&
    /[a-z]/.test(text) &&
    capitals >= text.length / 5 &&
    !/\/[a-z]{4,}(?:\/|$)/.test(text)
  );
}

/** Dashes and underscores may be part of an ID, but more often they stand between words. */
function isRandomSegment(segment: string): boolean {
  const tokens = segment.match(TOKEN) ?? [];
  const random = tokens.filter((token) => /[a-z]/.test(token) && /[A-Z]/.test(token) && isRandom(token));
  // A word in front is a prefix, as in `session_Zk3Qx9`.
  return random.length > 0 && !/^[a-z]{3,}[-_]/.test(segment);
}

function withoutIds(token: string): string {
  return isRandom(token) ? ID : token.replaceAll(/\d+/g, ID);
}

function isRandom(token: string): boolean {
  if (token.length < 6) return false;
  if (/^(?:[0-9a-f]+|[0-9A-F]+)$/.test(token) && (token.length >= 8 || /\d/.test(token))) return true;
  const syllables = token.match(SYLLABLES) ?? [];
  const hasNoVowels = /[b-df-hj-np-tv-xz]{6}|[B-DF-HJ-NP-TV-XZ]{6}/.test(token);
  const numbers = syllables.filter((syllable) => /\d/.test(syllable)).length;
  const isChopped = syllables.length >= 3 && token.length / syllables.length < 3;
  return (
    hasNoVowels || isChopped || numbers >= 2 || (token.length >= 16 && numbers > 0 && !/\d$/.test(token))
  );
}
