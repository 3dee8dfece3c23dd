/** `conclave compare` end to end, on clusters in this process. */
import { beforeEach, describe, expect, test } from 'vitest';
import { ErrorReply, OK } from '../../../../src/base/resp/reply.js';
import { compareEngines } from '../../../../src/verify/compare/compare-engines.js';
import type { EngineRun } from '../../../../src/verify/compare/engine-run.js';
import type { ComparePlan } from '../../../../src/verify/compare/plan.js';
import type { ClusterInProcess } from '../../../cluster/api/in-process/cluster.js';
import { ClustersInProcess } from '../../../cluster/api/in-process/clusters.js';
import { eventually } from '../../../eventually.js';
import { useSteadyClock } from '../../../steady-clock.js';
import { openTestSession } from '../../repl/open-test-session.js';

const PLAN: ComparePlan = {
  seed: 1,
  nodes: 3,
  clients: 3,
  keys: 5,
  readPercent: 0,
  durationMs: 500,
  fault: null,
};

// The phases of a measurement are shorter than the stalls of a busy machine.
beforeEach(useSteadyClock);

/** Measures one engine; `meanwhile` is called with every progress message. */
async function measure(
  changes: Partial<ComparePlan>,
  meanwhile: (cluster: ClusterInProcess, doing: string) => void = () => undefined,
): Promise<EngineRun> {
  const clusters = ClustersInProcess.with();
  const [run] = await compareEngines({
    clusters,
    engines: ['raft'],
    plan: { ...PLAN, ...changes },
    signal: new AbortController().signal,
    onProgress: (text) => {
      for (const cluster of clusters.ephemeral) meanwhile(cluster, text);
    },
  });
  expect(clusters.ephemeral).toEqual([]);
  return run!;
}

describe('the measurement', () => {
  test('of a healthy cluster has throughput, costs and no lost writes', async () => {
    const run = await measure({ readPercent: 30 });
    expect(run).toMatchObject({
      engine: 'raft',
      fault: null,
      outcomes: { refused: 0, unknown: 0 },
      readBack: { broken: [] },
    });
    expect(run.readBack.keys).toBeGreaterThan(0);
    expect(run.outcomes.acknowledged).toBeGreaterThan(run.oneClient.operations);
    expect(run.steady.medianMs).toBeGreaterThan(0);
  });

  test('shows the gap for clients of a paused node, while other clients are served', async () => {
    const { completions, fault, readBack } = await measure({ fault: 'pause', durationMs: 1000 });
    expect(fault).toMatchObject({ victim: 'n1', wasLeader: true, clientsAtVictim: 1, clientsElsewhere: 2 });
    const { beganAtMs, liftedAtMs, gaps, allServedAfterMs } = fault!;
    const lastedMs = liftedAtMs! - beganAtMs;
    expect(gaps.victimsMs).toBeGreaterThan(0.8 * lastedMs);
    expect(allServedAfterMs).toBeGreaterThan(0.8 * lastedMs);
    const served = completions.filter(
      ({ startedMs, endedMs }) => startedMs > beganAtMs && endedMs < liftedAtMs!,
    );
    expect(new Set(served.map(({ client }) => client)).size).toBe(2);
    expect(readBack.broken).toEqual([]);
  });

  test('continues on the other nodes when one is killed, and reports its clients', async () => {
    const { completions, fault, readBack } = await measure({ fault: 'kill-leader' });
    expect(fault).toMatchObject({ victim: 'n1', clientsAtVictim: 1, liftedAtMs: null });
    const after = completions.filter(({ startedMs }) => startedMs > fault!.beganAtMs);
    expect(new Set(after.map(({ client }) => client)).size).toBe(3);
    expect(readBack.broken).toEqual([]);
  });

  test('counts rejected writes, which are not lost writes', async () => {
    const refusal = new ErrorReply('CLUSTERDOWN no majority. Nothing was done');
    const run = await measure({}, ({ nodes }, doing) => {
      for (const { engine } of nodes) engine.refusal = /measuring, 0\.[2-4]/.test(doing) ? refusal : null;
    });
    expect(run.outcomes.refused).toBeGreaterThan(0);
    expect(run.outcomes.unknown).toBe(0);
    expect(run.readBack.broken).toEqual([]);
  });

  test('finds acknowledged writes that are missing', async () => {
    const run = await measure({ keys: 1000 }, ({ nodes }, doing) => {
      // The node acknowledges writes without executing them.
      for (const { engine } of nodes) engine.refusal = /measuring, 0\.[2-4]/.test(doing) ? OK : null;
    });
    const [broken] = run.readBack.broken;
    expect(broken).toMatchObject({
      key: expect.stringMatching(/^compare:/),
      acknowledged: expect.any(String),
    });
    expect(broken!.found).not.toBe(broken!.acknowledged);
  });
});

describe('the command', () => {
  test('shows both engines, one after the other', async () => {
    const { session, clusters } = await openTestSession();
    const { output, exitCode } = await session.run('compare -t 1s --clients 2 --fault pause');
    expect(exitCode).toBe(0);
    expect(output).toMatch(/^3 nodes, 2 clients, writes, 1 s, seed 1\.\n/);
    expect(output).toMatch(
      /^raft {2}n1 \(the leader\) paused from 0\.\d s to 0\.\d s, with 1 of 2 clients$/m,
    );
    expect(output).toMatch(/^paxos {2}n1 \(no leader\) paused/m);
    expect(output).toMatch(/^kept raft: all \d+ keys hold.*\nkept paxos: all \d+ keys/m);
    expect(clusters.ephemeral).toEqual([]);
  });

  test('exits with code 1 if an acknowledged write was lost', async () => {
    const { session, clusters } = await openTestSession();
    const answer = session.run('compare raft -t 1s --clients 1 --json');
    const [cluster] = await eventually(() => {
      expect(clusters.ephemeral[0]?.node('n1').engine.store.lastApplied).toBeGreaterThan(0);
      return clusters.ephemeral;
    });
    for (const { engine } of cluster!.nodes) engine.refusal = OK;
    const { output, exitCode } = await answer;
    expect(exitCode).toBe(1);
    expect(JSON.parse(output).engines[0].readBack.broken).not.toEqual([]);
  });

  test('leaves nothing behind on Ctrl-C', async () => {
    const { session, clusters } = await openTestSession();
    const interrupt = new AbortController();
    const answer = session.run('compare -t 60s', { signal: interrupt.signal });
    await eventually(() => expect(clusters.ephemeral).toHaveLength(1));
    interrupt.abort();
    expect(await answer).toMatchObject({
      exitCode: 130,
      output: 'Error: Interrupted; the comparison left nothing behind.\n',
    });
    expect(clusters.ephemeral).toEqual([]);
  });
});
