/** Commands say what they leave out or ignore. The tests share their clusters, and the last one deletes them. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { LOCKS_LISTED_MAX } from '../../src/base/resp/lock-limits.js';
import { LocalClusters } from '../../src/cluster/local/local-clusters.js';
import { Conclave } from './conclave.js';

const conclave = new Conclave();
const KEYS = Array.from({ length: 2100 }, (_, number) => `key:${number}`).sort();
const VALUE = 'v'.repeat(1000);
const STREAM = ['scan', '--all', '--values', '--json', '-c', 'shop'];
const run = (line: string) => conclave.run(line.split(' '));

async function send(name: string, commands: readonly string[][]): Promise<void> {
  const backend = LocalClusters.of({ CONCLAVE_HOME: conclave.home.folder }).open(name);
  const keys = await backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs: 30_000 });
  try {
    for (let at = 0; at < commands.length; at += 100)
      await Promise.all(commands.slice(at, at + 100).map((command) => keys.send(command)));
  } finally {
    keys.close();
  }
}

async function start(name: string, ...flags: string[]): Promise<void> {
  await conclave.output('up', '-c', name, ...flags);
  await send(
    name,
    KEYS.map((key) => ['SET', key, VALUE]),
  );
}

beforeAll(() => start('shop', '--nodes', '1'));
afterAll(() => conclave.remove());

test('the only cluster is offered before a new one', async () => {
  expect((await conclave.failure('get', 'a')).hint).toMatch(/-c shop\n.*conclave up/);
});

test.each([
  ['shop', ''],
  ['paxos', '--nodes 1 --engine paxos --ephemeral'],
  ['shards', '--nodes 2 --shards 4 --replicas 1 --redirects'],
])('scan of %s says whether it is complete, and --all lists every key', async (name, flags) => {
  if (flags !== '') await start(name, ...flags.split(' '));
  for (const [words, count] of [
    ['', 2100],
    [' --limit 2099', 2099],
    [' --limit 2100', 2100],
    [' --all', 2100],
  ] as const) {
    const { stderr, stdout } = await run(`scan -c ${name} --json${words}`);
    const { complete, items } = JSON.parse(stdout);
    expect([items.length, complete, stderr === '']).toEqual([
      count,
      count === KEYS.length,
      count === KEYS.length,
    ]);
  }
  expect((await run(`scan -c ${name}`)).stdout).toBe(`${KEYS.join('\n')}\n`);
  expect((await run(`scan --all -c ${name}`)).stdout.trim().split('\n').sort()).toEqual(KEYS);
  expect(await conclave.json('scan', 'none', '--all', '-c', name)).toEqual({ items: [], complete: true });
});

test('scan --all ends quietly if its reader leaves', async () => {
  const { child, outcome } = conclave.start(STREAM);
  await once(child.stdout!, 'data');
  child.stdout!.destroy();
  expect(await outcome).toMatchObject({ code: 0, stderr: '' });
});

test('trace has the result of scan --all in its JSON', async () => {
  const { stdout } = await run('trace --json -c shop -- scan key:2099 --all');
  expect(JSON.parse(stdout).answer).toEqual({ items: [{ key: 'key:2099' }], complete: true });
});

test('a pipe and --json get all elements, differences and changes', async () => {
  await send('shop', [['RPUSH', 'long', ...KEYS]]);
  const lines = async (line: string) => (await run(`${line} -c shop`)).stdout.trimEnd().split('\n');
  const json = (line: string) => conclave.json(...line.split(' '), '-c', 'shop');
  expect(await lines('get long')).toEqual(KEYS);
  expect((await lines('scan long --values'))[0]?.split('\t').slice(-KEYS.length)).toEqual(KEYS);
  expect(await json('revisions --prefix key:')).toMatchObject({ revisions: { length: KEYS.length } });
  expect(await json('diff --since 0')).toMatchObject({ complete: true, keys: { length: KEYS.length + 1 } });
  expect((await lines('diff --since 0 --prefix long')).length).toBeGreaterThan(KEYS.length);
});

test('other listings say what they leave out, also with --json', async () => {
  expect(await conclave.json('locks', '-c', 'shop')).toEqual({ locks: [], complete: true });
  await send('shop', [
    ['RPUSH', 'list', 'a', 'b'],
    ...KEYS.slice(0, LOCKS_LISTED_MAX + 1).map((key) => ['LOCK', 'ACQUIRE', key, 'me', '600000']),
  ]);
  const locks = await run('locks -c shop --json');
  expect(locks).toMatchObject({ code: 1, stderr: expect.stringContaining('the first 1000') });
  expect(JSON.parse(locks.stdout)).toMatchObject({ complete: false });
  writeFileSync(`${conclave.home.nodeLogFile('shop', 'n1')}.1`, 'old\n');
  expect((await run('logs -c shop')).stdout).toMatch(/^.*\bold\n/);
  await run('node kill n2 -c shards');
  for (const [line, text] of [
    ['get list --limit 1 -c shop', '1 of the 2'],
    ['events --count 1 -c shop', 'the last 1 of'],
    ['events -c shards', 'n2 does not answer'],
    ['ring lookup a -c shop', 'every node stores every key'],
    ['ring show -c shop', 'every node stores every key'],
    ['leader show --shard 0 -c shop', '--shard is ignored'],
  ] as const)
    expect
      .soft(await run(`${line} --json`))
      .toMatchObject({ code: 0, stderr: expect.stringContaining(text) });
});

test('run warns of --cluster, and still runs', async () => {
  expect(await run('run -c shop --nodes 1 -- echo ran')).toEqual({
    code: 0,
    stdout: 'ran\n',
    stderr: expect.stringMatching(/--cluster is ignored.*temporary/),
  });
});

test('neither the environment nor the settings of the REPL cause a warning', async () => {
  expect((await conclave.run(['config', 'path'], { env: { CONCLAVE_CLUSTER: 'shop' } })).stderr).toBe('');
  const { stderr } = await conclave.run(['repl', '-c', 'shop', '-e', 'config path --timeout 1s']);
  expect(stderr.match(/--\w+ is ignored/g)).toEqual(['--timeout is ignored']);
});

test('scan --all waits for a slow reader, and its JSON ends with the error if the cluster fails meanwhile', async () => {
  const { child, outcome } = conclave.start([...STREAM, '--timeout', '3s']);
  await once(child.stdout!, 'data');
  child.stdout!.pause();
  // A scan that did not wait would end before this later one.
  await conclave.start(STREAM).outcome;
  await run('node kill n1 -c shop');
  child.stdout!.resume();
  const { code, stdout } = await outcome;
  expect(code).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({ complete: false, error: { code: expect.any(String) } });
});

test('down --all asks before it deletes, and continues after a cluster that fails', async () => {
  expect((await conclave.failure('down', '--all')).message).toContain('Delete the ephemeral cluster "paxos"');
  expect((await conclave.failure('down', '--all', '--wipe')).message).toContain('"paxos", "shards", "shop"');
  expect((await conclave.failure('down', '--all', '--wipe', '--yes', '-c', 'shop')).code).toBe('USAGE');
  expect(await conclave.json('down', '--all', '--yes')).toMatchObject({
    clusters: [{ wiped: true }, { wiped: false }, { wiped: false }],
  });
  expect(conclave.pids()).toEqual([]);
  writeFileSync(conclave.home.recordFile('shards'), '{');
  const { code, stdout } = await run('down --all --wipe --yes --json');
  expect(code).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    clusters: [{ cluster: 'shop', wiped: true }],
    failed: [{ cluster: 'shards' }],
  });
});
