/**
 * Measures the memory of three Raft nodes after 10,000 and after 100,000 of conclave's own clients, each of which connects, writes once
 * and leaves. The nodes keep a receipt for each such write. Goal: at most 1.1 times as much.
 */

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { processHost } from '../../src/base/system/process-host.js';
import { ClusterClient } from '../../src/cluster/client/cluster-client.js';
import type { ClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { BenchmarkCluster } from './harness.js';

const AT_ONCE = 16;
const SETTLE_MS = 3000;

await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--nodes', '3');
  const record: ClusterRecord = JSON.parse(readFileSync(cluster.home.recordFile('default'), 'utf8'));
  const options = { members: () => record.members, cluster: () => record, password: null, timeoutMs: 10_000 };
  let clients = 0;
  const megabytesAfter = async (total: number): Promise<number> => {
    const keepWriting = async (): Promise<void> => {
      while (clients < total) {
        clients += 1;
        const client = new ClusterClient({ ...options, host: processHost, consistency: 'linearizable' });
        await client.call(['INCR', 'clients']);
        client.close();
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, keepWriting));
    await sleep(SETTLE_MS);
    const reports = await Promise.all(record.members.map((member) => cluster.status(member)));
    return reports.reduce((bytes, { rssBytes }) => bytes + (rssBytes ?? 0), 0) / 2 ** 20;
  };
  const few = await megabytesAfter(10_000);
  const many = await megabytesAfter(100_000);
  console.log(
    `after 10,000 clients: ${few.toFixed(0)} MB; after 100,000: ${many.toFixed(0)} MB; ratio ${(many / few).toFixed(2)}`,
  );
});
