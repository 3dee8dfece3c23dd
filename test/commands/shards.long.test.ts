/** A real cluster of six nodes with shards, through the commands. The tests build on each other. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { startCluster } from '../../src/cluster/library/index.js';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { shardGroups, withDigests } from '../../src/cluster/local/state/shard-status.js';
import { observeNodes } from '../../src/cluster/local/state/status.js';
import { groupOf, keyInShard } from '../../src/contracts/shards/slots.js';
import { Conclave } from './conclave.js';

const KEY = 'user:1001';
const SHARDS = 16;
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];
const PATIENT = ['--timeout', '60s'];

interface Lookup {
  readonly slot: number;
  readonly shard: number;
  readonly replicas: readonly string[];
  readonly leader: string | null;
  readonly owner: string;
}

let conclave: Conclave;
let started: ClusterStatus;

beforeAll(async () => {
  conclave = new Conclave({ timing: 'default' });
  started = await conclave.json('up', '--nodes', '6', '--shards', String(SHARDS), '--redirects', ...PATIENT);
});

afterAll(() => conclave.remove());

const lookUp = (): Promise<Lookup> => conclave.json('ring', 'lookup', KEY);
const waitFor = (condition: string): Promise<string> =>
  conclave.output('wait', '--for', condition, ...PATIENT);
const doctor = async (...flags: string[]): Promise<string> =>
  (await conclave.run(['doctor', ...flags])).stdout;

/** A leader may change at any time, which leaves the outcome of a write open. */
async function write(key: string, value: string): Promise<void> {
  await expect.poll(async () => (await conclave.run(['put', key, value])).code).toBe(0);
  expect(await conclave.output('get', key, ...PATIENT)).toBe(value);
}

test('up returns once every shard has a leader that has committed an entry', () => {
  expect(started.shards).toHaveLength(SHARDS);
  for (const { commitIndex, leader, replicas } of started.shards) {
    expect(replicas).toHaveLength(3);
    expect(replicas).toContain(leader);
    expect(commitIndex).toBeGreaterThan(0);
  }
});

test('a key is read and written while only the nodes that its lookup names are alive', async () => {
  const { replicas, shard, slot } = await lookUp();
  expect([slot, shard]).toEqual([5712, 5]);
  await write(KEY, 'before');
  await conclave.output('node', 'kill', NODES.filter((id) => !replicas.includes(id)).join());
  await waitFor(`healthy:key=${KEY}`);
  expect(await conclave.json('status')).toMatchObject({ quorum: false });
  expect(await conclave.output('get', KEY, ...PATIENT)).toBe('before');
  await write(KEY, 'after');
  await conclave.output('up', ...PATIENT);
});

test('without two of its nodes a shard stops with an error that names it, and those with a majority serve', async () => {
  const { replicas, shard } = await lookUp();
  const killed = replicas.slice(0, 2);
  await conclave.output('node', 'kill', killed.join());
  const named = `Shard ${shard} (${replicas.join(', ')}) of "default" has no quorum: ${killed.join(', ')} crashed.`;
  for (const command of [
    ['get', KEY],
    ['put', KEY, 'lost'],
  ]) {
    // On a busy machine, a node that is alive may be too slow for so short a time.
    await expect
      .poll(() => conclave.failure(...command, '--timeout', '500ms'))
      .toEqual({
        exit: 1,
        code: 'NO_QUORUM',
        message: expect.stringContaining(named),
        hint: `Run: conclave node start ${killed.join()}`,
      });
  }
  expect(await lookUp()).toMatchObject({ replicas, leader: null });
  const others = started.shards.filter((other) => !killed.every((id) => other.replicas.includes(id)));
  expect(others.length).toBeGreaterThan(SHARDS / 2);
  for (const { id } of others) await write(keyInShard(id, SHARDS), 'served');
  expect(await doctor()).toMatch(new RegExp(`no quorum: In "default", shards? .*\\b${shard}\\b`));
  expect(await conclave.failure('wait', '--for', 'leader', '--timeout', '100ms')).toMatchObject({
    code: 'TIMEOUT',
  });
  await conclave.output('up', ...PATIENT);
  expect(await conclave.output('get', KEY, ...PATIENT)).toBe('after');
});

test('the leadership of a shard goes only to one of its replicas', async () => {
  await waitFor('healthy');
  const { replicas, shard } = await lookUp();
  const [stranger = ''] = NODES.filter((id) => !replicas.includes(id));
  const flags = ['--shard', `key=${KEY}`, ...PATIENT];
  const before: ClusterStatus = await conclave.json('status');
  await expect
    .poll(async () => (await conclave.failure('leader', 'transfer', stranger, ...flags)).code)
    .toBe('NO_VOTE');
  await expect.poll(async () => (await conclave.run(['leader', 'step-down', ...flags])).code).toBe(0);
  const after: ClusterStatus = await conclave.json('wait', '--for', `leader:${shard}`, ...PATIENT);
  expect(after.shards[shard]?.term).toBeGreaterThan(before.shards[shard]?.term ?? 0);
});

test('"converged" compares the keys of the replicas of each shard', async () => {
  await waitFor('converged');
  const record = requireClusterRecord(conclave.home, 'default');
  const groups = shardGroups(record, await observeNodes(conclave.home, record, 60_000));
  const digests = await Promise.all(
    groups.slice(0, 2).map(async (group) => {
      const replicas = await withDigests(conclave.home, record, group, 60_000);
      return [...new Set(replicas.map(({ report }) => (report?.engine === 'raft' ? report.digest : null)))];
    }),
  );
  expect(digests).toEqual([[expect.any(String)], [expect.any(String)]]);
  expect(digests[0]).not.toEqual(digests[1]);
});

test('doctor restores a lost record with its shards, in a format that earlier releases refuse', async () => {
  await conclave.output('snapshot', 'all', ...PATIENT);
  await conclave.output('down', ...PATIENT);
  const file = conclave.home.recordFile('default');
  rmSync(file);
  await doctor('--fix');
  const sharding = { shards: SHARDS, replicas: 3, redirects: true };
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ version: 5, sharding });
  const configuration = readFileSync(conclave.home.nodeConfigurationFile('default', 'n1'), 'utf8');
  expect(JSON.parse(configuration)).toMatchObject({ version: 4, sharding });
  expect(await doctor()).toContain('No problems found.');
});

test('doctor tells a damaged snapshot of a shard from a newer and a missing one', async () => {
  const { replicas, shard } = await lookUp();
  const folder = join(
    conclave.home.nodeFolder('default', replicas[0] ?? ''),
    'data/groups',
    String(groupOf(shard)),
  );
  const file = join(folder, readdirSync(folder).find((name) => name.endsWith('.snapshot')) ?? '');
  const bytes = readFileSync(file);
  bytes.write('9', bytes.indexOf('CONCSNP') + 'CONCSNP'.length);
  writeFileSync(file, bytes);
  expect(await doctor()).toContain(`The snapshot is damaged: ${file}`);
  bytes.writeUInt32LE(crc32(bytes.subarray(4, bytes.readUInt32LE(12))));
  writeFileSync(file, bytes);
  expect(await doctor()).toContain(`newer data: ${file}`);
  rmSync(file);
  expect(await doctor()).toMatch(
    new RegExp(`snapshot of group ${groupOf(shard)} .* is missing.* node rebuild`),
  );
});

test('doctor does not advise to rebuild nodes once a shard has lost a majority of its replicas', async () => {
  const { replicas } = await lookUp();
  rmSync(join(conclave.home.nodeFolder('default', replicas[1] ?? ''), 'data'), { recursive: true });
  const findings = await doctor();
  expect(findings).toMatch(/Too few replicas of shards? .* Run: conclave recover/);
  expect(findings).not.toContain('node rebuild');
});

test('a test cluster with shards survives the loss of the leader of a key, and migrates its shard', async () => {
  const cluster = await startCluster({ shards: 4, redirects: true, timeoutMs: 60_000 });
  try {
    await cluster.put(KEY, 'kept');
    const [killed] = await cluster.kill(`leader:key=${KEY}`);
    expect(['n1', 'n2', 'n3'].filter((id) => id !== killed)).toContain(await cluster.leader(KEY));
    const source = await cluster.leader(KEY);
    await cluster.fault('migrate', '200ms', '--shard', `key=${KEY}`);
    await expect.poll(() => cluster.leader(KEY), { timeout: 60_000 }).not.toBe(source);
    expect(await cluster.get(KEY)).toBe('kept');
    await expect(cluster.leader(4)).rejects.toMatchObject({ code: 'UNKNOWN_SHARD' });
  } finally {
    await cluster.stop();
  }
});
