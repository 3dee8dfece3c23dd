/** Which node the writes of the dashboard use. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { UserError } from '../../../../src/base/errors/user-error.js';
import { ErrorReply, OK } from '../../../../src/base/resp/reply.js';
import type { Clusters } from '../../../../src/cluster/api/clusters.js';
import { LiveActions } from '../../../../src/ui/dashboard/live/live-actions.js';
import type { ListeningNode } from '../../../cluster/client/listening-node.js';
import { targetOf } from '../../../process/target.js';
import { listen } from '../../../verify/workload/clients/listening-cluster.js';

const PATIENCE_MS = 7700;

/** The cluster does not exist while `nodes` is empty. */
function actionsOn(nodes: readonly ListeningNode[]): LiveActions {
  const open = (): object => {
    if (nodes.length === 0) throw new UserError('NOT_RUNNING', 'The cluster is gone.');
    return {
      ...targetOf({ members: nodes.map(({ address }) => address) }),
      patienceMs: PATIENCE_MS,
      sharding: null,
      clusterId: '3fa9c1d07e',
    };
  };
  const actions = new LiveActions({ open, find: () => null } as unknown as Clusters, 'default', 1000);
  onTestFinished(() => actions.close());
  return actions;
}

it('a write uses another node only if the chosen one is down', async () => {
  const chosen = await listen('n2');
  const actions = actionsOn([await listen('n1'), chosen]);
  expect(await actions.write('n2')).toMatch(/by n2$/);
  await chosen.stop();
  expect(await actions.write('n2')).toMatch(/by n1 \(n2 is unreachable\)$/);
});

it('writes only keys that have a part of the random id of the cluster, so none of an application', async () => {
  expect(await actionsOn([await listen('n1')]).write('n1')).toMatch(/^wrote dash-3fa9c1:1: /);
});

it('gives a write more time than a slow cluster takes to reject it', async () => {
  const slow = await listen('n1', () => {
    vi.advanceTimersByTime(PATIENCE_MS + 1000);
    return new ErrorReply('CLUSTERDOWN no quorum');
  });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  await expect(actionsOn([slow]).write('n1')).rejects.toThrow('no quorum');
});

it('continuous writes stay with a node without a quorum, follow a replaced cluster, and stop', async () => {
  const [cutOff, other] = [
    await listen('n1', () => new ErrorReply('CLUSTERDOWN no quorum')),
    await listen('n2', () => OK),
  ];
  const nodes = [cutOff, other];
  const reports: string[] = [];
  const actions = actionsOn(nodes);
  actions.setSteadyWrites('n1', (text) => reports.push(text));
  await expect.poll(() => cutOff.commands.filter((name) => name === 'SET').length).toBeGreaterThan(2);
  expect(reports).toEqual([expect.stringMatching(/^write failed: .*no quorum/)]);
  expect(other.commands).toEqual([]);
  nodes.length = 0;
  await cutOff.stop();
  nodes.push(other);
  await expect.poll(() => reports).toContain('writes now go through n2: n1 is unreachable');
  actions.setSteadyWrites(null, () => undefined);
  await expect.poll(() => other.sockets.size).toBe(0);
});
