/** Two users share a home folder: processes and files that one cannot access are never treated as missing. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { readNodeProcess } from '../../src/cluster/local/processes/node-files.js';
import { Conclave, type Outcome } from './conclave.js';

const OTHER_USER = 65_534;
const isRoot = process.getuid?.() === 0;
/** Whether a command can get its own /proc that hides the processes of other users. */
const canHide =
  isRoot &&
  spawnSync('unshare', ['-m', 'mount', '-t', 'proc', '-o', 'hidepid=2', 'proc', '/proc']).status === 0;

let conclave: Conclave;
let compileCache: string;

// The other user cannot write to root's cache of compiled code, and would compile each command anew.
beforeAll(() => {
  compileCache = mkdtempSync(join(tmpdir(), 'conclave-cache-'));
  if (isRoot) chownSync(compileCache, OTHER_USER, OTHER_USER);
  vi.stubEnv('NODE_COMPILE_CACHE', compileCache);
});

afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(compileCache, { recursive: true });
});

beforeEach(() => {
  conclave = new Conclave({ timing: 'default' });
  if (isRoot) chownSync(conclave.home.folder, OTHER_USER, OTHER_USER);
});

afterEach(() => conclave.remove());

const asUser = (...args: string[]): Promise<Outcome> => conclave.run(args, { uid: OTHER_USER });
const asRoot = (...args: string[]): Promise<Outcome> => conclave.run(args);
const errorOf = ({ stdout }: Outcome) => JSON.parse(stdout).error;
const pidOf = (node: string): number => readNodeProcess(conclave.home, 'default', node)?.pid ?? 0;

describe.runIf(isRoot)('after root restarted a node of a user (needs root)', () => {
  beforeEach(async () => {
    expect((await asUser('up', '--nodes', '2')).code).toBe(0);
    expect((await asRoot('node', 'restart', 'n1')).code).toBe(0);
  });

  test('commands of the user fail without an effect, and name the process', async () => {
    const before = conclave.pids().sort();
    for (const args of [
      ['node', 'stop', 'n1'],
      ['node', 'kill', 'n1'],
      ['node', 'pause', 'all'],
      ['node', 'restart', 'all'],
      ['down'],
      ['down', '--wipe', '--yes'],
    ]) {
      const outcome = await asUser(...args, '--json');
      expect([args, outcome.code, errorOf(outcome).code]).toEqual([args, 1, 'NOT_PERMITTED']);
      expect(errorOf(outcome).message).toContain(`process ${pidOf('n1')} (n1)`);
    }
    expect(conclave.pids().sort()).toEqual(before);
    expect((await asUser('put', 'a', 'b')).code).toBe(0);
  });

  test('status, ls and up see the node, and doctor shows how to fix the owner', async () => {
    const { nodes } = JSON.parse((await asUser('status', '--json')).stdout);
    expect(nodes[0]).toMatchObject({ process: 'running', reachable: true, pid: pidOf('n1') });
    expect(JSON.parse((await asUser('ls', '--json')).stdout).clusters[0]).toMatchObject({ running: 2 });
    expect((await asUser('up')).stdout).toContain('is already running');
    const outcome = await asUser('doctor', '--json');
    expect(outcome.code).toBe(1);
    expect(JSON.parse(outcome.stdout).findings).toContainEqual(
      expect.objectContaining({
        kind: 'foreign owner',
        message: expect.stringMatching(new RegExp(`process ${pidOf('n1')}, .*n1/data/(log/)?owner`)),
        command: expect.stringContaining(`chown -R ${OTHER_USER}:${OTHER_USER} ${conclave.home.folder}`),
      }),
    );
  });

  test('after root stopped it, errors name the unreadable file', async () => {
    expect((await asRoot('down')).code).toBe(0);
    chmodSync(conclave.home.nodeLogFile('default', 'n2'), 0o600);
    chownSync(conclave.home.nodeLogFile('default', 'n2'), 0, 0);
    const outcome = await asUser('up', '--json');
    expect([outcome.code, errorOf(outcome).message]).toEqual([1, expect.stringContaining('n2/node.log')]);
    expect(errorOf(await asUser('logs', 'n2', '--json'))).toMatchObject({ code: 'HOME_NOT_READABLE' });
  });
});

describe.runIf(isRoot)('files that a user cannot read (needs root)', () => {
  test.each(['.local', '.local/share/conclave'])('doctor reports that root owns %s', async (path) => {
    const { folder } = conclave.home;
    for (const part of ['.local', '.local/share', '.local/share/conclave']) {
      mkdirSync(join(folder, part), { mode: 0o700 });
      if (part !== path) chownSync(join(folder, part), OTHER_USER, OTHER_USER);
    }
    const env = { HOME: folder, CONCLAVE_HOME: '', XDG_DATA_HOME: '' };
    const run = (command: string) => conclave.run([command, '--json'], { uid: OTHER_USER, env });
    const [list, doctor] = [await run('ls'), await run('doctor')];
    expect([list.stderr, doctor.stderr]).toEqual(['', '']);
    expect(errorOf(list)).toMatchObject({ code: 'HOME_NOT_READABLE' });
    const closed = join(folder, path);
    expect(JSON.parse(doctor.stdout).findings).toMatchObject([
      {
        kind: 'no permission',
        message: expect.stringContaining(`${closed}, which belongs to root`),
        command: `sudo chown -R ${OTHER_USER}:${OTHER_USER} ${closed}`,
      },
    ]);
  });

  test('doctor reports a folder that can be listed but not entered', async () => {
    expect((await asUser('up', '--nodes', '1', '--no-wait')).code).toBe(0);
    expect((await asUser('down')).code).toBe(0);
    chmodSync(conclave.home.clustersFolder, 0o600);
    const { findings } = JSON.parse((await asUser('doctor', '--json')).stdout);
    expect(findings).toContainEqual(
      expect.objectContaining({
        kind: 'no permission',
        message: expect.stringContaining(conclave.home.clusterFolder('default')),
      }),
    );
  });

  test('a cluster with an unreadable record is listed with the reason, and is not leftover data', async () => {
    expect((await asUser('up', '--nodes', '1', '--no-wait')).code).toBe(0);
    expect((await asUser('down')).code).toBe(0);
    chownSync(conclave.home.recordFile('default'), 0, 0);
    const { clusters } = JSON.parse((await asUser('ls', '--json')).stdout);
    expect(clusters).toMatchObject([
      { name: 'default', problem: expect.stringContaining('no permission to read') },
    ]);
    expect(errorOf(await asUser('status', '--json'))).toMatchObject({ code: 'HOME_NOT_READABLE' });
    const { findings } = JSON.parse((await asUser('doctor', '--fix', '--json')).stdout);
    expect(findings.map(({ kind }: { kind: string }) => kind)).not.toContain('leftover data');
    expect(existsSync(conclave.home.nodeFolder('default', 'n1'))).toBe(true);
  });

  test('the lock of another user is never removed', async () => {
    expect((await asUser('up', '--nodes', '1', '--no-wait')).code).toBe(0);
    execFileSync('mkdir', ['-p', conclave.home.locksFolder]);
    chownSync(conclave.home.locksFolder, OTHER_USER, OTHER_USER);
    writeFileSync(conclave.home.lockFile('default'), '{}', { mode: 0o600 });
    expect(errorOf(await asUser('down', '--timeout', '100ms', '--json'))).toMatchObject({
      code: 'CLUSTER_BUSY',
      message: expect.stringContaining('another user'),
    });
    expect(readdirSync(conclave.home.locksFolder)).toEqual(['default.lock']);
  });

  test('unreadable settings are an error', async () => {
    writeFileSync(conclave.home.settingsFile, '{"version":1,"nodes":5}', { mode: 0o600 });
    for (const args of [['config', 'list'], ['config', 'set', 'nodes', '3'], ['up']]) {
      expect(errorOf(await asUser(...args, '--json'))).toMatchObject({ code: 'HOME_NOT_READABLE' });
    }
  });
});

describe.runIf(canHide)('if the system hides processes of other users (needs a private /proc)', () => {
  const hidden = (...args: string[]): Promise<Outcome> =>
    conclave.run(args, {
      wrapper: [
        'unshare',
        [
          '-m',
          'sh',
          '-c',
          `mount -t proc -o hidepid=2 proc /proc && exec setpriv --reuid=${OTHER_USER} --regid=${OTHER_USER} --clear-groups "$0" "$@"`,
        ],
      ],
    });

  test('a node of root is still shown as running, and its data is kept', async () => {
    expect((await asUser('up', '--nodes', '2')).code).toBe(0);
    expect((await asRoot('node', 'restart', 'n1')).code).toBe(0);
    const { nodes } = JSON.parse((await hidden('status', '--json')).stdout);
    expect(nodes[0]).toMatchObject({ process: 'running', reachable: true });
    for (const args of [
      ['node', 'stop', 'n1'],
      ['down', '--wipe', '--yes'],
    ]) {
      const outcome = await hidden(...args, '--json');
      expect([outcome.code, errorOf(outcome).code]).toEqual([1, 'NOT_PERMITTED']);
    }
    execFileSync('rm', [conclave.home.nodeProcessFile('default', 'n1')]);
    const outcome = await hidden('down', '--wipe', '--yes', '--json');
    expect([outcome.code, errorOf(outcome).code]).toEqual([1, 'NODE_RUNS']);
    expect(existsSync(conclave.home.nodeFolder('default', 'n1'))).toBe(true);
  });
});
