/** `conclave up --engine etcd`: each node is a gateway with an etcd process beside it. */
import { execFileSync } from 'node:child_process';
import { chmodSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { callEtcd, type MemberList } from '../../../src/base/process/call-etcd.js';
import { listenIn } from '../../../src/base/process/socket-file.js';
import type { ClusterStatus } from '../../../src/cluster/api/status.js';
import { ETCD_ENVIRONMENT } from '../../../src/contracts/configuration/etcd-sockets.js';
import { Conclave } from '../../commands/conclave.js';
import { hasEtcd } from './etcd-cluster.js';
import { extraPortsOf } from './extra-ports.js';

test('without etcd, the error names the package', async () => {
  const conclave = new Conclave({ timing: 'default' });
  const command = ['up', '--engine', 'etcd', '--etcd-binary', '/nowhere/etcd'];
  expect(await conclave.failure(...command)).toMatchObject({
    exit: 1,
    code: 'ETCD_NOT_FOUND',
    hint: expect.stringContaining('apt install etcd-server'),
  });
  conclave.remove();
});

describe.skipIf(!hasEtcd)('a cluster with etcd', () => {
  let conclave: Conclave;

  beforeAll(async () => {
    conclave = new Conclave({ timing: 'default' });
    await conclave.output('up', '--engine', 'etcd');
  });

  afterAll(() => conclave.remove());

  // Each test leaves some nodes down or without a leader.
  beforeEach(async () => {
    await conclave.output('up');
    await conclave.output('wait', '--for', 'healthy', '--timeout', '60s');
  });

  /** The etcd processes of this test, by their settings file. */
  function etcdProcesses(): readonly number[] {
    const lines = execFileSync('ps', ['-axww', '-o', 'pid=,stat=,command='], { encoding: 'utf8' }).split(
      '\n',
    );
    return lines
      .filter((line) => line.includes(`--config-file ${conclave.home.clustersFolder}`))
      .map((line) => line.trim().split(/\s+/))
      .filter(([, state = '']) => !state.startsWith('Z'))
      .map(([pid]) => Number(pid));
  }

  /** A stall causes an election, so `leader` may mean another node in the next command. */
  async function findLeader(): Promise<string> {
    const { leader }: ClusterStatus = await conclave.json('wait', '--for', 'leader');
    return String(leader);
  }

  test('serves keys through every node, and keeps them when it is down', async () => {
    expect(await conclave.output('put', 'kept', 'yes', '--at', 'n1')).toBe('OK\n');
    expect(await conclave.output('get', 'kept', '--at', 'n3')).toBe('yes');
    await conclave.output('down');
    expect(etcdProcesses()).toEqual([]);
    expect(await conclave.output('up')).toContain('is up again, with its data');
    expect(await conclave.output('get', 'kept')).toBe('yes');
  });

  test('PUBSUB counts the subscribers of all nodes', async () => {
    const { nodes }: ClusterStatus = await conclave.json('status');
    const [asking, ...others] = nodes.map(({ host, port }) => new Redis({ host, port }));
    onTestFinished(() => {
      for (const redis of [asking!, ...others]) redis.disconnect();
    });
    for (const redis of others) await redis.subscribe('news');
    expect(await asking!.pubsub('NUMSUB', 'news')).toEqual(['news', 2]);
  });

  test('the members have no TCP port, and only the owner may enter the folder of their sockets', async () => {
    expect(await extraPortsOf(conclave.home)).toEqual([]);
    const { nodes }: ClusterStatus = await conclave.json('status');
    expect(nodes.map(({ peerPort }) => peerPort)).toEqual([null, null, null]);
    const folder = conclave.home.etcdSocketsFolder('default');
    chmodSync(folder, 0o755);
    // etcd would ask this proxy for the sockets of its peers.
    const env = { HTTP_PROXY: 'http://127.0.0.1:1', NO_PROXY: 'localhost', no_proxy: 'localhost' };
    await conclave.output('node', 'kill', 'all');
    expect(await conclave.run(['up'], { env })).toMatchObject({ code: 0 });
    // The etcd of this test shows only the spelling that its Go prefers.
    expect(ETCD_ENVIRONMENT).toMatchObject({ NO_PROXY: '*', no_proxy: '*' });
    expect(statSync(folder).mode & 0o777).toBe(0o700);
  });

  test('a node does not take the sockets of a member that still runs', async () => {
    await conclave.output('node', 'stop', 'n1');
    const former = listenIn(conclave.home.etcdSocketsFolder('default'), 'n1:2380');
    const failure = await conclave.failure('node', 'start', 'n1').finally(() => former?.close());
    expect(failure.message).toContain('Another process of etcd still listens');
  });

  test('a killed leader takes its etcd process with it, and comes back', async () => {
    const leader = await findLeader();
    await conclave.output('node', 'kill', leader);
    await expect.poll(() => etcdProcesses().length).toBe(2);
    // etcd loses writes that a member still forwards to the killed leader.
    await conclave.output('wait', '--for', 'leader');
    expect(await conclave.output('put', 'after', 'the kill')).toBe('OK\n');
    const status: ClusterStatus = await conclave.json('status');
    expect(status.nodes.find(({ id }) => id === leader)).toMatchObject({ process: 'crashed' });
    expect(await conclave.output('up')).toContain(`Started ${leader}`);
    expect(await conclave.output('wait', '--for', 'converged')).toContain('converged');
  });

  test('a gateway that ends alone leaves no etcd process', async () => {
    const { nodes }: ClusterStatus = await conclave.json('status');
    process.kill(existing(nodes[0]?.pid), 'SIGKILL');
    await expect.poll(() => etcdProcesses().length).toBe(2);
    await conclave.output('up');
    expect(etcdProcesses()).toHaveLength(3);
  });

  test('an etcd process that ends alone ends its node, which says why', async () => {
    const before = etcdProcesses();
    process.kill(existing(before[0]), 'SIGKILL');
    await expect
      .poll(async () => {
        const { nodes }: ClusterStatus = await conclave.json('status');
        return nodes.filter(({ process: state }) => state === 'crashed').length;
      })
      .toBe(1);
    expect(await conclave.output('logs')).toContain('ETCD_ENDED');
  });

  test('a paused node pauses etcd, so that another one leads', async () => {
    const leader = await findLeader();
    await conclave.output('node', 'pause', leader);
    const status: ClusterStatus = await conclave.json('wait', '--for', 'leader');
    expect(status.leader).not.toBe(leader);
    expect(await conclave.output('put', 'while', 'paused')).toBe('OK\n');
    await conclave.output('node', 'resume', 'all');
    expect(await conclave.output('wait', '--for', 'healthy')).toContain('healthy');
  });

  test('leadership can be transferred', async () => {
    const { leader }: ClusterStatus = await conclave.json('status');
    const other = leader === 'n2' ? 'n3' : 'n2';
    expect(await conclave.output('leader', 'transfer', other)).toContain(`${other} leads`);
    expect(await conclave.output('leader', 'step-down')).not.toContain(`${other} leads`);
  });

  test('faults that conclave cannot inject into etcd are refused, those of clients work', async () => {
    expect(await conclave.failure('fault', 'isolate', 'n1')).toMatchObject({
      exit: 1,
      code: 'NOT_SUPPORTED',
    });
    expect(await conclave.failure('fault', 'slow-disk', 'n1', '5ms')).toMatchObject({
      code: 'NOT_SUPPORTED',
    });
    await conclave.output('fault', 'client', 'n1', 'delay', '5ms');
    await conclave.output('fault', 'heal');
  });

  test('a node whose data is lost is rebuilt from the others', async () => {
    await conclave.output('node', 'stop', 'n2');
    rmSync(join(conclave.home.nodeFolder('default', 'n2'), 'data'), { recursive: true });
    expect(await conclave.failure('node', 'start', 'n2')).toMatchObject({ exit: 1, code: 'DATA_LOST' });
    expect(await conclave.output('node', 'rebuild', 'n2', '--yes', '--timeout', '60s')).toContain('rebuilt');
    await conclave.output('node', 'kill', 'n1');
    await conclave.output('wait', '--for', 'leader');
    expect(await conclave.output('get', 'kept')).toBe('yes');
  });

  test('the log names the term in which a leader leads, not an older one that a new node still has', async () => {
    const before: ClusterStatus = await conclave.json('wait', '--for', 'leader');
    await conclave.output('node', 'restart', 'n1');
    await conclave.output('wait', '--for', 'healthy');
    const termsOfLeaders = async (): Promise<number[]> => {
      const lines = (await conclave.output('events', 'n1')).split('\n').filter(Boolean);
      const events = lines.map((line) => JSON.parse(line));
      return events.filter(({ leader, type }) => type === 'leaderChanged' && leader).map((one) => one.term);
    };
    await expect.poll(termsOfLeaders).not.toEqual([]);
    const terms = await termsOfLeaders();
    // The same term as before, unless a stall has caused an election.
    const after: ClusterStatus = await conclave.json('wait', '--for', 'leader');
    expect(Math.min(...terms)).toBeGreaterThanOrEqual(Number(before.term));
    expect(Math.max(...terms)).toBeLessThanOrEqual(Number(after.term));
  });

  test('allows the transactions that queue libraries need', async () => {
    expect(await conclave.json('exec', 'ETCD', 'PROBE')).toMatchObject({ reply: 16_384 });
  });

  test('doctor reports an alarm of etcd, which refuses writes', async () => {
    const place = { folder: conclave.home.etcdSocketsFolder('default'), socket: 'n1:2379' };
    const call = (path: string, body: object) => callEtcd<MemberList>(place, path, body);
    const { members = [] } = await call('cluster/member/list', {});
    const alarm = { memberID: members[0]?.ID, alarm: 'NOSPACE' };
    await call('maintenance/alarm', { action: 'ACTIVATE', ...alarm });
    await expect
      .poll(async () => (await conclave.run(['doctor'])).stdout)
      .toMatch(/etcd alarm: .*n\d: its database has reached its quota/);
    await call('maintenance/alarm', { action: 'DEACTIVATE', ...alarm });
  });

  test('what etcd does by itself is refused with a command that helps', async () => {
    expect(await conclave.failure('snapshot')).toMatchObject({
      exit: 1,
      code: 'NOT_SUPPORTED',
      hint: expect.stringContaining('conclave backup'),
    });
  });

  test('the members cannot change', async () => {
    for (const command of [['add'], ['remove', 'n3'], ['replace', 'n3']]) {
      expect(await conclave.failure('node', ...command)).toMatchObject({ exit: 1, code: 'NOT_SUPPORTED' });
    }
  });

  test('after a majority of the disks is lost, the cluster continues with the node that is left', async () => {
    await conclave.output('put', 'survives', 'yes');
    await conclave.output('wait', '--for', 'converged');
    await conclave.output('node', 'kill', 'n1,n2');
    for (const id of ['n1', 'n2'])
      rmSync(join(conclave.home.nodeFolder('default', id), 'data'), { recursive: true });
    expect(await conclave.failure('up')).toMatchObject({
      hint: expect.stringContaining('recover --from n3'),
    });
    expect(await conclave.output('recover', '--from', 'n3', '--yes', '--timeout', '60s')).toContain(
      'continues with n3 alone',
    );
    expect(await conclave.output('get', 'survives')).toBe('yes');
    await conclave.output('node', 'restart', 'n3');
    await conclave.output('put', 'and', 'writes');
    const status: ClusterStatus = await conclave.json('wait', '--for', 'healthy');
    expect(status).toMatchObject({ leader: 'n3', quorum: true, nodes: [{ id: 'n3' }] });
  });

  test('nothing is left of a deleted cluster', async () => {
    await conclave.output('down', '--wipe', '--yes');
    expect(etcdProcesses()).toEqual([]);
    expect(await conclave.json('ls')).toEqual({ clusters: [] });
  });
});

/** Process 0 would be all of this test run. */
function existing(pid: number | null | undefined): number {
  if (!pid) throw new Error('the process does not run');
  return pid;
}
