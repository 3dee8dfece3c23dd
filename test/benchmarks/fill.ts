/**
 * Fills three nodes with keys of 16 bytes and values of 64, through one connection with a deep pipeline. Measures what
 * a key costs in memory, the longest reply to a PING meanwhile, elections, and a restart with all the keys.
 * `npm run benchmark -- fill 2000000` sets the number of keys.
 */
import { processHost } from '../../src/base/system/process-host.js';
import { ClusterCounters } from '../../src/cluster/client/cluster-counters.js';
import type { MemberAddress } from '../../src/contracts/configuration/configuration.js';
import { KEYS_MAX } from '../../src/verify/bench/protocols/request-template.js';
import { BenchmarkCluster, timed } from './harness.js';
import { fillKeys } from './load/fill-keys.js';
import { longestPing } from './load/longest-ping.js';

const VALUE_BYTES = 64;

/** For example `n1 231, n2 225, n3 240`. */
function ofEach(members: readonly MemberAddress[], values: readonly number[]): string {
  return members.map(({ id }, at) => `${id} ${Math.round(values[at] ?? Number.NaN)}`).join(', ');
}

async function residentMegabytes(members: readonly MemberAddress[]): Promise<number[]> {
  const counters = await ClusterCounters.open({ host: processHost, members, password: null });
  const nodes = await counters.readEach();
  counters.close();
  return nodes.map(({ rssBytes }) => rssBytes / 1e6);
}

const keys = Number(process.argv[3] ?? 1_000_000);
if (!Number.isInteger(keys) || keys < 1 || keys > KEYS_MAX) {
  console.error(`Expected a number of keys from 1 to ${KEYS_MAX}, got ${process.argv[3]}.`);
  process.exit(2);
}
await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--nodes', '3');
  const { members } = cluster;
  const { id: leaderId, term } = await cluster.leader();
  const leader = members.find(({ id }) => id === leaderId);
  if (leader === undefined) throw new Error('no leader');
  let isDone = false;
  const pings = Promise.all(members.map((member) => longestPing(cluster, member, () => isDone)));
  const tookMs = await timed(() => fillKeys(leader, keys, VALUE_BYTES));
  isDone = true;
  console.log(`${keys} keys: ${Math.round((keys * 1000) / tookMs)} per second through ${leaderId}`);
  console.log(`longest PING in ms: ${ofEach(members, await pings)}`);
  console.log(`elections: ${(await cluster.leader()).term - term}`);
  console.log(`resident memory in MB: ${ofEach(members, await residentMegabytes(members))}`);
  await cluster.conclave('down');
  console.log(`up again: ${Math.round(await timed(() => cluster.conclave('up', '--timeout', '5m')))} ms`);
});
