/** The one run of `npm test` through what a new user does first, on three real nodes. The long tests try each command in depth. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import { terminalTest } from '../ui/terminal/terminal-test.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeAll(async () => {
  conclave = new Conclave();
  // One test waits for an election.
  await conclave.output('up', '--election-timeout', '1500');
});

afterAll(() => conclave.remove());

test('get returns what put has stored', async () => {
  expect(await conclave.output('put', 'greeting', 'hello')).toBe('OK\n');
  expect(await conclave.output('get', 'greeting')).toBe('hello');
});

test('ring lookup places a key on the nodes of the cluster', async () => {
  expect(await conclave.json('ring', 'lookup', 'greeting')).toMatchObject({
    owner: expect.stringMatching(/^n[123]$/),
    preferenceList: expect.arrayContaining(['n1', 'n2', 'n3']),
  });
});

test('a killed leader is replaced, and its writes are kept', async () => {
  await conclave.output('put', 'before', 'kept');
  const [killed] = (await conclave.output('node', 'kill', 'leader')).split(' ');
  await conclave.output('wait', '--for', 'leader', '--timeout', '60s');
  const { leader, nodes }: ClusterStatus = await conclave.json('status');
  expect(nodes.find(({ id }) => id === killed)?.process).toBe('crashed');
  expect(leader).not.toBe(killed);
  expect(await conclave.output('get', 'before')).toBe('kept');
  expect(await conclave.output('put', 'after', 'failover')).toBe('OK\n');
});

terminalTest('the dashboard shows the leader, and q closes it', async () => {
  const env = { CONCLAVE_HOME: conclave.home.folder, LC_ALL: 'C.UTF-8' };
  const terminal = new PseudoTerminal(['dash'], { env });
  onTestFinished(() => terminal.close());
  await terminal.waitFor(/n\d +● running +★ leader/);
  terminal.send('q');
  expect(await terminal.exited).toBe(0);
});

test('down ends every node', async () => {
  await conclave.output('down');
  expect(conclave.pids()).toEqual([]);
});
