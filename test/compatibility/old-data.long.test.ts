/** Everything that a release stored opens with the plain command. `record.js` made the fixtures. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { connect } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { endpointFile, readEndpoint } from '../../src/cluster/local/registry/endpoint-file.js';
import { JournalSegment } from '../../src/contracts/journal/journal-segment.js';
import { Ring } from '../../src/protocols/ring/index.js';
import { readRing } from '../../src/ui/cli/ring/ring-file.js';
import { readPlanFile } from '../../src/ui/cli/sim/plan-file.js';
import { findScenario } from '../../src/ui/learn/play/scenario-files.js';
import { readAccepted } from '../../src/verify/explore/report/accepted-file.js';
import { isProblem } from '../../src/verify/sim/scenario/frame.js';
import { playScenario } from '../../src/verify/sim/scenario/play-scenario.js';
import type { Conclave, Outcome } from '../commands/conclave.js';
import { IS_CAMPAIGN } from '../seed.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { expectKeptConnection } from './kept-connections.js';
import { EXPIRY_MS, readAllKeys, SAMPLE_KEYS, storedAuthority, withClient } from './sample-keys.js';
import { newerSamples, readNewerSamples } from './sample-newer.js';
import { LARGE_COLLECTIONS, readLargeCollections } from './sample-parts.js';
import { dumpKeys } from './sample-past.js';
import { IDENTIFIED_COUNTERS, inquireAboutSamples, readIdentifiedCounters } from './sample-receipts.js';
import {
  countVisitors,
  LONG_FAULT_MATCHES,
  meetCommandFault,
  readCollections,
  readScriptsAndLocks,
  SAMPLE_COLLECTIONS,
  VISITORS,
} from './sample-structures.js';
import { readJson, storedFolders } from './stored-folder.js';
import { filesLike, storedHome, storedProject, storedTrust } from './stored-home.js';

/** Another release has stored the same formats, so only the campaigns open these. */
const REPEATED = [
  /^39aee077-(etcd|shards)/,
  /^(176a9502|9db13796|18e7c9e3|259053bf)-(paxos|etcd|shards)/,
  /^259053bf-project/,
  /^db357d01-(raft|paxos|shards|project|unsynced)/,
  /^7c832f9b-(shards|project|unsynced|stages|trust)/,
  /^c14345d1-(raft|paxos|etcd|project|unsynced|stages|trust)/,
  /^f474347d-(raft|etcd|shards|project|unsynced|stages|trust)/,
  /^e3ad604fd-(raft|etcd|shards|project|proxy|unsynced|stages|trust)/,
  /^268bf2bdf-(raft|paxos|shards|sharded-proxy|project|unsynced|stages|trust)/,
];
const STORED = storedFolders().filter((name) => IS_CAMPAIGN || !REPEATED.some((one) => one.test(name)));
const storedAs = (kind: string): readonly string[] => STORED.filter((name) => name.endsWith(`-${kind}`));
const ONE_NODE = ['--engine', 'raft', '--nodes', '1'];
const FILES = storedAs('files');
const PROJECTS = storedAs('project');
const CLUSTERS = STORED.filter((name) => /-(raft|paxos|etcd|shards)/.test(name));
const isLater = (name: string): boolean => !name.startsWith('2cb29b9');
const hasStructures = (name: string): boolean => isLater(name) && !name.startsWith('7a08f8db');
const hasCommandFaults = (name: string): boolean => hasStructures(name) && !name.startsWith('925ddaf8');
const hasScenarios = (name: string): boolean => hasCommandFaults(name) && !name.startsWith('39aee077');
const hasRaces = (name: string): boolean => hasScenarios(name) && !name.startsWith('176a9502');
const hasProjects = (name: string): boolean => hasRaces(name) && !name.startsWith('9db13796');
const hasPast = (name: string): boolean => hasProjects(name) && !name.startsWith('18e7c9e3');
const hasParts = (name: string): boolean =>
  hasPast(name) && !/^(259053bf|db357d01)/.test(name) && name.endsWith('etcd');
const hasNewerSamples = (name: string): boolean =>
  hasPast(name) && !/^(259053bf|db357d01|7c832f9b)/.test(name);
const hasReceipts = (name: string): boolean =>
  hasNewerSamples(name) && !name.startsWith('c14345d1') && !/paxos|etcd/.test(name);

/** A cluster may forget a receipt, but it must never deny a write that it has done, or do it again. */
async function expectIdentifiedWrites({ home }: Conclave, name: string): Promise<void> {
  if (!hasReceipts(name)) return;
  for (const { answer, reply, words } of await inquireAboutSamples(home.folder))
    expect(answer, words.join(' ')).toBeOneOf([reply, expect.stringMatching(/^UNKNOWNOUTCOME .* remembers/)]);
  expect(await readIdentifiedCounters(home.folder)).toEqual(IDENTIFIED_COUNTERS);
}

async function expectNewerSamples({ home }: Conclave, name: string): Promise<void> {
  if (hasNewerSamples(name)) expect(await readNewerSamples(home.folder, name)).toEqual(newerSamples(name));
}

async function expectFaultContinues(conclave: Conclave, name: string): Promise<void> {
  const { faults } = await conclave.json('fault', 'list');
  expect(faults).toContainEqual(expect.objectContaining({ strikes: 2 }));
  if (hasScenarios(name)) {
    expect(JSON.stringify(faults)).toContain('LLEN');
    const [file] = filesLike(conclave, /_fault-journals.*\.2\.1$/);
    const segment = JournalSegment.openNewest(file.replace(/\.2\.1$/, ''), 'read', null);
    segment.read();
    segment.close();
    expect(segment.summary.report.matched).toBe(LONG_FAULT_MATCHES);
  }
  expect(await meetCommandFault(conclave.home.folder)).toEqual([true, false]);
  if (!hasRaces(name)) return;
  await withClient(conclave.home.folder, async (client) => {
    await client.set('brief', 'value', 'EX', 3600);
    expect(await client.getrange('brief', 0, -1)).toBe('');
    if (!hasProjects(name)) return;
    const sha = String(await client.script('LOAD', 'return 1'));
    await expect(client.evalsha(sha, 1, 'forgetful')).rejects.toThrow('NOSCRIPT');
  });
}

/** The start has kept the earlier placement, and a new node brings the even one, as `ring diff` predicts. */
async function expectEvenAfterAddition(conclave: Conclave): Promise<void> {
  const before: ClusterStatus = await conclave.json('status');
  expect(before.placementAlgorithm).toBe(1);
  for (const { planned, replicas } of before.shards) expect(replicas.toSorted()).toEqual(planned.toSorted());
  const { moves } = await conclave.json('ring', 'diff', '--add', 'added');
  expect(await conclave.json('node', 'add', '--name', 'added', '--timeout', '60s')).toMatchObject({ moves });
  expect(await conclave.json('status')).toMatchObject({ placementAlgorithm: 2 });
  expect(await readAllKeys(conclave.home.folder)).toEqual(expect.arrayContaining([...SAMPLE_KEYS]));
}

async function expectStandalone({ home }: Conclave): Promise<void> {
  const { port } = readJson(endpointFile(home, 'default'));
  const client = new Redis({ host: '127.0.0.1', port, password: 'open sesame' });
  expect(await client.info().finally(() => client.disconnect())).toContain('redis_mode:standalone');
}

function placesIn({ nodes, shards }: ClusterStatus): unknown {
  return { zones: nodes.map(({ id, zone }) => [id, zone]), planned: shards?.map(({ planned }) => planned) };
}

/** Runs in the stored folder, because accepted findings name their places relative to it. Its settings would start five nodes. */
async function explore(conclave: Conclave, application: string, ...flags: string[]): Promise<unknown> {
  const { code, stdout } = await conclave.run(
    ['explore', '--json', ...ONE_NODE, ...flags, '--', 'node', application],
    {
      cwd: conclave.home.folder,
      env: { NODE_PATH: fileURLToPath(new URL('../../node_modules', import.meta.url)) },
    },
  );
  return { code, ...JSON.parse(stdout) };
}

interface StoredFile {
  readonly name: string;
  readonly conclave: Conclave;
  readonly file: string;
}

/** Several releases often stored the same file. This returns one file for each content among those that match. */
async function distinctFiles(
  names: readonly string[],
  pattern: RegExp,
  contentOf = (file: string): string => readFileSync(file, 'latin1'),
): Promise<readonly StoredFile[]> {
  const byContent = new Map<string, StoredFile>();
  for (const name of names) {
    const conclave = await storedHome(name);
    for (const file of filesLike(conclave, pattern)) byContent.set(contentOf(file), { name, conclave, file });
  }
  expect(byContent.size).toBeGreaterThan(0);
  return [...byContent.values()];
}

/** Reads the accepted findings of each release. An exploration depends only on the application and on the causes that were read. */
function distinctAccepted(
  names: readonly string[],
  pattern: RegExp,
  ...programs: string[]
): Promise<readonly StoredFile[]> {
  return distinctFiles(names, pattern, (file) =>
    JSON.stringify([
      readAccepted(file).causes,
      programs.map((name) => readFileSync(join(dirname(file), name), 'utf8')),
    ]),
  );
}

test('a cluster of each release is opened, also outside of the campaigns', () => {
  const releasesOf = (names: readonly string[]) => new Set(names.map((name) => name.split('-')[0]));
  expect(releasesOf(CLUSTERS)).toEqual(releasesOf(storedFolders()));
});

test.for(CLUSTERS)('the cluster %s starts with all its keys, and works', async (name, { skip }) => {
  const isEtcd = name.endsWith('etcd');
  skip(isEtcd && !hasEtcd, 'needs etcd');
  const isSharded = name.endsWith('shards');
  const conclave = await storedHome(name);
  const stored = readEndpoint(conclave.home, 'default');
  expect((await conclave.run(['doctor'])).stdout).not.toMatch(/damaged|lost|wipe/);
  const { code, stderr, stdout } = await conclave.run(['up', '--timeout', '60s', '--json']);
  expect(code, stdout).toBe(0);
  expect(stderr.includes('has Lua scripts')).toBe(hasStructures(name) && !hasNewerSamples(name));
  const { endpoint, nodes }: ClusterStatus = JSON.parse(stdout);
  expect(endpoint).toMatchObject({ reachable: true, proxy: { reachable: true } });
  expect(endpoint?.standalone === true).toBe(stored?.standalone ?? !isSharded);
  for (const node of nodes) expect(node).toMatchObject({ process: 'running', reachable: true });
  if (isSharded) expect(nodes.map(({ id }) => id)).toEqual(['n1', 'n3', 'n4', 'spare']);
  else if (!isEtcd) expect(filesLike(conclave, /n[13].*snapshots.*\.snapshot$/)).toHaveLength(2);
  if (!isEtcd && !isSharded && isLater(name)) {
    expect(nodes.map(({ id }) => id)).toEqual(['n1', 'n3', 'spare']);
    expect(nodes[1]?.faults.join()).toContain('delay');
  }
  expect(await readAllKeys(conclave.home.folder)).toEqual(SAMPLE_KEYS);
  if (hasStructures(name)) {
    expect(await readCollections(conclave.home.folder)).toEqual(SAMPLE_COLLECTIONS);
    for (const { granted, phase, renewed, returned } of await readScriptsAndLocks(conclave.home.folder))
      expect({ renewed, returned }).toEqual({ renewed: granted, returned: phase });
  }
  if (hasParts(name)) expect(await readLargeCollections(conclave.home.folder)).toEqual(LARGE_COLLECTIONS);
  await expectNewerSamples(conclave, name);
  await expectIdentifiedWrites(conclave, name);
  if (hasCommandFaults(name))
    expect(await countVisitors(conclave.home.folder)).toEqual([VISITORS.length, VISITORS.length]);
  if (hasCommandFaults(name) && name.endsWith('raft')) {
    await expectFaultContinues(conclave, name);
    await expectStandalone(conclave);
  }
  await conclave.output('put', 'greeting', 'hello');
  expect(await conclave.output('get', 'greeting')).toContain('hello');
  expect(await conclave.output('ring', 'lookup', 'greeting')).toMatch(/n\d|spare/);
  const { child, outcome } = conclave.start(['dash', '--json']);
  onTestFinished(() => void child.kill());
  child.stdout?.on('data', (chunk: Buffer) => chunk.includes('"quorum":true') && child.kill());
  expect((await outcome).stdout).toContain('"quorum":true');
  if (isEtcd) await conclave.output('down');
  if (name === 'c14345d1-shards') await expectEvenAfterAddition(conclave);
});

test.each(CLUSTERS.filter((name) => hasParts(name) || (isLater(name) && /raft|shards/.test(name))))(
  'the backup of %s is restored',
  async (name) => {
    const conclave = await storedHome(name);
    await conclave.output('down', '--wipe', '--yes');
    await conclave.output('restore', join(conclave.home.folder, 'keys.backup'), '--nodes', '1');
    expect(await readAllKeys(conclave.home.folder)).toEqual(SAMPLE_KEYS);
    if (hasStructures(name)) expect(await readCollections(conclave.home.folder)).toEqual(SAMPLE_COLLECTIONS);
    if (hasParts(name)) expect(await readLargeCollections(conclave.home.folder)).toEqual(LARGE_COLLECTIONS);
    await expectNewerSamples(conclave, name);
  },
);

test.each(CLUSTERS.filter((name) => hasProjects(name) && name.endsWith('raft')))(
  'the export of %s is loaded',
  async (name) => {
    const conclave = await storedHome(name);
    await conclave.output('down', '--wipe', '--yes');
    await conclave.output('up', '--nodes', '1', '--data', join(conclave.home.folder, 'keys.redis.gz'));
    // Times to live count from the moment of loading, so keys expire later than they did.
    const keys = (await readAllKeys(conclave.home.folder)).map(([database, key, value, expiresAtMs]) => [
      database,
      key,
      value,
      Math.min(expiresAtMs, EXPIRY_MS),
    ]);
    expect(keys).toEqual(SAMPLE_KEYS);
    expect(await countVisitors(conclave.home.folder)).toEqual([VISITORS.length, VISITORS.length]);
    const notBefore = (read: unknown): unknown =>
      Array.isArray(read)
        ? read.map(notBefore)
        : read === EXPIRY_MS
          ? expect.toSatisfy((expiresAtMs) => expiresAtMs >= EXPIRY_MS)
          : read;
    expect(await readCollections(conclave.home.folder)).toEqual(
      SAMPLE_COLLECTIONS.map((reads) => reads.map(notBefore)),
    );
    if (!hasNewerSamples(name)) return;
    expect(await readNewerSamples(conclave.home.folder, name)).toEqual(newerSamples(name).map(notBefore));
  },
);

test('the log that 18e7c9e3 wrote has a past, to which the cluster can be rewound and back', async () => {
  const conclave = await storedHome('18e7c9e3-raft');
  await conclave.output('up', '--timeout', '60s');
  await conclave.output('fault', 'heal');
  const file = join(conclave.home.folder, 'keys.redis');
  const exported = async (...flags: string[]): Promise<string> => {
    await conclave.output('export', file, ...flags);
    // Times to live count from different moments.
    return readFileSync(file, 'utf8').replace(/^(SET .* PX|PEXPIRE .*) \d+$/gm, '$1');
  };
  const { since, until }: Record<'since' | 'until', { revision: number }> = await conclave.json(
    'revisions',
    'none',
  );
  const [present, oldest] = [await exported(), await exported('--as-of', String(since.revision))];
  expect(await exported('--as-of', String(until.revision))).toBe(present);
  expect(oldest).not.toBe(present);
  const { undo }: { undo: string } = await conclave.json('rewind', String(since.revision), '--yes');
  expect(await exported()).toBe(oldest);
  await conclave.output(...undo.split(' ').slice(1), '--yes');
  expect(await exported()).toBe(present);
});

test.each(storedAs('unsynced'))('the cluster %s keeps its mode, its keys and its past', async (name) => {
  const conclave = await storedHome(name);
  const { folder } = conclave.home;
  expect((await conclave.run(['doctor'])).stdout).not.toMatch(/damaged|lost|wipe/);
  await conclave.output('up', '--timeout', '60s');
  expect(await conclave.json('status')).toMatchObject({ backgroundSync: true, leaseReads: true });
  expect(await readAllKeys(folder)).toEqual(SAMPLE_KEYS);
  expect(await readCollections(folder)).toEqual(SAMPLE_COLLECTIONS);
  await expectNewerSamples(conclave, name);
  await expectIdentifiedWrites(conclave, name);
  const { revisions } = readJson(join(folder, 'revisions.json'));
  expect(revisions).toHaveLength(3);
  // The command that undoes a removal names its database since 0.14.0.
  revisions[2].undo &&= revisions[2].undo.replace(/( --db 0)? -c /, ' --db 0 -c ');
  expect(await conclave.json('revisions', 'greeting')).toMatchObject({ revisions });
  expect(await conclave.output('get', 'greeting', '--as-of', String(revisions[0].revision))).toBe('first');
  expect(await conclave.output('get', 'greeting', '--as-of', String(revisions[1].revision))).toBe('second');
});

test.each(storedAs('proxy'))('the cluster %s keeps its proxy, its keys and its connections', async (name) => {
  const conclave = await storedHome(name);
  const { folder } = conclave.home;
  expect(filesLike(conclave, /p1.*\.snapshot$/)).not.toEqual([]);
  expect(filesLike(conclave, /\.generation$/)).not.toEqual([]);
  expect((await conclave.run(['doctor'])).stdout).not.toMatch(/damaged|lost|wipe/);
  await conclave.output('up', '--timeout', '60s');
  expect(await conclave.json('status')).toMatchObject({
    keepConnections: true,
    nodes: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }],
    endpoint: { proxy: { id: 'p1', reachable: true } },
  });
  expect(await readAllKeys(folder)).toEqual(SAMPLE_KEYS);
  expect(await readCollections(folder)).toEqual(SAMPLE_COLLECTIONS);
  await expectIdentifiedWrites(conclave, name);
  await expectKeptConnection(conclave);
});

test.for(STORED.filter((name) => /-(zones|tls|sockets)$/.test(name)))(
  'the cluster %s keeps its zones, its authority, its keys and its connections',
  async (name, { skip }) => {
    skip(name.endsWith('sockets') && !hasEtcd, 'needs etcd');
    const conclave = await storedHome(name);
    const { folder } = conclave.home;
    const authority = name.includes('tls') ? storedAuthority(folder) : undefined;
    expect((await conclave.run(['doctor'])).stdout).not.toMatch(/damaged|lost|wipe/);
    await conclave.output('up', '--timeout', '60s');
    expect(placesIn(await conclave.json('status'))).toEqual(placesIn(readJson(join(folder, 'status.json'))));
    if (authority !== undefined) {
      // It is published anew without its constraints on addresses. Clients that have the former copy connect as before.
      const [now, before] = [new X509Certificate(storedAuthority(folder)), new X509Certificate(authority)];
      expect([now.subject, now.publicKey.equals(before.publicKey)]).toEqual([before.subject, true]);
      const socket = connect({
        host: '127.0.0.1',
        port: readJson(endpointFile(conclave.home, 'default')).port,
        ca: authority,
      });
      onTestFinished(() => void socket.destroy());
      await expect(once(socket, 'secureConnect')).rejects.toMatchObject({ code: 'CERT_HAS_EXPIRED' });
      await conclave.output('fault', 'heal');
    }
    // The rewind of database 3 has given its keys the time that they had left, so they expire later.
    const keys = (await readAllKeys(folder)).map(([database, key, value, expiresAtMs]) => [
      database,
      key,
      value,
      database === 3 && name.endsWith('tls') ? Math.min(expiresAtMs, EXPIRY_MS) : expiresAtMs,
    ]);
    expect(keys).toEqual(SAMPLE_KEYS);
    await expectKeptConnection(conclave, authority);
  },
);

test.each(storedAs('rewind'))(
  'the command that status shows finishes %s, and can be undone',
  async (name) => {
    const conclave = await storedHome(name);
    const { folder } = conclave.home;
    const { later, point } = readJson(join(folder, 'keys.json'));
    const run = (command: string): Promise<{ undo: string }> =>
      conclave.json(...command.split(' ').slice(1), '--yes');
    await conclave.output('up', '--timeout', '60s');
    const half = await dumpKeys(folder);
    for (const whole of [point, later]) expect(half).not.toEqual(whole);
    const { unfinished }: { unfinished: [{ command: string }] } = await conclave.json('status');
    expect(unfinished).toMatchObject([
      { command: expect.stringMatching(/^conclave rewind \d+ -c default$/) },
    ]);
    const { undo } = await run(unfinished[0].command);
    expect(await dumpKeys(folder)).toEqual(point);
    expect(await conclave.output('status')).not.toContain('rewind');
    await run(undo);
    expect(await dumpKeys(folder)).toEqual(later);
  },
);

test.each(storedAs('stages'))(
  '%s has its whole rewind, nothing of the killed one, and true times',
  async (name) => {
    const conclave = await storedHome(name);
    const { folder } = conclave.home;
    const { later, point, revisions, undo } = readJson(join(folder, 'keys.json'));
    if (!name.startsWith('db357d01')) expect(filesLike(conclave, /past.pin\.1-/)).not.toEqual([]);
    expect(readJson(filesLike(conclave, /clock-notes/)[0])).not.toEqual([]);
    await conclave.output('up', '--timeout', '60s');
    expect(await dumpKeys(folder)).toEqual(point);
    expect(await conclave.json('revisions', 'kept')).toMatchObject({ revisions });
    await conclave.output(...undo.split(' ').slice(1), '--yes');
    expect(await dumpKeys(folder)).toEqual(later);
  },
);

test.each(storedAs('trust'))(
  'the project of %s is trusted, and starts at its reserved address',
  async (name) => {
    const { conclave, folder, port } = await storedTrust(name);
    const run = (...args: string[]): Promise<Outcome> => conclave.run([...args, '--json'], { cwd: folder });
    const { REDIS_PASSWORD } = readJson(join(conclave.home.folder, 'env.json'));
    expect(await run('up', '--election-timeout', '3s')).toMatchObject({ code: 0 });
    const { stderr, stdout } = await run('env');
    expect(stderr).not.toContain('conclave trust');
    expect(JSON.parse(stdout)).toMatchObject({
      REDIS_PASSWORD,
      REDIS_PORT: `${port}`,
      QUEUE_PORT: `${port}`,
    });
  },
);

test.each(PROJECTS)('the folder of %s finds its cluster, and its file still applies', async (name) => {
  const { conclave, cluster, folder } = await storedProject(name);
  const json = async (...args: string[]): Promise<unknown> =>
    JSON.parse((await conclave.run([...args, '--json'], { cwd: join(folder, 'fixtures') })).stdout);
  expect(await json('up', '--election-timeout', '3s')).toMatchObject({
    cluster,
    endpoint: { standalone: true, reachable: true },
    unapplied: [],
  });
  const keys = (): Promise<string> => conclave.output('scan', '--values', '--cluster', cluster);
  expect(await keys()).toBe('user:1\tAda Lovelace\nuser:2\tGrace\n');
  expect(await conclave.json('env', '--cluster', cluster)).toMatchObject({ REDIS_PASSWORD: 'open sesame' });
  expect(await json('reset', '--yes')).toMatchObject({ cluster });
  expect(await keys()).toBe('user:1\tAda Lovelace\n');
});

describe.each(FILES)('%s', (name) => {
  test('the settings apply', async () => {
    const conclave = await storedHome(name);
    expect(await conclave.output('config', 'list')).toMatch(/nodes +5.*engine +paxos/s);
  });

  test('the ring gives each node the share that it had', async () => {
    const conclave = await storedHome(name);
    const [file] = filesLike(conclave, /ring.json/);
    const ring = readRing(file, Ring.fromJSON({ nodes: ['other'] }));
    const nodes = ring.toJSON().nodes.map((node) => `${node.name}=${node.weight}`);
    expect(await conclave.json('ring', 'show', '--nodes', nodes.join())).toMatchObject({
      nodes: readJson(file).nodes,
    });
  });
});

test('the plans of each release keep their faults, and a replay says so if it ends differently', async () => {
  const replayed = new Set<string>();
  for (const { conclave, file, name } of await distinctFiles(FILES, /plan.json/)) {
    const title = `${name}: ${basename(file)}`;
    const { plan, invariant } = readPlanFile(file);
    expect(plan.faults, title).toEqual(readJson(file).plan.faults);
    if (isLater(name)) expect(invariant, title).toBe(readJson(file).invariant);
    else expect(invariant, title).toMatch(/ are (durable|kept)$/);
    // Files of different versions often hold the same plan, and a replay depends only on what was read.
    const read = JSON.stringify(readPlanFile(file));
    if (replayed.has(read)) continue;
    replayed.add(read);
    const { stdout, stderr } = await conclave.run(['sim', 'replay', '--plan', file]);
    expect(stdout, title).toContain('of virtual time');
    expect(stderr.includes('differs from the saved one'), title).toBe(!stdout.includes(invariant));
  }
});

test.each(FILES.filter(isLater))('the torture run of %s gets the same verdict', async (name) => {
  const conclave = await storedHome(name);
  const [file] = filesLike(conclave, /result.json/);
  const { verdict, figures, seed } = readJson(file);
  expect(await conclave.json('torture', 'recheck', dirname(file))).toMatchObject({
    verdict,
    figures,
    seed,
  });
});

test('the scenarios of each release play to their ends, and meet their expectations', async () => {
  for (const { file, name } of await distinctFiles(FILES.filter(hasScenarios), /^scenarios/)) {
    const { frames, stop } = await playScenario(findScenario(file).scenario, null);
    const problems = frames.flatMap(({ notes }) => notes.filter(isProblem));
    expect({ stop, problems }, `${name}: ${basename(file)}`).toEqual({ stop: null, problems: [] });
  }
});

test('the finding that each release accepted is still recognized', async () => {
  const stored = await distinctAccepted(
    FILES.filter(hasScenarios),
    /conclave-accepted.json/,
    'application.cjs',
  );
  for (const { conclave, name } of stored) {
    expect(await explore(conclave, 'application.cjs', '--effects', 'lose-reply'), name).toMatchObject({
      code: 0,
      findings: [],
      accepted: [{ harm: 'applied twice', reason: 'Harmless.' }],
      unusedAccepted: [],
    });
  }
});

test('a key that never expires is still accepted by the file of each release', async () => {
  const stored = await distinctAccepted(FILES.filter(hasRaces), /limiter.json/, 'limiter.cjs');
  const flags = ['--effects', 'cut-off', '--accepted', 'limiter.json'];
  for (const { conclave, name } of stored) {
    expect(await explore(conclave, 'limiter.cjs', ...flags), name).toMatchObject({
      code: 0,
      findings: [],
      accepted: [{ harm: 'never expires', reason: 'Rare.' }],
      unusedAccepted: [],
    });
  }
});

test('a finding that a release accepted covers only its function', async () => {
  const stored = await distinctAccepted(FILES.filter(hasProjects), /visits.json/, 'visits.cjs');
  const flags = ['--effects', 'cut-off', '--accepted', 'visits.json'];
  for (const { conclave, name } of stored) {
    expect(await explore(conclave, 'visits.cjs', ...flags), name).toMatchObject({
      findings: [],
      accepted: [{ harm: 'never expires', reason: 'Rare.' }],
    });
    const [file] = filesLike(conclave, /visits.cjs/);
    writeFileSync(file, readFileSync(file, 'utf8').replace('countVisit', 'countOrder'));
    expect(await explore(conclave, 'visits.cjs', ...flags), name).toMatchObject({
      findings: [{ harm: 'never expires' }],
      unusedAccepted: [{ sentFrom: { file: 'visits.cjs', function: 'countVisit' } }],
    });
  }
});

test('a half-done call that a release accepted passes --atomic', async () => {
  const stored = await distinctAccepted(FILES.filter(hasPast), /bank.json/, 'bank.cjs', 'bank.test.cjs');
  const flags = '--effects lose-request --atomic --accepted bank.json'.split(' ');
  for (const { conclave, file, name } of stored) {
    expect(readFileSync(file, 'utf8'), name).toContain('half done');
    expect(await explore(conclave, 'bank.test.cjs', ...flags), name).toMatchObject({
      code: 0,
      halfDone: [],
      unusedAccepted: [],
    });
  }
});
