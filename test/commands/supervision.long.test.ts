/** How the commands that run a command end it, and what they say of a lock that they cannot release. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { identityOf } from '../../src/base/process/process-identity.js';
import { eventually } from '../eventually.js';
import { Conclave } from './conclave.js';

const conclave = new Conclave({ timing: 'default' });
beforeAll(async () => {
  await conclave.output('up', '--nodes', '1');
  await conclave.output('put', 'k', 'v');
});
afterAll(() => conclave.remove());

/** Prints the pids of an orphan that ignores SIGTERM, and of a child without an environment. */
const FAMILY = `(trap '' TERM; sleep 60 >&- 2>&- & echo $!); env -i sleep 60 >&- 2>&- & echo $!; wait`;

describe.each([
  ['watch', 'k', '--initial'],
  ['run', '--nodes', '1', '--no-endpoint'],
])('%s', (...words) => {
  test.each(['SIGTERM', 'SIGKILL'] as const)('leaves no child of its command after %s', async (signal) => {
    const { child, outcome } = conclave.start([...words, '--', 'sh', '-c', FAMILY]);
    onTestFinished(() => void child.kill('SIGKILL'));
    let seen = '';
    child.stdout?.on('data', (chunk) => (seen += chunk));
    await eventually(() => expect(seen).toMatch(/^\d+\n\d+\n$/));
    child.kill(signal);
    const pids = seen.trim().split('\n').map(Number);
    await eventually(() => expect(pids.map((pid) => identityOf(pid))).toEqual([null, null]));
    await outcome;
  });
});

test('watch leaves alone what a command has left running when it exited by itself', async () => {
  const script = 'sleep 60 >&- 2>&- & echo $!';
  const { outcome } = conclave.start(['watch', 'k', '--initial', '--count', '1', '--', 'sh', '-c', script]);
  const pid = Number.parseInt((await outcome).stdout, 10);
  expect(identityOf(pid)).not.toBeNull();
  process.kill(pid);
});

test('a node that a command has started outlives it', async () => {
  const script = '"$0" bin/run.js node restart n1 && kill -TERM $$';
  const words = ['watch', 'k', '--initial', '--', 'sh', '-c', script, process.execPath];
  expect(await conclave.start(words).outcome).toMatchObject({ code: 143 });
  expect(await conclave.output('get', 'k')).toBe('v');
});

test('resigning rejects while no node answers, and works when it is called again', async () => {
  const script = `
    import { execFileSync } from 'node:child_process';
    import { connect } from 'conclave';
    const node = (action) => execFileSync(process.execPath, ['bin/run.js', 'node', action, 'n1']);
    const client = await connect('default', { timeoutMs: 2000 });
    const lead = await client.elect('boss', 'me', { ttlMs: 60_000 });
    node('kill');
    await lead.release().catch((error) => console.log(error.code));
    node('start');
    await lead.release();
    console.log(await client.lock('boss', { waitMs: 0 }).then(() => 'free'));
    await client.close();`;
  const wrapper = ['sh', ['-c', 'exec "$1" --input-type=module -e "$0"', script]] as const;
  const { stdout } = await conclave.start([], { wrapper }).outcome;
  expect(stdout).toBe('RELEASE_UNCONFIRMED\nfree\n');
});

test('lock warns if it cannot release, and exits with the code of the command', async () => {
  const { nodes }: { nodes: { pid: number }[] } = await conclave.json('status');
  const { code, stderr } = await conclave.run(['lock', 'job', '--', 'kill', '-KILL', `${nodes[0]?.pid}`]);
  expect([code, stderr]).toEqual([0, expect.stringContaining('the release was not confirmed')]);
});
