/** `conclave torture --existing`, on a cluster that others use as well. */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { eventually } from '../eventually.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave({ timing: 'default' });
});

afterEach(() => conclave.remove());

test('a running cluster keeps its data and its own faults, and gets all nodes back', async () => {
  const schedule = join(conclave.home.folder, 'schedule.txt');
  writeFileSync(schedule, '0s kill n2\n0.2s isolate n3\n0.4s pause n1 --for 100ms\n');
  await conclave.output('up', '--nodes', '3');
  await conclave.output('put', 'mine', '1');
  await conclave.output('fault', 'delay', '1ms', '--from', 'n1');
  const options = ['--existing', '--seed', '1', '--time', '1s', '--schedule', schedule, '--json'];
  const { stdout } = await conclave.start(['torture', ...options]).outcome;
  expect(JSON.parse(stdout)).toMatchObject({ runs: [{ verdict: 'Ok' }] });
  const { nodes } = (await conclave.json('status')) as ClusterStatus;
  expect(nodes.map(({ faults, process }) => ({ faults, process }))).toEqual([
    { faults: ['link to all nodes delays messages by 1 ms'], process: 'running' },
    { faults: [], process: 'running' },
    { faults: [], process: 'running' },
  ]);
  expect(await conclave.output('scan')).toBe('mine\n');
});

test('a node whose port was taken by another program makes the verdict unknown, not illegal', async () => {
  const schedule = join(conclave.home.folder, 'schedule.txt');
  writeFileSync(schedule, '0s kill n2\n');
  await conclave.output('up', '--nodes', '3');
  const options = [
    '--existing',
    '--seed',
    '1',
    '--time',
    '6s',
    '--rate',
    '50',
    '--schedule',
    schedule,
    '--json',
  ];
  const { outcome } = conclave.start(['torture', ...options]);
  const port = await eventually(async () => {
    const { nodes } = (await conclave.json('status')) as ClusterStatus;
    expect(nodes[1]?.process).toBe('crashed');
    return nodes[1]?.port;
  });
  const program = createServer().listen(port, '127.0.0.1');
  const { code, stdout } = await outcome;
  program.close();
  expect(code, stdout).toBe(3);
  const reason = expect.stringMatching(
    /^n2 does not start again\..* Port \d+ is in use by another process\./,
  );
  expect(JSON.parse(stdout)).toMatchObject({ runs: [{ verdict: 'Unknown', reason }] });
});
