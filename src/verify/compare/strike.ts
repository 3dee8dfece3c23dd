/** The fault of a measurement: it strikes one node and, for some kinds, is lifted later. */

import { UserError } from '../../base/errors/user-error.js';
import type { Backend } from '../../cluster/api/backend.js';
import { type BegunAction, beginAction } from '../../cluster/schedule/real-executor.js';
import type { CompareFault } from './plan.js';

export interface Strike {
  readonly victim: string;
  /** Whether the victim led the cluster; false for engines without a leader. */
  readonly wasLeader: boolean;
  /** Resolves once the fault has taken effect. */
  begin(): Promise<BegunAction>;
}

/** Strikes the leader or, for engines without one, the first node. */
export async function prepareStrike(backend: Backend, fault: CompareFault): Promise<Strike> {
  const leader = await leaderOf(backend);
  const victim = leader ?? backend.nodes[0]?.id;
  if (victim === undefined) throw new UserError('NOT_RUNNING', 'The cluster has no nodes.');
  const words = [fault === 'kill-leader' ? 'kill' : fault, victim];
  return {
    victim,
    wasLeader: leader !== null,
    begin: () => beginAction(backend, words, { timeoutMs: backend.answerTimeoutMs }),
  };
}

/** Null for engines without a leader. Throws `NO_LEADER` if a cluster that needs a leader has none. */
export async function leaderOf(backend: Backend): Promise<string | null> {
  return backend.traits.hasLeader ? (await backend.leader(backend.answerTimeoutMs)).leader : null;
}
