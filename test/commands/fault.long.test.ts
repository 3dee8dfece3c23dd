/** The fault commands on a real cluster. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeAll(async () => {
  conclave = new Conclave({ timing: 'default' });
  await conclave.output('up', '--nodes', '3', '--timeout', '60s');
});

afterAll(() => conclave.remove());

async function faultsOf(node: string): Promise<readonly string[] | undefined> {
  const status = JSON.parse(await conclave.output('status', '--json')) as ClusterStatus;
  return status.nodes.find(({ id }) => id === node)?.faults;
}

test('a fault is in force as soon as the command ends, and until it is healed', async () => {
  const begun = await conclave.output('fault', 'partition', 'n1');
  expect(begun).toBe('f1: partition n1 (n1 | n2, n3)\n');
  expect(await faultsOf('n1')).toEqual(['isolated']);
  expect(await faultsOf('n2')).toEqual(['link with n1 is cut']);
  expect(await conclave.output('fault', 'list')).toMatch(/^f1 +partition n1 +n1 \| n2, n3 .* -$/m);
  expect(await conclave.output('fault', 'heal', 'n3')).toBe('f1 healed: partition n1\n');
  expect(await faultsOf('n1')).toEqual([]);
  expect(await conclave.output('fault', 'heal')).toBe('No faults to heal.\n');
  expect(await conclave.output('fault', 'heal', 'n1')).toBe('No faults to heal at n1.\n');
});

test('a node that is down has the fault once it starts', async () => {
  await conclave.output('node', 'kill', 'n2');
  await conclave.output('fault', 'slow-disk', 'n2', '1ms');
  expect(await faultsOf('n2')).toEqual(['disk takes 1 ms longer']);
  await conclave.output('node', 'start', 'n2');
  expect(await faultsOf('n2')).toEqual(['disk takes 1 ms longer']);
  await conclave.output('fault', 'heal', 'f1');
});

test('a node whose disk fails cannot start, and the error shows how to end the fault', async () => {
  await conclave.output('node', 'stop', 'n2');
  await conclave.output('fault', 'failing-disk', 'n2');
  expect(await conclave.failure('node', 'start', 'n2')).toMatchObject({
    exit: 1,
    hint: 'End the fault first: conclave fault heal n2',
  });
  await conclave.output('fault', 'heal', 'n2');
  await conclave.output('node', 'start', 'n2');
});

test('a node that refuses clients can be restarted, and takes part', async () => {
  await conclave.output('fault', 'client', 'n2', 'refuse');
  expect(await conclave.output('node', 'restart', 'n2')).toContain('n2 restarted');
  expect(await conclave.failure('get', 'a', '--at', 'n2')).toMatchObject({
    message: expect.stringContaining('n2 refuses clients'),
    hint: 'Run: conclave fault heal n2',
  });
  await conclave.output('fault', 'heal', 'n2');
});

test('a leader that refuses clients is known from its followers', async () => {
  // The restart of n2 may have caused an election.
  const { leader }: ClusterStatus = await conclave.json('wait', '--for', 'healthy');
  await conclave.output('fault', 'client', 'leader', 'refuse');
  const { leader: shown, nodes } = JSON.parse(await conclave.output('status', '--json'));
  expect(shown).toBe(leader);
  expect(nodes).toContainEqual(expect.objectContaining({ id: leader, process: 'running', reachable: false }));
  expect(await conclave.output('fault', 'heal', 'leader')).toContain('healed');
});

test('two commands at once both take effect', async () => {
  await Promise.all([
    conclave.output('fault', 'clock', 'n3', '-5s'),
    conclave.output('fault', 'delay', '1ms', '--from', 'n3', '--for', '10m'),
  ]);
  const faults = await faultsOf('n3');
  expect(faults?.toSorted()).toEqual(['clock is 5 s behind', 'link to all nodes delays messages by 1 ms']);
  const { faults: listed } = JSON.parse(await conclave.output('fault', 'list', '--json'));
  expect(listed).toHaveLength(2);
  await conclave.output('fault', 'heal');
});

test('a schedule runs as it is written, and is checked before anything happens', async () => {
  const input = '0 isolate n1 --for 100ms\n0.2s kill n2 --for 100ms\n0.3s delay 1ms\n';
  const ran = await conclave.run(['fault', 'schedule', '-'], { input });
  expect(ran).toMatchObject({ code: 0, stderr: '' });
  const lines = ran.stdout.trimEnd().split('\n');
  expect(lines.map((line) => line.replace(/^ *[\d.]+ s {2}/, '')).toSorted()).toEqual(
    ['isolate n1', 'end of isolate n1', 'kill n2', 'end of kill n2', 'delay 1ms (n1, n2, n3)'].toSorted(),
  );
  const wrong = await conclave.run(['fault', 'schedule', '-'], { input: '0 heal\n1s kill n9\n' });
  expect(wrong).toMatchObject({ code: 2, stdout: '' });
  expect(wrong.stderr).toContain('Line 2: there is no node "n9".');
  expect(await conclave.output('fault', 'heal')).toMatch(/^f\d+ healed: delay 1ms\n$/);
});

test('the same seed plans the same chaos', async () => {
  const plan = (): Promise<string> => conclave.output('fault', 'chaos', '--seed', '7', '--plan');
  const planned = await plan();
  expect(planned).toMatch(/^# conclave fault chaos --seed 7 /);
  expect(await plan()).toBe(planned);
});

test.each([
  [['fault', 'isolate', 'n9'], 'UNKNOWN_NODE'],
  [['fault', 'heal', 'f99'], 'UNKNOWN_FAULT'],
  [['fault', 'drop', '--probability', '2'], 'BAD_PROBABILITY'],
  [['fault', 'loss', '--probability', '7'], 'BAD_PROBABILITY'],
  [['fault', 'chaos', '--kinds', 'kil'], 'UNKNOWN_FAULT'],
])('%j is wrong usage', async (args, code) => {
  expect(await conclave.failure(...args)).toMatchObject({ exit: 2, code });
});
