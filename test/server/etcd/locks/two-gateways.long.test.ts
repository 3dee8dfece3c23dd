/** Locks through two gateways to a real etcd. No lease runs out here: see the long tests for that. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LOCK_WAITERS_MAX } from '../../../../src/base/resp/lock-limits.js';
import { OK } from '../../../../src/base/resp/reply.js';
import { eventually } from '../../../eventually.js';
import { EtcdCluster, type EtcdNode, hasEtcd } from '../etcd-cluster.js';
import { portsFor } from '../ready-gateways.js';
import { Gateway, post } from './gateway.js';

const HOUR_MS = 3_600_000;

describe.skipIf(!hasEtcd)('locks on etcd', () => {
  let cluster: EtcdCluster;
  let node: EtcdNode;
  let prefix = '';
  let prefixes = 0;
  beforeAll(async () => {
    const options = ['--heartbeat-interval', '20', '--election-timeout', '100'];
    cluster = EtcdCluster.start(await portsFor(1), { options });
    [node] = cluster.nodes as [EtcdNode];
  });
  afterAll(() => cluster.stop());

  /** With a prefix of their own. The clock of the second is an hour behind. */
  function gateways(): Promise<[Gateway, Gateway]> {
    prefix = `p${prefixes++}/`;
    const host = { wallMs: () => Date.now() - HOUR_MS };
    return Promise.all([Gateway.start([node], { prefix }), Gateway.start([node], { prefix, host })]);
  }

  async function keysIn(folder: string): Promise<{ key: string; value: string; lease: string }[]> {
    const range = { key: btoa(`${prefix}${folder}/`), range_end: btoa(`${prefix}${folder}0`) };
    const { kvs = [] } = await post<{ kvs?: Record<string, string>[] }>(node, 'kv/range', range);
    return kvs.map(({ key = '', lease = '', value = '' }) => ({
      key: atob(key).slice(prefix.length),
      value: atob(value),
      lease,
    }));
  }

  async function endLease(owner: string): Promise<void> {
    const claim = (await keysIn('locks/claims')).find(({ key }) => key.endsWith(`/${owner}`));
    await post(node, 'lease/revoke', { ID: claim?.lease });
  }

  it('grants a lock in order of arrival, with rising tokens, whatever the clocks say', async () => {
    const [one, other] = await gateways();
    const tokens = [await one.acquire('a z 60000')];
    expect(await other.send('LOCK ACQUIRE a tries 60000')).toBeNull();
    const waits: Promise<number>[] = [];
    for (const [at, owner] of ['y', 'x', 'w'].entries()) {
      waits.push((at === 1 ? one : other).acquire(`a ${owner} 60000 WAIT 60000`));
      await eventually(async () => expect(await one.owners('a')).toHaveLength(at + 2));
    }
    expect(await one.send('LOCK ACQUIRE a y 60000')).toBeNull();
    for (const [at, owner] of ['z', 'y', 'x'].entries()) {
      expect(await other.send(`LOCK RELEASE a ${owner}`)).toBe(1);
      tokens.push(await (waits[at] as Promise<number>));
      expect(await one.send(`LOCK RENEW a ${owner}`)).toBe('LOCKLOST');
    }
    expect(tokens).toEqual([...new Set(tokens)].sort());
    expect(await one.send(`LOCK BREAK a ${tokens[0]}`)).toBeNull();
    expect(await one.send('LOCK BREAK a')).toBe(tokens[3]);
    expect(await one.send('LOCK RELEASE a w')).toBe(0);
    expect((await keysIn('locks')).map(({ key }) => key)).toEqual(['locks/highest']);
  });

  it('shows, lists and observes locks, which FLUSHALL leaves alone', async () => {
    const [one, other] = await gateways();
    const observed = other.send('LOCK OBSERVE a/b 0 60000');
    const token = await one.acquire('a/b x 60000 VALUE first');
    const holder = { owner: 'x', token, value: 'first', ttl: 60_000, remaining: expect.any(Number) };
    expect(await observed).toEqual({ name: 'a/b', holder, waiters: [] });
    expect(await other.acquire('a/b x 100 VALUE second')).toBe(token);
    await one.acquire('a y 60000');
    expect(await one.send('LOCK ACQUIRE a/b w 60000 WAIT 0')).toBeNull();
    expect(await one.write('FLUSHALL')).toBe(OK);
    expect(await one.send('LOCK LIST')).toMatchObject([
      { name: 'a', holder: { owner: 'y' }, waiters: [] },
      { name: 'a/b', holder, waiters: [{ owner: 'w' }] },
    ]);
  });

  it('stores its keys in a fixed layout, each claim with a lease of whole seconds', async () => {
    prefix = 'layout/';
    const gateway = await Gateway.start([node], { prefix, host: { wallMs: () => 5, random: () => 0.5 } });
    await gateway.acquire('a x 60001 VALUE v');
    const lease = String(0x636e_8000_0000_0000n);
    expect(await keysIn('locks')).toEqual([
      { key: 'locks/claims/61/x', value: '[5000,[["x","v",60001,"18ce53un18f",60001,5]]]', lease },
      { key: 'locks/highest', value: '0000000000005000', lease: '' },
      { key: 'locks/holders/61', value: '0000000000005000', lease },
    ]);
    expect(await post(node, 'lease/timetolive', { ID: lease })).toMatchObject({ grantedTTL: '61' });
  });

  it('lets each call be repeated at another gateway after its answer was lost', async () => {
    const [one, other] = await gateways();
    const unknown = async (line: string): Promise<void> => {
      one.loseNextAnswer();
      expect(await one.send(line)).toBe('UNKNOWNOUTCOME');
    };
    await unknown('LOCK ACQUIRE a x 60000');
    const token = await other.acquire('a x 60000');
    await unknown('LOCK ACQUIRE a y 60000 WAIT 0');
    for (const owner of ['z', 'y']) await other.send(`LOCK ACQUIRE a ${owner} 60000 WAIT 0`);
    await unknown('LOCK RENEW a x');
    expect(await other.send('LOCK RENEW a x')).toBe(token);
    await unknown('LOCK RELEASE a x');
    expect(await other.send('LOCK RELEASE a x')).toBe(0);
    expect(await other.owners('a')).toEqual(['y', 'z']);
  });

  it('does not let a delayed renewal bring back a lock, or replace a later lease by its own', async () => {
    const [one, other] = await gateways();
    await one.acquire('a x 60000');
    let held = one.holdNextWrite();
    let renewal = one.send('LOCK RENEW a x');
    let send = await held;
    const token = await other.acquire('a x 90000');
    send();
    expect(await renewal).toBe(token);
    const [claim] = await keysIn('locks/claims');
    expect(await post(node, 'lease/timetolive', { ID: claim?.lease })).toMatchObject({ grantedTTL: '90' });
    held = one.holdNextWrite();
    renewal = one.send('LOCK RENEW a x');
    send = await held;
    await endLease('x');
    send();
    expect(await renewal).toBe('LOCKLOST');
  });

  it('skips a waiter whose lease ends just before the hand-over', async () => {
    const [one, other] = await gateways();
    await one.acquire('a x 60000');
    for (const owner of ['y', 'z']) await other.send(`LOCK ACQUIRE a ${owner} 60000 WAIT 0`);
    const held = one.holdNextWrite();
    const released = one.send('LOCK RELEASE a x');
    const send = await held;
    await endLease('y');
    send();
    expect(await released).toBe(1);
    expect(await other.owners('a')).toEqual(['z']);
  });

  it('gives a delayed call a token above that of a holder who came and went meanwhile', async () => {
    const [one, behind] = await gateways();
    const held = behind.holdNextWrite();
    const late = behind.acquire('a x 60000');
    const send = await held;
    const token = await one.acquire('a y 60000');
    await one.send('LOCK RELEASE a y');
    send();
    expect(await late).toBeGreaterThan(token);
  });

  it('keeps tokens above the floor, also one that is being granted', async () => {
    const [one, other] = await gateways();
    const first = await one.acquire('a x 60000');
    expect(await other.send('LOCK FLOOR 7')).toBe(first);
    await one.send('LOCK ACQUIRE a y 60000 WAIT 0');
    const held = one.holdNextWrite();
    const released = one.send('LOCK RELEASE a x');
    const send = await held;
    for (const floor of [8e15, 9]) expect(await other.send(`LOCK FLOOR ${floor}`)).toBe(8e15);
    send();
    await released;
    expect(await other.send('LOCK RENEW a y')).toBe(8e15 + 1);
  });

  it('checks a fence in the transaction that writes', async () => {
    const [one, other] = await gateways();
    const token = await one.acquire('a x 60000');
    const fence = `#FENCE a ${token}`;
    expect(await other.send(`FENCE a ${token}`)).toBe(OK);
    expect(await other.transaction(fence, 'INCR n')).toEqual([OK, 1]);
    await one.send('LOCK RENEW a x');
    expect(await other.transaction(fence, 'INCR n')).toEqual([OK, 2]);
    expect(await other.transaction(fence, '#FENCE free 0', 'INCR n')).toBe('FENCED');
    const held = other.holdNextWrite();
    const late = other.transaction(fence, 'INCR n');
    const send = await held;
    await one.send('LOCK BREAK a');
    send();
    expect(await late).toBe('FENCED');
    expect(await other.send(`FENCE a ${token}`)).toBe('FENCED');
    const next = await one.acquire('a y 60000');
    expect(await other.transaction(fence, 'INCR n')).toBe('FENCED');
    expect(await other.transaction(`#FENCE a ${next}`, 'INCR n')).toEqual([OK, 3]);
  });

  it('keeps the limit of waiters when two ask for the last place', async () => {
    const [one, other] = await gateways();
    await one.acquire('a x 60000');
    const put = (at: number): object => ({
      requestPut: {
        key: btoa(`${prefix}locks/claims/61/w${at}`),
        value: btoa(`[0,[["w${at}","",1000,"",1000,0]]]`),
      },
    });
    const puts = Array.from({ length: LOCK_WAITERS_MAX - 1 }, (_, at) => put(at));
    while (puts.length > 0) await post(node, 'kv/txn', { success: puts.splice(0, 100) });
    const held = one.holdNextWrite();
    const late = one.send('LOCK ACQUIRE a y 60000 WAIT 0');
    const send = await held;
    expect(await other.send('LOCK ACQUIRE a z 60000 WAIT 0')).toBeNull();
    send();
    expect(await late).toBe('ERR');
    expect(await other.send('LOCK ACQUIRE a z 60000 WAIT 0')).toBeNull();
  });

  it('answers with an error if another program has written one of its keys', async () => {
    const [one] = await gateways();
    await post(node, 'kv/put', { key: btoa(`${prefix}locks/claims/61/x`), value: btoa('[1]') });
    expect(await one.send('LOCK ACQUIRE a y 60000 WAIT 1000')).toBe('MISCONF');
    expect(await one.send('LOCK LIST')).toBe('MISCONF');
  });
});
