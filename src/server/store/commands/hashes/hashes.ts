/** Commands for hashes. Their fields are the names of a dictionary. */

import type { hashCommands } from '../../../../base/resp/catalog/hashes.js';
import {
  type BinaryString,
  ErrorReply,
  MapReply,
  OK,
  PairsReply,
  type Reply,
} from '../../../../base/resp/reply.js';
import { NOT_AN_INTEGER } from '../../errors.js';
import { Encoding } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { refuse } from '../../refusal.js';
import { wrongArity } from '../arity.js';
import { NOT_A_FLOAT, NOT_FINITE, WOULD_OVERFLOW } from '../counters.js';
import { nameAt } from '../elements/dictionary.js';
import { dictionaryScanner, type Scanner, scanElements } from '../elements/element-scan.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import { randomRank, sampleArguments, sampleRanks } from '../elements/sampling.js';
import type { Execution, Handlers } from '../execution.js';
import { addIntegers, parseInteger } from '../integers.js';
import { addLongDoubles, formatLongDouble, parseLongDouble } from '../long-double.js';
import { atOnce, SLICE_ARGUMENTS } from '../long-handlers.js';
import { editFields, Fields, readFields } from './fields.js';

export const hashHandlers: Handlers<typeof hashCommands> = {
  HDEL: atOnce(hdel),
  HEXISTS: (execution, [, key = '', field = '']) => Number(readFields(execution, key)?.has(field) === true),
  HGET: hget,
  HGETALL: (execution, [, key = '']) =>
    new MapReply(readAll(execution, key, (budget, field, value) => [budget.take(field), budget.take(value)])),
  HINCRBY: hincrby,
  HINCRBYFLOAT: hincrbyfloat,
  HKEYS: (execution, [, key = '']) => readAll(execution, key, (budget, field) => budget.take(field)),
  HLEN: (execution, [, key = '']) => readFields(execution, key)?.size ?? 0,
  HMGET: hmget,
  HMSET: atOnce(hmset),
  HRANDFIELD: hrandfield,
  HSCAN: (execution, commandArguments) => scanElements(execution, commandArguments, SCANNER),
  HSET: atOnce(hset),
  HSETNX: hsetnx,
  HSTRLEN: (execution, commandArguments) => hget(execution, commandArguments)?.length ?? 0,
  HVALS: (execution, [, key = '']) => readAll(execution, key, (budget, _field, value) => budget.take(value)),
};

const SCANNER: Scanner = {
  ...dictionaryScanner(Encoding.Hash, true),
  expiredAt: (hash, nowMs) => {
    const fields = new Fields(hash, nowMs);
    return (field) => fields.isDue(field);
  },
};
const FIELD_NOT_AN_INTEGER = new ErrorReply('ERR hash value is not an integer');
const FIELD_NOT_A_FLOAT = new ErrorReply('ERR hash value is not a float');
const INFINITE_INCREMENT = new ErrorReply('ERR value is NaN or Infinity');

function* hdel(execution: Execution, commandArguments: readonly BinaryString[]): LongTask<number> {
  const hash = editFields(execution, commandArguments[1] ?? '');
  let deleted = 0;
  for (let at = 2; at < commandArguments.length; at += 1) {
    if (hash.delete(commandArguments[at] ?? '')) deleted += 1;
    if (at % SLICE_ARGUMENTS === 0) yield;
  }
  hash.save();
  return deleted;
}

function* hset(execution: Execution, commandArguments: readonly BinaryString[]): LongTask<number> {
  if (commandArguments.length % 2 === 1) refuse(wrongArity(commandArguments[0] ?? ''));
  const hash = editFields(execution, commandArguments[1] ?? '');
  let added = 0;
  for (let at = 2; at < commandArguments.length; at += 2) {
    if (hash.set(commandArguments[at] ?? '', commandArguments[at + 1] ?? '')) added += 1;
    if (at % SLICE_ARGUMENTS === 0) yield;
  }
  hash.save();
  return added;
}

function* hmset(execution: Execution, commandArguments: readonly BinaryString[]): LongTask<Reply> {
  yield* hset(execution, commandArguments);
  return OK;
}

function hsetnx(execution: Execution, [, key = '', field = '', value = '']: readonly BinaryString[]): Reply {
  const hash = editFields(execution, key);
  if (hash.has(field)) return 0;
  hash.set(field, value);
  hash.save();
  return 1;
}

function hincrby(execution: Execution, [, key = '', field = '', by = '']: readonly BinaryString[]): Reply {
  const increment = parseInteger(by) ?? refuse(NOT_AN_INTEGER);
  const hash = editFields(execution, key);
  const current = parseInteger(hash.get(field) ?? '0') ?? refuse(FIELD_NOT_AN_INTEGER);
  const sum = addIntegers(current, increment) ?? refuse(WOULD_OVERFLOW);
  hash.update(field, String(sum));
  hash.save();
  return sum;
}

function hincrbyfloat(
  execution: Execution,
  [, key = '', field = '', by = '']: readonly BinaryString[],
): Reply {
  const increment = parseLongDouble(by) ?? refuse(NOT_A_FLOAT);
  if (increment === 'infinite') return INFINITE_INCREMENT;
  const hash = editFields(execution, key);
  const current = parseLongDouble(hash.get(field) ?? '0') ?? refuse(FIELD_NOT_A_FLOAT);
  const sum = formatLongDouble(addLongDoubles(current, increment) ?? refuse(NOT_FINITE));
  hash.update(field, sum);
  hash.save();
  return sum;
}

function hget(execution: Execution, [, key = '', field = '']: readonly BinaryString[]): BinaryString | null {
  return readFields(execution, key)?.get(field) ?? null;
}

function hmget(execution: Execution, [, key = '', ...fields]: readonly BinaryString[]): Reply {
  const hash = readFields(execution, key);
  const budget = new ReplyBudget(execution);
  return fields.map((field) => {
    const value = hash?.get(field) ?? null;
    return value === null ? null : budget.take(value);
  });
}

function readAll<Item>(
  execution: Execution,
  key: BinaryString,
  itemOf: (budget: ReplyBudget, field: BinaryString, value: BinaryString) => Item,
): Item[] {
  const hash = readFields(execution, key);
  if (hash === null) return [];
  const budget = new ReplyBudget(execution).expect(hash.size);
  const items: Item[] = [];
  hash.forEach((field, value) => void items.push(itemOf(budget, field, value)));
  return items;
}

function hrandfield(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const sample = commandArguments.length > 2 ? sampleArguments(commandArguments, 'WITHVALUES') : null;
  const fields = readFields(execution, commandArguments[1] ?? '');
  if (fields === null) return sample === null ? null : [];
  const { hash, size } = fields;
  const ranks = fields.storedRanks(
    sample === null ? [randomRank(execution, size)] : sampleRanks(execution, size, sample.count),
  );
  if (sample === null) return nameAt(hash, ranks[0] ?? 0);
  const budget = new ReplyBudget(execution);
  if (!sample.withValues) return ranks.map((rank) => budget.take(nameAt(hash, rank)));
  return new PairsReply(
    ranks.map((rank) => [budget.take(nameAt(hash, rank)), budget.take(hash.valueAt(rank))]),
  );
}
