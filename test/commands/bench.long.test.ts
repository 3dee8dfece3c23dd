/** `bench` on a real cluster. */
import { readdirSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeAll(async () => {
  conclave = new Conclave();
  // An election on a busy machine would show as errors.
  await conclave.output('up', '--election-timeout', '1500');
});

afterAll(() => conclave.remove());

test('without a cluster, it says how to start one', async () => {
  const failure = await conclave.failure('bench', '--cluster', 'other');
  expect(failure).toMatchObject({ exit: 2, hint: expect.stringContaining('conclave up') });
});

test('more than memory can hold is wrong usage', async () => {
  const sizes = ['--clients', '1000', '--pipeline', '1000', '--value-size', '1000'];
  expect(await conclave.failure('bench', ...sizes)).toMatchObject({ exit: 2, code: 'TOO_MUCH_AT_ONCE' });
});

test('it reports what the cluster did, and changes and deletes only keys of its own', async () => {
  const others = ['bench:0000000007', 'bench:0007:place', 'bench:001:place', 'bench:mine'];
  for (const key of others) await conclave.output('put', key, 'kept');
  const options = ['--requests', '400', '--keys', '50', '--mix', '50:50', '--clients', '4', '--at', 'any'];
  const { systems } = (await conclave.json('bench', ...options)) as { systems: unknown[] };
  expect(systems).toEqual([
    expect.objectContaining({
      name: 'conclave',
      description: 'raft, 3 nodes',
      rounds: [
        expect.objectContaining({
          requests: 400,
          errors: {},
          costs: expect.objectContaining({ fsyncsPerPut: expect.any(Number), nodes: expect.any(Array) }),
        }),
      ],
    }),
  ]);
  expect(await conclave.output('scan', '--values')).toBe(others.map((key) => `${key}\tkept\n`).join(''));
  await conclave.output('del', ...others);
});

test('Ctrl-C ends everything that it started', async () => {
  const folder = temporaryFolder();
  const args = ['bench', '--time', '10m', '--against', 'redis,etcd'];
  const { child, outcome } = conclave.start(args, {
    env: { TMPDIR: folder, NODE_DISABLE_COMPILE_CACHE: '1' },
  });
  const scan = (): Promise<string> => conclave.output('scan', 'bench:0', '--limit', '1');
  await expect.poll(scan, { timeout: 60_000 }).not.toBe('');
  child.kill('SIGINT');
  expect(await outcome).toMatchObject({ code: 130, stderr: expect.stringContaining('left nothing behind') });
  expect(await scan()).toBe('');
  expect(readdirSync(folder)).toEqual([]);
});
