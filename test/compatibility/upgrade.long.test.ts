/** Upgrades running nodes of earlier releases, which are built from the Git history. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaNode } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { packageVersion } from '../../src/base/system/package-version.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import type { UpgradeResult } from '../../src/cluster/api/upgrade.js';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { ENGINE_NAMES, OWN_ENGINE_NAMES } from '../../src/contracts/report/engines.js';
import { FORMATS } from '../../src/contracts/versions/formats.js';
import { Conclave } from '../commands/conclave.js';
import { HistoryClients } from '../process/history-clients.js';
import { IS_CAMPAIGN } from '../seed.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { BUILDING, buildRelease, hasHistory } from './build-release.js';
import { expectKeptConnection } from './kept-connections.js';
import { withClient } from './sample-keys.js';

const FIRST = '2cb29b9';
const SECOND = '7a08f8db';
const THIRD = '925ddaf8';
const FOURTH = '39aee077';
const FIFTH = '176a9502';
const SIXTH = '9db13796';
const SEVENTH = '18e7c9e3';
const EIGHTH = '259053bf';
const NINTH = 'db357d01';
const TENTH = '7c832f9b';
const ELEVENTH = 'c14345d1';
const TWELFTH = 'f474347d';
const THIRTEENTH = 'e3ad604fd';
/** For each release, an effect of a later one. The latest releases have them all. */
const UNKNOWN_EFFECTS: Readonly<Record<string, string>> = {
  [SECOND]: 'lose-reply',
  [THIRD]: 'lose-reply',
  [FOURTH]: 'silence',
  [FIFTH]: 'cut-off',
  [SIXTH]: 'forget-scripts',
};
const everyKindFrom = (commit: string) => [
  ...ENGINE_NAMES.map((engine) => [commit, engine, []] as const),
  [commit, 'raft', ['--shards', '4']] as const,
];
/** Each takes long, and most need a build of their own, so only the campaigns run them. The stored data of these releases is in `old-data.long.test.ts`. */
const FROM_MIDDLE_RELEASES = [
  [THIRD, 'raft', ['--shards', '4']] as const,
  // Only this release forwards runs of writes without their order.
  [FOURTH, 'raft', []] as const,
  // These lack only some effects of faults, the past, or staged rewinds.
  ...[FIFTH, SIXTH, SEVENTH, EIGHTH].map((commit) => [commit, 'raft', []] as const),
  // This is the last release without parts.
  [NINTH, 'etcd', []] as const,
  // This is the last release without fields that expire. Two tests below upgrade it without clients.
  ...everyKindFrom(TENTH),
  // This is the last release without receipts and drains.
  ...everyKindFrom(ELEVENTH),
  // This is the last release without generations of connections.
  ...everyKindFrom(TWELFTH),
];
const SCRIPTS_WARNING = 'has Lua scripts';
const FILL_HASH = "return redis.call('HSET', KEYS[1], 'kept', 1, 'brief', 1)";
const SEED = 1;
const PAUSE_MS = 15;
const GAP_MS_MAX = 1000;
/** Longer than a gap may be, so a leader that stops without handing over fails the test. */
const ELECTION_TIMEOUT_MS = 2500;

interface OldCluster {
  readonly conclave: Conclave;
  /** Runs a command of the old release. */
  readonly old: (...args: string[]) => Promise<unknown>;
}

async function oldCluster(commit: string, ...flags: string[]): Promise<OldCluster> {
  const program = join(await buildRelease(commit), 'bin', 'run.js');
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const options = { nodeOptions: [], env: { CONCLAVE_HOME: conclave.home.folder } };
  const old: OldCluster['old'] = (...args) => execaNode(program, args, options);
  await old('up', '--timeout', '60s', ...flags);
  await conclave.output('put', 'kept', 'value');
  return { conclave, old };
}

async function expectAdvice(conclave: Conclave): Promise<void> {
  expect(await conclave.json('status')).toMatchObject({
    quorum: true,
    otherVersions: [{ nodes: ['n1', 'n2', 'n3'] }],
  });
  for (const command of ['status', 'doctor']) {
    expect((await conclave.run([command])).stdout).toMatch(/run conclave 0\.\d+\.0.*Run: conclave upgrade/);
  }
}

async function expectUpgraded(conclave: Conclave): Promise<void> {
  const { nodes }: ClusterStatus = await conclave.json('status');
  for (const { versions } of nodes) {
    expect(versions).toEqual({ conclave: packageVersion(), cluster: FORMATS.clusterVersion.version });
  }
  expect(await conclave.output('get', 'kept')).toBe('value');
  const examined = await conclave.json('doctor');
  expect(examined).toMatchObject({ healthy: true });
  expect(examined).not.toHaveProperty('advice');
  expect(await conclave.json('upgrade')).toMatchObject({ outcome: 'up to date', nodes: [] });
}

/** The version that n1 reports in INFO, HELLO and a script, and what it makes of a field that is to expire. */
function tryExpiringField({ home }: Conclave) {
  return withClient(home.folder, async (client) => [
    /redis_version:(.*)/.exec(await client.info('server'))?.[1],
    ((await client.hello()) as string[])[3],
    await client.eval('return redis.REDIS_VERSION', 1, 'hash'),
    await client
      .call('HPEXPIRE', 'hash', 50, 'FIELDS', 1, 'brief')
      .catch(({ message }) => message.split(' ')[0]),
  ]);
}

/** What the nodes have logged of their ends and starts since the first one stopped, in order of time: `n2:nodeStopping`. */
function restartsOf({ home }: Conclave): readonly string[] {
  const entries = requireClusterRecord(home, 'default')
    .members.flatMap(({ id }) => readFileSync(home.nodeLogFile('default', id), 'utf8').split('\n'))
    .filter((line) => /"event":"node(Stopping|Started)"/.test(line))
    .map((line) => JSON.parse(line))
    .sort((one, other) => one.time - other.time);
  const first = entries.findIndex(({ event }) => event === 'nodeStopping');
  return entries.slice(first).map(({ event, node }) => `${node}:${event}`);
}

/** Sends the signal as soon as the command has stopped a node. */
async function interruptUpgrade(conclave: Conclave, signal: NodeJS.Signals): Promise<void> {
  const before = conclave.pids();
  const { child, outcome } = conclave.start(['upgrade']);
  await expect.poll(() => conclave.pids(), { interval: 5 }).not.toEqual(expect.arrayContaining(before));
  child.kill(signal);
  await outcome;
  expect(await conclave.json('status')).toMatchObject({ unfinished: [{ command: 'conclave upgrade' }] });
}

describe.skipIf(!hasHistory)('an upgrade (needs the Git history)', BUILDING, () => {
  it.for([
    // Every kind of cluster comes from the newest release. The tests below also upgrade Paxos and etcd from the second, without clients.
    ...(IS_CAMPAIGN ? ENGINE_NAMES : (['raft'] as const)).map((engine) => [SECOND, engine, []] as const),
    ...everyKindFrom(THIRTEENTH),
    ...(IS_CAMPAIGN ? FROM_MIDDLE_RELEASES : []),
  ])(`from %s keeps serving under %s %j (seed ${SEED})`, async ([commit, engine, flags], { skip }) => {
    skip(engine === 'etcd' && !hasEtcd, 'needs etcd');
    const { conclave } = await oldCluster(
      commit,
      ...flags,
      '--engine',
      engine,
      '--election-timeout',
      `${ELECTION_TIMEOUT_MS}`,
    );
    await expectAdvice(conclave);
    const isRecent = [TENTH, ELEVENTH, TWELFTH, THIRTEENTH].includes(commit);
    if (isRecent) await conclave.output('exec', 'EVAL', FILL_HASH, '1', 'hash');
    const effect = UNKNOWN_EFFECTS[commit];
    if (effect !== undefined)
      expect((await conclave.failure('fault', 'command', 'EVALSHA', effect)).code).toBe('UPGRADE_NEEDED');
    const clients = new HistoryClients(
      requireClusterRecord(conclave.home, 'default'),
      engine,
      SEED,
      PAUSE_MS,
    );
    await clients.progress(200);
    const { code, stderr, stdout } = await conclave.start(['upgrade']).outcome;
    expect(code).toBe(0);
    expect(stderr.split(SCRIPTS_WARNING)).toHaveLength(commit === TENTH ? 2 : 1);
    expect(stdout).toMatch(engine === 'paxos' ? /n3 \(3 of 3\)/ : /the leader n\d \(3 of 3\)/);
    await clients.progress(200);
    await clients.verify();
    console.log(`longest gap: ${Math.round(clients.longestGapMs)} ms`);
    expect(clients.longestGapMs).toBeLessThan(GAP_MS_MAX);
    expect(restartsOf(conclave).join(' ')).toMatch(/^(?:(n\d):nodeStopping \1:nodeStarted ?){3}$/);
    await expectUpgraded(conclave);
    if (!isRecent) return;
    expect(await tryExpiringField(conclave)).toEqual(['7.4.0', '7.4.0', '7.4.0', [1]]);
    await expect
      .poll(() => withClient(conclave.home.folder, (client) => client.hkeys('hash')))
      .toEqual(['kept']);
  });

  it(`from ${THIRTEENTH} includes the proxy, which then keeps connections`, async () => {
    const { conclave } = await oldCluster(THIRTEENTH, '--standalone', '--keep-connections');
    expect(await conclave.json('status')).toMatchObject({
      otherVersions: [{ nodes: ['n1', 'n2', 'n3', 'p1'] }],
    });
    await conclave.output('upgrade');
    await expectUpgraded(conclave);
    await expectKeptConnection(conclave);
  });

  it.each(OWN_ENGINE_NAMES)(`from ${FIRST} restarts all nodes together under %s`, async (engine) => {
    const { conclave } = await oldCluster(FIRST, '--engine', engine);
    await expectAdvice(conclave);
    const backup = await conclave.failure('backup', join(conclave.home.folder, 'backup'));
    expect(backup.hint).toContain('conclave upgrade');
    await conclave.output('node', 'kill', 'n3');
    const pids = conclave.pids();
    for (const command of [
      'node restart n1',
      'node start n3',
      'up',
      'node add',
      'node rebuild n3 --yes',
      'fault isolate n1',
    ]) {
      expect(await conclave.failure(...command.split(' ')), command).toMatchObject({
        code: 'UPGRADE_NEEDED',
      });
    }
    expect(conclave.pids()).toEqual(pids);
    expect(await conclave.output('upgrade')).toContain('the cluster stops and starts');
    await expectUpgraded(conclave);
  });

  it.each([
    [FIRST, ['SIGKILL']],
    [SECOND, ['SIGKILL', 'SIGINT', 'SIGKILL']],
  ] as const)('from %s finishes after an interruption of each restart', async (commit, signals) => {
    const { conclave } = await oldCluster(commit);
    for (const signal of signals) await interruptUpgrade(conclave, signal);
    await conclave.output('upgrade');
    await expectUpgraded(conclave);
  });

  it('brings expiring fields and Redis 7.4 only with its last node, and warns of scripts with its first', async () => {
    const { conclave } = await oldCluster(TENTH, '--nodes', '2');
    await conclave.output('exec', 'EVAL', FILL_HASH, '1', 'hash');
    expect(await conclave.run(['node', 'restart', 'n1'])).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(SCRIPTS_WARNING),
    });
    await conclave.output('wait', '--for', 'healthy');
    expect(await tryExpiringField(conclave)).toEqual(['7.0.15', '7.0.15', '7.0.15', 'NOTSUPPORTED']);
    expect(await conclave.run(['upgrade'])).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/^It keeps its mode: .*\nTo get the defaults .*\n$/),
    });
    expect(await tryExpiringField(conclave)).toEqual(['7.4.0', '7.4.0', '7.4.0', [1]]);
  });

  it('does not happen when a command wakes a cluster, so the earlier release still opens it', async () => {
    const { conclave, old } = await oldCluster(TENTH, '--nodes', '1');
    await old('exec', 'EVAL', FILL_HASH, '1', 'hash');
    await old('down');
    await old('dev', '--', 'true');
    expect(await conclave.run(['snapshot'])).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(SCRIPTS_WARNING),
    });
    expect(await conclave.run(['put', 'kept', 'later'])).toMatchObject({ code: 0, stderr: '' });
    expect(await old('get', 'kept')).toMatchObject({ stdout: 'later' });
  });

  it('stops no node of an unhealthy cluster, and shuts out a node that goes back', async () => {
    // An older release cannot read a log that this one has written to, and only an idle Paxos node writes nothing.
    const { conclave, old } = await oldCluster(SECOND, '--engine', 'paxos');
    const pids = conclave.pids();
    await conclave.output('node', 'pause', 'n2');
    expect((await conclave.failure('upgrade')).hint).toContain('conclave node resume n2');
    await conclave.output('node', 'resume', 'n2');
    await conclave.output('fault', 'isolate', 'n2');
    expect((await conclave.failure('upgrade', '--timeout', '1s')).hint).toContain('conclave fault heal');
    expect(conclave.pids()).toEqual(pids);
    await conclave.output('fault', 'heal');
    await conclave.output('upgrade');
    await expect(old('node', 'restart', 'n2')).rejects.toThrow('written by a newer version');
    const record = requireClusterRecord(conclave.home, 'default');
    writeFileSync(conclave.home.recordFile('default'), JSON.stringify({ ...record, version: 1 }));
    await old('node', 'restart', 'n2');
    await expect.poll(() => conclave.output('logs', 'n1')).toContain('supports only cluster version 1');
    await conclave.output('upgrade');
    await expectUpgraded(conclave);
  });

  it.skipIf(!hasEtcd)('restarts only the gateway of an attached cluster (needs etcd)', async () => {
    const { conclave, old } = await oldCluster(SECOND, '--engine', 'etcd', '--nodes', '1');
    const [member] = requireClusterRecord(conclave.home, 'default').members;
    await old('attach', '-c', 'far', '--etcd', `http://127.0.0.1:${member?.etcdPort}`);
    await conclave.output('put', 'a', '1', '-c', 'far');
    expect(await conclave.output('status', '-c', 'far')).toMatch(
      /gateway of "far" runs .* conclave upgrade --keep-layout .*far/,
    );
    const { nodes }: UpgradeResult = await conclave.json('upgrade', '--yes', '-c', 'far');
    expect(nodes).toMatchObject([{ id: 'gateway', outcome: 'upgraded' }]);
    expect(await conclave.output('get', 'a', '-c', 'far')).toBe('1');
    expect(await conclave.json('status', '-c', 'far')).not.toHaveProperty('otherVersions');
    expect(await conclave.output('upgrade')).toContain('fewer than 3 voters');
    await expectUpgraded(conclave);
  });
});
