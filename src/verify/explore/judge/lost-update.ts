/** Decides from the data whether two overlapping calls have lost an update, in a test that does not notice it. */
import type { BinaryString } from '../../../base/resp/reply.js';
import type { Shaper } from '../key-shaper.js';
import { groupBy } from '../requests.js';
import type { TestRun } from '../suite/suite-run.js';

/** Times, IDs and Base64 stay whole, so that two runs share no part of them by chance. */
const TOKEN = /[^\s,;|"'()[\]{}]+/g;

/**
 * Whether `run` has left other data under the key than both controls agree on. One control must have run before it and one after it, so
 * that a time on which they agree is that of `run` too. The order of elements does not count.
 */
export function leavesOtherData(
  run: TestRun,
  [before, after]: readonly [TestRun, TestRun],
  key: BinaryString,
  shaper: Shaper,
): boolean {
  const hasFixedName = [before, after].every(({ lifetimes }) => lifetimes.has(key));
  const isMeant = (name: BinaryString): boolean =>
    hasFixedName ? name === key : `${shaper(name)}` === `${shaper(key)}`;
  const wordsIn = ({ copies }: TestRun): readonly BinaryString[] =>
    copies.flatMap((copy) => (isMeant(copy.key) ? copy.command.slice(2) : [])).sort();
  const [own, first, second] = [wordsIn(run), wordsIn(before), wordsIn(after)];
  if (isSame(first, second)) return !isSame(own, first);
  const [found = [], one = [], other = []] = [own, first, second].map((words) =>
    words.flatMap((word) => word.match(TOKEN) ?? []),
  );
  if (one.length === other.length && found.length !== one.length) return true;
  const [present, usual] = [groupBy(found, String), groupBy(other, String)];
  return [...groupBy(one, String)].some(
    ([token, { length }]) =>
      (present.get(token)?.length ?? 0) < Math.min(length, usual.get(token)?.length ?? 0),
  );
}

function isSame(one: readonly BinaryString[], other: readonly BinaryString[]): boolean {
  return one.length === other.length && one.every((word, at) => word === other[at]);
}
