/** Waits out an election, so that the selector `leader` also works right after a fault, and on a busy machine. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ENGINES } from '../../../contracts/report/engines.js';
import type { Patience } from '../../api/control.js';
import { type ClusterRecord, votingMembersOf } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { findLeader, type ObservedNode, observeNodes } from './status.js';

const ANSWER_MS_MAX = 1000;
const POLL_MS = 50;
/** A cluster that needs longer is probably partitioned. */
const ELECTION_TIMEOUTS_MAX = 10;

/** The nodes once one of them leads, too few run to elect one, or time is up. With `atOnce`, as they are now. */
export async function observeAfterElection(
  home: Home,
  record: ClusterRecord,
  { signal, timeoutMs }: Patience,
  atOnce = false,
): Promise<readonly ObservedNode[]> {
  const deadline = performance.now() + Math.min(timeoutMs, ELECTION_TIMEOUTS_MAX * record.electionTimeoutMs);
  const voters = votingMembersOf(record);
  for (;;) {
    const nodes = await observeNodes(home, record, Math.min(timeoutMs, ANSWER_MS_MAX));
    const running = nodes.filter(
      ({ member, process }) => process === 'running' && voters.includes(member.id),
    );
    const canElect = ENGINES[record.engine].hasLeader && 2 * running.length > voters.length;
    if (atOnce || findLeader(nodes) !== null || !canElect || performance.now() >= deadline) return nodes;
    await sleep(POLL_MS, undefined, { signal });
  }
}
