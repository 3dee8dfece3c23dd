/** Locks on a real etcd: the main path, the stored keys, and a failover. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { OK } from '../../../../src/base/resp/reply.js';
import { eventually } from '../../../eventually.js';
import { Etcd } from '../attached-etcd.js';
import { EtcdCluster, type EtcdNode, hasEtcd } from '../etcd-cluster.js';
import { portsFor } from '../ready-gateways.js';
import { Gateway } from './gateway.js';

describe.skipIf(!hasEtcd)('locks on etcd', () => {
  it('pass to the first waiter at another gateway, and fence the former holder', async () => {
    const nodes = [{ endpoint: (await Etcd.start()).url }];
    const [one, other] = await Promise.all([Gateway.start(nodes), Gateway.start(nodes)]);
    const first = await one.acquire('a z 60000');
    const waiting = other.acquire('a y 60000 WAIT 60000');
    await expect.poll(() => one.owners('a')).toEqual(['z', 'y']);
    expect(await one.send('LOCK ACQUIRE a x 60000 WAIT 0')).toBeNull();
    expect(await one.send('LOCK RELEASE a z')).toBe(1);
    const second = await waiting;
    expect(second).toBeGreaterThan(first);
    expect(await one.transaction(`#FENCE a ${first}`, 'INCR n')).toBe('FENCED');
    expect(await other.transaction(`#FENCE a ${second}`, 'INCR n')).toEqual([OK, 1]);
  });

  it('are stored in a fixed layout, each claim with a lease of whole seconds', async () => {
    const etcd = await Etcd.start();
    const host = { wallMs: () => 5, random: () => 0.5 };
    const gateway = await Gateway.start([{ endpoint: etcd.url }], { host });
    await gateway.acquire('a x 60001 VALUE v');
    const lease = String(0x636e_8000_0000_0000n);
    const { kvs = [] } = await etcd.call('kv/range', { key: btoa('p/locks/'), range_end: btoa('p/locks0') });
    expect(kvs.map((one) => [atob(one.key), atob(one.value), one.lease])).toEqual([
      ['p/locks/claims/61/x', '[5000,[["x","v",60001,"18ce53un18f",60001,5]]]', lease],
      ['p/locks/highest', '0000000000005000', undefined],
      ['p/locks/holders/61', '0000000000005000', lease],
    ]);
    expect(await etcd.call('lease/timetolive', { ID: lease })).toMatchObject({ grantedTTL: '61' });
  });

  it('are neither renewed by a leader without a majority, nor lost or kept for ever in a failover', async () => {
    const cluster = EtcdCluster.start(await portsFor(3));
    onTestFinished(() => cluster.stop());
    const { nodes } = cluster;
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
});
