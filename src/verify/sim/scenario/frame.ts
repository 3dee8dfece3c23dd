/** What a scenario shows after each step, as plain data. Frames never change, so going back costs nothing. */
import type { BinaryString } from '../../../base/resp/reply.js';
import type { HeldRegister } from '../../../contracts/report/paxos-report.js';
import type { BallotTables } from '../../../contracts/trace/ballots/ballot-table.js';
import type { PeerMessage } from '../../../contracts/trace/peer-message.js';
import type { Role } from '../../../protocols/consensus/events.js';
import type { LogIndex, NodeId, Term } from '../../../protocols/consensus/types.js';
import type { SimulatedReport } from '../transcript/node-report.js';
import type { MessageKind } from './language/message-kinds.js';
import type { Question } from './language/scenario.js';

export interface RaftView {
  readonly role: Role | 'pre-candidate';
  readonly term: Term;
  readonly votedFor: NodeId | null;
  readonly commitIndex: LogIndex;
  /** The term of each entry from index 1 on, including those that a snapshot has replaced. */
  readonly log: readonly Term[];
  /** For each entry of `log`, such as `x=1`, `no-op` or `Cold,new`. Empty for an entry that the node has discarded. */
  readonly commands: readonly string[];
  /** The last entry that the node's snapshot covers, or 0. */
  readonly snapshotIndex: LogIndex;
  /** Empty unless this node leads. */
  readonly followers: readonly {
    readonly id: NodeId;
    readonly nextIndex: LogIndex;
    readonly matchIndex: LogIndex;
  }[];
  /** Of the keys that the scenario has used, as far as this node has applied them. */
  readonly values: readonly (readonly [key: BinaryString, value: BinaryString])[];
}

/** After a restart, `promised` is at least the ballot below which the acceptor refuses all keys (see `protocols/paxos/acceptor.ts`). */
interface RegisterView extends HeldRegister {
  readonly key: BinaryString;
  /** The promise that the acceptor holds for this key alone. */
  readonly promisedForKey: string | null;
}

/** A node that is down is shown as it was last. */
export interface NodeView {
  readonly id: NodeId;
  readonly isUp: boolean;
  /** While the voters change, the old and the new ones. */
  readonly voters: readonly NodeId[];
  /** Null unless this node uses a joint configuration. */
  readonly joint: { readonly oldVoters: readonly NodeId[]; readonly newVoters: readonly NodeId[] } | null;
  /** A node whose removal is committed is `removed`, even if it has not heard of that. */
  readonly membership: 'voter' | 'learner' | 'removed';
  /** Null under Paxos. */
  readonly raft: RaftView | null;
  /** Empty under Raft. */
  readonly registers: readonly RegisterView[];
  /** For the views of the dashboard. */
  readonly report: SimulatedReport | null;
}

export interface MessageView {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly kind: MessageKind;
  readonly label: string;
  /** A partition keeps it from arriving. */
  readonly isHeld: boolean;
  /** Null if the picture does not show such messages. */
  readonly shown: PeerMessage | null;
}

export interface RequestView {
  /** Such as `put k v`. */
  readonly text: string;
  readonly node: NodeId;
  /** `waiting` before the reply, `none` for a missing key, and the code of an error. */
  readonly reply: BinaryString;
}

export interface Snapshot {
  readonly nodes: readonly NodeView[];
  /** The nodes that a partition leaves with at most half of all nodes. */
  readonly cutOff: readonly NodeId[];
  /** In flight, the oldest first. */
  readonly messages: readonly MessageView[];
  readonly requests: readonly RequestView[];
  /** Under Paxos: for each key, the newest value that a majority has accepted. */
  readonly chosen: readonly (readonly [key: BinaryString, value: BinaryString | null])[];
  /** Under Paxos: the ballots of the keys that were used last, first that of the latest step. */
  readonly ballots: BallotTables;
  /** The keys for which classic Paxos has chosen more than one value, which takes a bug. */
  readonly conflicts: readonly (readonly [key: BinaryString, values: readonly BinaryString[]])[];
}

/** A `violation` is of an invariant. A `failure` is an expectation that does not hold, or a `settle` that cannot end. */
export interface Note {
  readonly kind: 'event' | 'reply' | 'violation' | 'failure';
  readonly text: string;
  /** Only for a violation. */
  readonly invariant?: string;
}

export interface Frame extends Snapshot {
  /** The step that led here, and its line; null at the start. */
  readonly step: string | null;
  readonly line: number | null;
  readonly notes: readonly Note[];
  /** Empty if there is none. */
  readonly explanation: string;
  /** The question about the next step, and the one that this step has answered; null if there is none. */
  readonly question: Question | null;
  readonly answered: Question | null;
}

export function isProblem({ kind }: Note): boolean {
  return kind === 'violation' || kind === 'failure';
}

/** The running leader of the newest term; null if there is none. */
export function leaderIn(nodes: readonly NodeView[]): NodeId | null {
  const leaders = nodes.filter(({ isUp, raft }) => isUp && raft?.role === 'leader');
  return leaders.sort((one, other) => (other.raft?.term ?? 0) - (one.raft?.term ?? 0))[0]?.id ?? null;
}

/** Equal for nodes in the same state. It leaves out bookkeeping such as `nextIndex`, which can change without any progress. */
export function fingerprintOf(nodes: readonly NodeView[]): string {
  return JSON.stringify(
    nodes.map(({ id, isUp, raft, registers, voters }) => [
      id,
      isUp,
      voters,
      registers,
      raft && [raft.role, raft.term, raft.votedFor, raft.commitIndex, raft.log, raft.values],
    ]),
  );
}
