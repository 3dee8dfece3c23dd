/** Writes a key as lines for redis-cli. Equal content gives equal lines, whatever the engine and the order of the writes. */

import type { BinaryString } from '../../../base/resp/reply.js';
import { toText } from '../../../base/text/binary-text.js';
import { quote, quoteBytes } from '../../../base/text/printable.js';
import { type Element, withShortScores } from '../../../contracts/archive/elements.js';
import type { ArchivedKey } from '../../../contracts/archive/record.js';
import { looksLikeHead } from '../../../contracts/etcd/value-marks.js';
import { contentCommands } from '../backup/collection-commands.js';
import { COMMAND_BYTES } from '../backup/load-commands.js';

/** A line for each element compares best, but Paxos rewrites the whole collection for each line. */
const SINGLE_ELEMENTS_MAX = 1000;
const PLAIN_WORD = /^[\w%*+,./:=@{|}-]+$/;
/** The word by which the elements of a type are sorted. Lists and streams keep their order. */
const SORTED_WORD = { hash: 0, set: 0, zset: 1, list: null, stream: null } as const;

export function compareBytes(one: BinaryString, other: BinaryString): number {
  return one < other ? -1 : Number(one > other);
}

/** `elements` are all those of a collection, and fields have the time that they have left. The lines replace the key, so loading them twice does no harm. */
export function keyLines(
  { key, part, value }: ArchivedKey,
  elements: readonly Element[],
  ttlMs: number | null,
): readonly string[] {
  if (part === undefined) {
    const expiry = ttlMs === null ? [] : ['PX', String(ttlMs)];
    // With these bytes in a SET, `import` would take a real string for a collection that has lost its content.
    if (looksLikeHead(value)) return [lineOf(['SET', key, '', ...expiry]), lineOf(['APPEND', key, value])];
    return [lineOf(['SET', key, value, ...expiry])];
  }
  const at = SORTED_WORD[part.type];
  const sorted =
    at === null ? elements : elements.toSorted((one, other) => compareBytes(one[at] ?? '', other[at] ?? ''));
  const commandBytes = elements.length > SINGLE_ELEMENTS_MAX ? COMMAND_BYTES : 0;
  return [
    ...contentCommands(
      key,
      { type: part.type, isFirst: true },
      withShortScores(part.type, sorted),
      commandBytes,
      true,
      'HPEXPIRE',
    ),
    ...(ttlMs === null ? [] : [['PEXPIRE', key, String(ttlMs)]]),
  ].map(lineOf);
}

export function lineOf(words: readonly BinaryString[]): string {
  return `${words.map(quotedWord).join(' ')}\n`;
}

function quotedWord(word: BinaryString): string {
  if (PLAIN_WORD.test(word)) return word;
  const text = toText(word);
  return text === null ? quoteBytes(word) : quote(text);
}
