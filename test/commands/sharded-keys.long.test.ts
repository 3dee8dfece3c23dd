/** conclave's own commands on a cluster with shards whose nodes redirect other clients. The tests build on each other. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { Keys } from '../../src/cluster/api/keys.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { connectLocally } from '../../src/cluster/library/connect-locally.js';
import { LocalClusters } from '../../src/cluster/local/local-clusters.js';
import { keyInShard, shardIds, shardOfKey } from '../../src/contracts/shards/slots.js';
import { fillSample, SAMPLE_KEY_COUNT, viewSample } from '../cluster/transfer/sample-keys.js';
import { eventually } from '../eventually.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave } from './conclave.js';

const SHARDS = 16;
const NAMES = Array.from({ length: 100 }, (_, at) => `key:${at}`);
const KEY_COUNT = SAMPLE_KEY_COUNT + NAMES.length + 1;
const TOKEN = 8_000_000_000_000_000;
const conclave = new Conclave();

/** With a long election timeout, no leader is lost on a busy machine. */
const CALM = ['--election-timeout', '1500'];

beforeAll(async () => {
  // Under a lease, the trace of a read shows no other replica.
  const flags = ['--redirects', '--no-lease-reads', ...CALM];
  await conclave.output('up', '--nodes', '6', '--shards', String(SHARDS), ...flags);
  await conclave.output('wait', '--for', 'healthy');
});

afterAll(() => conclave.remove());

async function keysOf(cluster: string): Promise<Keys> {
  const backend = LocalClusters.of({ CONCLAVE_HOME: conclave.home.folder }).open(cluster);
  const keys = await backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs: 30_000 });
  onTestFinished(() => keys.close());
  return keys;
}

async function placeOf(key: string) {
  const { nodes, shards }: ClusterStatus = await conclave.json('status');
  const { id, replicas } = shards[shardOfKey(key, SHARDS)]!;
  const others = nodes.map((node) => node.id).filter((node) => !replicas.includes(node));
  return { id, replicas: replicas.toSorted(), others, nodes };
}

async function contentOf(cluster: string): Promise<unknown> {
  const keys = await keysOf(cluster);
  const content = [
    await viewSample((command) => keys.send(command)),
    await keys.read(await keys.scan('', 1000)),
  ];
  await keys.send(['SELECT', '9']);
  return [...content, await keys.get('other'), await keys.send(['PEXPIRETIME', 'other'])];
}

test('commands on keys cover all shards through any node, and are never redirected', async () => {
  const { nodes, others } = await placeOf('a');
  const at = ['--at', others[0]!];
  await conclave.output('put', 'a', '1', ...at);
  await conclave.output('put', 'a', '2', '--if-value', '1', '--timeout', '4s', ...at);
  expect(await conclave.output('incr', 'a', ...at)).toBe('3\n');
  await eventually(async () =>
    expect(await conclave.output('get', 'a', '--consistency', 'stale', ...at)).toBe('3'),
  );
  const client = await connectLocally(`127.0.0.1:${nodes[0]!.port}`, {});
  onTestFinished(() => client.close());
  for (const key of ['b', 'c', 'd']) await client.put(key, key);
  expect(await client.exec('DBSIZE')).toBe(4);
  expect(await conclave.output('scan', '--values', ...at)).toBe('a\t3\nb\tb\nc\tc\nd\td\n');
  expect(await conclave.failure('exec', '--', 'MGET', 'a', 'b')).toMatchObject({
    code: 'CROSSSLOT',
    hint: expect.stringContaining('hash tag'),
  });
  expect(await conclave.output('del', 'a', 'b', 'c', 'd', 'e')).toBe('4\n');
});

test('a trace names the shard, and shows its replicas and the node that was asked', async () => {
  const { id, others, replicas } = await placeOf('traced');
  const outsider = others[0]!;
  const trace = async (at: string, ...command: string[]) => {
    const found = JSON.parse(await conclave.output('trace', '--json', '--at', at, '--', ...command));
    const steps: { kind: string; node?: string }[] = found.steps;
    expect(found.shards).toEqual([id]);
    return {
      nodes: found.nodes.map((node: { id: string }) => node.id),
      kinds: steps.map(({ kind }) => kind),
      applied: steps.flatMap(({ kind, node }) => (kind === 'applied' ? node : [])).sort(),
    };
  };
  // A trace waits only so long for late steps.
  await eventually(async () => {
    const [direct, forwarded] = [
      await trace(replicas[0]!, 'put', 'traced', 'x'),
      await trace(outsider, 'put', 'traced', 'y'),
    ];
    expect(direct).toMatchObject({ nodes: replicas, applied: replicas });
    expect(forwarded).toMatchObject({ nodes: [...replicas, outsider].sort(), applied: replicas });
    expect(forwarded.kinds).toEqual(expect.arrayContaining(['forward', 'proposed', 'forwardReply']));
    const read = await trace(outsider, 'get', 'traced');
    expect(read.kinds).toEqual(
      expect.arrayContaining(['read', 'appendEntries', 'readConfirmed', 'readReply']),
    );
  });
  expect(await conclave.output('trace', '--', 'del', 'traced')).toMatch(new RegExp(`^Shard ${id}\n`));
});

test('keys of all types and tokens survive the way from 16 shards to none, to 5, and back', async () => {
  const keys = await keysOf('default');
  await fillSample((command) => keys.send(command));
  await Promise.all(NAMES.map((name) => keys.put(name, name)));
  await keys.send(['LOCK', 'FLOOR', String(TOKEN)]);
  await keys.send(['SELECT', '9']);
  await keys.put('other', 'database', { ttlMs: 3_600_000 });
  const content = await contentOf('default');
  const file = join(temporaryFolder(), 'backup');
  const saved: { shards: unknown[] } = await conclave.json('backup', file);
  expect(saved).toMatchObject({ keys: KEY_COUNT, index: null });
  expect(saved.shards).toHaveLength(SHARDS);

  expect(await conclave.output('restore', file, '-c', 'whole', '--nodes', '1')).toContain('It had 16 shards');
  await conclave.output('backup', file, '-c', 'whole');
  await conclave.output('restore', file, '-c', 'five', '--shards', '5', ...CALM);
  expect(await contentOf('five')).toEqual(content);
  const ofFormer = await conclave.failure('watch', 'a', '--from', '2', '--time', '1s', '-c', 'five');
  expect(ofFormer.code).toBe('COMPACTED');
  const five = await keysOf('five');
  for (const name of NAMES.slice(0, 20))
    expect(await five.send(['LOCK', 'ACQUIRE', name, 'x', '1000'])).toBeGreaterThan(TOKEN);

  await five.delete(NAMES.slice(10));
  await five.put('new', 'key');
  await conclave.output('move', '--from', 'five', '--to', 'default', '--wipe', '--yes');
  expect(await contentOf('default')).toEqual(await contentOf('five'));
  await conclave.output('down', '--wipe', '--yes', '-c', 'five');

  const url = `redis://127.0.0.1:${(await placeOf('a')).nodes[0]!.port}`;
  await conclave.output('move', '--from', url, '--to', 'whole', '--wipe', '--yes');
  expect(await contentOf('whole')).toEqual(await contentOf('default'));
  await conclave.output('down', '--wipe', '--yes', '-c', 'whole');
  expect(await conclave.output('snapshot', 'n1')).toMatch(/^NODE +LOG BEFORE +LOG AFTER\nn1 /);
});

test('a key needs only the majority of its shard, and a backup that of every shard', async () => {
  const { others, nodes } = await placeOf('a');
  const { shards }: ClusterStatus = await conclave.json('status');
  const isStopped = (key: string): boolean =>
    shards[shardOfKey(key, SHARDS)]!.replicas.filter((node) => others.includes(node)).length >= 2;
  const lost = NAMES.find(isStopped)!;
  const { id, replicas } = await placeOf(lost);
  for (const node of nodes) if (others.includes(node.id)) process.kill(node.pid!, 'SIGKILL');
  // So little time makes the client check the quorum before it writes.
  await eventually(() => conclave.output('put', 'a', 'alive', '--timeout', '2s'));
  expect(await conclave.output('get', 'a')).toBe('alive');

  // This is how the dashboard reads what the other shards have.
  const serving = shardIds(SHARDS).filter((shard) => !isStopped(keyInShard(shard, SHARDS)));
  const backend = LocalClusters.of({ CONCLAVE_HOME: conclave.home.folder }).open('default');
  const keysIn = async (chosen: readonly number[]): Promise<Keys> => {
    const keys = await backend.keys({
      nodes: null,
      consistency: 'linearizable',
      timeoutMs: 20_000,
      shards: chosen,
    });
    onTestFinished(() => keys.close());
    return keys;
  };
  const [some, one] = await Promise.all([keysIn(serving), keysIn([shardOfKey('a', SHARDS)])]);
  await some.send(['LOCK', 'ACQUIRE', 'a', 'me', '600000']);
  expect(await some.locks.list()).toContainEqual(expect.objectContaining({ name: 'a' }));
  expect(await one.scan('a', 1)).toEqual(['a']);
  const changes = some.watchChanges({ prefix: 'a', initial: true })[Symbol.asyncIterator]();
  expect((await changes.next()).value).toMatchObject({ key: 'a', value: 'alive' });

  const file = join(temporaryFolder(), 'backup');
  const [put, backup, locks] = await Promise.all([
    conclave.start(['put', lost, 'x', '--timeout', '2s']).outcome,
    conclave.start(['backup', file, '--timeout', '2s']).outcome,
    conclave.start(['locks', '--timeout', '2s']).outcome,
  ]);
  expect(locks.stderr).toMatch(/Shard \d+ .* has no quorum/);
  expect(put.stderr).toContain(`Shard ${id} (${replicas.join(', ')}) of "default" has no quorum: `);
  expect(put.stderr).toContain('Nothing was done');
  expect(backup).toMatchObject({ code: 1, stderr: expect.stringMatching(/Shard \d+ /) });
  expect(existsSync(file)).toBe(false);
});
