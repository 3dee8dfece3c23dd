import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import {
  identityOf,
  isProcessIdentity,
  signalProcess,
  stateOf,
} from '../../../src/base/process/process-identity.js';
import { parseStat } from '../../../src/base/process/table/proc-table.js';
import { takeDown } from '../../../src/cluster/local/lifetime/down.js';
import { actOnNodes } from '../../../src/cluster/local/nodes/node-actions.js';
import { readNodeProcess } from '../../../src/cluster/local/processes/node-files.js';
import { World } from './world.js';

let world: World;
let foreigner: ReturnType<typeof spawn>;

beforeEach(() => {
  world = new World();
  foreigner = spawn('sleep', ['60'], { stdio: 'ignore' });
});

afterEach(() => {
  vi.restoreAllMocks();
  foreigner.kill('SIGKILL');
  world.remove();
});

test('detects that a process is running, paused and ended', async () => {
  const identity = identityOf(foreigner.pid ?? 0);
  if (identity === null) throw new Error('the process is not found');
  await expect.poll(() => stateOf(identity)).toBe('running');
  expect(signalProcess(identity, 'SIGSTOP')).toBe(true);
  await expect.poll(() => stateOf(identity)).toBe('paused');
  expect(signalProcess(identity, 'SIGKILL')).toBe(true);
  await expect.poll(() => stateOf(identity)).toBe('ended');
  expect(signalProcess(identity, 'SIGTERM')).toBe(false);
});

test('distinguishes an exiting process from a running one, whatever its name', () => {
  const stat = (state: string, flags: number, threads = 11): string =>
    `71 (a (name) Z 4) ${state} 1 71 71 0 -1 ${flags} 0 0 0 0 9 9 0 0 20 0 ${threads} 0 987654 1 2 3`;
  expect(parseStat(stat('S', 0x400000))).toMatchObject({
    state: 'running',
    isEnding: false,
    startTime: '987654',
  });
  expect(parseStat(stat('R', 0x400004))).toMatchObject({
    state: 'running',
    isEnding: true,
    startTime: '987654',
  });
  expect(parseStat(stat('T', 0x400000)).state).toBe('paused');
  expect(parseStat(stat('Z', 0x40000c, 1)).state).toBe('ended');
  // It was killed, but has not run since. A pending SIGTERM may still be handled.
  const withPending = (signals: number): string => `${stat('R', 0x400000)} 0 0 0 0 0 ${signals} 0`;
  expect(parseStat(withPending(1 << 8)).isEnding).toBe(true);
  expect(parseStat(withPending(1 << 14)).isEnding).toBe(false);
  expect(parseStat(stat('R', 0x400400)).isEnding).toBe(true);
  // Its main thread has ended, but others keep its files open.
  expect(parseStat(stat('Z', 0x40000c, 2))).toMatchObject({ state: 'running', isEnding: true });
});

test.runIf(process.platform === 'linux')('a zombie does not count as a process', async () => {
  // The parent replaces itself with a program that never reaps its children. The child ends only after that,
  // since a shell might reap it.
  const parent = spawn('sh', ['-c', 'exec 3<&0; cat <&3 & echo $!; exec sleep 60'], {
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  try {
    const [line] = (await once(parent.stdout, 'data')) as [Buffer];
    const pid = Number(line.toString());
    await expect.poll(() => readFileSync(`/proc/${parent.pid}/comm`, 'latin1')).toBe('sleep\n');
    parent.stdin.end();
    await expect.poll(() => readFileSync(`/proc/${pid}/stat`, 'latin1')).toMatch(/\) Z /);
    expect(identityOf(pid)).toBeNull();
  } finally {
    parent.kill('SIGKILL');
  }
});

test('a different start time or boot means a different process', () => {
  const identity = identityOf(foreigner.pid ?? 0);
  if (identity === null) throw new Error('the process is not found');
  for (const other of [
    { ...identity, startTime: `${identity.startTime}0` },
    { ...identity, bootId: 'an earlier boot' },
  ]) {
    expect(stateOf(other)).toBe('ended');
    expect(signalProcess(other, 'SIGKILL')).toBe(false);
  }
  expect(stateOf(identity)).toBe('running');
});

test('no command signals a pid that now belongs to another program', async () => {
  const { record } = await world.up({ nodes: 1 });
  await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
  const old = { pid: foreigner.pid, startTime: '1', bootId: identityOf(process.pid)?.bootId };
  writeFileSync(world.home.nodeProcessFile('default', 'n1'), JSON.stringify(old));
  const wait = { timeoutMs: 1000 };
  for (const action of ['kill', 'stop', 'pause'] as const) {
    await actOnNodes(world.home, 'default', action, 'n1', wait);
    writeFileSync(world.home.nodeProcessFile('default', 'n1'), JSON.stringify(old));
  }
  await takeDown(world.home, 'default', true, wait);
  const identity = identityOf(foreigner.pid ?? 0);
  expect(identity === null ? 'ended' : stateOf(identity)).toBe('running');
  expect(record.members).toHaveLength(1);
});

test('rejects invalid identities', () => {
  for (const value of [
    null,
    1,
    {},
    { pid: '1', startTime: '1', bootId: '' },
    { pid: -1, startTime: '1', bootId: '' },
  ]) {
    expect(isProcessIdentity(value)).toBe(false);
  }
  expect(readNodeProcess(world.home, 'none', 'n1')).toBeNull();
});

/** Makes signals fail as for a process of another user. */
function forbidSignals(): void {
  const fail = (): never => {
    throw Object.assign(new Error('kill EPERM'), { code: 'EPERM' });
  };
  vi.spyOn(process, 'kill').mockImplementation(fail);
}

test('a process of another user counts as running, and signalling it is an error', () => {
  const identity = identityOf(foreigner.pid ?? 0);
  if (identity === null) throw new Error('the process is not found');
  forbidSignals();
  expect(stateOf(identity)).toBe('running');
  expect(() => signalProcess(identity, 'SIGTERM')).toThrow(
    expect.objectContaining({
      code: 'NOT_PERMITTED',
      message: expect.stringContaining(String(identity.pid)),
    }),
  );
});

test('a hidden process counts as running, unless it is from another boot', () => {
  const unseen = { pid: 2 ** 22 + 1, startTime: '1', bootId: identityOf(process.pid)?.bootId ?? '' };
  expect(stateOf(unseen)).toBe('ended');
  forbidSignals();
  expect(stateOf(unseen)).toBe('running');
  expect(stateOf({ ...unseen, bootId: 'an earlier boot' })).toBe('ended');
});

test('an action changes no node if one of them belongs to another user', async () => {
  await world.up();
  const before = world.pids();
  forbidSignals();
  for (const action of ['stop', 'restart', 'kill', 'pause'] as const) {
    await expect(actOnNodes(world.home, 'default', action, 'all', { timeoutMs: 1000 })).rejects.toMatchObject(
      {
        code: 'NOT_PERMITTED',
      },
    );
  }
  await expect(takeDown(world.home, 'default', true, { timeoutMs: 1000 })).rejects.toMatchObject({
    code: 'NOT_PERMITTED',
  });
  expect(world.pids()).toEqual(before);
});
