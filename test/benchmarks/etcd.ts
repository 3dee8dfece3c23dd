/**
 * Gateways beside etcd's own protocol: the same work, on the same three members, in one run. Prints requests per second and
 * latency of both, and how many times as fast the gateway is.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { nodeReport } from '../../src/cluster/client/node-report.js';
import type { EtcdReport } from '../../src/contracts/report/etcd-report.js';
import { measureSystems } from '../../src/verify/bench/measurement/measure-systems.js';
import type { System } from '../../src/verify/bench/measurement/system.js';
import { freePorts } from '../../src/verify/bench/rivals/rival.js';
import type { Workload } from '../../src/verify/bench/workload.js';
import { connectToNode } from '../connect-to-node.js';
import { EtcdCluster, type EtcdNode } from '../server/etcd/etcd-cluster.js';
import { median, requireProgram } from './harness.js';

const ROUNDS = 3;
const START_MS_MAX = 30_000;
const SECONDS = Number(process.env.SECONDS ?? 4);
const BASE = {
  valueBytes: 100,
  keys: 10_000,
  requests: null,
  ratePerSecond: null,
  durationMs: 1000 * SECONDS,
};
const WORKLOADS: readonly Workload[] = [
  { ...BASE, clients: 1, pipeline: 1, putShare: 1 },
  { ...BASE, clients: 64, pipeline: 1, putShare: 1 },
  { ...BASE, clients: 64, pipeline: 1, putShare: 0.1 },
  { ...BASE, clients: 16, pipeline: 16, putShare: 1 },
];

requireProgram('etcd');
const cluster = EtcdCluster.start(await freePorts(12), {
  options: ['--quota-backend-bytes', String(8 * 2 ** 30)],
});
try {
  cluster.startGateways();
  const leader = await leaderOf(cluster);
  const systems = [gatewayOf(leader), memberOf(leader)];
  const { signal } = new AbortController();
  for (const workload of WORKLOADS) {
    const { clients, pipeline, putShare } = workload;
    console.log(`${clients} clients, pipelines of ${pipeline}, ${100 * putShare} % writes`);
    const results = await measureSystems({
      workload,
      systems,
      rounds: ROUNDS,
      signal,
      onProgress: () => undefined,
    });
    const rates = results.map(({ name, rounds }) => {
      const loads = rounds.map(({ load }) => load);
      const rate = median(loads.map(({ requestsPerSecond }) => requestsPerSecond));
      const latency = median(loads.map((load) => load.latency?.p50Ms ?? Number.NaN));
      const errors = JSON.stringify(loads.map((load) => load.errors));
      console.log(
        `  ${name.padEnd(8)} ${Math.round(rate)} requests/s   p50 ${latency.toFixed(2)} ms  ${errors}`,
      );
      return rate;
    });
    console.log(`  ratio ${((rates[0] ?? 0) / (rates[1] ?? 1)).toFixed(2)}`);
  }
} finally {
  await cluster.stop();
}

/** Throws if no member leads after a while. */
async function leaderOf({ nodes }: EtcdCluster): Promise<EtcdNode> {
  const [first] = nodes;
  let failure: unknown = null;
  for (
    const deadlineMs = performance.now() + START_MS_MAX;
    performance.now() < deadlineMs;
    await sleep(200)
  ) {
    const report = await reportOf(first).catch((error) => {
      failure = error;
      return null;
    });
    const leader = nodes.find(({ id }) => id === report?.leader);
    if (leader !== undefined) return leader;
  }
  throw new Error('etcd has no leader, or its gateway did not start', { cause: failure });
}

async function reportOf({ id = '', port = 0 }: Partial<EtcdNode> = {}): Promise<EtcdReport> {
  const address = { id, host: '127.0.0.1', clientPort: port };
  const connection = await connectToNode(address, { password: null, timeoutMs: 1000 });
  try {
    return await nodeReport(connection, 'etcd', 1000);
  } finally {
    connection.close();
  }
}

function gatewayOf({ port }: EtcdNode): System {
  return systemAt('gateway', 'redis', port);
}

function memberOf({ endpoint }: EtcdNode): System {
  return systemAt('etcd', 'etcd', Number(new URL(endpoint).port));
}

function systemAt(name: string, protocol: 'redis' | 'etcd', port: number): System {
  const servers = [{ host: '127.0.0.1', port }];
  return {
    name,
    description: name,
    target: async () => ({ protocol, servers, isSpread: false, password: null }),
    usage: async () => ({ nodes: [], replication: null }),
  };
}
