/** A write whose call to etcd is lost or late takes effect once, and gets its real reply. */
import { describe, expect, it } from 'vitest';
import { nodeLimits } from '../../../src/cluster/local/registry/node-limits.js';
import { single } from '../replica/virtual-cluster.js';
import { plain } from '../store/machine.js';
import { SMALL_PARTS } from './parts/small-parts.js';
import type { Call } from './sim/model-connection.js';
import { BARRIER, REQUEST_MS_MAX } from './sim/simulated-gateway.js';
import { simulate, type World } from './sim/world.js';

const WRITE = /"put":{"key":"p\/~receipts\/\w+\/\d/;
const HISTORY = /"revision":[1-9]/;
const CALLS = [
  { texts: ['INCR a'], replies: [2], values: ['2', '1'] },
  { texts: ['INCR a', 'APPEND b 0', 'INCR a'], replies: [2, 2, 3], values: ['3', '10'] },
  { texts: ['GETDEL a', 'SET b 5'], replies: ['1', 'OK'], values: [null, '5'] },
  { texts: ['FLUSHALL'], replies: ['OK'], values: [null, null] },
];
const LOSSES: Record<string, (call: Call, world: World) => unknown> = {
  'the call is lost': (call) => call.fail(),
  'the answer is lost': (call) => call.loseAnswer(),
  'a proxy repeats the call': (call) => call.copy().then(() => call.send()),
  'a proxy refuses the call after passing it on': (call) => call.copy().then(() => call.refuse()),
  'only the second copy finds no leader': (call) =>
    call.copy().then(() => call.fail('etcdserver: no leader')),
  'only the second copy finds etcd busy': (call) =>
    call.copy().then(() => call.fail('etcdserver: too many requests')),
  'a new leader drops the call': (_, { etcd }) => (etcd.term += 1),
  'its member hangs': (call) => [call.member.pause(), call.send()],
  'its member hangs after carrying it out': (call) => call.send(60_000).then(() => call.member.pause()),
  'its member is killed': (call) => call.send().then(() => call.member.stop()),
};

async function openGateway(world: World) {
  const gateway = world.gateway();
  await gateway.ask('MSET a 1 b 1');
  await world.sleep(1100);
  return gateway;
}

describe.each(Object.keys(LOSSES))('if %s', (loss) => {
  it.each(CALLS)('$texts is done once, within a second', ({ replies, texts, values }) =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const answers = Promise.all(texts.map((text) => gateway.ask(text)));
      const [call, sentMs] = [await gateway.hold(WRITE), world.nowMs];
      LOSSES[loss]!(call, world);
      expect(await answers).toEqual(replies);
      expect(world.nowMs - sentMs).toBeLessThan(1000);
      expect(await gateway.ask('MGET a b')).toEqual(values);
    }),
  );

  it.each([
    ['LOCK RELEASE held me', 1],
    ['LOCK ACQUIRE free me 9000', expect.any(Number)],
  ])('%s gets its real reply', (text, reply) =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      await gateway.ask('LOCK ACQUIRE held me 9000');
      const answer = gateway.ask(text);
      LOSSES[loss]!(await gateway.hold(WRITE), world);
      expect(await answer).toEqual(reply);
    }),
  );
});

describe('a call whose answer is lost', () => {
  it.each(['INCR b', 'GETDEL b'])('runs only %s again, which had lost its race', (text) =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const answers = Promise.all([gateway.ask('INCR a'), gateway.ask(text)]);
      const call = await gateway.hold(WRITE);
      world.etcd.put('p/0/b', '7');
      await call.loseAnswer();
      world.etcd.put('p/0/a', '50');
      expect(await answers).toEqual([2, text === 'INCR b' ? 8 : '7']);
      expect(await gateway.ask('GET a')).toBe('50');
    }),
  );

  it.each([
    ['the barrier', BARRIER],
    ['the history', HISTORY],
  ])('is done once in an etcd that is restored just before %s is asked for', (_, step) =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const restore = world.etcd.snapshot();
      const answers = Promise.all([gateway.ask('INCR a'), gateway.ask('INCR b')]);
      void (await gateway.hold(WRITE)).loseAnswer();
      const next = await gateway.hold(step);
      restore();
      for (const value of 'abc') world.etcd.put('other', value);
      await next.send();
      expect(await answers).toEqual([2, 2]);
      expect(await gateway.ask('MGET a b')).toEqual(['2', '2']);
    }),
  );

  it.each([0, 10])(
    'is done once after a restore to a time before its barrier, and %i other writes',
    (count) =>
      simulate(async (world) => {
        const restore = world.etcd.snapshot();
        const gateway = await openGateway(world);
        const answer = gateway.ask('INCR a');
        await (await gateway.hold(WRITE)).loseAnswer();
        restore();
        for (let left = count; left > 0; left -= 1) world.etcd.put('other', '');
        expect(await answer).toBe(1);
      }),
  );

  it('stays unknown if its receipt has gone with the lease', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const answer = gateway.ask('INCR a');
      await (await gateway.hold(WRITE)).loseAnswer();
      world.etcd.delete('p/~receipts/', 'p/~receipts0');
      expect(await answer).toMatch(/^UNKNOWNOUTCOME/);
      expect(await gateway.ask('INCR a')).toBe(3);
    }));

  it('keeps its receipt although another call has come meanwhile', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const first = gateway.ask('INCR a');
      const call = await gateway.hold(WRITE);
      await call.send(60_000);
      expect(await gateway.ask('INCR b')).toBe(2);
      call.fail();
      expect([await first, await gateway.ask('GET a')]).toEqual([2, '2']);
    }));

  it('holds back other writes only for their usual time, although it is a flush', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const [flushed, startedMs] = [gateway.ask('FLUSHALL'), world.nowMs];
      await gateway.hold(WRITE);
      for (const member of world.members) member.stop();
      expect(await gateway.ask('SET a 2')).toMatch(/^CLUSTERDOWN/);
      expect(await flushed).toMatch(/^UNKNOWNOUTCOME/);
      expect(world.nowMs - startedMs).toBeLessThan(2 * REQUEST_MS_MAX);
    }));

  it('gets its reply if etcd has stored it, but reports that it has reached the quota', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const answer = gateway.ask('INCR a');
      const call = await gateway.hold(WRITE);
      await call.send(60_000);
      world.etcd.isFull = true;
      call.fail('etcdserver: mvcc: database space exceeded');
      expect(await answer).toBe(2);
    }));

  it('stays unknown if only a compacted revision could tell which of its writes were done', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const [answer] = [gateway.ask('INCR a'), gateway.ask('INCR b')];
      await (await gateway.hold(WRITE)).loseAnswer();
      world.etcd.compact();
      expect(await answer).toMatch(/^UNKNOWNOUTCOME.*compacted/);
      expect(await gateway.ask('MGET a b')).toEqual(['2', '2']);
    }));
});

describe('a call that is late', () => {
  it('is sent again in time without any sign of a failure, and then does nothing', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const [late, reply] = await Promise.all([gateway.hold(WRITE), gateway.ask('SET a late')]);
      expect(reply).toBe('OK');
      await gateway.ask('SET a new');
      await late.send();
      expect(await gateway.ask('GET a')).toBe('new');
    }));

  it.each([
    ['etcdserver: no leader', /^CLUSTERDOWN|^TRYAGAIN/],
    ['etcdserver: too many requests', /^TRYAGAIN etcd has too many/],
  ])('stays unknown, and holds back later writes, while the barrier gets %j', (text, refusal) =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const allow = gateway.refuseBarriers(text);
      const [late, reply] = await Promise.all([gateway.hold(WRITE), gateway.ask('SET c late')]);
      expect(reply).toMatch(/^UNKNOWNOUTCOME/);
      expect(await gateway.ask('DEL c')).toMatch(refusal);
      allow();
      await world.sleep(100);
      expect(await gateway.ask('DEL c')).toBe(0);
      await late.send();
      expect(await gateway.ask('GET c')).toBe(null);
    }),
  );

  it('is not overtaken by the barrier if it is large', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      gateway.intercept = (call) => world.sleep(call.text.length / 20).then(() => call.send());
      expect(await gateway.ask(['SET', 'a', 'x'.repeat(60_000)])).toBe('OK');
    }));

  it('is not given up if all proposals are as slow, and the first one gets time for its barrier', () =>
    simulate(async (world) => {
      const gateway = world.gateway();
      await gateway.ask('GET a');
      await world.sleep(1100);
      gateway.intercept = (call) =>
        world
          .sleep(/^lease(Grant|Revoke)/.test(call.method) || /receipts/.test(call.text) ? 3000 : 0)
          .then(() => call.send());
      for (const count of [1, 2, 3]) expect(await gateway.ask('INCR a')).toBe(count);
    }));

  it('is repeated if it was to grant a lease', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const [, reply] = await Promise.all([gateway.hold(/ttlSeconds/), gateway.ask('SET a 1 EX 100')]);
      expect(reply).toBe('OK');
    }));

  it('is not given up early if it has no receipt', () =>
    simulate(async (world) => {
      const gateway = world.gateway();
      gateway.intercept = (call) =>
        /receipts/.test(call.text) ? call.fail('etcdserver: permission denied') : call.send();
      await gateway.ask('SET a 1');
      await world.sleep(1100);
      void world.sleep(900).then(world.members[0]!.pause());
      expect(await gateway.ask('INCR a')).toBe(2);
    }));

  it('is not stopped by the barrier of another gateway', () =>
    simulate(async (world) => {
      const [other, one] = [await openGateway(world), await openGateway(world)];
      const answer = one.ask('SET a slow');
      const slow = await one.hold(WRITE);
      await Promise.all([other.ask('SET c 1'), other.hold(WRITE).then((call) => call.fail())]);
      await slow.send();
      expect(world.etcd.store.keys.get('p/0/a')?.value).toBe('slow');
      expect(await answer).toBe('OK');
    }));
});

describe('receipts', () => {
  it.each([23, 24])('do not keep a write of %i keys from an etcd that allows 24', (count) =>
    simulate(async (world) => {
      world.etcd.operationsMax = 24;
      const pairs = Array.from({ length: count }, (_, key) => `k${key} v`);
      expect(await world.gateway().ask(`MSET ${pairs.join(' ')}`)).toBe('OK');
    }),
  );

  it.each([
    [/receipts/, 'new'],
    [/receipts|write-barrier/, 'late'],
  ])(
    'are left out for a user who is denied %s, whose late write stays unknown and leaves %j',
    (denied, value) =>
      simulate(async (world) => {
        const gateway = world.gateway();
        gateway.intercept = (call) =>
          denied.test(call.text) ? call.fail('etcdserver: permission denied') : call.send();
        expect(await gateway.ask('SET a 1')).toBe('OK');
        const [late, reply] = await Promise.all([gateway.hold(/late/), gateway.ask('SET a late')]);
        expect(reply).toMatch(/^UNKNOWNOUTCOME/);
        expect(await gateway.ask('SET a new')).toBe('OK');
        await late.send();
        expect(await gateway.ask('GET a')).toBe(value);
      }),
  );

  it('are written again after etcd was restored without them', () =>
    simulate(async (world) => {
      const restore = world.snapshot();
      const gateway = await openGateway(world);
      await restore();
      expect(await gateway.ask('SET a 5')).toBe('OK');
    }));

  it('are not written for a command that changes nothing', () =>
    simulate(async (world) => {
      expect(await world.gateway().ask('DEL a')).toBe(0);
      expect(world.etcd.names(/receipts/)).toEqual([]);
    }));

  it('begin when a user is granted them', () =>
    simulate(async (world) => {
      const gateway = world.gateway();
      gateway.intercept = (call) =>
        /receipts|write-barrier/.test(call.text) ? call.fail('etcdserver: permission denied') : call.send();
      await gateway.ask('SET a 1');
      gateway.intercept = (call) => call.send();
      await world.sleep(301_000).then(gateway.pause());
      await gateway.ask('SET a 2');
      expect(world.etcd.names(/receipts/)).toHaveLength(2);
    }));

  it('last as long as their gateway, and go when it stops or after it was killed', () =>
    simulate(async (world) => {
      const [killed, stopped] = [await openGateway(world), await openGateway(world)];
      killed.kill();
      for (const _ of [1, 2]) {
        await world.sleep(301_000).then(stopped.pause());
        await world.sleep(200);
      }
      expect(world.etcd.names(/receipts/)).toHaveLength(2);
      await stopped.replica.close();
      expect(world.etcd.names(/receipts/)).toEqual([]);
    }));
});

describe('an election', () => {
  it('leaves no warning about a member that was the last to learn of its end', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const endMs = world.nowMs + 1500;
      gateway.intercept = (call) =>
        call.method === 'range' && world.nowMs < endMs + (call.member.id === 1n ? 100 : 0)
          ? call.fail('etcdserver: no leader')
          : call.send();
      expect(await gateway.ask('GET a')).toBe('1');
      await world.sleep(1500);
      expect(gateway.engine.status().warnings).toEqual([]);
    }));

  it.each([
    [4500, 1, /^1,2$/],
    [4500, 2, /^(CLUSTERDOWN|UNKNOWNOUTCOME).*,(CLUSTERDOWN|UNKNOWNOUTCOME)/],
    [9000, 1, /^(CLUSTERDOWN|UNKNOWNOUTCOME).*,(CLUSTERDOWN|UNKNOWNOUTCOME)/],
  ])('of %i ms while %i members hang gives requests of 3 s the replies %s', (durationMs, hanging, replies) =>
    simulate(async (world) => {
      const gateway = world.gateway({ hasExcuses: true, requestTimeoutMs: 3000 });
      await gateway.ask('MSET a 1 b 1');
      await world.sleep(1100);
      const endMs = world.nowMs + durationMs;
      for (const member of world.members.slice(-hanging)) member.pause();
      gateway.intercept = (call) =>
        world.nowMs < endMs && !/status|memberList/.test(call.method)
          ? call.fail('etcdserver: no leader')
          : call.send();
      expect(String(await Promise.all([gateway.ask('GET a'), gateway.ask('INCR b')]))).toMatch(replies);
    }),
  );

  it('of two slow rounds fails no request if the gateway knows the election timeout', () =>
    simulate(async (world) => {
      const { requestTimeoutMs } = nodeLimits(2000);
      const gateway = world.gateway({ hasExcuses: true, requestTimeoutMs, electionTimeoutMs: 2000 });
      await gateway.ask('MSET a 1 b 1');
      await world.sleep(1100);
      const endMs = world.nowMs + 8500;
      world.members[2]!.stop();
      gateway.intercept = (call) =>
        world.nowMs < endMs && !/status|memberList/.test(call.method)
          ? call.fail('etcdserver: request timed out')
          : call.send();
      expect(await Promise.all([gateway.ask('GET a'), gateway.ask('INCR b')])).toEqual(['1', 2]);
    }));
});

describe('a member that', () => {
  it.each(['KEYS a', 'SET c 1 EX 100', 'GET a'])('hangs does not fail %s', (text) =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const startedMs = world.nowMs;
      world.members[0]!.pause();
      expect(String(await gateway.ask(text))).toMatch(/^(a|OK|1)$/);
      expect(world.nowMs - startedMs).toBeLessThan(REQUEST_MS_MAX / 5);
    }),
  );

  it('hangs does not fail a write that needs a draft', () =>
    simulate(async (world) => {
      const gateway = world.gateway({ parts: SMALL_PARTS });
      await gateway.ask('SET a 1');
      await world.sleep(1100);
      const reply = gateway.ask(['RPUSH', 'list', 'x'.repeat(2000)]);
      (await gateway.hold(/parts\/drafts/)).member.pause();
      const startedMs = world.nowMs;
      expect(await reply).toBe(1);
      expect(world.nowMs - startedMs).toBeLessThan(1000);
    }));

  it.each([
    [200, 'e2'],
    [20, 'e1'],
  ])(
    'answers %i ms later than the others leaves the writes to %s, until it is quick again',
    (delayMs, chosen) =>
      simulate(async (world) => {
        const gateway = await openGateway(world);
        const usual = gateway.intercept;
        const memberAfterWrites = async () => {
          for (const endMs = world.nowMs + 4000; world.nowMs < endMs; await world.sleep(20))
            await gateway.ask('INCR a');
          return gateway.calls.findLast(({ text }) => WRITE.test(text))?.member.url;
        };
        gateway.intercept = (call) => call.send(call.member === world.members[0] ? delayMs : 0);
        expect(await memberAfterWrites()).toContain(chosen);
        gateway.intercept = usual;
        expect(await memberAfterWrites()).toContain('e1');
      }),
  );
});

it('a lost write is not sent again once the endpoint has given up its connection', () =>
  simulate(async (world) => {
    const gateway = await openGateway(world);
    const old = { ...single('SET a old'), requester: { generation: 1, hasLeft: false } };
    const reply = new Promise((answer) => gateway.engine.write(old, (given) => answer(plain(given))));
    const call = await gateway.hold(WRITE);
    gateway.generation = 2;
    await world.gateway().ask('SET a new');
    call.fail();
    expect([await reply, await gateway.ask('GET a')]).toEqual([
      expect.stringContaining('no longer wants the write'),
      'new',
    ]);
  }));
