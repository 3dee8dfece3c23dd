/** `conclave torture` on clusters with shards. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ClusterEvent } from '../../src/contracts/trace/events.js';
import type { RunReport } from '../../src/ui/cli/torture/judge-run.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave({ timing: 'default' });
});

afterEach(() => conclave.remove());

async function torture(schedule: string, ...flags: string[]): Promise<RunReport> {
  const file = join(conclave.home.folder, 'schedule.txt');
  writeFileSync(file, schedule);
  const words = ['torture', '--rate', '100', '--seed', '1', '--schedule', file, '--json', ...flags];
  return JSON.parse((await conclave.start(words).outcome).stdout).runs[0];
}

test('shards keep their promises while replicas move, a log is torn and a disk is lost', async () => {
  // The replacement begins while n1 is down, and may last beyond the time of the last step.
  const schedule = '0s damaged-tail n1 --for 2s\n0s members replace n2\n4s lost-disk n3 --for 1s\n';
  const run = await torture(schedule, '--nodes', '4', '--shards', '4', '--time', '5s');
  expect(run).toMatchObject({ verdict: 'Ok', findings: [], sharding: { shards: 4, replicas: 3 } });
  expect(readdirSync(join(run.folder, 'logs'))).toEqual(['n1.log', 'n3.log', 'n4.log', 'n5.log']);
  expect(new Set(run.leaders.map(({ shard }) => shard))).toEqual(new Set([undefined, 0, 1, 2, 3]));
  const lines = readFileSync(join(run.folder, 'events.ndjson'), 'utf8').trim().split('\n');
  const recovered = lines
    .map((line): ClusterEvent => JSON.parse(line))
    .filter(({ shard, type }) => type === 'recoveryEnded' && shard !== undefined);
  expect(recovered.map(({ node }) => node)).toContain('n1');
  const { stdout } = await conclave.start(['torture', 'recheck', '--json']).outcome;
  expect(JSON.parse(stdout)).toEqual(run);
});

test('drawn faults kill a node while its shard is moving', async () => {
  const flags = '--nodes 4 --shards 2 --time 10s --rate 50 --seed 2 --faults members,kill --json';
  const [run]: [RunReport] = JSON.parse(
    (await conclave.start(['torture', ...flags.split(' ')]).outcome).stdout,
  ).runs;
  expect(run).toMatchObject({ verdict: 'Ok', findings: [] });
  expect(readFileSync(join(run.folder, 'faults.ndjson'), 'utf8')).toContain('kill during a move');
});

test('a running cluster with redirects can be tortured and measured, and keeps only its own keys', async () => {
  await conclave.output('up', '--nodes', '3', '--shards', '4', '--redirects');
  await conclave.output('put', 'mine', '1');
  const run = await torture('0.2s kill leader:2 --for 200ms\n', '--existing', '--time', '1s');
  expect(run).toMatchObject({ verdict: 'Ok', findings: [], sharding: { shards: 4 } });
  const flags = ['--requests', '200', '--keys', '50', '--clients', '4', '--mix', '1:1', '--json'];
  const [cluster] = JSON.parse((await conclave.start(['bench', ...flags]).outcome).stdout).systems;
  expect(cluster.description).toBe('raft, 3 nodes, 4 shards');
  expect(cluster.rounds[0].errors).not.toHaveProperty('MOVED');
  expect(await conclave.output('scan')).toBe('mine\n');
});
