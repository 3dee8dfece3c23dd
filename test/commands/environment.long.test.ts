/** Folders and files that change while commands and nodes use them. */
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, watch, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { identityOf } from '../../src/base/process/process-identity.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave();
});

afterEach(() => conclave.remove());

/** Runs in a working directory that was deleted. */
const inDeletedFolder = (args: readonly string[], env: Record<string, string> = {}) =>
  conclave.run(args, {
    env,
    wrapper: ['sh', ['-c', 'folder=$(mktemp -d) && cd "$folder" && rmdir "$folder" && exec "$0" "$@"']],
  });

test('commands work in a working directory that was deleted', async () => {
  for (const args of [
    ['sim', '--seed', '1', '--runs', '2', '--time', '1s'],
    ['up', '--nodes', '1'],
    ['put', 'a', 'b'],
    ['down', '--wipe', '--yes'],
  ]) {
    const { code, stderr } = await inDeletedFolder(args);
    expect([args, code, stderr]).toEqual([args, 0, '']);
  }
  expect(conclave.pids()).toEqual([]);
  const { code, stderr } = await inDeletedFolder(['ls'], { CONCLAVE_HOME: 'here' });
  expect([code, stderr]).toEqual([2, expect.stringContaining('CONCLAVE_HOME is here')]);
});

test('config set waits for a concurrent change and keeps it', async () => {
  const { home } = conclave;
  const lock = home.lockFile('.settings');
  mkdirSync(home.locksFolder);
  writeFileSync(lock, JSON.stringify({ process: identityOf(process.pid), operation: 'config' }));
  const attempts = watch(home.locksFolder);
  const { outcome } = conclave.start(['config', 'set', 'timeout', '3s']);
  await Promise.race([once(attempts, 'change'), outcome]);
  attempts.close();
  writeFileSync(home.settingsFile, '{"version":1,"nodes":5}');
  rmSync(lock);
  expect((await outcome).code).toBe(0);
  expect(JSON.parse(readFileSync(home.settingsFile, 'utf8'))).toMatchObject({ nodes: 5, timeout: '3s' });
});

test.each(['with its folder', 'file by file'])(
  'a node exits with the reason when its log is deleted %s',
  async (how) => {
    await conclave.output('up');
    // `up` waits only for a majority, so n2 may not have looked at its files yet.
    await conclave.output('wait', '--for', 'converged');
    const folder = join(conclave.home.nodeFolder('default', 'n2'), 'data', 'log');
    const segments = readdirSync(folder).filter((name) => name.endsWith('.wal'));
    const gone = how === 'file by file' ? segments.map((name) => join(folder, name)) : [folder];
    for (const path of gone) rmSync(path, { recursive: true });
    await expect.poll(() => conclave.pids().length).toBe(2);
    expect(await conclave.output('logs', 'n2')).toMatch(
      /data\/log were deleted or replaced while the node was running/,
    );
    const { stdout, code } = await conclave.run(['doctor', '--json']);
    expect(code).toBe(1);
    expect(JSON.parse(stdout).findings).toContainEqual(
      expect.objectContaining({ kind: 'failed node', command: 'conclave node rebuild n2' }),
    );
  },
);

test('a damaged log stops only its own node, and doctor shows how to rebuild it', async () => {
  await conclave.output('up');
  await conclave.output('put', 'a', 'b');
  await conclave.output('down');
  const folder = join(conclave.home.nodeFolder('default', 'n1'), 'data', 'log');
  const [segment = ''] = readdirSync(folder).filter((name) => name.endsWith('.wal'));
  const bytes = readFileSync(join(folder, segment));
  bytes[0] = (bytes[0] ?? 0) ^ 0xff;
  writeFileSync(join(folder, segment), bytes);
  const findings = async (): Promise<unknown> =>
    JSON.parse((await conclave.run(['doctor', '--json'])).stdout).findings;
  const failed = (command: string) => expect.objectContaining({ kind: 'failed node', command });
  expect(await findings()).toEqual([failed('conclave up ; conclave node rebuild n1')]);
  const { stdout, stderr, code } = await conclave.run(['up']);
  expect([code, stdout]).toEqual([0, expect.stringContaining('up again, with its data')]);
  expect(stderr).toMatch(/Warning: n1 is not running\..*damaged/s);
  expect(await conclave.json('up')).toMatchObject({
    quorum: true,
    failed: [{ id: 'n1', code: 'DAMAGED_LOG' }],
  });
  expect(await conclave.output('get', 'a')).toBe('b');
  expect(await findings()).toContainEqual(failed('conclave node rebuild n1'));
});
