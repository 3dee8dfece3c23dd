/** The patterns of BY and GET in SORT, which name a key or a field of a hash for each element. */
import { sortOptionsIn } from '../../../../base/resp/catalog/sort.js';
import { hasHashTag, keySlot } from '../../../../base/resp/key-slot.js';
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { upToZero } from '../../errors.js';
import { Encoding, isCollection } from '../../keyspace/key-record.js';
import type { WorkBudget } from '../elements/work-budget.js';
import type { Execution } from '../execution.js';
import { Fields } from '../hashes/fields.js';

/** Returns null if the key or the field is missing, or the key has another type. */
export type Lookup = (element: BinaryString) => BinaryString | null;

/** Where the element goes, or -1 if the pattern names no key. Redis searches it only up to a zero byte. */
export function asteriskIn(pattern: BinaryString): number {
  return upToZero(pattern).indexOf('*');
}

export function lookupFor(execution: Execution, pattern: BinaryString, budget: WorkBudget): Lookup {
  const searched = upToZero(pattern);
  const asterisk = asteriskIn(pattern);
  if (searched === '#') return (element) => element;
  if (asterisk < 0) return () => null;
  const arrow = searched.indexOf('->', asterisk);
  const field = arrow >= 0 && arrow + 2 < searched.length ? pattern.slice(arrow + 2) : null;
  const prefix = pattern.slice(0, asterisk);
  const suffix = pattern.slice(asterisk + 1, field === null ? undefined : arrow);
  return (element) => {
    const record = execution.find(budget.take(prefix + element + suffix));
    if (record === null) return null;
    if (field === null) return isCollection(record.encoding) ? null : record.value;
    return record.encoding === Encoding.Hash
      ? new Fields(record.read(), execution.nowMs).get(budget.take(field))
      : null;
  };
}

/** Whether a command reads keys that depend on its data. */
export function readsByPattern(words: readonly BinaryString[]): boolean {
  return keyPatternsIn(words).length > 0;
}

/** For a cluster with shards. As in Redis Cluster, a pattern needs the hash tag of the sorted key before its asterisk. */
export function checkPatternSlots(words: readonly BinaryString[]): ErrorReply | null {
  for (const [option, pattern] of keyPatternsIn(words)) {
    const prefix = pattern.slice(0, asteriskIn(pattern));
    if (hasHashTag(prefix) && keySlot(prefix) === keySlot(words[1] ?? '')) continue;
    return new ErrorReply(
      `ERR ${option} option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots.`,
    );
  }
  return null;
}

function keyPatternsIn(words: readonly BinaryString[]): readonly (readonly [string, BinaryString])[] {
  if (words[0] !== 'SORT' && words[0] !== 'SORT_RO') return [];
  return sortOptionsIn(words).flatMap(([option, pattern = '']) =>
    (option === 'BY' || option === 'GET') && asteriskIn(pattern) >= 0 ? [[option, pattern] as const] : [],
  );
}
