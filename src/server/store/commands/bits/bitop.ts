/** BITOP. Shorter values and missing keys are filled with zeros. */

import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import type { StringContent } from '../../keyspace/key-record.js';
import { wordArgument } from '../elements/pop-arguments.js';
import type { Execution } from '../execution.js';
import { BLOCK_WORDS, loadSlice, SLICE_BYTES, sliceWords, WORD_BYTES } from './words.js';

const SEVERAL_SOURCES = new ErrorReply('ERR BITOP NOT must be called with a single source key.');
const OPERATIONS = ['AND', 'OR', 'XOR', 'NOT'] as const;

export function bitop(
  execution: Execution,
  [, name, destination = '', ...keys]: readonly BinaryString[],
): Reply {
  const operation = wordArgument(name, OPERATIONS);
  if (operation === 'NOT' && keys.length > 1) return SEVERAL_SOURCES;
  const lengthOf = (key: BinaryString): number => execution.findString(key)?.valueLength ?? 0;
  const length = keys.reduce((most, key) => Math.max(most, lengthOf(key)), 0);
  if (length === 0) {
    execution.remove(destination);
    return 0;
  }
  const sources = [...effectiveKeys(keys, operation === 'XOR')];
  const shortest = sources.reduce((least, key) => Math.min(least, lengthOf(key)), length);
  const words = new Int32Array(Math.ceil(length / (BLOCK_WORDS * WORD_BYTES)) * BLOCK_WORDS);
  for (const [at, key] of sources.entries()) {
    const string = execution.findString(key)?.string ?? '';
    // AND leaves zeros after the end of its shortest source.
    const end = operation === 'AND' ? shortest : string.length;
    combine(words, string, end, at === 0 && operation !== 'NOT' ? copy : LOOPS[operation]);
  }
  execution.putBytes(destination, Buffer.from(words.buffer, 0, length));
  return length;
}

function combine(words: Int32Array, string: StringContent, end: number, loop: Loop): void {
  for (let start = 0; start < end; start += SLICE_BYTES)
    loop(words, start / WORD_BYTES, loadSlice(string, start, Math.min(start + SLICE_BYTES, end)));
}

/** Each key at most once, so that the work is bounded by the size of the data. */
function effectiveKeys(keys: readonly BinaryString[], doPairsCancel: boolean): ReadonlySet<BinaryString> {
  const effective = new Set<BinaryString>();
  for (const key of keys) if (!(doPairsCancel && effective.delete(key))) effective.add(key);
  return effective;
}

/** Combines the loaded slice with the words from `start` on. */
type Loop = (words: Int32Array, start: number, count: number) => void;

const copy: Loop = (words, start, count) => words.set(sliceWords.subarray(0, count), start);

const LOOPS: Record<(typeof OPERATIONS)[number], Loop> = {
  AND(words, start, count) {
    for (let at = 0; at < count; at += 1)
      words[start + at] = (words[start + at] as number) & (sliceWords[at] as number);
  },
  OR(words, start, count) {
    for (let at = 0; at < count; at += 1)
      words[start + at] = (words[start + at] as number) | (sliceWords[at] as number);
  },
  XOR(words, start, count) {
    for (let at = 0; at < count; at += 1)
      words[start + at] = (words[start + at] as number) ^ (sliceWords[at] as number);
  },
  NOT(words, start, count) {
    for (let at = 0; at < count; at += 1) words[start + at] = ~(sliceWords[at] as number);
  },
};
