/** Watching one node: reports about its process and its answers, and which answers are ignored. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { identityOf } from '../../../../../src/base/process/process-identity.js';
import type { Observation } from '../../../../../src/cluster/api/observation.js';
import { NodeObserver } from '../../../../../src/cluster/local/backend/observers/node-observer.js';
import {
  forgetNodeProcess,
  writeNodeProcess,
} from '../../../../../src/cluster/local/processes/node-files.js';
import { realHome } from '../../../../../src/cluster/local/real-machine/real-machine.js';
import type { ClusterRecord } from '../../../../../src/cluster/local/registry/cluster-record.js';
import type { Home } from '../../../../../src/cluster/local/registry/home.js';
import { deadAddress, greeting, ListeningNode } from '../../../client/listening-node.js';
import { paxosStatusReply } from './paxos-node.js';

type Report = Extract<Observation, { type: 'report' }>;

let home: Home;
let watch: NodeObserver | null = null;
let listening: ListeningNode | null = null;

beforeEach(() => {
  home = realHome(mkdtempSync(join(tmpdir(), 'conclave-watch-')));
});

afterEach(async () => {
  watch?.close();
  await listening?.stop();
  listening = null;
  rmSync(home.folder, { recursive: true, force: true });
});

/**
 * Watches n1. `clusterId`: the cluster of the node that answers; null if none does. Its process is this one.
 */
async function observed(clusterId: string | null): Promise<{ reports: Report[]; lost: () => number }> {
  if (clusterId !== null) {
    const answer = greeting(() => paxosStatusReply('n1', clusterId));
    listening = await ListeningNode.start('n1', answer);
  }
  const address = listening?.address ?? (await deadAddress('n1'));
  const record = { name: 'default', clusterId: 'c0ffee', engine: 'paxos' } as unknown as ClusterRecord;
  const identity = identityOf(process.pid);
  if (identity === null) throw new Error('this process has no identity');
  mkdirSync(home.nodeFolder('default', 'n1'), { recursive: true });
  writeNodeProcess(home, 'default', 'n1', identity);
  const reports: Report[] = [];
  let losses = 0;
  const observe = (observation: Observation): void => {
    if (observation.type === 'report') reports.push(observation);
  };
  watch = new NodeObserver(home, record, address as never, observe, () => {
    losses += 1;
  });
  return { reports, lost: () => losses };
}

it('polls the node over a single connection', async () => {
  const { reports } = await observed('c0ffee');
  await watch?.poll();
  await watch?.poll();
  expect(reports).toHaveLength(2);
  expect(reports[0]).toMatchObject({
    node: 'n1',
    process: 'running',
    pid: process.pid,
    report: { engine: 'paxos', chosen: 7 },
  });
  expect(listening?.requests.filter(([name]) => name === 'HELLO')).toHaveLength(1);
});

it('ignores a node of another cluster, and reports null if no node answers', async () => {
  const { reports } = await observed('another');
  await watch?.poll();
  expect(reports[0]).toMatchObject({ process: 'running', report: null });
  watch?.close();
  await listening?.stop();
  listening = null;
  const silent = await observed(null);
  await watch?.poll();
  expect(silent.reports[0]).toMatchObject({ process: 'running', report: null });
});

it('detects a process that has ended, and does not poll it', async () => {
  const { reports } = await observed('c0ffee');
  await watch?.poll();
  expect(watch?.hasProcessChanged()).toBe(false);
  forgetNodeProcess(home, 'default', 'n1');
  expect(watch?.hasProcessChanged()).toBe(true);
  await watch?.poll();
  expect(reports[1]).toMatchObject({ process: 'stopped', pid: null, report: null });
  expect(listening?.requests.filter(([name]) => name === 'PAXOS')).toHaveLength(1);
});

it('reports a broken connection, and nothing more once it is closed', async () => {
  const { reports, lost } = await observed('c0ffee');
  await watch?.poll();
  for (const socket of listening?.sockets ?? []) socket.destroy();
  await expect.poll(lost).toBe(1);
  watch?.close();
  await watch?.poll();
  expect(reports).toHaveLength(1);
});

it('leaves no connection open if it is closed while it connects', async () => {
  const { reports } = await observed('c0ffee');
  const polling = watch?.poll();
  watch?.close();
  await polling;
  await expect.poll(() => listening?.requests.length).toBeGreaterThan(0);
  await expect.poll(() => listening?.sockets.size).toBe(0);
  expect(reports).toEqual([]);
});
