/** A call that reaches etcd only after its gateway has given it up does not undo later writes. */
import { describe, expect, it } from 'vitest';
import { simulate, type World } from './sim/world.js';

const WRITE = /write-barrier/;
const CALLS = [
  { texts: ['SET a late'], values: ['late', 'old'] },
  { texts: ['SET a late', 'SET b late'], values: ['late', 'late'] },
  { texts: ['APPEND a er', 'APPEND b er'], values: ['older', 'older'] },
  { texts: ['FLUSHALL'], values: [null, null] },
];

async function openGateway(world: World) {
  const gateway = world.gateway();
  await gateway.ask('MSET a old b old');
  return gateway;
}

describe('the write barrier', () => {
  it.each(CALLS)('$texts does nothing after a later write', ({ texts }) =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const [first] = texts.map((text) => gateway.ask(text));
      const late = await gateway.hold(WRITE);
      expect(await first).toContain('UNKNOWNOUTCOME');
      await gateway.ask('SET a new');
      await late.send();
      expect(await gateway.ask('MGET a b')).toEqual(['new', 'old']);
    }),
  );

  it('stays due if etcd is too busy for it', () =>
    simulate(async (world) => {
      const gateway = await openGateway(world);
      const [late] = await Promise.all([gateway.hold(WRITE), gateway.ask('SET a late')]);
      const second = gateway.ask('SET a refused');
      (await gateway.hold(WRITE)).fail('etcdserver: too many requests');
      expect(await second).toMatch(/^TRYAGAIN/);
      await gateway.ask('SET a new');
      await late.send();
      expect(await gateway.ask('GET a')).toBe('new');
    }));

  it.each(CALLS)('$texts is still done if another gateway writes the barrier', ({ texts, values }) =>
    simulate(async (world) => {
      const [other, one] = [await openGateway(world), await openGateway(world)];
      const replies = Promise.all(texts.map((text) => one.ask(text)));
      const slow = await one.hold(WRITE);
      void other.ask('SET c 1');
      (await other.hold(WRITE)).fail();
      await other.ask('SET c 2');
      await slow.send();
      await replies;
      expect(await other.ask('MGET a b')).toEqual(values);
    }),
  );
});
