/** Nodes with shards: routing, shared costs and moving replicas. */

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { groupOf } from '../../../../../src/contracts/shards/slots.js';
import { ShardedNodes } from './sharded-nodes.js';

const filesOf = (nodes: ShardedNodes, id: string, part: string) =>
  [...(nodes.disks.get(id)?.files().keys() ?? [])].filter((path) => path.includes(part));
const outsiderOf = (nodes: ShardedNodes, shard: number) =>
  nodes.ids.find((id) => !nodes.state(shard).replicas.includes(id)) as string;
const counting = (count: number) => Array.from({ length: count }, (_, at) => at + 1);

describe('routing', () => {
  it('any node takes any key, and only the replicas have it', async () => {
    const nodes = await new ShardedNodes(5, 4).up();
    const key = nodes.keyOf(2);
    for (const id of nodes.ids) {
      expect(await nodes.ask(id, `SET ${key} ${id}`)).toEqual(['OK']);
      for (const reader of nodes.ids) expect(await nodes.ask(reader, `GET ${key}`)).toEqual([id]);
    }
    const holders = nodes.ids.filter((id) => nodes.node(id).held.all.has(2));
    expect(holders).toEqual([...nodes.state(2).planned].sort());
  });

  it('a shard serves without a majority of all nodes, and fails alone without its own', async () => {
    const nodes = await new ShardedNodes(6, 8).up();
    const [first, second, third] = nodes.state(0).planned as [string, string, string];
    const others = nodes.ids.filter((id) => !nodes.state(0).replicas.includes(id));
    for (const id of others) nodes.kill(id);
    await nodes.pass(1500);
    expect(await nodes.ask(second, `INCR ${nodes.keyOf(0)}`)).toEqual([1]);
    for (const id of others) await nodes.start(id);
    nodes.kill(first);
    nodes.kill(second);
    await nodes.pass(1500);
    const named = `CLUSTERDOWN shard 0 (${[first, second, third].sort().join(', ')}): `;
    for (const id of [third, others[0] as string]) {
      const replies = await nodes.ask(id, `INCR ${nodes.keyOf(0)}`, `GET ${nodes.keyOf(0)}`);
      expect(replies).toEqual([expect.stringContaining(named), expect.stringContaining(named)]);
    }
    const serving = nodes.states().filter(({ quorum }) => quorum);
    expect(serving.length).toBeGreaterThan(0);
    for (const { id } of serving) expect(await nodes.ask(third, `INCR ${nodes.keyOf(id)}`)).toEqual([1]);
  });

  it('a write whose leader dies gets its reply without being sent again, and later ones go to the next leader', async () => {
    const nodes = await new ShardedNodes(4, 2).up();
    const [key, outsider, leader] = [nodes.keyOf(0), outsiderOf(nodes, 0), nodes.state(0).leader as string];
    nodes.carries = ({ from, to }) => from !== leader || to !== outsider;
    const lost = nodes.send(outsider, `INCR ${key}`);
    await nodes.pass(20);
    nodes.kill(leader);
    const killedMs = nodes.nowMs;
    expect(await nodes.ask(outsider, `INCR ${key}`)).toEqual([2]);
    expect(lost).toEqual([1]);
    expect(nodes.nowMs - killedMs).toBeLessThan(1500);
  });

  it('a write that a silent leader may still have holds back later ones only until the next term', async () => {
    const nodes = await new ShardedNodes(4, 2).up();
    const [key, outsider, leader] = [nodes.keyOf(0), outsiderOf(nodes, 0), nodes.state(0).leader as string];
    nodes.carries = ({ from, to }) => from !== leader && to !== leader;
    const lost = nodes.send(outsider, `INCR ${key}`);
    const read = nodes.send(outsider, `GET ${key}`);
    await nodes.until(() => nodes.node(outsider).routes[0]?.leader !== leader);
    const electedMs = nodes.nowMs;
    expect(await nodes.ask(outsider, `INCR ${key}`)).toEqual([2]);
    expect(lost).toEqual([1]);
    expect(nodes.nowMs - electedMs).toBeLessThan(500);
    await nodes.until(() => read.length > 0);
    expect([null, '1', '2']).toContain(read[0]);
  });
});

describe('shared costs', () => {
  it('an idle node sends each peer one message of heartbeats and one of answers, and never writes', async () => {
    const nodes = await new ShardedNodes(3, 16).up();
    await nodes.pass(200);
    const steps = nodes.disks.get('n2')?.steps;
    let messages = 0;
    nodes.carries = ({ from, message, to }) => {
      if (from === 'n2' && to === 'n3' && message.type !== 'news') messages += 1;
      return true;
    };
    await nodes.pass(1000);
    expect(messages).toBeLessThanOrEqual(2 * 21);
    expect(nodes.disks.get('n2')?.steps).toBe(steps);
  });

  it('the writes of one turn to all shards take one sync', async () => {
    const nodes = await new ShardedNodes(1, 16).up();
    const operations: string[] = [];
    Object.assign(nodes.disks.get('n1') ?? {}, {
      fault: (name: string) => {
        operations.push(name);
        return null;
      },
    });
    await nodes.ask('n1', `SET ${nodes.keyOf(0)} v`);
    const ofOne = operations.splice(0);
    await nodes.ask('n1', ...counting(16).map((at) => `SET ${nodes.keyOf(at - 1)} v`));
    expect(operations).toEqual(ofOne);
    expect(ofOne.length).toBeGreaterThan(0);
  });

  it('a shard that cannot commit delays the next batch of its node briefly, and no later one', async () => {
    const nodes = await new ShardedNodes(3, 6).up();
    const [stuck, other] = nodes
      .states()
      .filter(({ leader }) => leader === 'n1')
      .map(({ id }) => id) as [number, number];
    nodes.carries = ({ message }) => message.type !== 'raft' || message.message.groupId !== groupOf(stuck);
    const timeOfWrite = async () => {
      const beganMs = nodes.nowMs;
      await nodes.ask('n1', `INCR ${nodes.keyOf(other)}`);
      return nodes.nowMs - beganMs;
    };
    nodes.send('n1', `INCR ${nodes.keyOf(stuck)}`);
    await nodes.pass(0.1);
    const [first, second] = [await timeOfWrite(), await timeOfWrite()];
    expect(second).toBeLessThan(2);
    expect(first).toBeLessThan(12);
  });

  it('neither an idle shard nor one without a majority keeps old log files', async () => {
    const nodes = new ShardedNodes(5, 8);
    nodes.snapshotLogBytes = 20_000;
    await nodes.up();
    const all = nodes.states();
    const stuck = all[0] as (typeof all)[number];
    const [leader, ...followers] = stuck.planned as [string, string, string];
    await nodes.ask(leader, ...all.map(({ id }) => `SET ${nodes.keyOf(id)} old`));
    nodes.carries = ({ message }) => message.type !== 'raft' || message.message.groupId !== groupOf(0);
    nodes.send(leader, `SET ${nodes.keyOf(0)} uncommitted`);
    const busy = all.find(({ id, replicas }) => id > 0 && replicas.includes(leader))?.id as number;
    for (let round = 0; round < 60; round += 1) {
      await nodes.ask(leader, `SET ${nodes.keyOf(busy)} ${'v'.repeat(4000)}`);
      await nodes.pass(25);
    }
    expect(filesOf(nodes, leader, '/log/').length).toBeLessThan(7);
    const { lastLogIndex } = nodes.node(leader).held.all.get(0)?.core ?? {};
    nodes.kill(leader);
    await nodes.start(leader);
    expect(nodes.node(leader).held.all.get(0)?.core.lastLogIndex).toBe(lastLogIndex);
    nodes.carries = () => true;
    await nodes.settle();
    const idle = all.filter(({ id }) => id > 0 && id !== busy);
    const values = await nodes.ask(followers[0], ...idle.map(({ id }) => `GET ${nodes.keyOf(id)}`));
    expect(values).toEqual(idle.map(() => 'old'));
  });

  it('long work of a node is announced in the shards that it leads', async () => {
    const nodes = await new ShardedNodes(3, 6).up();
    const [, other] = nodes
      .states()
      .filter(({ leader }) => leader === 'n1')
      .map(({ id }) => id) as [number, number];
    const patience = () => nodes.node('n2').held.all.get(other)?.core.electionTimeoutTicks as number;
    const usual = patience();
    nodes.node('n1').noteActivity('n1');
    await nodes.pass(60);
    expect(patience()).toBeGreaterThan(2 * usual);
  });

  it('the limit on memory counts all shards of a node', async () => {
    const nodes = new ShardedNodes(1, 4);
    nodes.dataBytesMax = 50_000;
    await nodes.up();
    expect(await nodes.ask('n1', `SET ${nodes.keyOf(0)} ${'v'.repeat(60_000)}`)).toEqual(['OK']);
    await nodes.pass(100);
    expect(await nodes.ask('n1', `SET ${nodes.keyOf(1)} v`)).toEqual([expect.stringContaining('OOM')]);
  });
});

describe('moving replicas', () => {
  it('the writes of a node keep their order, and none fails, while its replicas leave and come back', async () => {
    const nodes = await new ShardedNodes(4, 3).up();
    const shard = nodes.states().find(({ planned }) => planned[0] !== 'n1')?.id as number;
    const mover = nodes.state(shard).leader as string;
    const replies: unknown[][] = [];
    const reads: unknown[][] = [];
    const stopLoad = nodes.every(4, () => {
      replies.push(nodes.send(mover, `INCR ${nodes.keyOf(shard)}`));
      reads.push(nodes.send(mover, `STRLEN ${nodes.keyOf(shard)}`));
    });
    expect(await nodes.change({ demote: [mover] })).toBe('OK');
    await nodes.settle();
    expect(nodes.node(mover).held.all.size).toBe(0);
    await nodes.pass(400);
    expect(await nodes.change({ promote: [mover] })).toBe('OK');
    await nodes.settle();
    stopLoad();
    await nodes.pass(200);
    expect(replies.length).toBeGreaterThan(20);
    expect(replies.flat()).toEqual(counting(replies.length));
    expect(reads.flat()).toEqual(reads.map(() => expect.any(Number)));
  });

  it('a node deletes what it gave up, and a replica that returns has no vote until it has caught up', async () => {
    const nodes = await new ShardedNodes(4, 2).up();
    const former = nodes.state(0).planned[1] as string;
    await nodes.ask(former, `SET ${nodes.keyOf(0)} v`);
    const taken: unknown[] = [];
    nodes.node(former).engine.takeSnapshot((report) => taken.push(report));
    await nodes.until(() => taken.length > 0);
    expect(filesOf(nodes, former, `/groups/${groupOf(0)}/`)).toHaveLength(1);
    await nodes.change({ demote: [former] });
    await nodes.settle();
    await nodes.pass(400);
    expect(filesOf(nodes, former, `/groups/${groupOf(0)}/`)).toEqual([]);
    nodes.kill(former);
    await nodes.start(former);
    expect(nodes.node(former).held.all.size).toBe(0);
    await nodes.pass(400);
    await nodes.change({ promote: [former] });
    await nodes.until(() => nodes.node(former).held.all.has(0));
    expect(nodes.node(former).held.all.get(0)?.core.lost).toBe('disk');
    await nodes.settle();
    expect(await nodes.ask(former, `GET ${nodes.keyOf(0)}`)).toEqual(['v']);
  });

  it('nothing keeps the keys of a replica in memory once it has left', async () => {
    setFlagsFromString('--expose-gc');
    const nodes = await new ShardedNodes(4, 4).up();
    const references = [...nodes.node('n1').held.all.values()].map(
      ({ engine }) => new WeakRef(engine.changes),
    );
    await nodes.ask('n1', ...[0, 1, 2, 3].map((shard) => `SET ${nodes.keyOf(shard)} v`));
    await nodes.change({ demote: ['n1'] });
    await nodes.settle();
    await nodes.pass(1000);
    runInNewContext('gc')();
    expect(references.length).toBeGreaterThan(0);
    expect(references.filter((reference) => reference.deref() !== undefined)).toHaveLength(0);
  });

  it('a node is removed only once no shard has it', async () => {
    const nodes = await new ShardedNodes(4, 4).up();
    expect(await nodes.change({ remove: ['n4'] })).toContain('demote it first');
    const stuck = nodes.states().find(({ replicas }) => replicas.includes('n4'))?.id as number;
    nodes.carries = ({ message }) => message.type !== 'raft' || message.message.groupId !== groupOf(stuck);
    await nodes.change({ demote: ['n4'] });
    await nodes.pass(1000);
    expect(await nodes.change({ remove: ['n4'] })).toContain(`TRYAGAIN shard ${stuck} may still have`);
    nodes.carries = () => true;
    await nodes.settle();
    expect(await nodes.change({ remove: ['n4'] })).toBe('OK');
  });

  it('leadership stays where it was transferred, and returns to the planned node once that one restarts', async () => {
    const nodes = await new ShardedNodes(3, 3).up();
    const [planned, other] = nodes.state(0).planned as [string, string];
    nodes.node(planned).routes[0]?.local?.transferLeadership(other, () => {});
    await nodes.pass(3000);
    expect(nodes.state(0).leader).toBe(other);
    nodes.kill(other);
    await nodes.start(other);
    await nodes.settle();
    expect(nodes.state(0).leader).toBe(planned);
  });
});
