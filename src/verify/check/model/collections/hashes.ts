/** Commands on hashes. The items of a hash are its fields in order, each followed by its value. */
import { type BinaryString, ErrorReply, MapReply, type Reply } from '../../../../base/resp/reply.js';
import type { CommandWords } from '../../history.js';
import { atLeast, exactly, type NamedModel, reader, updater } from '../command-model.js';
import { integerOf, sumOf } from '../counters.js';
import type { Values } from '../values.js';
import { byBytes, needsIntegers, pairsOf, takesPairs } from './items.js';

const NOT_AN_INTEGER = new ErrorReply('ERR hash value is not an integer');

type Fields = Map<BinaryString, BinaryString>;

const fieldsOf = (values: Values, key: BinaryString): Fields => new Map(pairsOf(values.items(key, 'hash')));

function save(values: Values, key: BinaryString, fields: Fields): void {
  values.writeItems(key, 'hash', [...fields].sort(([one], [other]) => byBytes(one, other)).flat());
}

function hset(values: Values, [, key = '', ...pairs]: CommandWords): number {
  const fields = fieldsOf(values, key);
  const before = fields.size;
  for (const [field, value] of pairsOf(pairs)) fields.set(field, value);
  save(values, key, fields);
  return fields.size - before;
}

function hget(values: Values, [, key = '', field = '']: CommandWords): BinaryString | null {
  return fieldsOf(values, key).get(field) ?? null;
}

function hdel(values: Values, [, key = '', ...names]: CommandWords): Reply {
  const fields = fieldsOf(values, key);
  const removed = names.filter((field) => fields.delete(field)).length;
  save(values, key, fields);
  return removed;
}

function hincrby(values: Values, words: CommandWords): Reply {
  const current = integerOf(hget(values, words) ?? '0');
  if (current === null) return NOT_AN_INTEGER;
  const sum = sumOf(current, BigInt(words[3] ?? ''));
  if (typeof sum === 'bigint') hset(values, words.with(3, String(sum)));
  return sum;
}

const hsetnx = (values: Values, words: CommandWords): Reply =>
  hget(values, words) === null ? hset(values, words) : 0;

export const hashModels: readonly NamedModel[] = [
  updater('HSET key field value …', takesPairs, hset),
  updater('HSETNX key field value', exactly(4), hsetnx, { refusal: () => 0 }),
  updater('HDEL key field …', atLeast(3), hdel, { refusal: () => 0 }),
  updater('HINCRBY key field by', exactly(4), hincrby, {
    objection: (words) => needsIntegers(words.slice(3)),
  }),
  reader('HGET key field', exactly(3), hget),
  reader('HEXISTS key field', exactly(3), (values, words) => (hget(values, words) === null ? 0 : 1)),
  reader('HLEN key', exactly(2), (values, [, key = '']) => fieldsOf(values, key).size),
  reader('HGETALL key', exactly(2), (values, [, key = '']) => new MapReply([...fieldsOf(values, key)])),
];
