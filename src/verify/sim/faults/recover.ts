/** What `conclave recover` does, after some nodes were lost for good. It runs even if a majority is left, which must then lose nothing. */

import { ENGINES } from '../../../contracts/report/engines.js';
import { isVoter } from '../../../protocols/consensus/quorum.js';
import { readLogEnd } from '../../../server/wal/find-fault.js';
import { EMPTY_LOG, type LogPosition } from '../../../server/wal/log/log-checks.js';
import { compareEnds } from '../../../server/wal/shared/group-copies.js';
import { replicaOf } from '../world/replicas.js';
import type { SimulatedNode } from '../world/simulated-node.js';
import { type Executor, type FaultContext, once } from './simulated-executor.js';

/** The writes of one turn would share an entry. */
const ENTRY_GAP_MS = 0.2;

/** Only the struck nodes are left, unless they are down or damaged. The survivor starts when the fault ends. */
export const recover: Executor = (context) => {
  const { network, nodes } = context;
  const intact = context.struck.filter((node) => isIntact(node, context));
  if (intact.length === 0) return () => {};
  context.recoveryBegins(intact);
  const former = nodes.filter(({ lastReplica, isDeployed }) => isDeployed || lastReplica !== null);
  for (const node of former) node.retire();
  let survivor: SimulatedNode | undefined;
  context.standStill(async () => {
    const hasOneLog = ENGINES[context.engine].hasSharedLog && nodes[0]?.sharding === undefined;
    const chosen = hasOneLog ? await withNewestLog(intact) : context.random.of('survivors').pick(intact);
    chosen.continueAlone(hasOneLog ? [] : intact.filter((node) => node !== chosen));
    // A real cluster gets a new id, with which it refuses all that its former members have sent.
    const isFormer = (id: string): boolean => former.some((node) => node.id === id && node !== chosen);
    network.add({ rules: [{ type: 'cut' }], concerns: (from, to) => isFormer(from) || isFormer(to) });
    survivor = chosen;
  });
  return () => survivor?.start();
};

/** Gives a leader that was just cut off a long log that nobody commits. Its successor's log is then shorter, but more up to date. */
export const lengthenLog: Executor = once(({ struck }, entries) => {
  for (const node of struck)
    for (let entry = 0; entry < entries; entry += 1)
      node.plan(entry * ENTRY_GAP_MS, () => {
        for (const shard of node.groups) {
          const replica = replicaOf(node.replica, shard);
          if (replica?.core.role === 'leader') replica.engine.write({ kind: 'clock' }, () => {});
        }
      });
});

/** Under Paxos, a node without a vote may still have keys that were deleted long ago. */
function isIntact(node: SimulatedNode, { engine, operator }: FaultContext): boolean {
  const { configuration, id, replica, storage } = node;
  const { isDamaged } = storage;
  if (replica === null || isDamaged || operator.hasRemoved(node)) return false;
  return ENGINES[engine].hasSharedLog || isVoter(configuration, id);
}

async function withNewestLog(intact: readonly SimulatedNode[]): Promise<SimulatedNode> {
  const copies: { readonly node: SimulatedNode; readonly end: LogPosition }[] = [];
  for (const node of intact)
    copies.push({ node, end: (await readLogEnd(node.storage.files, `/${node.id}`)) ?? EMPTY_LOG });
  return copies.reduce((best, copy) => (compareEnds(copy.end, best.end) > 0 ? copy : best)).node;
}
