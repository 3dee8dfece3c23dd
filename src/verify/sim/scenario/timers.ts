/** The steps of a scenario in which time passes: a timeout, and settling. */
import { formatCount, formatNumber } from '../../../base/text/count.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../protocols/raft/core.js';
import { PaxosReplica } from '../../../server/replica/engines/paxos/paxos-replica.js';
import { registerOf } from '../../../server/replica/engines/paxos/register-table.js';
import type { ScenarioCluster } from './cluster/scenario-cluster.js';
import { ELECTION_TICKS, LEASE_MS, REPEAT_MS } from './cluster/settings.js';
import { fingerprintOf } from './frame.js';
import type { MessageKind } from './language/message-kinds.js';

/** More than any timer of a node takes, with all that it adds to a timeout. Only the backoff of a proposer can be longer. */
const TICKS_MAX = 100;
/** A cluster at rest needs a few messages for each entry and node. Far more show that it goes round in circles. */
const MESSAGES_MIN = 2000;
const MESSAGES_PER_REQUEST = 100;
const MESSAGES_PER_FLIGHT = 10;

/** Ticks the node until its timer has fired. */
export async function timeOut(cluster: ScenarioCluster, id: NodeId): Promise<void> {
  const core = cluster.node(id).raft?.core;
  const { notes } = cluster;
  // An election timeout is longer than a lease.
  cluster.machineMs += LEASE_MS;
  if (core === undefined) {
    const { length } = cluster.sent;
    const hasActed = await tickUntil(cluster, id, () =>
      cluster.sent.slice(length).some(({ kind }) => kind !== 'chosen'),
    );
    const hasRequest = cluster.clients.views.some(({ node, reply }) => node === id && reply === 'waiting');
    if (!hasActed)
      notes.did(id, hasRequest ? 'had no running node left to ask' : 'had no request to try again');
  } else if (core.role === 'leader') {
    if (!(await tickUntil(cluster, id, () => core.role !== 'leader'))) notes.did(id, 'kept leading');
  } else {
    await forgetSilentLeaders(cluster, id);
    let before = -1;
    const hasFired = (): boolean => {
      const isReset = core.electionElapsedTicks <= before;
      before = core.electionElapsedTicks;
      return isReset;
    };
    if (!(await tickUntil(cluster, id, hasFired))) notes.did(id, 'had no right to start an election');
  }
}

/**
 * Delivers messages, the oldest first, until none is left. Then the nodes send heartbeats and try again what has failed, until that changes
 * nothing any more. With `kinds`, it only delivers such messages.
 */
export async function settle(cluster: ScenarioCluster, kinds: readonly MessageKind[] | null): Promise<void> {
  const limit =
    MESSAGES_MIN +
    MESSAGES_PER_REQUEST * cluster.clients.views.length +
    MESSAGES_PER_FLIGHT * cluster.flights.length;
  let delivered = 0;
  const deliverAll = async (): Promise<void> => {
    for (; delivered < limit; delivered += 1) {
      const flight = cluster.flights.find(
        (each) => !cluster.isCut(each) && (kinds?.includes(each.kind) ?? true),
      );
      if (flight === undefined) return;
      await cluster.deliver(flight, kinds === null);
    }
  };
  await deliverAll();
  if (kinds === null) await cluster.pass(REPEAT_MS);
  for (let before = ''; kinds === null && delivered < limit;) {
    const state = fingerprintOf(cluster.nodeViews()) + JSON.stringify(cluster.clients.views);
    if (state === before && !(await retryRejected(cluster))) break;
    await deliverAll();
    before = state;
    for (const { id, raft } of cluster.deployed) {
      if (raft !== null) await repeatSnapshots(cluster, raft.core);
      await (raft === null ? cluster.tick(id) : cluster.inNode(id, () => raft.repeatMessages()));
      await deliverAll();
    }
  }
  if (delivered >= limit)
    cluster.notes.add(
      'failure',
      `settle cannot end: the nodes still answer one another after ${formatNumber(limit)} messages`,
    );
  if (kinds === null) cluster.clients.noteUnanswered();
  const held = cluster.flights.filter((each) => cluster.isCut(each)).length;
  if (held > 0) cluster.notes.add('event', `the partition holds ${formatCount(held, 'message')} back`);
}

/** A leader repeats a lost snapshot only after an election timeout. That wait must not make it step down. */
async function repeatSnapshots(cluster: ScenarioCluster, core: RaftCore): Promise<void> {
  const isMissed = core
    .followers()
    .some(
      ({ id, state }) =>
        state === 'snapshot' && cluster.isUp(id) && !cluster.isCut({ from: core.id, to: id }),
    );
  if (!isMissed) return;
  const { rules } = cluster;
  const checksQuorum = rules['check-quorum'];
  rules['check-quorum'] = false;
  for (let ticks = 0; ticks < ELECTION_TICKS.electionTimeoutTicksMin; ticks += 1) await cluster.tick(core.id);
  rules['check-quorum'] = checksQuorum;
}

async function tickUntil(cluster: ScenarioCluster, id: NodeId, isDone: () => boolean): Promise<boolean> {
  for (let ticks = 0; !isDone(); ticks += 1) {
    if (ticks >= TICKS_MAX && !isBackingOff(cluster, id)) return false;
    await cluster.tick(id);
  }
  return true;
}

/** A backoff lasts about as long as the lost round did, and a scenario can keep a round open for any number of ticks. */
function isBackingOff(cluster: ScenarioCluster, id: NodeId): boolean {
  const { replica } = cluster.node(id);
  if (!(replica instanceof PaxosReplica)) return false;
  return [...cluster.clients.keys].some((key) => replica.core.retryTicks(registerOf(0, key)) > 0);
}

/**
 * While one node waits for its timeout, time passes for the others too. Those that can hear their leader would get heartbeats meanwhile.
 * The others come to one tick before their own timeout, and so are ready to vote.
 */
async function forgetSilentLeaders(cluster: ScenarioCluster, waiting: NodeId): Promise<void> {
  for (const { id, raft } of cluster.deployed) {
    if (raft === null || id === waiting || !hasSilentLeader(cluster, raft.core)) continue;
    await tickUntil(cluster, id, () => raft.core.electionElapsedTicks >= raft.core.electionTimeoutTicks - 1);
  }
}

/**
 * A rejected proposer waits before it tries again, and changes nothing meanwhile. Lets the first such wait pass, and returns whether there
 * was one.
 */
async function retryRejected(cluster: ScenarioCluster): Promise<boolean> {
  for (const { key, node } of cluster.clients.waiting) {
    const { replica } = cluster.node(node);
    if (!(replica instanceof PaxosReplica)) continue;
    const isTrying = (): boolean => replica.core.round(registerOf(0, key))?.rejected === 0;
    if (!isTrying() && (await tickUntil(cluster, node, isTrying))) return true;
  }
  return false;
}

function hasSilentLeader(cluster: ScenarioCluster, { id, leader, term }: RaftCore): boolean {
  if (leader === null || leader === id) return false;
  const core = cluster.node(leader).raft?.core;
  return core?.role !== 'leader' || core.term !== term || cluster.isCut({ from: leader, to: id });
}
