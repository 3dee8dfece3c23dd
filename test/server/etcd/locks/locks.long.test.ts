/** Locks on a real etcd, while leases run out and members fail. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createInterpreter } from '../../../../src/server/scripting/interpreter.js';
import { eventually } from '../../../eventually.js';
import { EtcdCluster, type EtcdNode, hasEtcd } from '../etcd-cluster.js';
import { portsFor } from '../ready-gateways.js';
import { Gateway } from './gateway.js';

async function startEtcd(size: number): Promise<EtcdCluster> {
  const cluster = EtcdCluster.start(await portsFor(size));
  onTestFinished(() => cluster.stop());
  return cluster;
}

describe.skipIf(!hasEtcd)('locks on etcd', () => {
  it('pass over a holder and a waiter that have failed, no sooner than asked and without polling', async () => {
    const { nodes } = await startEtcd(1);
    const failing = await Gateway.start(nodes);
    const ahead = await Gateway.start(nodes, { host: { wallMs: () => Date.now() + 3_600_000 } });
    const sentMs = performance.now();
    const token = await failing.acquire('a holder 4500');
    await failing.send('LOCK ACQUIRE a waiter 100 WAIT 0');
    failing.engine.close();
    const before = ahead.callCount;
    expect(await ahead.acquire('a next 60000 WAIT 60000')).toBeGreaterThan(token);
    expect(performance.now() - sentMs).toBeGreaterThan(4500);
    expect(ahead.callCount - before).toBeLessThan(15);
    expect(await ahead.owners('a')).toEqual(['next']);
  });

  it('are neither renewed by a leader without a majority, nor lost or kept for ever in a failover', async () => {
    const { nodes } = await startEtcd(3);
    const gateway = await Gateway.start(nodes);
    const leader = await eventually(() => {
      const found = nodes.find(({ id }) => id === gateway.engine.status().leader);
      expect(found).toBeDefined();
      return found as EtcdNode;
    });
    const followers = nodes.filter((node) => node !== leader);
    const cutOff = await Gateway.start([leader], { requestTimeoutMs: 1000 });
    const token = await gateway.acquire('kept x 60000');
    await gateway.acquire('abandoned x 3000');
    for (const { member } of followers) await member.pause();
    expect(await cutOff.send('LOCK RENEW kept x')).toMatch(/^(CLUSTERDOWN|UNKNOWNOUTCOME)$/);
    await leader.member.kill();
    for (const { member } of followers) member.resume();
    await eventually(async () => expect(await gateway.send('LOCK RENEW kept x')).toBe(token));
    await eventually(() => gateway.acquire('abandoned y 60000 WAIT 20000'));
  });

  it('get rising tokens after etcd has returned to older data', async () => {
    const { folder, nodes } = await startEtcd(1);
    const [{ member }] = nodes as [EtcdNode];
    const [data, copy] = [join(folder, 'n1', 'etcd'), join(folder, 'copy')];
    const stopped = await Gateway.start(nodes, { host: { wallMs: () => 1 } });
    await member.kill();
    cpSync(data, copy, { recursive: true });
    member.start();
    const token = await (await Gateway.start(nodes)).acquire('a x 60000');
    const other = await (await Gateway.start(nodes, { prefix: 'q/' })).acquire('a x 60000');
    await eventually(async () => expect(await stopped.owners('a')).toEqual(['x']));
    await member.kill();
    rmSync(data, { recursive: true });
    cpSync(copy, data, { recursive: true });
    member.start();
    // One has its clock, and the other remembers the highest token.
    const fresh = await Gateway.start(nodes, { prefix: 'q/' });
    expect(await fresh.send('LOCK FLOOR')).toBe(0);
    expect(await eventually(() => stopped.acquire('a y 60000'))).toBe(token + 1);
    expect(await fresh.acquire('a y 60000')).toBeGreaterThan(other);
  });

  it('fence a script, although its unknown keys are assumed to be missing', async () => {
    const { nodes } = await startEtcd(1);
    const host = { interpreter: createInterpreter(), clusterVersion: () => 3 };
    const gateway = await Gateway.start(nodes, { host });
    const script = "EVAL return(redis.call('incr','n')) 0";
    expect(await gateway.transaction('#FENCE a 1', script)).toBe('FENCED');
    const token = await gateway.acquire('a x 60000');
    expect(await gateway.transaction(`#FENCE a ${token}`, script)).toEqual([expect.anything(), 1]);
  });
});
