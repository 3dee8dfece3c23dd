/** BITOP. Shorter values and missing keys are filled with zeros. */

import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { Encoding } from '../../keyspace/key-record.js';
import { wordArgument } from '../elements/pop-arguments.js';
import type { Execution } from '../execution.js';

const SEVERAL_SOURCES = new ErrorReply('ERR BITOP NOT must be called with a single source key.');
const OPERATIONS = ['AND', 'OR', 'XOR', 'NOT'] as const;
const WORD_BYTES = 4;

export function bitop(
  execution: Execution,
  [, name, destination = '', ...keys]: readonly BinaryString[],
): Reply {
  const operation = wordArgument(name, OPERATIONS);
  if (operation === 'NOT' && keys.length > 1) return SEVERAL_SOURCES;
  const length = keys.reduce((most, key) => Math.max(most, execution.findString(key)?.valueLength ?? 0), 0);
  const result = new Int32Array(Math.ceil(length / WORD_BYTES));
  if (operation === 'AND' || operation === 'NOT') result.fill(-1);
  let usedWords = result.length;
  for (const key of effectiveKeys(keys, operation === 'XOR')) {
    const words = wordsOf(execution.findString(key)?.value ?? '');
    if (operation === 'AND') usedWords = Math.min(usedWords, words.length);
    combine(result, words, operation);
  }
  result.fill(0, usedWords);
  if (length === 0) execution.remove(destination);
  else
    execution.put(destination, Buffer.from(result.buffer).toString('latin1', 0, length), null, Encoding.Raw);
  return length;
}

/** Each key at most once, so that the work is bounded by the size of the data. */
function effectiveKeys(keys: readonly BinaryString[], doPairsCancel: boolean): ReadonlySet<BinaryString> {
  const effective = new Set<BinaryString>();
  for (const key of keys) if (!(doPairsCancel && effective.delete(key))) effective.add(key);
  return effective;
}

function wordsOf(value: BinaryString): Int32Array {
  const words = new Int32Array(Math.ceil(value.length / WORD_BYTES));
  Buffer.from(words.buffer).write(value, 'latin1');
  return words;
}

/** NOT is XOR with ones. */
function combine(result: Int32Array, words: Int32Array, operation: (typeof OPERATIONS)[number]): void {
  for (let at = 0; at < words.length; at += 1) {
    const left = result[at] as number;
    const right = words[at] as number;
    if (operation === 'AND') result[at] = left & right;
    else result[at] = operation === 'OR' ? left | right : left ^ right;
  }
}
