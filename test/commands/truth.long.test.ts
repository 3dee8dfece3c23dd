/** The commands report correctly why a cluster cannot serve, and their hints help. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave({ timing: 'default' });
});

afterEach(() => conclave.remove());

const leaderOf = async (): Promise<string> =>
  ((await conclave.json('leader', 'show')) as { leader: string }).leader;
const isolate = (id: string): Promise<string> =>
  conclave.output('exec', '--at', id, '--', 'FAULT', 'ISOLATE');

test('an isolated leader is no longer reported as the leader', async () => {
  await conclave.output('up');
  const first = await leaderOf();
  await isolate(first);
  expect(await conclave.json('wait', '--for', 'leader')).toMatchObject({
    leader: expect.not.stringMatching(first),
  });
  const second = await leaderOf();
  expect(second).not.toBe(first);
  expect(await conclave.failure('wait', '--for', 'healthy', '--timeout', '500ms')).toMatchObject({ exit: 1 });
  await isolate(second);
  expect(await conclave.failure('leader', 'show')).toMatchObject({
    exit: 1,
    code: 'NO_LEADER',
    message: expect.stringMatching(/n\d, n\d are isolated/),
    hint: expect.stringContaining(`conclave fault heal ${[first, second].sort().join()}`),
  });
  expect(await conclave.failure('wait', '--for', 'leader', '--timeout', '1s')).toMatchObject({ exit: 1 });
  expect(((await conclave.json('status')) as ClusterStatus).quorum).toBe(false);
});

test('doctor finds cut links, and enough of them cost the quorum', async () => {
  await conclave.output('up');
  const cut = (id: string, ...link: readonly string[]): Promise<string> =>
    conclave.output('exec', '--at', id, '--', 'FAULT', 'LINK', ...link, 'CUT');
  await cut('n1', 'n2', 'OUT');
  const found = await conclave.run(['doctor']);
  expect(found.code).toBe(1);
  expect(found.stdout).toContain('n1 of "default" has injected faults: link to n2 is cut.');
  expect(found.stdout).toContain('conclave fault heal n1');
  expect(((await conclave.json('status')) as ClusterStatus).quorum).toBe(true);
  await cut('n1', 'n3', 'IN');
  await cut('n2', 'n3', 'IN');
  expect(((await conclave.json('status')) as ClusterStatus).quorum).toBe(false);
  await conclave.awaitNoLeader();
  expect(await conclave.failure('put', 'a', '1', '--timeout', '1s')).toMatchObject({
    exit: 1,
    code: 'NO_QUORUM',
    hint: 'Run: conclave fault heal n1,n2',
  });
});

test('under Paxos, an isolated proposer reports an unknown outcome and how to check it', async () => {
  await conclave.output('up', '--engine', 'paxos');
  await conclave.output('put', 'a', '1', '--at', 'n1');
  await isolate('n1');
  expect(await conclave.failure('put', 'a', '2', '--at', 'n1')).toMatchObject({
    exit: 1,
    code: 'UNKNOWN_OUTCOME',
    message: expect.stringContaining('n1 is isolated'),
    hint: expect.stringMatching(/conclave fault heal n1 ; then read the key/),
  });
});

test('nodes of a slow cluster stop gracefully and are not shown as crashed', async () => {
  await conclave.output('up', '--tempo', 'slow', '--timeout', '60s');
  const { nodes }: ClusterStatus = await conclave.json('status');
  process.kill(nodes[0]?.pid ?? 0, 'SIGTERM');
  const stateOfFirst = async (): Promise<string | undefined> =>
    ((await conclave.json('status')) as ClusterStatus).nodes[0]?.process;
  await expect.poll(stateOfFirst, { timeout: 60_000 }).toBe('stopped');
  expect(await conclave.output('down')).not.toContain('Killed because');
});
