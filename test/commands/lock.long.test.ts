/** `lock`, `elect`, `locks` and `--fence`. CONCLAVE_TEST_CONTENDERS sets the number of processes that add to a number. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { identityOf } from '../../src/base/process/process-identity.js';
import { eventually } from '../eventually.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave } from './conclave.js';

const CONTENDERS = Number(process.env.CONCLAVE_TEST_CONTENDERS ?? 6);
/** Prints its pid, that of an orphan, and that of a child without an environment. The last two ignore SIGTERM. */
const FAMILY = `trap '' TERM; orphan=$(sleep 600 >&- & echo $!); env -i sleep 600 &
  trap 'echo asked' TERM; echo $$ $orphan $!; while :; do wait; done`;

const conclave = new Conclave({ timing: 'default' });

beforeAll(() => conclave.output('up', '--timeout', '60s'));
afterAll(() => conclave.remove());

interface Listed {
  readonly holder: { readonly token: number; readonly value: string | null } | null;
  readonly waiters: readonly unknown[];
}

type Started = ReturnType<Conclave['start']> & { readonly lines: () => readonly string[] };

async function stateOf(name: string): Promise<Listed> {
  const { locks }: { locks: [Listed] } = await conclave.json('locks', name);
  return locks[0];
}

function start(...args: string[]): Started {
  const started = conclave.start(args);
  onTestFinished(() => void started.child.kill('SIGKILL'));
  let output = '';
  started.child.stdout?.on('data', (chunk) => {
    output += chunk;
  });
  return { ...started, lines: () => output.split('\n').slice(0, -1) };
}

/** `living`: the processes of the command that still run. */
async function startFamily(
  ...args: string[]
): Promise<Started & { readonly living: () => readonly string[] }> {
  const started = start('lock', ...args, '--', 'sh', '-c', FAMILY);
  await eventually(() => expect(started.lines()).toHaveLength(1));
  const pids = started.lines()[0]?.split(' ') ?? [];
  const living = (): readonly string[] => pids.filter((pid) => identityOf(Number(pid)) !== null);
  expect(living()).toHaveLength(3);
  return { ...started, living };
}

test('an election is observed, Ctrl-C leaves its queue, and only the leader writes', async () => {
  const observer = start('elect', 'chief', '--observe');
  const script = "trap 'exit 7' USR1; echo $CONCLAVE_FENCING_TOKEN; while sleep 0.1; do :; done";
  const leader = start('elect', 'chief', 'first', '--', 'sh', '-c', script);
  await eventually(() => expect([observer.lines(), leader.lines().length]).toEqual([['first'], 1]));
  const fence = `chief:${leader.lines()[0]}`;
  expect(await conclave.output('locks')).toMatch(new RegExp(`chief +held +${leader.lines()[0]} .* first\n`));
  await conclave.output('put', 'a', '1', '--fence', fence);
  expect(await conclave.failure('lock', 'chief', '--wait', '0', '--', 'true')).toMatchObject({
    exit: 1,
    code: 'LOCK_BUSY',
  });

  const waiter = start('lock', 'chief', '--ttl', '1h', '--', 'true');
  await eventually(async () => expect((await stateOf('chief')).waiters).toHaveLength(1));
  waiter.child.kill('SIGINT');
  expect((await waiter.outcome).code).toBe(130);
  leader.child.kill('SIGUSR1');
  expect(await leader.outcome).toMatchObject({ code: 7, stderr: '' });
  expect(await stateOf('chief')).toMatchObject({ holder: null, waiters: [] });
  for (const words of [
    ['put', 'a', '2'],
    ['incr', 'a'],
    ['del', 'a'],
  ]) {
    expect(await conclave.failure(...words, '--fence', fence)).toMatchObject({ exit: 1, code: 'FENCED' });
  }
  expect(await conclave.output('get', 'a')).toBe('1');
});

test('a broken lock asks the command to end, and then kills it with its children', async () => {
  const { living, outcome } = await startFamily('broken', '--ttl', '4s');
  await conclave.output('locks', '--break', 'broken');
  const { code, stderr, stdout } = await outcome;
  expect([code, stdout.split('\n')[1]]).toEqual([1, 'asked']);
  expect(stderr).toContain('The lock broken is lost: it was broken');
  await eventually(() => expect(living()).toEqual([]));
});

test('the command and its children do not outlive a killed conclave', async () => {
  const { child, living } = await startFamily('killed', '--ttl', '1h');
  child.kill('SIGKILL');
  await eventually(() => expect(living()).toEqual([]));
});

test('the children of a command that a signal has ended do not go on without the lock', async () => {
  const { child, lines } = start('lock', 'signalled', '--', 'sh', '-c', 'sleep 600 & echo $!; wait');
  await eventually(() => expect(lines()).toHaveLength(1));
  child.kill('SIGTERM');
  await eventually(() => expect([child.exitCode, identityOf(Number(lines()[0]))]).toEqual([143, null]));
});

test('the commands of holders that are suspended or cut off have ended when the next holders begin', async () => {
  const { leader }: { leader: string } = await conclave.json('status');
  const follower = leader === 'n1' ? 'n2' : 'n1';
  const holders = await Promise.all([
    startFamily('suspended', '--ttl', '5s'),
    startFamily('cut', '--ttl', '5s', '--at', follower),
  ]);
  holders[0].child.kill('SIGSTOP');
  await conclave.output('fault', 'isolate', follower);
  const takeOver = async (name: string, holder: (typeof holders)[0]): Promise<void> => {
    await eventually(async () => expect((await stateOf(name)).holder).toBeNull());
    expect(holder.living()).toEqual([]);
    holder.child.kill('SIGCONT');
    expect(await holder.outcome).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('The command was ended.'),
    });
  };
  await Promise.all([takeOver('suspended', holders[0]), takeOver('cut', holders[1])]);
  await conclave.output('fault', 'heal');
});

test(`${CONTENDERS} processes add to a number while leaders are killed: the sum is exact, and the tokens rise`, async () => {
  const folder = temporaryFolder();
  const [sum, tokens] = [join(folder, 'sum'), join(folder, 'tokens')];
  writeFileSync(sum, '0');
  const script = 'sum=$(cat "$0"); sleep 0.3; echo $((sum + 1)) > "$0"; echo $CONCLAVE_FENCING_TOKEN >> "$1"';
  const words = ['lock', 'sum', '--ttl', '30s', '--timeout', '60s', '--', 'sh', '-c', script, sum, tokens];
  const outcomes = Promise.all(Array.from({ length: CONTENDERS }, () => start(...words).outcome));
  for (let added = 1; added < CONTENDERS; added += 4) {
    await eventually(() => expect(Number(readFileSync(sum, 'utf8'))).toBeGreaterThanOrEqual(added));
    await conclave.output('node', 'kill', 'leader');
    await conclave.output('node', 'start', 'all');
  }
  expect((await outcomes).filter(({ code }) => code !== 0)).toEqual([]);
  expect(Number(readFileSync(sum, 'utf8'))).toBe(CONTENDERS);
  const given = readFileSync(tokens, 'utf8').trim().split('\n').map(Number);
  expect(given).toEqual([...new Set(given)].sort((one, other) => one - other));
});

test.for([
  [['lock', '--', 'echo', 'hello'], 'NAME is missing'],
  [['lock', 'a', 'b', '--', 'true'], 'one lock'],
  [['elect', 'a', 'true'], 'command after "--" is missing'],
])('%j is wrong usage', async ([words, message]) => {
  expect(await conclave.run(words as string[])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message as string),
  });
});
