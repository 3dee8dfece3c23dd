/** `conclave bench` on a cluster in this process. The load generator has its own thread, as always. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { Progress } from '../../../../src/base/system/progress.js';
import { ClusterKeys } from '../../../../src/cluster/client/cluster-keys.js';
import { OPERATIONS_MAX } from '../../../../src/contracts/etcd/messages.js';
import type { BenchPlan } from '../../../../src/ui/cli/bench/bench-flags.js';
import { type BenchRun, runBench } from '../../../../src/ui/cli/bench/run-bench.js';
import { ClusterInProcess } from '../../../cluster/api/in-process/cluster.js';
import { ClustersInProcess } from '../../../cluster/api/in-process/clusters.js';
import { collectingContext } from '../commands-in-process.js';

const PLAN: BenchPlan = {
  workload: {
    ...{ clients: 3, pipeline: 2, valueBytes: 10, keys: 20, putShare: 0.5 },
    ...{ durationMs: 100, requests: null, ratePerSecond: null },
  },
  ...{ isSpread: true, rivals: [], rounds: 2, keepsKeys: false },
};

function run(cluster: ClusterInProcess, changes: Partial<BenchPlan> = {}): Promise<BenchRun> {
  const { context } = collectingContext(ClustersInProcess.with(cluster));
  const scene = { backend: cluster, timeoutMs: 5000, context, progress: new Progress(null) };
  return runBench({ ...PLAN, ...changes }, scene);
}

async function keysOf(cluster: ClusterInProcess): Promise<readonly string[]> {
  const keys = await cluster.keys({ nodes: null, consistency: 'linearizable', timeoutMs: 5000 });
  return keys.scan('', 1000).finally(() => keys.close());
}

test('measures every round, and deletes the keys', async () => {
  const cluster = await ClusterInProcess.start();
  const { systems, ...rest } = await run(cluster);
  expect(rest).toEqual({ missing: [], keyPrefix: 'bench:000', keysLeft: null });
  expect(systems).toHaveLength(1);
  expect(systems[0]!.rounds).toHaveLength(2);
  for (const { load } of systems[0]!.rounds) expect(load.requests).toBeGreaterThan(0);
  expect(await keysOf(cluster)).toEqual([]);
});

test('a mix with gets writes every key first; --keep leaves them', async () => {
  const cluster = await ClusterInProcess.start('default', 'paxos');
  await run(cluster, { keepsKeys: true, workload: { ...PLAN.workload, putShare: 0 } });
  expect(await keysOf(cluster)).toHaveLength(20);
});

test('the keys are deleted in commands that every engine accepts', async () => {
  const cluster = await ClusterInProcess.start();
  const deletions = vi.spyOn(ClusterKeys.prototype, 'delete');
  onTestFinished(() => deletions.mockRestore());
  await run(cluster, { workload: { ...PLAN.workload, keys: 300, putShare: 0 } });
  const sizes = deletions.mock.calls.map(([names]) => names.length);
  expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(300);
  expect(Math.max(...sizes)).toBeLessThanOrEqual(OPERATIONS_MAX);
});

test('results are not lost if the keys cannot be deleted', async () => {
  const cluster = await ClusterInProcess.start();
  const open = cluster.keys.bind(cluster);
  vi.spyOn(cluster, 'keys').mockImplementationOnce(open).mockRejectedValueOnce(new Error('No quorum.'));
  const { keysLeft, systems } = await run(cluster);
  expect(keysLeft).toBe('No quorum.');
  expect(systems).toHaveLength(1);
});

test('fails with the errors of the cluster if no request succeeds', async () => {
  const cluster = await ClusterInProcess.start();
  const counters = cluster.observer.counters.bind(cluster.observer);
  // The cluster loses its quorum after the first read, which showed that it can serve.
  vi.spyOn(cluster.observer, 'counters').mockImplementationOnce(() => {
    for (const { engine } of cluster.nodes) engine.refusal = new ErrorReply('CLUSTERDOWN no majority');
    return counters();
  });
  await expect(run(cluster)).rejects.toMatchObject({
    code: 'NO_SUCCESS',
    message: expect.stringMatching(/^No request to conclave succeeded: \d+ times CLUSTERDOWN\.$/),
  });
});
