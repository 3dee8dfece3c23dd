/** Which member a gateway calls, how often it logs in, and what the tools make of its report. */
import { expect, it, vi } from 'vitest';
import { membersBehind } from '../../../../src/cluster/local/state/member-reports.js';
import { METHODS } from '../../../../src/contracts/etcd/messages.js';
import { unknownMembers } from '../../../../src/contracts/report/attached-etcd.js';
import {
  countVotes,
  isLeaderUnknown,
  leadershipOf,
  shortfallOf,
} from '../../../../src/contracts/report/leadership.js';
import type { ObservedEtcd } from '../../../../src/contracts/report/node-report.js';
import { writesKeys } from '../../../../src/server/etcd/client/call-kinds.js';
import { identify } from '../../../../src/server/etcd/client/identify.js';
import { MemberHealth } from '../../../../src/server/etcd/client/member-health.js';
import { ScriptedMembers, urlOf } from './scripted-members.js';

const FIRST_SERVES_NOTHING = /1 (Put|Range)/;

async function start(count: number, script: Partial<ScriptedMembers> = {}): Promise<ScriptedMembers> {
  const etcd = new ScriptedMembers(count);
  await vi.advanceTimersByTimeAsync(100);
  Object.assign(etcd, script);
  await etcd.idle(4);
  etcd.calls.length = 0;
  return etcd;
}

function shown({ client, members }: ScriptedMembers): object {
  const gateway = {
    engine: 'etcd',
    etcdMembers: members.reports,
    quorum: client.health.quorum,
    proxied: members.isProxied,
    learned: [],
    unrelated: [],
  } as unknown as ObservedEtcd;
  const urls = client.endpoints.all.map(({ connection }) => connection.endpoint);
  const nodes = membersBehind(gateway, urls).map((node) => ({ ...node, process: 'running' }));
  return {
    quorum: shortfallOf(countVotes(nodes, [nodes.map(({ id }) => id)])) === 0,
    leader: isLeaderUnknown(nodes) ? 'unknown' : leadershipOf(nodes).leader,
    unknown: unknownMembers(nodes),
  };
}

it.each([
  [3, 'done'],
  [1, 'notDone'],
])('of %i members, one that has failed gets no write until it has served a read', async (count, outcome) => {
  const etcd = await start(count);
  etcd.hanging = FIRST_SERVES_NOTHING;
  expect(await etcd.write(2)).toEqual(['unknown', outcome]);
  await etcd.idle(4);
  expect(await etcd.write(1)).toEqual([outcome]);
  etcd.hanging = /^$/;
  await etcd.write(40);
  expect(etcd.calls.at(-1)).toBe('1 Put');
});

it('checks of a failing member back off only while another member serves', async () => {
  const etcd = await start(2);
  etcd.hanging = FIRST_SERVES_NOTHING;
  await etcd.idle(33);
  expect(etcd.count(/1 Range/)).toBeLessThan(8);
  etcd.hanging = /2 (Put|Range)/;
  expect(await etcd.write(3)).toEqual(['unknown', 'notDone', 'done']);
});

it.each([
  [3, false],
  [1, true],
])('with %i members, the stream of an idle gateway stays at a failing one: %s', async (count, stays) => {
  const etcd = await start(count);
  const stream = etcd.client.stream(METHODS.watch, {}, vi.fn(), vi.fn());
  etcd.hanging = FIRST_SERVES_NOTHING;
  await etcd.idle(3);
  expect(stream?.isUsable()).toBe(stays);
});

it('a late status keeps no write from the only member', async () => {
  const etcd = await start(1, { hanging: /Status/ });
  expect(await etcd.write(1)).toEqual(['done']);
});

it.each([1, 3])('a gateway logs in again if %i restored members wait for its old token', async (count) => {
  const etcd = await start(count);
  etcd.awaitsToken = true;
  await etcd.idle(5);
  expect(await etcd.write(1)).toEqual(['done']);
});

it('a restored member that answers only users is identified despite the old token', async () => {
  const etcd = await start(1);
  etcd.awaitsToken = true;
  const identity = identify(
    etcd.client.endpoints.all[0]!.connection,
    'old',
    {
      name: 'app',
      password: 'old',
    },
    '0/',
  );
  await vi.advanceTimersByTimeAsync(10_000);
  expect(await identity).toMatchObject({ clusterId: 1n });
});

it('neither an answer from before a failure nor a new connection clears the failure', () => {
  const health = new MemberHealth();
  health.failed(0, 0);
  health.served(0, 1);
  health.reconnected();
  expect(health.state).toBe('failing');
});

it('a transaction is a write if any of its branches has one', () => {
  const { path } = METHODS.transaction;
  expect(writesKeys(path, { failure: [{ transaction: { success: [{ put: {} }] } }] })).toBe(true);
  expect(writesKeys(path, { success: [{ transaction: { success: [{ range: {} }] } }] })).toBe(false);
});

it.each(['old', 'new'])(
  'logins back off, and a corrected file counts at once, if etcd began with the %s password',
  async (password) => {
    const etcd = Object.assign(new ScriptedMembers(3), { password });
    await etcd.write(3);
    etcd.password = 'new';
    etcd.calls.length = 0;
    expect((await etcd.write(50)).at(-1)).toBe('refused');
    expect(etcd.count(/Authenticate/)).toBeLessThanOrEqual(8);
    etcd.passwordInFile = 'new';
    expect(await etcd.write(3)).toContain('done');
  },
);

it.each([
  ['a tunnel', 1, {}, 'm2', ['m2', 'm3']],
  ['a tunnel and a limited user', 1, { denied: /Status/ }, 'unknown', ['m2', 'm3']],
  ['a gRPC proxy', 1, { isProxied: true }, 'unknown', []],
  ['a gRPC proxy and a limited user', 1, { isProxied: true, denied: /Status/ }, 'unknown', []],
  ['a limited user and no metrics', 3, { denied: /Status/, metrics: null }, 'unknown', []],
  ['a leader that is being defragmented', 3, { hanging: /2 (Status|Range)/ }, 'm2', []],
  [
    'a load balancer that shows the metrics of another member',
    1,
    { denied: /Status/, metrics: { memberId: 3n, isLeader: true, hasLeader: true } },
    'm3',
    ['m2', 'm3'],
  ],
])('with %s, an idle gateway shows the quorum and its loss', async (_, count, script, leader, unknown) => {
  const etcd = await start(count, script);
  expect(shown(etcd)).toEqual({ quorum: true, leader, unknown });
  etcd.hanging = /Range/;
  await etcd.idle(3);
  expect(shown(etcd)).toMatchObject({ quorum: false, unknown: [] });
});

it('an idle gateway whose user may not read the status seldom reads metrics', async () => {
  const etcd = await start(1, { denied: /Status/ });
  await etcd.idle(60);
  expect(etcd.count(/metrics/)).toBe(1);
  expect(etcd.members.preferred).toMatchObject({ endpoint: urlOf(1), health: 'healthy', version: '3.5.30' });
});
