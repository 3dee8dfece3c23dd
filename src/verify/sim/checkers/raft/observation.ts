/**
 * The input of the invariants: after each step of a node, the changes in its log and state. The observer
 * keeps its own copy of every node's log, as terms, so it detects every change.
 */
import type { Role } from '../../../../protocols/consensus/events.js';
import type { LogEntry, LogIndex, NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';

/** The state of a node at one point in time. */
export interface NodeState {
  readonly role: Role;
  readonly term: Term;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
  /** It is a proxy that may answer reads without asking. */
  readonly readsAlone: boolean;
}

export interface Observation {
  readonly node: NodeId;
  readonly core: RaftCore;
  /** Null for the first observation of a process. */
  readonly before: NodeState | null;
  readonly now: NodeState;
  /** The first entry that was removed or replaced since the last observation; null if the log only grew. */
  readonly cutFrom: LogIndex | null;
  /** Entries that are new since the last observation; for the first one, all entries. */
  readonly appended: readonly LogEntry[];
}

/** Tracks the state and log of one process. */
export class NodeObserver {
  private before: NodeState | null = null;
  private core: RaftCore | null = null;
  private readonly terms = new Map<LogIndex, Term>();

  constructor(private readonly node: NodeId) {}

  /** Must be called when the process has ended. */
  forget(): void {
    this.before = null;
    this.core = null;
    this.terms.clear();
  }

  /** Null if nothing has changed. */
  look(core: RaftCore): Observation | null {
    if (this.core !== core) this.forget();
    this.core = core;
    const { before } = this;
    if (before !== null && isUnchanged(core, before)) return null;
    const now = stateOf(core);
    this.before = now;
    const from = this.firstChange(core, before);
    const cutFrom = before !== null && from <= before.lastLogIndex ? from : null;
    if (before !== null)
      for (let index = from; index <= before.lastLogIndex; index += 1) this.terms.delete(index);
    const appended = core.entries(from, now.lastLogIndex);
    for (const entry of appended) this.terms.set(entry.index, entry.term);
    return { node: this.node, core, before, now, cutFrom, appended };
  }

  /** The first index with a new entry or a different term; one past the end if nothing differs. */
  private firstChange(core: RaftCore, before: NodeState | null): LogIndex {
    if (before === null) return core.firstLogIndex;
    const sameEnd = before.lastLogIndex === core.lastLogIndex && before.lastLogTerm === core.lastLogTerm;
    if (sameEnd) return core.lastLogIndex + 1;
    let index = Math.min(before.lastLogIndex, core.lastLogIndex);
    while (index >= core.firstLogIndex && core.termAt(index) !== this.terms.get(index)) index -= 1;
    return index + 1;
  }
}

function stateOf(core: RaftCore): NodeState {
  const { role, term, commitIndex, appliedIndex, lastLogIndex, lastLogTerm } = core;
  return { role, term, commitIndex, appliedIndex, lastLogIndex, lastLogTerm, readsAlone: readsAlone(core) };
}

export function readsAlone(core: RaftCore): boolean {
  return core.leaderWallMsUnderLease !== null;
}

function isUnchanged(core: RaftCore, before: NodeState): boolean {
  return (
    core.commitIndex === before.commitIndex &&
    core.lastLogIndex === before.lastLogIndex &&
    core.appliedIndex === before.appliedIndex &&
    core.term === before.term &&
    core.role === before.role &&
    core.lastLogTerm === before.lastLogTerm &&
    readsAlone(core) === before.readsAlone
  );
}

/** More entries than any run has. */
const INDEXES_MAX = 2 ** 32;

/** Identifies an entry in a map. */
export function keyOf(index: LogIndex, term: Term): number {
  return term * INDEXES_MAX + index;
}
