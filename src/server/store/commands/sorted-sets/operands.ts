/** The operands of ZUNION, ZINTER, ZDIFF and their other forms. A plain set counts as a sorted set with scores of 1. */
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { Collection, type ReadonlyCollection } from '../../collections/collection.js';
import { SYNTAX_ERROR } from '../../errors.js';
import { Encoding } from '../../keyspace/key-record.js';
import { refuse } from '../../refusal.js';
import { countArgument, integerArgument } from '../arguments.js';
import { forEachName, hasName } from '../elements/dictionary.js';
import { wordArgument } from '../elements/pop-arguments.js';
import type { Execution } from '../execution.js';
import { doubleArgument } from '../floats.js';
import { forEachMember, type MemberVisit, memberCount, type Ranks, scoreOf } from './sorted-set.js';

const BAD_WEIGHT = new ErrorReply('ERR weight value is not a float');
const NEGATIVE_LIMIT = new ErrorReply("ERR LIMIT can't be negative");

export interface Source {
  readonly size: number;
  /** Null for a plain set. A result may begin as a copy of it, which takes constant time. */
  readonly sorted: ReadonlyCollection | null;
  forEach(ranks: Ranks, visit: MemberVisit): void;
  scoreOf(member: BinaryString): number | null;
}

export interface Operand {
  readonly source: Source;
  weight: number;
}

export interface Combination {
  /** At least one. */
  readonly operands: readonly Operand[];
  aggregate: 'SUM' | 'MIN' | 'MAX';
  withScores: boolean;
  /** 0 is no limit. */
  limit: number;
}

export type CombinationOption = 'WEIGHTS' | 'AGGREGATE' | 'WITHSCORES' | 'LIMIT';

/** Parses `numkeys key ...` and the allowed options, and reads the keys. `name` is that of the command, in lowercase. */
export function parseCombination(
  execution: Execution,
  name: string,
  [text, ...words]: readonly BinaryString[],
  allowed: readonly CombinationOption[],
): Combination {
  const keyCount = integerArgument(text);
  if (keyCount < 1) refuse(new ErrorReply(`ERR at least 1 input key is needed for '${name}' command`));
  if (keyCount > words.length) refuse(SYNTAX_ERROR);
  const sources = new Map<BinaryString, Source>();
  const operands = words.slice(0, keyCount).map((key) => {
    const source = sources.get(key) ?? readSource(execution, key);
    sources.set(key, source);
    return { source, weight: 1 };
  });
  const combination: Combination = { operands, aggregate: 'SUM', withScores: false, limit: 0 };
  for (let at = keyCount; at < words.length;) {
    const option = upperCase(words[at++] ?? '') as CombinationOption;
    const valueCount = option === 'WEIGHTS' ? keyCount : Number(option !== 'WITHSCORES');
    if (!allowed.includes(option) || at + valueCount > words.length) refuse(SYNTAX_ERROR);
    if (option === 'WITHSCORES') combination.withScores = true;
    else if (option === 'LIMIT') combination.limit = countArgument(words[at++], NEGATIVE_LIMIT);
    else if (option === 'AGGREGATE') combination.aggregate = wordArgument(words[at++], ['SUM', 'MIN', 'MAX']);
    else for (const operand of operands) operand.weight = doubleArgument(words[at++], BAD_WEIGHT);
  }
  return combination;
}

/** A copy, because the key may change while a read pauses. */
function readSource(execution: Execution, key: BinaryString): Source {
  const record = execution.find(key);
  if (record?.encoding === Encoding.Set) {
    const plain = record.read().fork();
    return {
      size: plain.size,
      sorted: null,
      forEach: ({ start, end }, visit) => forEachName(plain, (member) => visit(member, 1), start, end),
      scoreOf: (member) => (hasName(plain, member) ? 1 : null),
    };
  }
  return sourceOf(execution.read(key, Encoding.SortedSet)?.fork() ?? new Collection());
}

/** The sorted set must not change any more. */
export function sourceOf(set: ReadonlyCollection): Source {
  return {
    size: memberCount(set),
    sorted: set,
    forEach: (ranks, visit) => forEachMember(set, ranks, visit),
    scoreOf: (member) => scoreOf(set, member),
  };
}
