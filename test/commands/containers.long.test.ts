/** Containers and sandboxes that share a home never harm each other's clusters. */
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { realHome } from '../../src/cluster/local/real-machine/real-machine.js';
import { listLocks, readLock } from '../../src/cluster/local/registry/operation-lock.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave, type RunOptions } from './conclave.js';
import { canContain, startContainer } from './container.js';

const SOON = { timeout: 60_000 };

function newConclave() {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const succeed = async (options: RunOptions, ...words: string[]): Promise<string> => {
    const { code, stderr, stdout } = await conclave.run(words, options);
    expect(code, stderr).toBe(0);
    return stdout;
  };
  const refusal = async (options: RunOptions, ...words: string[]): Promise<string> =>
    JSON.parse((await conclave.run([...words, '--json'], options)).stdout).error?.code;
  return { conclave, refusal, succeed };
}

describe.runIf(canContain)('with a home that containers share', () => {
  test('a cluster in another container is not visible, stays unharmed, and starts once that is killed', async () => {
    const { conclave, refusal, succeed } = newConclave();
    const [first, second] = [await startContainer(), await startContainer()];
    await succeed(first.inside, 'up', '--endpoint');
    await succeed(first.inside, 'put', 'first', '1');
    const record = readFileSync(conclave.home.recordFile('default'), 'utf8');

    expect(await refusal(second.inside, 'up')).toBe('OUT_OF_SIGHT');
    expect(await refusal(second.inside, 'down', '--wipe', '--yes')).toBe('OUT_OF_SIGHT');
    for (const words of [
      'up --dry-run',
      'down',
      'node start n1',
      'node restart all',
      'node kill n1',
      'node add',
      'node remove n3',
      'node replace n3',
      'node rebuild n1 --yes',
      'recover --yes',
      'upgrade',
      'fault heal',
    ])
      expect(await conclave.failure(...words.split(' ')), words).toMatchObject({
        exit: 1,
        code: 'OUT_OF_SIGHT',
      });
    expect(await conclave.json('status')).toMatchObject({
      outOfSight: true,
      endpoint: { process: 'running', outOfSight: true },
      nodes: Array(3).fill({ process: 'running', pid: null, reachable: false, outOfSight: true }),
    });
    for (const command of ['status', 'ls']) expect(await conclave.output(command)).toContain('not visible');
    expect((await conclave.failure('reset', '--yes', '--timeout', '200ms')).message).toContain('not visible');
    const { findings } = JSON.parse((await conclave.run(['doctor', '--fix', '--json'])).stdout);
    expect(findings).toMatchObject([{ kind: 'out of sight', fixed: false }]);
    expect(readFileSync(conclave.home.recordFile('default'), 'utf8')).toBe(record);

    await first.kill();
    await succeed(second.inside, 'up');
    expect(await succeed(second.inside, 'get', 'first')).toBe('1');
  });

  test('a paused node is noticed without its files, under another path that is too long for a socket', async () => {
    const { conclave, refusal, succeed } = newConclave();
    const mounted = realHome(join(temporaryFolder(), 'deep'.repeat(30)));
    mkdirSync(mounted.folder);
    const container = await startContainer(
      undefined,
      `mount --bind ${conclave.home.folder} ${mounted.folder}`,
    );
    const inside = { ...container.inside, env: { CONCLAVE_HOME: mounted.folder } };
    await succeed(inside, 'up', '--nodes', '1', '--engine', 'paxos', '--ephemeral');
    await succeed(inside, 'node', 'pause', 'n1');
    rmSync(conclave.home.nodeProcessFile('default', 'n1'));
    expect(await refusal({}, 'down')).toBe('OUT_OF_SIGHT');
    rmSync(conclave.home.clusterFolder('default'), { recursive: true });
    await conclave.run(['doctor', '--fix']);
    expect(await refusal({}, 'up')).toBe('OUT_OF_SIGHT');
    expect(existsSync(conclave.home.ephemeralFolder('default'))).toBe(true);
  });

  test('from another network, a node can be stopped but not started beside the others', async () => {
    const { conclave, refusal, succeed } = newConclave();
    const { inside } = await startContainer(['network']);
    await conclave.output('up', '--nodes', '2');
    await conclave.output('node', 'kill', 'n2');
    expect(await refusal(inside, 'node', 'start', 'n2')).toBe('OUT_OF_SIGHT');
    await succeed(inside, 'down');
    expect(conclave.pids()).toEqual([]);
  });

  test('in one network, keys stay in reach, and the user of a cluster of dev counts until it is killed', async () => {
    const { conclave, refusal, succeed } = newConclave();
    const [first, second] = [await startContainer(['processes']), await startContainer(['processes'])];
    const folder = temporaryFolder();
    const script = ['sh', '-c', `touch ${folder}/began; exec sleep 600`];
    const dev = conclave.start(['dev', '--nodes', '1', '--', ...script], first.inside);
    await expect.poll(() => existsSync(join(folder, 'began')), SOON).toBe(true);
    const users = listLocks(conclave.home);
    // Earlier releases know only one number here. A pid alone could be that of a user in the other container.
    expect(users).toEqual([expect.stringMatching(/^\.user-\d{8,15}-default$/)]);

    await succeed(second.inside, 'put', 'key', 'value');
    expect(listLocks(conclave.home)).toEqual(users);
    expect(await refusal(second.inside, 'down', '--wipe', '--yes')).toBe('NODE_RUNS');
    expect(await conclave.output('get', 'key')).toBe('value');
    expect(readLock(conclave.home, users[0]!)?.stale).toBe(false);

    await first.kill();
    await dev.outcome;
    expect(await conclave.output('get', 'key')).toBe('value');
    expect(existsSync(conclave.home.locksFolder)).toBe(false);
  });
});

const UNKNOWN_UID = 54_321;

test.runIf(spawnSync(process.execPath, ['bin/node-version.js'], { uid: UNKNOWN_UID }).status === 0)(
  'a user without an entry in /etc/passwd, SHELL or HOME can run a cluster, and its command gets neither variable',
  async () => {
    const { conclave, succeed } = newConclave();
    chmodSync(conclave.home.folder, 0o777);
    const user: RunOptions = { uid: UNKNOWN_UID, cwd: '/', wrapper: ['env', ['-u', 'SHELL', '-u', 'HOME']] };
    expect(await succeed(user, '--help')).toContain('status');
    await succeed(user, 'config', 'set', 'timeout', '20s');
    expect(await succeed(user, 'run', '--nodes', '1', '--', 'env')).not.toMatch(/^(SHELL|HOME)=/m);
  },
);
