/** The dashboard of a cluster with nine nodes in three zones, at 80x24. */

import { expect, test } from 'vitest';
import { placeShards } from '../../../../src/contracts/shards/placement.js';
import type { Observation } from '../../../../src/ui/dashboard/model/observation.js';
import { membership, paxosReport, report, reported } from '../cluster.js';
import { disturbances, split } from '../faults.js';
import { Desk, type DeskOptions } from '../hand-fed-source.js';
import { shardedReports } from '../sharded-cluster.js';
import { Shown } from './shown.js';

const zones = ['a', 'b', 'c'];
const { nodes } = membership(9, 'raft', zones);
const voters = nodes.map(({ id }) => id);
const RAFT = voters.map((id) => reported(id, report({ voters, role: id === 'n1' ? 'leader' : 'follower' })));
const PAXOS = voters.map((id) => reported(id, paxosReport({ voters, nodes: voters })));
const holders = nodes.map(({ id, zone }) => ({ name: id, weight: 1, zone }));
const SHARDS = shardedReports({
  nodes: 9,
  shards: 16,
  actual: placeShards(holders, { shards: 16, replicas: 3 }, 2),
});

const crashes = (...ids: string[]) => ids.map((id) => reported(id, null, 'crashed'));

async function screen(options: DeskOptions, observations: readonly Observation[], ...keys: string[]) {
  const desk = new Desk({ nodes: 9, zones, ...options });
  await desk.feed(...observations);
  desk.press(...keys);
  return (await Shown.open(desk, { columns: 80, rows: 24 })).text;
}

test.for([
  ['raft', RAFT],
  ['paxos', PAXOS],
] as const)('under %s, all nodes are listed by zone, below the verdict', async ([engine, reports]) => {
  const text = await screen({ engine }, reports);
  expect(text).toContain('survives the loss of any one zone   delay 2ms');
  const rows = [...text.matchAll(/(n\d) +(\w) +● running/g)].map(([, id, zone]) => `${id}${zone}`);
  expect(rows.join(' ')).toBe('n1a n4a n7a n2b n5b n8b n3c n6c n9c');
});

test('the verdict counts only the nodes that work, and there is none without a quorum', async () => {
  const down = [...RAFT, ...crashes('n2', 'n5', 'n8')];
  expect(await screen({}, down)).toMatch(
    /zone b is down {3}would not survive the loss of zone a or c.*\nWithout zone a or c, no majority/,
  );
  expect(await screen({}, [...down, ...crashes('n3', 'n6')])).not.toContain('survive');
  expect(await screen({}, RAFT.slice(0, 6))).not.toContain('survive');
});

test('a zone that is cut off does not help to survive the loss of another', async () => {
  const reports = disturbances(9, split('n3,n6,n9', 'n1,n2,n4,n5,n7,n8'));
  expect(await screen({}, reports)).toContain('survives the loss of zone c, but not of a or b');
});

test('the grid has the zones above its nodes, and names the shards at risk', async () => {
  const text = await screen({ shards: 16 }, [...SHARDS, ...crashes('n2')]);
  expect(text).toMatch(/ZONE {2}a─{10} b─{10} c─{10}\n.*COMMIT {2}n1 {2}n4 {2}n7 {2}n2 /);
  expect(text).toContain('survives the loss of zone b, but not of a or c');
  expect(text).toContain('Without zone a or c, shards 0, 2, 3, 4 and 14 would have no majority.');
});

test('the ring shows a node that is skipped for its zone', async () => {
  const text = await screen({}, RAFT, '5');
  expect(text).toMatch(/n\d \(\w\)/);
  expect(text).toMatch(/skipped: zones? .* already ha/);
});
