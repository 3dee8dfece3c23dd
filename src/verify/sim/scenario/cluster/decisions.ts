/**
 * Follows what the cluster has decided. The simulator's invariants report a wrong decision when it is made. This also reports the harm,
 * which comes later: a committed entry that is overwritten.
 */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { isQuorum } from '../../../../protocols/consensus/quorum.js';
import type { LogIndex, NodeId, Term } from '../../../../protocols/consensus/types.js';
import { type Ballot, ballotText, isBefore } from '../../../../protocols/paxos/ballot.js';
import type { PaxosCore } from '../../../../protocols/paxos/core.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import { registerOf } from '../../../../server/replica/engines/paxos/register-table.js';
import { shownContent } from '../../../../server/store/single-key.js';
import { committedIsKept } from '../../checkers/raft/committed-is-kept.js';
import { ViolationError } from '../../violation.js';
import type { Snapshot } from '../frame.js';
import type { Notes } from './notes.js';
import type { SingleDecree } from './single-decree.js';

export class Decisions {
  /** In the order of the log, each with the node that committed it first. */
  private readonly committed: { readonly term: Term; readonly by: NodeId }[] = [];
  /** The terms of each node's entries, when it was last looked at. */
  private readonly logs = new Map<NodeId, Term[]>();
  private readonly commitIndexes = new Map<NodeId, LogIndex>();
  /** By ballot, key and value. */
  private readonly acceptors = new Map<string, Set<NodeId>>();
  private readonly newest = new Map<BinaryString, { ballot: Ballot; value: BinaryString | null }>();

  constructor(
    private readonly notes: Notes,
    private readonly decree: SingleDecree,
  ) {}

  get chosen(): Snapshot['chosen'] {
    return [...this.newest].map(([key, { value }]) => [key, value]);
  }

  logOf(node: NodeId): readonly Term[] {
    return [...(this.logs.get(node) ?? [])];
  }

  /** Call it after each step of a Raft node. */
  lookAtLog(core: RaftCore): void {
    const { committed } = this;
    const log = this.logs.get(core.id) ?? [];
    this.logs.set(core.id, log);
    // A snapshot has no terms, but it covers only committed entries.
    const termAt = (index: LogIndex): Term | null =>
      core.termAt(index) ?? (index < core.firstLogIndex ? (committed[index - 1]?.term ?? null) : null);
    while (log.length > 0 && termAt(log.length) !== log.at(-1)) this.removed(core.id, log.length, log.pop());
    while (log.length < core.lastLogIndex) log.push(termAt(log.length + 1) ?? 0);
    this.noteCommit(core);
    for (const term of log.slice(committed.length, core.commitIndex)) committed.push({ term, by: core.id });
  }

  /** Call it after each step of a Paxos node. */
  lookAtRegister(core: PaxosCore<unknown>, key: BinaryString): void {
    const accepted = core.register(registerOf(0, key))?.accepted ?? null;
    if (accepted === null) return;
    const { ballot } = accepted;
    const value = accepted.value.state === null ? null : shownContent(accepted.value.state);
    const name = JSON.stringify([ballotText(ballot), key, value]);
    const acceptors = this.acceptors.get(name) ?? new Set<NodeId>();
    const isNew = !acceptors.has(core.id);
    this.acceptors.set(name, acceptors.add(core.id));
    if (!isQuorum(core.configuration, (voter) => acceptors.has(voter))) return;
    const known = this.newest.get(key);
    if (known === undefined || isBefore(known.ballot, ballot)) {
      this.newest.set(key, { ballot, value });
      const content = `${toPrintable(key)} = ${toPrintable(value ?? 'none')}`;
      const again = known?.value === value ? ' again' : '';
      this.notes.add('event', `a majority has accepted ${ballotText(ballot)}: ${content} is chosen${again}`);
    }
    // Only an acceptance chooses a value. An old minority does not, even if it is a majority of later voters.
    if (isNew && value !== null) this.decree.chosen(key, value, `ballot ${ballotText(ballot)}`);
  }

  /** A follower that merely learns of a commit is not worth a note. */
  private noteCommit({ commitIndex, id, role }: RaftCore): void {
    const before = this.commitIndexes.get(id) ?? 0;
    this.commitIndexes.set(id, commitIndex);
    const known = this.committed.length;
    if (commitIndex <= before || (role !== 'leader' && commitIndex <= known)) return;
    if (commitIndex === before + 1) this.notes.did(id, `committed entry ${commitIndex}`);
    else if (before >= known) this.notes.did(id, `committed entries ${before + 1} to ${commitIndex}`);
    // An earlier leader has committed some of these indexes already.
    else this.notes.did(id, `raised the commit index from ${before} to ${commitIndex}`);
  }

  private removed(node: NodeId, index: LogIndex, term: Term | undefined): void {
    const entry = this.committed[index - 1];
    if (entry === undefined || entry.term !== term) return;
    const message = `entry ${index} of term ${term}, which ${entry.by} committed, was overwritten on ${node}`;
    this.notes.violation(new ViolationError(committedIsKept.name, message), 'overwritten');
  }
}
