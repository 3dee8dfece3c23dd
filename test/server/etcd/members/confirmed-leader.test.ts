/** The round with which the tools confirm the leader of an attached etcd, through a simulated gateway. */
import { expect, test } from 'vitest';
import type { ClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import type { Home } from '../../../../src/cluster/local/registry/home.js';
import { missingRound } from '../../../../src/cluster/local/state/confirm.js';
import { membersBehind } from '../../../../src/cluster/local/state/member-reports.js';
import type { ObservedNode } from '../../../../src/cluster/local/state/observed-node.js';
import { ETCD_FIELDS, type EtcdReport } from '../../../../src/contracts/report/etcd-report.js';
import { writeFields } from '../../../../src/contracts/report/fields.js';
import type { ProcessReport } from '../../../../src/contracts/report/process-report.js';
import { simulate, type World } from '../sim/world.js';

const RECORD = { engine: 'etcd', clusterId: 'id', electionTimeoutMs: 300 } as ClusterRecord;
const PROCESS: ProcessReport = {
  cluster: 'default',
  clusterId: 'id',
  host: '127.0.0.1',
  port: 1,
  peerPort: 2,
  pid: 3,
  uptimeMs: 0,
  rssBytes: 0,
  dataBytes: null,
  dataBytesMax: null,
  writeNumberMin: null,
  longestPauseMs: 0,
  faults: [],
  peers: [],
  members: [],
  conclaveVersion: '',
  clusterVersion: 1,
};

/** Observes an etcd that serves, while the gateway cannot reach its leader e1. `confirm` makes the round for that observation. */
async function observeSilentLeader(world: World) {
  const gateway = world.gateway();
  const probe = () =>
    new Promise<EtcdReport>((done) => gateway.engine.probe((status) => done({ ...status, ...PROCESS })));
  await gateway.ask('SET a 1');
  world.members[0]!.stop();
  await world.sleep(100);
  const report = await probe();
  expect(report.quorum).toBe('confirmed');
  const nodes = membersBehind(
    report,
    world.members.map(({ url }) => url),
  ).map(({ id, report }) => ({ member: { id }, process: 'running', report }) as ObservedNode);
  const call = (words: string[], timeoutMs: number) =>
    Promise.race([
      words[0] === 'ETCD'
        ? probe().then((later) => writeFields(ETCD_FIELDS, later))
        : gateway.run({ kind: 'single', words }),
      world.sleep(timeoutMs).then(() => Promise.reject(new Error('timed out'))),
    ]);
  const home = { machine: { connectToNode: async () => ({ call, close: () => {} }) } } as unknown as Home;
  return { gateway, confirm: () => missingRound(home, RECORD, nodes, 'leader', null) };
}

test.each([0, 700])('a silent leader is confirmed by a read that takes %i ms', (delayMs) =>
  simulate(async (world) => {
    const { confirm, gateway } = await observeSilentLeader(world);
    gateway.intercept = (call) => call.send(['range', 'transaction'].includes(call.method) ? delayMs : 0);
    expect(await confirm()).toBeNull();
  }),
);

test.each([
  ['a silent', 1n, 'e1'],
  ['an unknown', 0n, 'e2'],
])('%s leader is not confirmed once etcd has stopped serving', (_, leader, asked) =>
  simulate(async (world) => {
    world.etcd.leader = leader;
    const { confirm, gateway } = await observeSilentLeader(world);
    gateway.intercept = (call) => ['status', 'memberList'].includes(call.method) && call.send();
    expect(await confirm()).toBe(`${asked} does not reach a majority`);
  }),
);

test('a silent leader is not confirmed by a read that its successor has served', () =>
  simulate(async (world) => {
    const { confirm } = await observeSilentLeader(world);
    world.etcd.leader = 2n;
    world.etcd.term += 1;
    expect(await confirm()).toBe('e1 does not reach a majority');
  }));
