/** Upgrades running processes of releases, which are built from the Git history. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaNode } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { packageVersion } from '../../src/base/system/package-version.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import type { UpgradeResult } from '../../src/cluster/api/upgrade.js';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { ENGINE_NAMES } from '../../src/contracts/report/engines.js';
import { FORMATS } from '../../src/contracts/versions/formats.js';
import { FLOOR } from '../../src/contracts/versions/releases.js';
import { Conclave } from '../commands/conclave.js';
import { HistoryClients } from '../process/history-clients.js';
import { IS_CAMPAIGN } from '../seed.js';
import { Etcd } from '../server/etcd/attached-etcd.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { extraPortsOf } from '../server/etcd/extra-ports.js';
import { expectKeptConnection } from './kept-connections.js';
import { BELOW_FLOOR, BUILDING, hasHistory, PREVIOUS_RELEASE, releasedProgram } from './previous-release.js';
import { readAllKeys, SAMPLE_KEYS } from './sample-keys.js';
import { readJson } from './stored-folder.js';
import { storedHome } from './stored-home.js';

/** The campaigns also try the first release, which needs an installation of its own. */
const TOO_OLD = [BELOW_FLOOR, ...(IS_CAMPAIGN ? ['2cb29b9'] : [])];
/** Its data is from before the ids of writes. */
const WOKEN = 'c14345d1';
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

async function releaseIn(conclave: Conclave, commit: string): Promise<OldCluster['old']> {
  const program = await releasedProgram(commit);
  return (...args) =>
    execaNode(program, args, { nodeOptions: [], env: { CONCLAVE_HOME: conclave.home.folder } });
}

async function oldCluster(commit: string, ...flags: string[]): Promise<OldCluster> {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const old = await releaseIn(conclave, commit);
  await old('up', '--timeout', '60s', ...flags);
  await old('put', 'kept', 'value');
  return { conclave, old };
}

/** The clients write through every node, and their history must be linearizable. Returns the longest time without a reply. */
async function upgradeUnderWrites(conclave: Conclave): Promise<number> {
  const record = requireClusterRecord(conclave.home, 'default');
  const clients = new HistoryClients(record, record.engine, SEED, PAUSE_MS);
  await clients.progress(200);
  const { code, stderr, stdout } = await conclave.start(['upgrade', '--timeout', '60s']).outcome;
  expect(code, stderr).toBe(0);
  expect(stdout).toMatch(record.engine === 'paxos' ? /\(3 of 3\)/ : /the leader \w+ \((\d) of \1\)/);
  await clients.progress(200);
  await clients.verify();
  await expectUpgraded(conclave);
  return clients.longestGapMs;
}

async function expectUpgraded(conclave: Conclave): Promise<void> {
  const { nodes }: ClusterStatus = await conclave.json('status');
  for (const { versions } of nodes) {
    expect(versions).toEqual({ conclave: packageVersion(), cluster: FORMATS.clusterVersion.version });
  }
  expect(await conclave.output('get', 'kept')).toBe('value');
  expect(await conclave.json('doctor')).toMatchObject({ healthy: true });
  expect(await conclave.json('upgrade')).toMatchObject({ outcome: 'up to date', nodes: [] });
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

/** Sends the signal as soon as the command has stopped a node. `stopsAll`: it has told all nodes to stop by then, and the others follow. */
async function interruptUpgrade(conclave: Conclave, signal: NodeJS.Signals, stopsAll = false): Promise<void> {
  const before = conclave.pids();
  const { child, outcome } = conclave.start(['upgrade']);
  await expect.poll(() => conclave.pids(), { interval: 5 }).not.toEqual(expect.arrayContaining(before));
  child.kill(signal);
  await outcome;
  if (stopsAll) await expect.poll(() => conclave.pids().filter((pid) => before.includes(pid))).toEqual([]);
  expect(await conclave.json('status')).toMatchObject({ unfinished: [{ command: 'conclave upgrade' }] });
}

describe.skipIf(!hasHistory)('an upgrade (needs the Git history)', BUILDING, () => {
  it.for([...ENGINE_NAMES.map((engine) => `--engine ${engine}`), '--shards 4'])(
    `keeps serving with %s (seed ${SEED})`,
    async (kind, { skip }) => {
      skip(kind.endsWith('etcd') && !hasEtcd, 'needs etcd');
      const flags = `${kind} --election-timeout ${ELECTION_TIMEOUT_MS}`.split(' ');
      const { conclave } = await oldCluster(PREVIOUS_RELEASE, ...flags);
      expect(await conclave.output('status')).toContain(
        `n1, n2, n3 of "default" run conclave ${FLOOR.release}`,
      );
      expect(await upgradeUnderWrites(conclave)).toBeLessThan(GAP_MS_MAX);
      if (kind.endsWith('etcd')) expect(await extraPortsOf(conclave.home)).toEqual([]);
      expect(restartsOf(conclave).join(' ')).toMatch(/^(?:(n\d):nodeStopping \1:nodeStarted ?){3}$/);
    },
  );

  it.each(['--standalone', ...(IS_CAMPAIGN ? ['--shards=4'] : [])])(
    'includes the proxy, which then keeps connections, with %s',
    async (flag) => {
      const { conclave } = await oldCluster(PREVIOUS_RELEASE, flag, '--keep-connections');
      await upgradeUnderWrites(conclave);
      await expectKeptConnection(conclave);
    },
  );

  it.each(IS_CAMPAIGN ? ['raft', 'paxos', 'shards'] : ['raft'])(
    'rolls if a missing node has kept the previous release below its own cluster version, as %s',
    async (kind) => {
      const conclave = await storedHome(`${WOKEN}-${kind}`);
      const file = conclave.home.recordFile('default');
      writeFileSync(file, JSON.stringify({ ...readJson(file), isResting: true, password: undefined }));
      const old = await releaseIn(conclave, PREVIOUS_RELEASE);
      const started = kind === 'shards' ? 'n1,n4,spare' : 'n1,spare';
      for (const line of [`node start ${started} --timeout 60s`, 'fault heal']) await old(...line.split(' '));
      await conclave.output('put', 'kept', 'value');
      const { nodes }: ClusterStatus = await conclave.json('status');
      for (const { versions } of nodes.filter(({ id }) => id !== 'n3'))
        expect(versions?.cluster).toBeLessThan(FLOOR.clusterVersion);
      await upgradeUnderWrites(conclave);
      expect(await readAllKeys(conclave.home.folder)).toEqual(expect.arrayContaining([...SAMPLE_KEYS]));
    },
  );

  it('finishes after an interruption of each restart, and then shuts out a node that could not read its data', async () => {
    const { conclave } = await oldCluster(PREVIOUS_RELEASE);
    for (const signal of ['SIGKILL', 'SIGINT', 'SIGKILL'] as const) await interruptUpgrade(conclave, signal);
    await conclave.output('upgrade');
    const old = await releaseIn(conclave, BELOW_FLOOR);
    await expect(old('node', 'restart', 'n2')).rejects.toThrow('written by a newer version');
    await expectUpgraded(conclave);
  });

  it.each(TOO_OLD)(
    'is all that works with the processes of %s, and restarts them together',
    async (commit) => {
      const { conclave } = await oldCluster(commit);
      const pids = conclave.pids();
      for (const line of [
        'get kept',
        'exec PING',
        `backup ${join(conclave.home.folder, 'backup')}`,
        'events',
        'node restart n1',
        'fault isolate n1',
      ])
        expect(await conclave.failure(...line.split(' ')), line).toMatchObject({ code: 'UPGRADE_NEEDED' });
      const port = requireClusterRecord(conclave.home, 'default').members[0]?.clientPort;
      const urls = [`--from=redis://127.0.0.1:${port}/0`, `--to=redis://127.0.0.1:${port}/1`];
      expect((await conclave.failure('move', ...urls)).hint).toContain('conclave upgrade');
      expect(conclave.pids()).toEqual(pids);
      await interruptUpgrade(conclave, 'SIGKILL', true);
      await conclave.output('upgrade');
      await expectUpgraded(conclave);
    },
  );

  it.each(TOO_OLD)('is not needed for down, which finds the processes of %s', async (commit) => {
    const { conclave } = await oldCluster(commit, '--nodes', '1');
    await conclave.output('down');
    expect(conclave.pids()).toEqual([]);
    expect(await conclave.run(['up'])).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('Upgraded the data'),
    });
    await expectUpgraded(conclave);
  });

  it.skipIf(!hasEtcd)('restarts only the gateway of an attached cluster (needs etcd)', async () => {
    const conclave = new Conclave();
    onTestFinished(() => conclave.remove());
    const old = await releaseIn(conclave, PREVIOUS_RELEASE);
    await old('attach', '-c', 'far', '--etcd', (await Etcd.start()).url);
    await conclave.output('put', 'a', '1', '-c', 'far');
    expect(await conclave.output('status', '-c', 'far')).toMatch(
      /gateway of "far" runs .* conclave upgrade .*far/,
    );
    const { nodes }: UpgradeResult = await conclave.json('upgrade', '-c', 'far');
    expect(nodes).toMatchObject([{ id: 'gateway', outcome: 'upgraded' }]);
    expect(await conclave.json('upgrade', '-c', 'far')).toMatchObject({ outcome: 'up to date' });
    expect(await conclave.output('get', 'a', '-c', 'far')).toBe('1');
  });

  it.skipIf(!hasEtcd)('says that a single node cannot keep serving (needs etcd)', async () => {
    const { conclave } = await oldCluster(PREVIOUS_RELEASE, '--engine', 'etcd', '--nodes', '1');
    expect(await conclave.output('upgrade')).toContain('fewer than 3 voters');
    await expectUpgraded(conclave);
  });
});
