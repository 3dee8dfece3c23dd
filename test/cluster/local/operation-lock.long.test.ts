import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { identityOf } from '../../../src/base/process/process-identity.js';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import {
  breakStaleLock,
  readLock,
  withOperationLock,
} from '../../../src/cluster/local/registry/operation-lock.js';
import { endOperation, markOperation, unfinishedOf } from '../../../src/cluster/local/registry/operations.js';
import { saveClusterRecord } from '../../../src/cluster/local/registry/registry.js';
import { World } from './world.js';

let world: World;

beforeEach(() => {
  world = new World();
});

afterEach(() => world.remove());

function writeLock(owner: unknown): void {
  mkdirSync(world.home.locksFolder, { recursive: true });
  writeFileSync(world.home.lockFile('default'), typeof owner === 'string' ? owner : JSON.stringify(owner));
}

test('operations on one cluster run one after the other and leave no lock', async () => {
  const order: string[] = [];
  const work = (name: string) => async () => {
    order.push(`${name} begins`);
    await sleep(30);
    order.push(`${name} ends`);
  };
  await Promise.all(
    ['a', 'b', 'c'].map((name) =>
      withOperationLock(world.home, 'default', name, { timeoutMs: 5000 }, work(name)),
    ),
  );
  for (let turn = 0; turn < 3; turn += 1) {
    expect(order[2 * turn]?.replace(' begins', '')).toBe(order[2 * turn + 1]?.replace(' ends', ''));
  }
  expect(existsSync(world.home.locksFolder)).toBe(false);
});

test('a failed operation releases the lock', async () => {
  const fail = async (): Promise<void> => {
    throw new Error('no');
  };
  await expect(withOperationLock(world.home, 'default', 'a', { timeoutMs: 10 }, fail)).rejects.toThrow('no');
  expect(readLock(world.home, 'default')).toBeNull();
});

test('waits for a running owner, reports it, and times out', async () => {
  const sleeper = spawn('sleep', ['60'], { stdio: 'ignore' });
  writeLock({ process: identityOf(sleeper.pid ?? 0), operation: 'up' });
  const waits: string[] = [];
  const wait = { timeoutMs: 100, onWait: (operation: string) => waits.push(operation) };
  await expect(withOperationLock(world.home, 'default', 'down', wait, async () => 1)).rejects.toMatchObject({
    code: 'CLUSTER_BUSY',
    message: expect.stringContaining(`"up" (process ${sleeper.pid})`),
  });
  expect(waits).toEqual(['up']);
  expect(breakStaleLock(world.home, 'default')).toBe(false);
  sleeper.kill('SIGKILL');
  await expect.poll(() => readLock(world.home, 'default')?.stale).toBe(true);
  expect(await withOperationLock(world.home, 'default', 'down', { timeoutMs: 2000 }, async () => 1)).toBe(1);
});

test.each([
  ['a dead owner', { process: { pid: 1, startTime: 'long ago', bootId: '' }, operation: 'up' }],
  ['half a lock', '{"process":'],
])('breaks a lock: %s', async (_, owner) => {
  writeLock(owner);
  expect(readLock(world.home, 'default')?.stale).toBe(true);
  expect(await withOperationLock(world.home, 'default', 'up', { timeoutMs: 2000 }, async () => 2)).toBe(2);
});

describe.runIf(process.platform === 'linux')('an owner in another container', () => {
  const socket = '1-7-abcd.socket';
  const writeForeignLock = (): void =>
    writeLock({ process: { ...identityOf(process.pid), pidNamespace: 1, socket }, operation: 'up' });

  test('keeps its lock while its socket listens', async () => {
    writeForeignLock();
    const server = createServer().listen(join(world.home.locksFolder, socket));
    onTestFinished(() => void server.close());
    await expect(
      withOperationLock(world.home, 'default', 'down', { timeoutMs: 0 }, async () => 1),
    ).rejects.toMatchObject({
      code: 'CLUSTER_BUSY',
      message: expect.stringContaining('another container'),
    });
  });

  test('loses its lock once it has ended, although a process here has the same pid and start time', async () => {
    writeForeignLock();
    writeFileSync(join(world.home.locksFolder, socket), '');
    expect(await withOperationLock(world.home, 'default', 'up', { timeoutMs: 0 }, async () => 1)).toBe(1);
    expect(existsSync(world.home.locksFolder)).toBe(false);
  });
});

test.runIf(process.platform === 'linux')(
  'other containers see a worker until its operation ends',
  async () => {
    const { record } = await world.up({ nodes: 1 });
    const operation = { kind: 'reset', command: 'conclave reset' } as const;
    const wait = { timeoutMs: 5000 };
    await markOperation(world.home, record, operation, 'running', wait);
    const { operations = [] } = requireClusterRecord(world.home, 'default');
    const foreign = {
      ...record,
      operations: [{ ...operation, worker: { ...operations[0]!.worker!, pidNamespace: 1 } }],
    };
    saveClusterRecord(world.home, foreign);
    await expect(markOperation(world.home, record, operation, 'running', wait)).rejects.toMatchObject({
      code: 'CLUSTER_BUSY',
    });
    expect(unfinishedOf(world.home, foreign)).toMatchObject([{ pid: process.pid }]);
    endOperation(world.home, record, operation);
    expect(unfinishedOf(world.home, foreign)).toMatchObject([{ pid: null }]);
  },
);

test('a process that crashed while breaking a lock does not block it forever', async () => {
  writeLock('{}');
  const breaker = `${world.home.lockFile('default')}.breaking`;
  writeFileSync(breaker, '');
  const anHourAgo = Date.now() / 1000 - 3600;
  utimesSync(breaker, anHourAgo, anHourAgo);
  expect(await withOperationLock(world.home, 'default', 'up', { timeoutMs: 2000 }, async () => 3)).toBe(3);
});
