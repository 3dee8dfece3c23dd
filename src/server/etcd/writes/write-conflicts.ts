/** Decides when writes that have lost a race run again: at once, in a turn, or after a random pause. */

import type { Host } from '../../replica/contract/host.js';
import { writtenByOthers } from '../error-replies.js';
import { isSame, type States } from '../keys/held-key.js';
import { isForeign } from '../keys/lease-ids.js';
import { TO_BE_DECIDED } from '../trial.js';
import type { TurnTaker } from '../turns/turn-taker.js';
import type { Write } from './write.js';
import type { LeftQueue } from './write-preparation.js';

/** Each time a write has lost this many more races, it takes further measures. */
const CONFLICTS_IN_A_ROW = 3;
/** A write whose attempt has taken this long takes them at once, since it has time for only a few attempts. */
const SLOW_ATTEMPT_MS = 100;
/** Longer names would make claims too large, so their writes only race. */
const CLAIMED_NAME_BYTES_MAX = 1024;
const DRAFT_RACE_MS = 60_000;
const CONFLICTS_MAX = 1000;
const BACKOFF_MS_MAX = 50;

export class WriteConflicts {
  /** The contested keys of the last write that lost a race with a draft. */
  private draftRace: { readonly names: ReadonlySet<string>; readonly untilMs: number } | null = null;

  constructor(
    private readonly host: Pick<Host, 'after' | 'nowMs' | 'random'>,
    private readonly queue: LeftQueue,
    private readonly turns: TurnTaker,
  ) {}

  /** Another client was faster. `found` is what etcd has now. */
  runAgain(writes: readonly Write[], found: States, callMs: number): void {
    const { turns } = this;
    for (const write of writes) write.conflicts += 1;
    const most = writes.reduce((highest, { conflicts }) => Math.max(highest, conflicts), 0);
    const left = writes.filter((write) => {
      if (write.conflicts < CONFLICTS_MAX) return true;
      write.answer(writtenByOthers());
      return false;
    });
    const attemptMs = left.reduce((sum, write) => sum + write.attemptMs, callMs);
    const [isStarving, isSlow] = [most % CONFLICTS_IN_A_ROW === 0, attemptMs > SLOW_ATTEMPT_MS];
    const losers = left.filter((write) => noteRaces(write, found, isSlow || turns.feed.isLive));
    // If no key has changed, the condition that keeps failing is that on a draft, which must have been collected.
    const hasLostDraft =
      isStarving && found.size > 0 && left.every((write) => changedUnder(write, found).length === 0);
    // The end of another program's lease is not in the answer, so such a key is read again.
    const known = new Map([...found].filter(([, { lease }]) => !isForeign(lease)));
    for (const write of left) {
      write.known = known;
      write.attemptMs = 0;
      if (write.drafts.size > 0)
        this.draftRace = { names: write.contested, untilMs: this.host.nowMs() + DRAFT_RACE_MS };
      if (hasLostDraft) write.drafts = new Map();
    }
    if (!isStarving || (losers.length > 0 && turns.isAvailable)) this.queue.resume(left);
    else this.backOff(left, most);
  }

  /** Some changes of others make a draft useless. So where a draft has lost a race, the next ones are stored within a turn. */
  mayDraft(write: Write): boolean {
    const { draftRace } = this;
    if (draftRace !== null && this.host.nowMs() < draftRace.untilMs && write.contested.size === 0)
      write.contested = draftRace.names;
    return this.turns.admits(write);
  }

  private backOff(writes: readonly Write[], conflicts: number): void {
    const { host } = this;
    const release = this.queue.hold({ names: writes.flatMap(({ names }) => names) });
    host.after(host.random() * Math.min(BACKOFF_MS_MAX, 2 ** conflicts), () => {
      release();
      this.queue.resume(writes);
    });
  }
}

/**
 * Adds to the contested keys of a write, and returns whether it has lost a race for one. A wrong guess proves no contest, because the
 * cache may be hours old. So a key counts only if it has changed since it was read for this write, or if `countsCache` is true.
 */
function noteRaces(write: Write, found: States, countsCache: boolean): boolean {
  const raced = changedUnder(write, found).filter(
    (name) =>
      name.length <= CLAIMED_NAME_BYTES_MAX &&
      (write.known.has(name) || (countsCache && write.trial?.looked.get(name)?.record)),
  );
  if (raced.length > 0) write.contested = new Set([...write.contested, ...raced]);
  return raced.length > 0;
}

/** The keys that are not as the write has assumed. It leaves out those that an earlier write of the same call has changed. */
function changedUnder({ trial }: Write, found: States): readonly string[] {
  return [...(trial?.looked ?? [])]
    .filter(
      ([name, held]) =>
        held.modRevision !== TO_BE_DECIDED && found.has(name) && !isSame(held, found.get(name)),
    )
    .map(([name]) => name);
}
