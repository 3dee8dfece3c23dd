/**
 * Locks under Raft. Every node learns of a hand-over when it applies its entry. Only the leader measures leases, so time
 * without a leader counts against no one.
 */

import { EntryKind, type Term } from '../../../../protocols/consensus/types.js';
import { encodeCommand } from '../../../store/codec/command-codec.js';
import { singleCommand } from '../../../store/command.js';
import { Execution } from '../../../store/commands/execution.js';
import { decodeLock } from '../../../store/locks/lock.js';
import { GROUP_KEYS, LockGroup } from '../../../store/locks/lock-group.js';
import type { RaftNodeEngine } from '../../contract/engine.js';
import { LeaseTimers } from '../../shared/locks/lease-timers.js';
import { ReplicatedLocks, recordsIn } from '../../shared/locks/replicated-locks.js';
import type { RaftParts } from './raft-parts.js';

export class RaftLocks extends ReplicatedLocks {
  /** Null unless this node leads, or has just stepped down. */
  private leading: { readonly term: Term; readonly timers: LeaseTimers } | null = null;

  /** `announceCommit` lets the followers know of the newest commit at once. */
  constructor(
    private readonly parts: RaftParts,
    engine: Pick<RaftNodeEngine, 'read' | 'write'>,
    announceCommit: () => void,
  ) {
    super(recordsIn(engine), parts.host);
    parts.store.onLockChange((name, lock) => {
      this.leading?.timers.see(name, lock);
      if (this.leading !== null) announceCommit();
      // Clients that are answered may send more, which must not happen in the middle of an entry.
      parts.host.defer(() => this.waits.changed(name, lock, true));
    });
  }

  /** The first entry of a term is applied, and so is everything that earlier leaders have committed. */
  termBegan(term: Term): void {
    const { core, host, store } = this.parts;
    if (core.role !== 'leader' || core.term !== term) return;
    const timers = new LeaseTimers(host);
    const execution = new Execution(store.appliedKeys);
    for (const key of GROUP_KEYS) {
      for (const [name, text] of new LockGroup(execution, key).texts())
        timers.see(name, decodeLock(text), true);
    }
    this.leading = { term, timers };
  }

  /** For how long `proposeDue` has nothing to do. */
  get quietMs(): number {
    return this.leading?.timers.quietMs ?? Number.POSITIVE_INFINITY;
  }

  /** Call it before writes are proposed, so that a lease that is over ends before it can be granted or renewed. */
  proposeDue(): void {
    const { leading } = this;
    if (leading === null) return;
    const { clock, core, wal } = this.parts;
    if (core.role !== 'leader' || core.term !== leading.term) this.leading = null;
    if (this.leading === null || wal.isShortOfRoom) return;
    for (const words of leading.timers.takeDue()) {
      const stamp = clock.stamp(core.term);
      const proposed = core.propose(EntryKind.Command, encodeCommand(singleCommand(words), stamp));
      if ('index' in proposed) clock.appended(stamp, proposed.term);
    }
  }
}
