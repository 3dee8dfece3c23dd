/** Locks on three real replicas, in virtual time. */
import { describe, expect, it } from 'vitest';
import { ErrorReply } from '../../../../../src/base/resp/reply.js';
import type { Host } from '../../../../../src/server/replica/contract/host.js';
import { parseLockRequest } from '../../../../../src/server/replica/contract/lock-request.js';
import { createInterpreter } from '../../../../../src/server/scripting/interpreter.js';
import { plain } from '../../../store/machine.js';
import { single, VirtualCluster } from '../../virtual-cluster.js';

const HOUR_MS = 3_600_000;
const TOKEN = expect.any(Number);

class LockCluster extends VirtualCluster {
  /** The returned list gets the reply. */
  begin(id: string, line: string): unknown[] {
    const request = parseLockRequest((line.startsWith('FENCE') ? line : `LOCK ${line}`).split(' '));
    if (request instanceof ErrorReply) throw new Error(request.message);
    const replies: unknown[] = [];
    this.node(id).replica?.engine.locks?.run(request, (reply) => replies.push(plain(reply)));
    return replies;
  }

  async lock(id: string, line: string): Promise<unknown> {
    const replies = this.begin(id, line);
    await this.until(() => replies.length > 0);
    return replies[0];
  }

  async token(id: string, line: string): Promise<number> {
    const token = await this.lock(id, line);
    expect(token).toEqual(TOKEN);
    return token as number;
  }

  /** The holder and the waiters of the lock `a`. */
  async owners(id = 'n2'): Promise<string[]> {
    return JSON.stringify(await this.lock(id, 'INFO a')).match(/(?<="owner"[,:]")\w+/g) ?? [];
  }

  jump(byMs: number): void {
    for (const { clock } of this.nodes) clock.jump(byMs);
  }
}

describe.each(['raft', 'paxos'] as const)('under %s', (engine) => {
  const start = (): Promise<LockCluster> => new LockCluster(engine).restart();

  it('every call is safe to repeat, and only the holder renews', async () => {
    const cluster = await start();
    const token = await cluster.token('n1', 'ACQUIRE a x 1000');
    expect(await cluster.lock('n2', 'ACQUIRE a x 1000')).toBe(token);
    expect(await cluster.lock('n3', 'ACQUIRE a y 1000')).toBeNull();
    expect(await cluster.owners()).toEqual(['x']);
    expect(await cluster.lock('n3', 'RENEW a x')).toBe(token);
    expect(await cluster.lock('n3', 'RENEW a y')).toMatch(/LOCKLOST/);
    expect(await cluster.lock('n3', `FENCE a ${token}`)).toMatch(/OK/);
    expect([await cluster.lock('n1', 'RELEASE a x'), await cluster.lock('n2', 'RELEASE a x')]).toEqual([
      1, 0,
    ]);
    for (const each of [token, 0]) expect(await cluster.lock('n3', `FENCE a ${each}`)).toMatch(/FENCED/);
    expect(await cluster.lock('n1', 'LIST')).toEqual([]);
  });

  it('waiters on all nodes get the lock in order, each as soon as it is free', async () => {
    const cluster = await start();
    let last = await cluster.token('n1', 'ACQUIRE a n0 9000');
    const waits: (readonly [string, unknown[]])[] = [];
    for (const id of ['n3', 'n1', 'n2']) {
      waits.push([id, cluster.begin(id, `ACQUIRE a ${id} 9000 WAIT 3000`)]);
      await cluster.pass(10);
    }
    await cluster.lock('n2', 'ACQUIRE a n3 9000');
    let holder = 'n0';
    for (const [id, replies] of waits) {
      expect(replies).toEqual([]);
      await cluster.lock('n1', `RELEASE a ${holder}`);
      await cluster.pass(30);
      expect(replies[0]).toBeGreaterThan(last);
      [holder, last] = [id, replies[0] as number];
    }
  });

  it('a lease lasts its time and no longer, also if clocks step', async () => {
    const cluster = await start();
    for (const stepMs of [0, HOUR_MS, -2 * HOUR_MS]) {
      await cluster.token('n2', 'ACQUIRE a x 500');
      cluster.jump(stepMs);
      await cluster.pass(480);
      expect(await cluster.owners()).toEqual(['x']);
      await cluster.pass(40);
      expect(await cluster.owners()).toEqual([]);
    }
  });

  it('a waiter whose lease has ended leaves the queue, and the next one gets the lock', async () => {
    const cluster = await start();
    await cluster.token('n1', 'ACQUIRE a x 9000');
    expect(await cluster.lock('n2', 'ACQUIRE a dead 200 WAIT 0')).toBeNull();
    const next = cluster.begin('n3', 'ACQUIRE a next 9000 WAIT 3000');
    await cluster.pass(250);
    expect(await cluster.owners()).toEqual(['x', 'next']);
    await cluster.lock('n1', 'RELEASE a x');
    await cluster.pass(30);
    expect(next).toEqual([TOKEN]);
  });

  it('a lease that is over is not granted, even before a timer has noticed', async () => {
    const cluster = await start();
    await cluster.token('n1', 'ACQUIRE a x 9000');
    await cluster.lock('n1', 'ACQUIRE a dead 200 WAIT 0');
    await cluster.lock('n1', 'ACQUIRE a next 9000 WAIT 0');
    await cluster.pass(10);
    // A quarter of a second passes at once for this node.
    const host = cluster.hosts.get('n1') as Host;
    const { nowMs } = host;
    host.nowMs = () => nowMs() + 250;
    const released = cluster.begin('n1', 'RELEASE a x');
    expect(await cluster.lock('n1', 'RENEW a dead')).toMatch(/LOCKLOST/);
    expect([released, await cluster.owners('n1')]).toEqual([[1], ['next']]);
  });

  it('a delayed repeat neither shortens a lease nor holds the lock for good', async () => {
    const cluster = await start();
    const token = await cluster.token('n1', 'ACQUIRE a x 1000');
    await cluster.lock('n2', 'ACQUIRE a x 100');
    await cluster.pass(900);
    expect(await cluster.lock('n1', 'RELEASE a x')).toBe(1);
    expect(await cluster.token('n2', 'ACQUIRE a x 100')).toBeGreaterThan(token);
    await cluster.pass(150);
    expect(await cluster.owners()).toEqual([]);
  });

  it('tokens grow after a lock was free, all nodes have restarted and their clocks went back', async () => {
    const cluster = await start();
    const token = await cluster.token('n1', 'ACQUIRE a x 1000');
    await cluster.lock('n1', 'RELEASE a x');
    await cluster.ask('n1', 'FLUSHALL');
    cluster.jump(-HOUR_MS);
    await cluster.restart();
    expect(await cluster.lock('n2', 'ACQUIRE a y 1000')).toBe(token + 1);
    expect(await cluster.lock('n3', 'FLOOR')).toBe(token + 1);
    await cluster.lock('n3', `FLOOR ${2 * token}`);
    expect(await cluster.lock('n3', 'FLOOR 5')).toBe(2 * token);
    expect(await cluster.lock('n2', 'ACQUIRE b y 1000')).toBe(2 * token + 1);
  });

  it('a cluster that has forgotten a token gives a higher one later', async () => {
    const [lost, other] = [await start(), await start()];
    const token = await lost.token('n1', 'ACQUIRE a x 1000');
    await other.pass(50);
    expect(await other.token('n1', 'ACQUIRE a x 1000')).toBeGreaterThan(token);
  });

  it('a lease survives a restart of all nodes, but ends if that happens again and again', async () => {
    const cluster = await start();
    await cluster.token('n1', 'ACQUIRE a x 1500');
    await cluster.restart();
    expect(await cluster.owners()).toEqual(['x']);
    for (let restarts = 0; restarts < 6; restarts += 1) await cluster.restart();
    expect(await cluster.owners()).toEqual([]);
  });

  it('a node that is cut off renews nothing', async () => {
    const cluster = await start();
    await cluster.token('n1', 'ACQUIRE a x 9000');
    cluster.isolated.add('n1');
    expect(await cluster.lock('n1', 'RENEW a x')).toMatch(/UNKNOWNOUTCOME|CLUSTERDOWN/);
    expect(await cluster.lock('n1', 'OBSERVE a 0 100')).toMatch(/UNKNOWNOUTCOME|CLUSTERDOWN/);
  });

  it('an observer is answered when the lock is broken, or when its time is up', async () => {
    const cluster = await start();
    const token = await cluster.token('n1', 'ACQUIRE a x 9000');
    expect(JSON.stringify(await cluster.lock('n2', `OBSERVE a ${token} 50`))).toContain(`${token}`);
    const observed = cluster.begin('n3', `OBSERVE a ${token} 5000`);
    await cluster.lock('n1', 'ACQUIRE a y 9000 WAIT 0');
    expect(await cluster.lock('n1', `BREAK a ${token + 1}`)).toBeNull();
    expect(observed).toEqual([]);
    expect(await cluster.lock('n1', `BREAK a ${token}`)).toBe(token);
    await cluster.pass(30);
    expect(JSON.stringify(observed)).toMatch(/holder.{0,12}"y"/);
  });

  it('locks work above the limit on memory', async () => {
    const cluster = new LockCluster(engine);
    cluster.dataBytesMax = 10;
    await cluster.restart();
    await cluster.ask('n1', `SET k ${'v'.repeat(100)}`);
    expect(await cluster.ask('n1', 'SET l v')).toEqual([expect.stringContaining('OOM')]);
    const token = await cluster.token('n1', 'ACQUIRE a x 1000');
    expect([await cluster.lock('n1', 'RENEW a x'), await cluster.lock('n1', 'RELEASE a x')]).toEqual([
      token,
      1,
    ]);
  });
});

describe('under Raft', () => {
  it('a new leader gives a lease its time again', async () => {
    const cluster = await new LockCluster('raft').restart();
    const token = await cluster.token('n1', 'ACQUIRE a x 500');
    await cluster.pass(400);
    cluster.node('n1').kill();
    await cluster.pass(500);
    expect(await cluster.lock('n2', 'RENEW a x')).toBe(token);
  });

  it('a lease ends although the leader changes again and again', async () => {
    const cluster = await new LockCluster('raft').restart();
    await cluster.token('n1', 'ACQUIRE a x 1000');
    for (let changes = 1; changes <= 12; changes += 1) {
      await cluster.lead(`n${1 + (changes % 3)}`);
      await cluster.pass(150);
    }
    expect(await cluster.owners()).toEqual([]);
  });

  it('a fence also holds for a transaction with a script', async () => {
    const cluster = new LockCluster('raft');
    cluster.interpreter = Object.assign(createInterpreter(), {
      withinTime: <T>(work: () => T) => work(),
    });
    await cluster.restart();
    const token = await cluster.token('n1', 'ACQUIRE a x 9000');
    const write = async (): Promise<unknown> => {
      const commands = [`#FENCE a ${token}`, "EVAL return(redis.call('INCR','k')) 0"].map(single);
      return plain(
        await cluster.call('n1', (node, done) =>
          node.write({ kind: 'transaction', watched: [], commands }, done),
        ),
      );
    };
    expect(await write()).toEqual([expect.anything(), 1]);
    // The release is not applied yet when the script runs.
    cluster.begin('n1', 'RELEASE a x');
    expect(await write()).toMatch(/FENCED/);
    expect(await cluster.ask('n2', 'GET k')).toEqual(['1']);
  });
});
