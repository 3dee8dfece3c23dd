/**
 * Adds a node to a cluster with a gigabyte of data. Measures how long that takes, the memory of the nodes, and the latency of
 * clients before and meanwhile. `npm run benchmark -- join 100000` sets the number of values, of 1 KiB each.
 */
import { processHost } from '../../src/base/system/process-host.js';
import { ClusterCounters } from '../../src/cluster/client/cluster-counters.js';
import { BenchmarkCluster, timed } from './harness.js';
import { fillKeys } from './load/fill-keys.js';
import { ServiceGap } from './load/service-gap.js';

const VALUE_BYTES = 1024;
const SAMPLE_MS = 5000;

function latencyText(latencies: readonly number[]): string {
  const at = (share: number): string =>
    (latencies[Math.floor(share * (latencies.length - 1))] ?? Number.NaN).toFixed(1);
  return `median ${at(0.5)} ms, 99 % ${at(0.99)} ms, longest ${at(1)} ms`;
}

async function memoryText(cluster: BenchmarkCluster): Promise<string> {
  const counters = await ClusterCounters.open({
    host: processHost,
    members: cluster.members,
    password: null,
  });
  const nodes = await counters.readEach();
  counters.close();
  return cluster.members
    .map(({ id }, at) => `${id} ${Math.round((nodes[at]?.rssBytes ?? Number.NaN) / 1e6)}`)
    .join(', ');
}

const keys = Number(process.argv[3] ?? 1_000_000);
await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--nodes', '3');
  const leader = cluster.members.find(({ id }) => id === 'n1');
  if (leader === undefined) throw new Error('there is no n1');
  await fillKeys(leader, keys, VALUE_BYTES);
  await cluster.conclave('wait', '--for', 'converged', '--timeout', '2m');
  console.log(`memory in MB before: ${await memoryText(cluster)}`);
  const gap = new ServiceGap(cluster);
  await new Promise((resolve) => setTimeout(resolve, SAMPLE_MS));
  console.log(`writes before: ${latencyText(gap.takeLatencies())}`);
  const tookMs = await timed(() => cluster.conclave('node', 'add', '--timeout', '60s'));
  console.log(`the new node has everything and votes after ${(tookMs / 1000).toFixed(1)} s`);
  console.log(`writes meanwhile: ${latencyText(gap.takeLatencies())}`);
  console.log(`memory in MB after: ${await memoryText(cluster)}`);
  await gap.stop();
});
