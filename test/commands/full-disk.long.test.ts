/** Nodes with a full disk reject writes, answer reads, keep running, and accept writes again when there is space. */

import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { systemErrorCode } from '../../src/base/errors/user-error.js';
import { ErrorReply } from '../../src/base/resp/reply.js';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { connectToNode } from '../connect-to-node.js';
import { Conclave } from './conclave.js';

/** Filling memory holds nodes up, and an election would reject a write for another reason than the disk. */
const ONE_LEADER = ['--election-timeout', '1500'];

let conclave: Conclave;

/** Mounts a small disk for the home folder; false if this user cannot mount. */
const mountDisk = (): boolean =>
  spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=192m', 'tmpfs', conclave.home.folder]).status === 0;
const unmountDisk = (): void => void spawnSync('umount', [conclave.home.folder]);

conclave = new Conclave({ timing: 'default' });
const canMount = mountDisk();
unmountDisk();
conclave.remove();

beforeEach(() => {
  conclave = new Conclave({ timing: 'default' });
});

afterEach(() => {
  conclave.kill();
  expect.soft(spawnSync('umount', ['-l', conclave.home.folder]).status).toBe(0);
  conclave.remove();
});

const filler = () => join(conclave.home.folder, 'filler');

/** Fills the disk except for `freeBytes`. */
function fill(freeBytes: number, name = 'filler'): void {
  const { bavail, bsize } = statfsSync(conclave.home.folder);
  try {
    writeFileSync(join(conclave.home.folder, name), Buffer.alloc(Math.max(0, bavail * bsize - freeBytes)));
  } catch (error) {
    // A node that prepares its next segment has taken some of the room meanwhile.
    if (systemErrorCode(error) !== 'ENOSPC') throw error;
  }
}

/** Writes values of 64 KiB to n1 until one is rejected. Returns the error, or null after `count` values. */
async function writeUntilRefused(count: number): Promise<string | null> {
  const [member] = requireClusterRecord(conclave.home, 'default').members;
  if (member === undefined) throw new Error('the cluster has no nodes');
  const connection = await connectToNode(member, { password: null, timeoutMs: 20_000 });
  try {
    for (let number = 0; number < count; number += 1) {
      const reply = await connection.call(['SET', `key${number % 50}`, 'x'.repeat(65_536)], 20_000);
      if (reply instanceof ErrorReply) return reply.message;
    }
    return null;
  } finally {
    connection.close();
  }
}

describe.runIf(canMount)('on a small disk (needs to mount one)', () => {
  test.each(['raft', 'paxos'])('%s rejects writes, answers reads, and keeps running', async (engine) => {
    expect(mountDisk()).toBe(true);
    await conclave.output('up', '--engine', engine, ...ONE_LEADER);
    await conclave.output('put', 'kept', 'safe');
    const pids = conclave.pids().sort();
    fill(12 * 1024 * 1024);
    expect(await writeUntilRefused(500)).toMatch(/MISCONF the disk .*is full; nothing was done/);
    expect(await conclave.output('get', 'kept')).toBe('safe');
    expect(conclave.pids().sort()).toEqual(pids);
    expect((await conclave.run(['doctor'])).stdout).toContain('full disk');
    rmSync(filler());
    await expect.poll(async () => (await conclave.run(['put', 'kept', 'new'])).code).toBe(0);
    expect(conclave.pids().sort()).toEqual(pids);
    await conclave.output('down');
  });

  test('the past makes room for writes and for a start', async () => {
    expect(mountDisk()).toBe(true);
    const count = (id: string): number =>
      readFileSync(conclave.home.nodeLogFile('default', id), 'utf8').split('deleted the key history').length -
      1;
    const pastOf = (id: string): string => join(conclave.home.nodeFolder('default', id), 'data', 'past');
    const makePast = async (): Promise<void> => {
      expect(await writeUntilRefused(150)).toBeNull();
      // A follower that is behind would get the leader's snapshot, and so have no past.
      await conclave.output('wait', '--for', 'converged');
      await conclave.output('snapshot');
      await expect
        .poll(() => ['n1', 'n2', 'n3'].map((id) => readdirSync(pastOf(id)).length >= 2))
        .not.toContain(false);
    };
    await conclave.output('up', ...ONE_LEADER);
    await makePast();
    await conclave.output('down');
    fill(0);
    await conclave.output('up');
    expect(['n1', 'n2', 'n3'].map(count)).toEqual([1, 1, 1]);
    rmSync(filler());
    await makePast();
    await conclave.output('node', 'stop', 'n3');
    fill(0);
    expect(await writeUntilRefused(150)).toBeNull();
    await conclave.output('snapshot', 'n1,n2');
    expect(count('n1') + count('n2')).toBeGreaterThan(2);
  });

  test('restart does not stop nodes that might not start again, but stop does', async () => {
    expect(mountDisk()).toBe(true);
    await conclave.output('up');
    const pids = conclave.pids().sort();
    fill(64 * 1024);
    const reason = /n1 was not restarted and is still running/;
    for (const [nodes, beginning] of [
      ['n1', /^n1 was not restarted/],
      ['all', /^All nodes of "default" are still running\.\n/],
    ] as const) {
      const { exit, message } = await conclave.failure('node', 'restart', nodes);
      expect([exit, message]).toEqual([1, expect.stringMatching(reason)]);
      expect(message).toMatch(beginning);
    }
    expect(conclave.pids().sort()).toEqual(pids);
    fill(0, 'rest');
    for (const action of ['pause', 'resume', 'stop']) await conclave.output('node', action, 'n1');
    expect(conclave.pids()).toHaveLength(2);
    // Nodes that are reported as failed are not running.
    await conclave.output('down');
    const { stdout } = await conclave.run(['up', '--json']);
    const { failed = [] } = JSON.parse(stdout) as { failed?: { id: string }[] };
    expect(conclave.pids()).toHaveLength(3 - failed.length);
  });

  test('doctor reports a full disk, even without a cluster', async () => {
    expect(mountDisk()).toBe(true);
    fill(0);
    expect(await conclave.failure('up')).toMatchObject({ exit: 1, code: 'DISK_FULL' });
    expect(await conclave.run(['doctor'])).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('full disk'),
    });
  });

  test('doctor reports a read-only disk, and the cluster can be stopped', async () => {
    expect(mountDisk()).toBe(true);
    await conclave.output('up', '--nodes', '1');
    const { folder } = conclave.home;
    // Open files stay writable; everything else does not.
    for (const args of [
      ['--bind', folder, folder],
      ['-o', 'remount,bind,ro', folder],
    ]) {
      expect(spawnSync('mount', args).status).toBe(0);
    }
    try {
      expect((await conclave.run(['doctor'])).stdout).toContain('read-only disk');
      expect(await conclave.output('down')).toContain('1 node stopped');
      expect(conclave.pids()).toEqual([]);
      expect(await conclave.failure('up')).toMatchObject({ exit: 1, code: 'DISK_READ_ONLY' });
    } finally {
      unmountDisk();
    }
    await conclave.output('up');
  });
});
