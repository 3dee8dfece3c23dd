/** Decides when writes that have lost a race run again. */
import type { Host } from '../../replica/contract/host.js';
import { writtenByOthers } from '../error-replies.js';
import { isSame, type States } from '../keys/held-key.js';
import type { LargeCollections } from '../parts/large-collections.js';
import type { Priority } from './priority.js';
import type { Write } from './write.js';
import type { LeftQueue } from './write-preparation.js';

/** Each time a write has lost this many more races, it asks other gateways to wait, or else waits a moment itself. */
const CONFLICTS_IN_A_ROW = 3;
/** A write whose attempt has taken this long asks at once, since it has time for only a few. */
const SLOW_ATTEMPT_MS = 100;
/** A claim leaves time to learn the keys, and to try again. */
const CLAIMED_ATTEMPTS = 3;
const CONFLICTS_MAX = 1000;
const BACKOFF_MS_MAX = 50;

export class WriteConflicts {
  constructor(
    private readonly parts: {
      readonly host: Pick<Host, 'after' | 'nowMs' | 'random'>;
      readonly large: Pick<LargeCollections, 'areEnabled'>;
    },
    private readonly queue: LeftQueue,
    private readonly priority: Priority,
  ) {}

  /** Another client was faster. What it wrote is already known. */
  runAgain(writes: readonly Write[], known: States, callMs: number): void {
    for (const write of writes) write.conflicts += 1;
    const most = writes.reduce((highest, { conflicts }) => Math.max(highest, conflicts), 0);
    const left = writes.filter((write) => {
      if (write.conflicts < CONFLICTS_MAX) return true;
      write.answer(writtenByOthers());
      return false;
    });
    if (left.length === 0) return;
    const attemptMs = left.reduce((sum, write) => sum + write.attemptMs, callMs);
    for (const write of left) write.attemptMs = 0;
    const isStarving = most % CONFLICTS_IN_A_ROW === 0;
    const contested = isStarving || attemptMs > SLOW_ATTEMPT_MS ? changedUnder(left, known) : [];
    const mayClaim = contested.length > 0 && this.parts.large.areEnabled;
    if (mayClaim) this.priority.claim(contested, CLAIMED_ATTEMPTS * attemptMs);
    // If no key has changed, the condition that keeps failing is that on a draft, which must have been collected.
    if (isStarving && contested.length === 0) for (const write of left) write.drafts = new Map();
    if (mayClaim || !isStarving) this.queue.resume(left);
    else {
      const names = left.flatMap((write) => write.names);
      const release = this.queue.hold({ names });
      const delayMs = this.parts.host.random() * Math.min(BACKOFF_MS_MAX, 2 ** most);
      this.parts.host.after(delayMs, () => {
        release();
        this.queue.resume(left);
      });
    }
  }
}

/** The keys that others have changed under these writes. */
function changedUnder(writes: readonly Write[], known: States): readonly string[] {
  const looked = writes.flatMap(({ trial }) => [...(trial?.looked ?? [])]);
  return [...new Set(looked.filter(([name, held]) => !isSame(held, known.get(name))).map(([name]) => name))];
}
