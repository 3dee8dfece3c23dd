/**
 * Tells a retry from an application that sends the same request several times by design. Nodes cannot: both look alike. But a retry
 * makes one request more than a run without faults has, provided that those runs agree with each other.
 */

import { describedWrite } from '../../../base/resp/catalog/catalog.js';
import {
  kindOfRequest,
  type NotedCommand,
  type RecordedRequest,
} from '../../../contracts/recording/recording.js';
import type { AppliedTwice } from '../exploration.js';
import {
  adds,
  claims,
  claimsKey,
  fetches,
  groupBy,
  hasEffect,
  hasResult,
  isIdempotent,
  isSameBatch,
  pushes,
  type Requests,
  wasCarriedOut,
} from '../requests.js';
import type { Harm, Strike } from './harm.js';
import { isRequeued } from './requeued.js';

type Excuse = 'begins-afresh' | 'usual-count' | 'varying-count';

/** What was sent again after the strike. */
export interface Retry extends Strike, Pick<Harm, 'repeat' | 'resent' | 'write'> {
  readonly appliedTwice: AppliedTwice;
  /** Why the struck write does not count as applied twice, although it changed data twice. */
  readonly excuse: Excuse | null;
  /** One more write of the struck kind followed than without faults, with other arguments. */
  readonly isRewritten: boolean;
}

export function retryIn(strike: Strike): Retry {
  const { fault, run, struck, usual } = strike;
  const [{ requests }, { hasChangedTwice }, { shaper }] = [run.recording, run, fault.test];
  const isWritten = (request: RecordedRequest): boolean => request.isWrite && wasCarriedOut(request);
  const kindOf = (request: RecordedRequest): string => kindOfRequest(request, shaper);
  const end = requests.findLastIndex((request) => isSameBatch(request, struck)) + 1;
  const [before, after] = [requests.slice(0, end).filter(isWritten), requests.slice(end).filter(isWritten)];
  const written = [...before, ...after];
  // How often a worker polls in vain depends on timing.
  const isCounted = (request: RecordedRequest): boolean =>
    isWritten(request) && request.answer?.how !== 'empty';
  const usualByKind = usual.map((run) => groupBy(run.filter(isCounted), kindOf));
  const usualLike = (write: RecordedRequest): readonly Requests[] =>
    usualByKind.map((run) => run.get(kindOf(write)) ?? []);
  const [sendings, repeats] = [
    groupBy(written.filter(isCounted), ({ digest }) => digest),
    groupBy(after, ({ digest }) => digest),
  ];
  const repeatOf = (write: RecordedRequest): RecordedRequest | undefined => repeats.get(write.digest)?.[0];
  const counters = usualByKind.map((run) => new Map([...run].map(([kind, all]) => [kind, counterOf(all)])));
  const twice = (write: RecordedRequest): Excuse | 'yes' | 'no' => {
    const repeat = repeatOf(write);
    if (repeat === undefined) return 'no';
    const counts = counters.map((run) => run.get(kindOf(write))?.(write) ?? 0);
    const count = sendings.get(write.digest)?.length ?? 0;
    const byCount = compareCounts(count, counts);
    if (byCount === 'usual-count') return byCount;
    // One fault loses a job once, so a second extra push is a duplicate.
    const mayRecover = !write.commands.some(pushes) || count <= Math.max(1, ...counts) + 1;
    const isUndone =
      beginsAfresh(written, write, repeat) || (mayRecover && isRequeued(strike, write, repeat));
    return isUndone ? 'begins-afresh' : byCount;
  };

  const alike = written.filter((request) => isCounted(request) && kindOf(request) === kindOf(struck));
  const next = after.find((request) => kindOf(request) === kindOf(struck));
  const own = hasChangedTwice ? twice(struck) : 'no';
  const others = next === undefined ? [] : before.filter((one) => one !== struck);
  const latest = new Map(others.map((one) => [one.digest, one]));
  const extra = others
    .filter((one) => latest.get(one.digest) === one)
    .filter((one) => one.digest !== struck.digest && twice(one) === 'yes');
  const other = own === 'yes' ? undefined : extra.findLast(({ commands }) => commands.some(adds));
  const isRewritten =
    alike.includes(struck) &&
    next !== undefined &&
    repeatOf(struck) === undefined &&
    usualLike(struck).every(({ length }) => alike.length === length + 1);
  // A job that is pushed again under a new ID is in the queue twice all the same.
  const isPushedAgain = isRewritten && struck.commands.some(pushes) && !beginsAfresh(written, struck, next);
  const hasOtherReply = (one: RecordedRequest): boolean =>
    (repeatOf(one) ?? one).answer?.text !== one.answer?.text;
  const misanswered = [struck, ...others.filter(hasResult)].filter(
    (one) => isSameBatch(one, struck) && hasOtherReply(one),
  );
  const write = own === 'yes' ? struck : (other ?? weightiestOf(misanswered) ?? struck);
  const isTwice = own === 'yes' || other !== undefined || isPushedAgain;
  return {
    ...strike,
    appliedTwice: isTwice ? 'yes' : own === 'varying-count' ? 'unclear' : 'no',
    excuse: isTwice || own === 'no' ? null : own,
    write,
    repeat: repeatOf(write) ?? (isRewritten ? next : undefined),
    isRewritten,
    resent: [...(hasChangedTwice ? [struck] : []), ...extra],
  };
}

/** A whole batch loses its replies, and timing decides what it holds. A lost element or lock explains a failure better than a count does. */
function weightiestOf(misanswered: Requests): RecordedRequest | undefined {
  return (
    misanswered.find((one) => hasResult(one) && fetches(one)) ?? misanswered.find(claimsKey) ?? misanswered[0]
  );
}

function compareCounts(identical: number, usual: readonly number[]): Excuse | 'yes' {
  const most = Math.max(...usual);
  if (most <= 1) return 'yes';
  if (identical < most || usual.some((count) => count !== most)) return 'varying-count';
  return identical === most ? 'usual-count' : 'yes';
}

/**
 * `alike` has the writes of one kind in a run without faults. The function tells how often that run carried out a write, which is infinite
 * if it was too often to count. If the write is not among them, as with random IDs, the most frequent one stands in for it.
 */
function counterOf(alike: Requests): (write: RecordedRequest) => number {
  const groups = groupBy(alike, ({ digest }) => digest);
  const most = [...groups.values()].reduce((count, { length }) => Math.max(count, length), 0);
  const isCut = alike.some(({ isLastNoted }) => isLastNoted);
  return ({ digest }) => {
    const count = groups.get(digest)?.length ?? most;
    return count > 1 && isCut ? Number.POSITIVE_INFINITY : count;
  };
}

/** Whether all that the write had added was gone again when its repeat took effect, as in a retry of `SET c 0`, `INCR c`. */
function beginsAfresh(written: Requests, write: RecordedRequest, repeat: RecordedRequest): boolean {
  // A set has each member once, so this one was added again in between.
  if (takesFrom(write.commands[0], 'set', 'sorted-set') && repeat.answer?.text === write.answer?.text)
    return true;
  const since = written
    .slice(written.indexOf(write) + 1, written.indexOf(repeat) + 1)
    .flatMap(({ commands }) => commands);
  return write.commands.every(
    (one) => isIdempotent(one) || since.some((later) => later !== one && undoes(later, one)),
  );
}

function undoes(later: NotedCommand, write: NotedCommand): boolean {
  const { keys, words } = later;
  if (hasEffect(later, 'flushes')) return true;
  if (
    write.keys.length === 0 ||
    !write.keys.every((key) => keys.includes(key)) ||
    claims(later) ||
    adds(later)
  )
    return false;
  if (hasEffect(later, 'deletes', 'replaces') || takesFrom(later, 'string')) return true;
  const member = describedWrite(write.name)?.group === 'hash' ? write.words[1] : write.words.at(-1);
  return (
    hasEffect(later, 'sets-members', 'removes-members') && adds(write) && words.includes(member ?? '', 1)
  );
}

function takesFrom(command: NotedCommand | undefined, ...groups: readonly string[]): boolean {
  const write = describedWrite(command?.name ?? '');
  return write?.effect === 'takes' && groups.includes(write.group);
}
