/** Nodes with shards under the settings that `init` writes. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../../../src/base/random/random.js';
import { groupOf } from '../../../../../src/contracts/shards/slots.js';
import { type Sent, ShardedNodes } from './sharded-nodes.js';

const SETTINGS = { syncsInBackground: true, leaseMs: 225, idleHeartbeatMs: 1000 };

async function idleNodes(count: number, shards: number, changes: Partial<ShardedNodes> = {}) {
  const nodes = await Object.assign(new ShardedNodes(count, shards), { settings: SETTINGS }, changes).up();
  await nodes.pass(1000);
  return nodes;
}

async function sentDuring(nodes: ShardedNodes, work: () => Promise<unknown>): Promise<Sent[]> {
  const sent: Sent[] = [];
  nodes.carries = (one) => sent.push(one) > 0;
  await work();
  nodes.carries = () => true;
  return sent;
}

function groupsIn(sent: readonly Sent[]): number[] {
  return sent
    .flatMap(({ message }) =>
      message.type === 'heartbeats' ? message.messages : message.type === 'raft' ? message.message : [],
    )
    .map(({ groupId }) => groupId);
}

function coresOf(nodes: ShardedNodes, id: string) {
  const { cluster, held } = nodes.node(id);
  return [cluster, ...held.all.values()].map(({ core }) => core);
}

const ledBy = (nodes: ShardedNodes, id: string) => coresOf(nodes, id).filter(({ role }) => role === 'leader');

describe('idle nodes', () => {
  it('wake and send no more often with 16 shards than with 4, and keep their leaders', async () => {
    for (const shards of [4, 16]) {
      const nodes = await idleNodes(3, shards);
      const { alarms } = nodes;
      const sent = await sentDuring(nodes, () => nodes.pass(30_000));
      // For each node and second: one alarm and a pulse to each peer, and a tenth of a round.
      expect((nodes.alarms - alarms) / 3 / 30).toBeLessThan(1.6);
      expect(sent.length / 3 / 30).toBeLessThan(3.1);
      expect(new Set(groupsIn(sent)).size).toBe(shards + 1);
      expect(nodes.states().map(({ term }) => term)).toEqual(Array(shards).fill(1));
    }
  });

  it('leave the other shards quiet while one works', async () => {
    const nodes = await idleNodes(3, 8);
    const sent = await sentDuring(nodes, async () => {
      for (let count = 1; count <= 20; count += 1) {
        expect(await nodes.ask(`n${1 + (count % 3)}`, `INCR ${nodes.keyOf(5)}`)).toEqual([count]);
        await nodes.pass(130);
      }
    });
    expect(new Set(groupsIn(sent))).toEqual(new Set([groupOf(5)]));
  });

  it('replace all leaders of a node that is cut off at most a pulse later than otherwise', async () => {
    const nodes = await idleNodes(3, 8);
    nodes.carries = ({ from, to }) => from !== 'n1' && to !== 'n1';
    await nodes.pass(1100 + 1300);
    expect(ledBy(nodes, 'n1').length).toBe(0);
    expect(ledBy(nodes, 'n2').length + ledBy(nodes, 'n3').length).toBe(9);
  });

  it('do not wait for the pulse while a write waits', async () => {
    const nodes = await idleNodes(3, 4);
    const { leader } = nodes.state(0);
    nodes.carries = ({ from, message, to }) =>
      (message.type === 'heartbeats' && message.messages.length === 0) || (from !== leader && to !== leader);
    const sinceMs = nodes.nowMs;
    expect(await nodes.ask(leader === 'n1' ? 'n2' : 'n1', `INCR ${nodes.keyOf(0)}`)).toEqual([1]);
    expect(nodes.nowMs - sinceMs).toBeLessThan(1400);
  });

  it('expire a key on time, and soon after the wall clock has jumped', async () => {
    const nodes = await idleNodes(3, 2);
    const expired = () => nodes.node('n1').engine.expiredKeys;
    await nodes.ask('n1', `SET ${nodes.keyOf(0)} 1 PX 2500`, `SET ${nodes.keyOf(1)} 1 EX 3600`);
    await nodes.pass(2650);
    expect(expired()).toBe(1);
    nodes.wallOffsetMs = 3_600_000;
    await nodes.pass(1200);
    expect(expired()).toBe(2);
  });

  it('repeat a lost routing update for a node that needs it', async () => {
    const nodes = await idleNodes(4, 1);
    const { leader, planned } = nodes.state(0);
    const outsider = nodes.ids.find((id) => !planned.includes(id)) as string;
    nodes.carries = ({ message, to }) => to !== outsider || message.type !== 'news';
    nodes
      .node(leader as string)
      .held.all.get(0)
      ?.engine.transferLeadership(planned[1] as string, () => {});
    await nodes.pass(2000);
    expect(nodes.node(outsider).routes[0]?.leader).toBe(leader);
    nodes.carries = () => true;
    expect(await nodes.ask(outsider, 'INCR k')).toEqual([1]);
  });
});

it('all groups of a process that has ended fail over within a tick, and evenly', async () => {
  const nodes = await idleNodes(3, 12);
  // Each follower then has given a promise.
  await nodes.ask('n1', ...nodes.states().map((_, shard) => `INCR ${nodes.keyOf(shard)}`), 'PUBLISH a b');
  await nodes.pass(20);
  const led = ledBy(nodes, 'n1');
  const groups = [nodes.node('n1').cluster, ...nodes.node('n1').held.all.values()];
  expect(nodes.node('n1').cluster.core.role).toBe('leader');
  nodes.kill('n1');
  for (const node of nodes.running.values()) {
    node.peerDisconnected('n1');
    for (const { core, groupId } of groups) if (led.includes(core)) node.leaderEnded(core.term, groupId);
  }
  await nodes.pass(10);
  expect(ledBy(nodes, 'n2').length + ledBy(nodes, 'n3').length).toBe(13);
  expect(nodes.states().filter(({ leader }) => leader === 'n2')).toHaveLength(6);
});

it('a leader answers a read under its lease at once, and a follower does not', async () => {
  const nodes = await idleNodes(3, 4);
  const leader = nodes.state(2).leader as string;
  await nodes.ask(leader, `SET ${nodes.keyOf(2)} 1`);
  const replies: unknown[] = [];
  const read = { kind: 'single', database: 0, arguments: ['GET', nodes.keyOf(2)] } as const;
  const atOnce = nodes.ids.filter((id) =>
    nodes.node(id).engine.readAtOnce(read, (reply) => replies.push(reply)),
  );
  expect([atOnce, replies.map(String)]).toEqual([[leader], ['1']]);
});

describe('without syncs', () => {
  /** Every node loses all that it has not synced. */
  async function losePower(nodes: ShardedNodes): Promise<void> {
    const random = new Random(1, 'power');
    const disks = [...nodes.disks].map(([id, disk]) => {
      for (const path of disk.files().keys()) disk.forgetUnsynced(path);
      return [id, disk.afterPowerLoss(() => random.next())] as const;
    });
    for (const id of nodes.ids) nodes.kill(id);
    for (const [id, disk] of disks) nodes.disks.set(id, disk);
    for (const id of nodes.ids) await nodes.start(id);
  }

  async function valueAfterPowerLoss(then?: (nodes: ShardedNodes) => Promise<unknown>) {
    const nodes = await idleNodes(3, 2);
    await nodes.ask('n1', `SET ${nodes.keyOf(0)} kept`);
    await then?.(nodes);
    await losePower(nodes);
    return (await nodes.ask('n1', `GET ${nodes.keyOf(0)}`))[0];
  }

  it('a power failure loses the last writes, but none before the sync of the next second', async () => {
    expect(await valueAfterPowerLoss()).toBeNull();
    expect(await valueAfterPowerLoss((nodes) => nodes.pass(1100))).toBe('kept');
  });

  it('a change of the members is a barrier', async () => {
    const change = (nodes: ShardedNodes) => nodes.change({ demote: ['n3'] });
    expect(await valueAfterPowerLoss(change)).toBe('kept');
  });

  it('a shard without a majority, which can take no snapshot, does not keep the log from being trimmed', async () => {
    const nodes = await idleNodes(3, 2, { snapshotLogBytes: 50_000 });
    await nodes.ask('n1', `SET ${nodes.keyOf(0)} 1`);
    await nodes.pass(100);
    nodes.carries = (sent) => !groupsIn([sent]).includes(groupOf(0));
    await nodes.pass(12_000);
    for (let write = 0; write < 40; write += 1) {
      await nodes.ask('n1', `SET ${nodes.keyOf(1)} ${'x'.repeat(8000)}`);
      await nodes.pass(60);
    }
    expect(nodes.node('n1').checkpointIndex).toBeGreaterThan(30);
  });
});
