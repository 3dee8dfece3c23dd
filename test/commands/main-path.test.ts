/**
 * What a new user does first, and every flag of the commands on keys, on three real nodes. Starting them costs more than most cases, so all
 * share one cluster, which loses its nodes one by one.
 */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import { terminalTest } from '../ui/terminal/terminal-test.js';
import { Conclave } from './conclave.js';
import { testFlagCoverage } from './flag-coverage.js';
import { testExport, testImport, testReset } from './keys/files.js';
import { testOutputFiles } from './keys/output-files.js';
import { testAsOf, testGet, testScan, testWatch } from './keys/reading.js';
import { testAt, testCluster, testDatabase, testFence, testStale, testTimeout } from './keys/shared-flags.js';
import { testDel, testEdit, testEvict, testExec, testIncr, testPut } from './keys/writing.js';

const conclave = new Conclave();

beforeAll(async () => {
  // One test waits for an election.
  await conclave.output('up', '--election-timeout', '1500');
});

afterAll(() => conclave.remove());

test('get returns what put has stored', async () => {
  expect(await conclave.output('put', 'greeting', 'hello')).toBe('OK\n');
  expect(await conclave.output('get', 'greeting')).toBe('hello');
});

testFlagCoverage(['put', 'get', 'del', 'incr', 'scan', 'edit', 'exec', 'watch', 'export', 'import', 'reset']);

describe('earlier values', () => testAsOf(conclave));
describe('put', () => testPut(conclave));
describe('get', () => testGet(conclave));
describe('del', () => testDel(conclave));
describe('fault evict', () => testEvict(conclave));
describe('incr', () => testIncr(conclave));
describe('edit', () => testEdit(conclave));
describe('exec', () => testExec(conclave));
describe('watch', () => testWatch(conclave));
describe('export', () => testExport(conclave));
describe('import', () => testImport(conclave));
describe('output files', () => testOutputFiles(conclave));
describe('reset', () => testReset(conclave));
describe('scan', () => testScan(conclave));
describe('databases', () => testDatabase(conclave));
describe('fences', () => testFence(conclave));
describe('the choice of a node', () => testAt(conclave));
describe('the choice of a cluster', () => testCluster(conclave));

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

describe('without a majority', () => {
  beforeAll(async () => {
    await conclave.output('put', 'k', 'kept');
    const { leader, nodes }: ClusterStatus = await conclave.json('status');
    const [survivor] = nodes.filter(({ id, process }) => process === 'running' && id !== leader);
    // A fresh read makes the node catch up.
    await conclave.output('get', 'k', '--at', survivor!.id);
    const others = nodes.filter((node) => node !== survivor).map(({ id }) => id);
    await conclave.output('node', 'kill', others.join());
  });

  testStale(conclave);

  describe('and with the last node paused', () => {
    beforeAll(() => conclave.output('node', 'pause', 'all'));
    afterAll(() => conclave.output('node', 'resume', 'all'));
    testTimeout(conclave);
  });
});

test('down ends every node', async () => {
  await conclave.output('down');
  expect(conclave.pids()).toEqual([]);
});

test('the ring commands use the nodes of a stopped cluster', async () => {
  const nodes = [{ name: 'n1' }, { name: 'n2' }, { name: 'n3' }];
  expect(await conclave.json('ring', 'show')).toMatchObject({ nodes });
  expect(await conclave.json('ring', 'simulate', '--keys', '10')).toMatchObject({ nodes });
  expect(await conclave.json('ring', 'diff', '--remove', 'n3')).toMatchObject({
    fairMinimum: expect.closeTo(1 / 3),
  });
});
