/** Commands for sets. Their members are the names of a dictionary. */

import type { setCommands } from '../../../../base/resp/catalog/sets.js';
import { type BinaryString, type Reply, SetReply } from '../../../../base/resp/reply.js';
import type { Collection, ReadonlyCollection } from '../../collections/collection.js';
import { SYNTAX_ERROR } from '../../errors.js';
import { Encoding } from '../../keyspace/key-record.js';
import type { LongTask } from '../../long-task.js';
import { countArgument } from '../arguments.js';
import { deleteName, hasName, Layout, nameAt, newDictionary, setName } from '../elements/dictionary.js';
import { dictionaryScanner, scanElements } from '../elements/element-scan.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import { randomRank, sampleArguments, sampleRanks } from '../elements/sampling.js';
import type { Execution, Handlers } from '../execution.js';
import { atOnce, SLICE_ARGUMENTS } from '../long-handlers.js';
import { difference, intersection, listing, sintercard, smembers, storing, union } from './algebra.js';

export const setHandlers: Handlers<typeof setCommands> = {
  SADD: atOnce(sadd),
  SCARD: (execution, [, key = '']) => execution.read(key, Encoding.Set)?.size ?? 0,
  SDIFF: listing(difference),
  SDIFFSTORE: storing(difference),
  SINTER: listing(intersection),
  SINTERCARD: atOnce(sintercard),
  SINTERSTORE: storing(intersection),
  SISMEMBER: (execution, [, key = '', member = '']) =>
    Number(hasName(execution.read(key, Encoding.Set), member)),
  SMEMBERS: smembers,
  SMISMEMBER: smismember,
  SMOVE: smove,
  SPOP: spop,
  SRANDMEMBER: srandmember,
  SREM: atOnce(srem),
  SSCAN: (execution, commandArguments) => scanElements(execution, commandArguments, SCANNER),
  SUNION: listing(union),
  SUNIONSTORE: storing(union),
};

const SCANNER = dictionaryScanner(Encoding.Set, false);

function editOrCreate(execution: Execution, key: BinaryString): Collection {
  return execution.edit(key, Encoding.Set) ?? newDictionary(Layout.Integers);
}

function* srem(execution: Execution, commandArguments: readonly BinaryString[]): LongTask<number> {
  const key = commandArguments[1] ?? '';
  const set = execution.edit(key, Encoding.Set);
  if (set === null) return 0;
  const { size } = set;
  for (let at = 2; at < commandArguments.length; at += 1) {
    deleteName(set, commandArguments[at] ?? '');
    if (at % SLICE_ARGUMENTS === 0) yield;
  }
  if (set.size < size) execution.save(key, Encoding.Set, set);
  return size - set.size;
}

function* sadd(execution: Execution, commandArguments: readonly BinaryString[]): LongTask<Reply> {
  const key = commandArguments[1] ?? '';
  const set = editOrCreate(execution, key);
  const { size } = set;
  for (let at = 2; at < commandArguments.length; at += 1) {
    setName(set, commandArguments[at] ?? '', '');
    if (at % SLICE_ARGUMENTS === 0) yield;
  }
  if (set.size > size) execution.save(key, Encoding.Set, set);
  return set.size - size;
}

function smismember(execution: Execution, [, key = '', ...members]: readonly BinaryString[]): Reply {
  const set = execution.read(key, Encoding.Set);
  return members.map((member) => Number(hasName(set, member)));
}

function smove(
  execution: Execution,
  [, source = '', destination = '', member = '']: readonly BinaryString[],
): Reply {
  if (execution.find(source) === null) return 0;
  const set = editOrCreate(execution, source);
  if (source === destination) return Number(hasName(set, member));
  const target = editOrCreate(execution, destination);
  if (!deleteName(set, member)) return 0;
  execution.save(source, Encoding.Set, set);
  if (setName(target, member, '')) execution.save(destination, Encoding.Set, target);
  return 1;
}

function spop(execution: Execution, [, key = '', text, extra]: readonly BinaryString[]): Reply {
  if (extra !== undefined) return SYNTAX_ERROR;
  const count = text === undefined ? 1 : countArgument(text);
  const set = editOrCreate(execution, key);
  const ranks = sampleRanks(execution, set.size, count);
  const members = membersAt(execution, set, ranks);
  set.removeRanks(ranks);
  if (ranks.length > 0) execution.save(key, Encoding.Set, set);
  return text === undefined ? (members[0] ?? null) : new SetReply(members);
}

function srandmember(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  if (commandArguments.length > 3) return SYNTAX_ERROR;
  const sample = commandArguments.length > 2 ? sampleArguments(commandArguments, '') : null;
  const set = execution.read(commandArguments[1] ?? '', Encoding.Set);
  if (set === null) return sample === null ? null : [];
  if (sample === null) return nameAt(set, randomRank(execution, set.size));
  return membersAt(execution, set, sampleRanks(execution, set.size, sample.count));
}

function membersAt(execution: Execution, set: ReadonlyCollection, ranks: readonly number[]): BinaryString[] {
  const budget = new ReplyBudget(execution);
  return ranks.map((rank) => budget.take(nameAt(set, rank)));
}
