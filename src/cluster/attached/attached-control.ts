/** What can be done to an etcd cluster that others operate: only its leadership can be transferred. */

import type { Backend } from '../api/backend.js';
import { resolveOne } from '../api/backend.js';
import { notStartedHere } from '../api/clusters.js';
import type { Control, Patience } from '../api/control.js';
import type { Leadership } from '../api/status.js';
import { requireClusterRecord } from '../local/registry/cluster-record.js';
import type { Home } from '../local/registry/home.js';

export function attachedControl(home: Home, backend: Backend): Control {
  const refuse = async (): Promise<never> => {
    throw notStartedHere(backend.name);
  };
  const transferTo = (target: string, patience: Patience): Promise<Leadership> =>
    transfer(home, backend, target, patience);
  return {
    ownsProcesses: false,
    act: refuse,
    faults: { begin: refuse, list: async () => [], heal: async () => [] },
    add: refuse,
    change: refuse,
    replace: refuse,
    examineSurvivor: refuse,
    recover: refuse,
    checkRebuild: refuse,
    rebuild: refuse,
    damageTail: refuse,
    losses: async () => [],
    acceptLoss: refuse,
    takeDown: refuse,
    async upgrade(patience, onStep) {
      const { upgradeCluster } = await import('../local/upgrade.js');
      return upgradeCluster(home, backend.name, patience, onStep);
    },
    async transfer(selector, patience) {
      return transferTo(await resolveOne(backend, selector, patience.timeoutMs), patience);
    },
    async stepDown(patience) {
      const { bestSuccessor } = await import('../local/state/best-successor.js');
      return transferTo(await bestSuccessor(home, requireClusterRecord(home, backend.name)), patience);
    },
  };
}

async function transfer(
  home: Home,
  backend: Backend,
  target: string,
  { signal, timeoutMs }: Patience,
): Promise<Leadership> {
  const [{ leadershipOf, waitFor }, { requireAbleToLead }] = await Promise.all([
    import('../local/state/wait-for.js'),
    import('../local/state/best-successor.js'),
  ]);
  const record = requireClusterRecord(home, backend.name);
  await requireAbleToLead(home, record, target);
  const keys = await backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs });
  try {
    await keys.send(['ETCD', 'TRANSFER', target]);
  } finally {
    keys.close();
  }
  const { term } = await waitFor(home, record, leadershipOf(target), timeoutMs, signal);
  return { leader: target, term };
}
