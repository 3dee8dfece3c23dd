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
import type { Collection } from '../../collections/collection.js';
import { NOT_AN_INTEGER } from '../../errors.js';
import { Encoding } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { refuse } from '../../refusal.js';
import { wrongArity } from '../arity.js';
import { NOT_A_FLOAT, NOT_FINITE, WOULD_OVERFLOW } from '../counters.js';
import { deletingNames } from '../elements/deleting-names.js';
import {
  forEachName,
  hasName,
  Layout,
  nameAt,
  newDictionary,
  setName,
  valueOfName,
} from '../elements/dictionary.js';
import { dictionaryScanner, scanElements } from '../elements/element-scan.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import { randomRank, sampleArguments, sampleRanks } from '../elements/sampling.js';
import type { Execution, Handlers } from '../execution.js';
import { addIntegers, parseInteger } from '../integers.js';
import { addLongDoubles, formatLongDouble, parseLongDouble } from '../long-double.js';
import { atOnce, SLICE_ARGUMENTS } from '../long-handlers.js';

export const hashHandlers: Handlers<typeof hashCommands> = {
  HDEL: deletingNames(Encoding.Hash),
  HEXISTS: (execution, [, key = '', field = '']) =>
    Number(hasName(execution.read(key, Encoding.Hash), field)),
  HGET: hget,
  HGETALL: (execution, [, key = '']) =>
    new MapReply(readAll(execution, key, (budget, field, value) => [budget.take(field), budget.take(value)])),
  HINCRBY: hincrby,
  HINCRBYFLOAT: hincrbyfloat,
  HKEYS: (execution, [, key = '']) => readAll(execution, key, (budget, field) => budget.take(field)),
  HLEN: (execution, [, key = '']) => execution.read(key, Encoding.Hash)?.size ?? 0,
  HMGET: hmget,
  HMSET: atOnce(hmset),
  HRANDFIELD: hrandfield,
  HSCAN: (execution, commandArguments) => scanElements(execution, commandArguments, SCANNER),
  HSET: atOnce(hset),
  HSETNX: hsetnx,
  HSTRLEN: (execution, commandArguments) => hget(execution, commandArguments)?.length ?? 0,
  HVALS: (execution, [, key = '']) => readAll(execution, key, (budget, _field, value) => budget.take(value)),
};

const SCANNER = dictionaryScanner(Encoding.Hash, true);
const FIELD_NOT_AN_INTEGER = new ErrorReply('ERR hash value is not an integer');
const FIELD_NOT_A_FLOAT = new ErrorReply('ERR hash value is not a float');
const INFINITE_INCREMENT = new ErrorReply('ERR value is NaN or Infinity');

function editOrCreate(execution: Execution, key: BinaryString): Collection {
  return execution.edit(key, Encoding.Hash) ?? newDictionary(Layout.Listed);
}

function* hset(execution: Execution, commandArguments: readonly BinaryString[]): LongTask<number> {
  const [name = '', key = ''] = commandArguments;
  if (commandArguments.length % 2 === 1) refuse(wrongArity(name.toLowerCase()));
  const hash = editOrCreate(execution, key);
  const { size } = hash;
  for (let at = 2; at < commandArguments.length; at += 2) {
    setName(hash, commandArguments[at] ?? '', commandArguments[at + 1] ?? '');
    if (at % SLICE_ARGUMENTS === 0) yield;
  }
  execution.save(key, Encoding.Hash, hash);
  return hash.size - size;
}

function* hmset(execution: Execution, commandArguments: readonly BinaryString[]): LongTask<Reply> {
  yield* hset(execution, commandArguments);
  return OK;
}

function hsetnx(execution: Execution, [, key = '', field = '', value = '']: readonly BinaryString[]): Reply {
  const hash = editOrCreate(execution, key);
  if (hasName(hash, field)) return 0;
  setName(hash, field, value);
  execution.save(key, Encoding.Hash, hash);
  return 1;
}

function hincrby(execution: Execution, [, key = '', field = '', by = '']: readonly BinaryString[]): Reply {
  const increment = parseInteger(by) ?? refuse(NOT_AN_INTEGER);
  const hash = editOrCreate(execution, key);
  const current = parseInteger(valueOfName(hash, field) ?? '0') ?? refuse(FIELD_NOT_AN_INTEGER);
  const sum = addIntegers(current, increment) ?? refuse(WOULD_OVERFLOW);
  setName(hash, field, String(sum));
  execution.save(key, Encoding.Hash, hash);
  return sum;
}

function hincrbyfloat(
  execution: Execution,
  [, key = '', field = '', by = '']: readonly BinaryString[],
): Reply {
  const increment = parseLongDouble(by) ?? refuse(NOT_A_FLOAT);
  if (increment === 'infinite') return INFINITE_INCREMENT;
  const hash = editOrCreate(execution, key);
  const current = parseLongDouble(valueOfName(hash, field) ?? '0') ?? refuse(FIELD_NOT_A_FLOAT);
  const sum = formatLongDouble(addLongDoubles(current, increment) ?? refuse(NOT_FINITE));
  setName(hash, field, sum);
  execution.save(key, Encoding.Hash, hash);
  return sum;
}

function hget(execution: Execution, [, key = '', field = '']: readonly BinaryString[]): BinaryString | null {
  return valueOfName(execution.read(key, Encoding.Hash), field);
}

function hmget(execution: Execution, [, key = '', ...fields]: readonly BinaryString[]): Reply {
  const hash = execution.read(key, Encoding.Hash);
  const budget = new ReplyBudget(execution);
  return fields.map((field) => {
    const value = valueOfName(hash, field);
    return value === null ? null : budget.take(value);
  });
}

function readAll<Item>(
  execution: Execution,
  key: BinaryString,
  itemOf: (budget: ReplyBudget, field: BinaryString, value: BinaryString) => Item,
): Item[] {
  const hash = execution.read(key, Encoding.Hash);
  if (hash === null) return [];
  const budget = new ReplyBudget(execution).expect(hash.size);
  const items: Item[] = [];
  forEachName(hash, (field, value) => items.push(itemOf(budget, field, value)));
  return items;
}

function hrandfield(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const sample = commandArguments.length > 2 ? sampleArguments(commandArguments, 'WITHVALUES') : null;
  const hash = execution.read(commandArguments[1] ?? '', Encoding.Hash);
  if (hash === null) return sample === null ? null : [];
  if (sample === null) return nameAt(hash, randomRank(execution, hash.size));
  const ranks = sampleRanks(execution, hash.size, sample.count);
  const budget = new ReplyBudget(execution);
  if (!sample.withValues) return ranks.map((rank) => budget.take(nameAt(hash, rank)));
  return new PairsReply(
    ranks.map((rank) => [budget.take(nameAt(hash, rank)), budget.take(hash.valueAt(rank))]),
  );
}
