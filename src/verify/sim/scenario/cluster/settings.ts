/**
 * Opens the replicas of a scenario. Their settings take all chance and all timing out of a run: a timer fires only when a step says
 * so, a request waits for as long as it takes, and a message has at most one entry.
 */

import type { OwnEngineName } from '../../../../contracts/report/engines.js';
import {
  type Configuration,
  EntryKind,
  LogEntry,
  type NodeId,
} from '../../../../protocols/consensus/types.js';
import type { Host } from '../../../../server/replica/contract/host.js';
import { type MakePaxosCore, PaxosReplica } from '../../../../server/replica/engines/paxos/paxos-replica.js';
import type { RaftReplicaSettings } from '../../../../server/replica/engines/raft/raft-parts.js';
import { type MakeRaftCore, RaftReplica } from '../../../../server/replica/engines/raft/raft-replica.js';
import { recoverMachine } from '../../../../server/replica/engines/raft/recover-machine.js';
import type { MakeWriteProtocol } from '../../../../server/replica/engines/raft/writes/forwarded-writes.js';
import { appendDurably } from '../../../../server/replica/shared/data-folder.js';
import { SEGMENT_BYTES, type SimulatedReplica } from '../../world/replicas.js';
import type { InitialState } from '../language/initial-logs.js';
import { LogSearchProtocol } from './log-search-protocol.js';

const NEVER = 2 ** 40;
const TICK_MS = 1000;
/** With `FIXED_CHANCE`, a follower times out after three ticks. After two, it no longer relies on its leader. */
export const ELECTION_TICKS = { electionTimeoutTicksMin: 2, electionTimeoutTicksMax: 4 };
const FIXED_CHANCE = 0.5;
/** After this time, a node asks again for what it has not got. */
export const REPEAT_MS = ELECTION_TICKS.electionTimeoutTicksMin * TICK_MS;

/** The clock of leases stands still between timeouts, so any length will do. */
export const LEASE_MS = 1;

const RAFT = {
  ...ELECTION_TICKS,
  heartbeatTicks: NEVER,
  messageBytesMax: 0,
  inflightMessagesMax: 16,
  inflightBytesMax: NEVER,
  uncommittedBytesMax: NEVER,
  snapshotChunkBytesMax: NEVER,
  logMemoryBytesMax: NEVER,
};

const PAXOS = {
  requestTicks: NEVER,
  resendTicks: 1,
  roundsMax: NEVER,
  backoffTicksMax: 1,
  waitingPerKeyMax: NEVER,
  requestsMax: NEVER,
  // Every round shows both phases, as in the papers.
  preparesAhead: false,
  countersReserved: 10,
  collectAfterTicks: NEVER,
  collectedAtOnceMax: 1,
};

export interface ReplicaChoices {
  readonly engine: OwnEngineName;
  readonly id: NodeId;
  readonly founders: Configuration;
  /** Only for the first start of a node. */
  readonly initial: InitialState | undefined;
  /** They may change at any step. */
  readonly rules: Readonly<Record<'pre-vote' | 'check-quorum', boolean>>;
  /** The clock of read leases; undefined without them. */
  readonly machineMs: (() => number) | undefined;
  readonly makeCore: MakeRaftCore | undefined;
  readonly makePaxosCore: MakePaxosCore | undefined;
  /** Gets the function that ticks the replica, in place of a timer. */
  keepTick(tick: () => void): void;
}

export function openReplica(choices: ReplicaChoices, simulated: Host): Promise<SimulatedReplica> {
  const { engine, founders, id, rules } = choices;
  const host: Host = {
    ...simulated,
    machineMs: choices.machineMs,
    // Each start of a process still needs a number of its own.
    random: (purpose) => (purpose === 'incarnations' ? simulated.random(purpose) : FIXED_CHANCE),
    every: (_intervalMs, tick) => {
      choices.keepTick(tick);
      return () => {};
    },
  };
  const common = {
    id,
    dataFolder: `/${id}`,
    tickMs: TICK_MS,
    requestTimeoutMs: NEVER,
    snapshotLogBytes: NEVER,
    segmentBytes: SEGMENT_BYTES,
  };
  if (engine === 'paxos')
    return PaxosReplica.open(
      { ...common, configuration: founders, paxos: PAXOS },
      host,
      choices.makePaxosCore,
    );
  const raft = {
    ...RAFT,
    usesPreVote: () => rules['pre-vote'],
    usesCheckQuorum: () => rules['check-quorum'],
  };
  const writeProtocol: MakeWriteProtocol = (forwarded) => new LogSearchProtocol(forwarded);
  const settings = { ...common, bootstrap: founders, leaseMs: LEASE_MS, raft, writeProtocol };
  const open = (): Promise<RaftReplica> => RaftReplica.open(settings, host, choices.makeCore);
  return choices.initial === undefined ? open() : writeState(choices.initial, settings, host).then(open);
}

async function writeState(
  { currentTerm, log, votedFor }: InitialState,
  settings: RaftReplicaSettings,
  host: Host,
): Promise<void> {
  const { snapshots, wal } = await recoverMachine(settings, host);
  const entries = log.map((term, at) => new LogEntry(at + 1, term, EntryKind.Noop, new Uint8Array()));
  await appendDurably(wal, { hardState: { currentTerm, votedFor }, entries });
  await wal.close();
  await snapshots.close();
}
