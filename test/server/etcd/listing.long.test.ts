/** SCAN, KEYS and backups on virtual time, while keys change and etcd compacts its history. */
import { describe, expect, test } from 'vitest';
import type { Received } from '../../../src/contracts/etcd/codec.js';
import { METHODS, type RangeAnswer } from '../../../src/contracts/etcd/messages.js';
import type { KeyCopy } from '../../../src/server/replica/contract/engine.js';
import { fill, scan } from './attached-etcd.js';
import { simulate, type World } from './sim/world.js';

const { range } = METHODS;

/** Lets `change` see and replace the keys of each page that etcd reads from database 0. */
function changePages(
  { etcd }: World,
  change: (
    keyValues: RangeAnswer['keyValues'],
    request: Received['RangeRequest'],
  ) => RangeAnswer['keyValues'],
): void {
  const call = etcd.call.bind(etcd);
  etcd.call = (path, request, memberId) => {
    const answer = call(path, request, memberId);
    if (path !== range.path || !request.includes('p/0/')) return answer;
    const page = range.answer.decode(answer);
    const keyValues = change(page.keyValues, range.request.decode(request));
    return range.answer.encode({ ...page, header: page.header ?? {}, keyValues });
  };
}

describe('listing keys', () => {
  test('a scan that changes gateways misses no key, whatever happens between its pages', () =>
    simulate(async (world) => {
      const { etcd } = world;
      const [first, second] = [world.gateway(), world.gateway()];
      await second.ask('SCAN 0');
      const keys = await fill(first, 100);
      expect(await scan([first, second])).toEqual(keys);
      expect(await scan([first], () => etcd.compact())).toEqual(keys);
      expect([...new Set(await scan([first, second], () => etcd.compact()))]).toEqual(keys);
      expect(await scan([first, second], (page) => first.ask(`DEL ${page.join(' ')}`))).toEqual(keys);
    }));

  test('a page costs a page, and a compaction is not a lost majority', () =>
    simulate(async (world) => {
      const gateway = world.gateway();
      const keys = await fill(gateway, 10_100);
      const pages: number[] = [];
      let compactions = 0;
      changePages(world, (keyValues) => {
        pages.push(keyValues.length);
        if (compactions-- > 0) world.etcd.compact();
        return keyValues;
      });
      await gateway.ask('SCAN 0 COUNT 10');
      expect(pages.splice(0)).toEqual([11]);
      expect(await scan([gateway])).toEqual(keys);
      expect(pages).toEqual([11, 45, 181, 725, 2901, 6250]);
      compactions = 1;
      expect(await gateway.ask('KEYS *')).toHaveLength(keys.length);
      const copy = (await new Promise<unknown>((answer) => gateway.engine.copyKeys(answer))) as KeyCopy;
      world.etcd.compact();
      const piece = await new Promise((answer) => copy.read(answer));
      expect(piece).toHaveProperty('message', expect.stringMatching(/^TRYAGAIN etcd compacted/));
    }));

  test('expired keys are left out although names come without leases, as in etcd 3.7', () =>
    simulate(async (world) => {
      changePages(world, (keyValues, { keysOnly }) =>
        keysOnly ? keyValues.map((one) => ({ ...one, lease: 0n })) : keyValues,
      );
      const gateway = world.gateway();
      const askAll = (...lines: string[]) => Promise.all(lines.map((line) => gateway.ask(line)));
      await askAll('SET gone 1 EX 100', 'SET kept 1');
      await world.stepClocks([gateway], 200_000);
      expect(await askAll('KEYS *', 'DBSIZE', 'SCAN 0')).toEqual([['kept'], 1, ['0', ['kept']]]);
    }));

  test('a key is not taken for one without expiry if etcd 3.7 deletes it just after its name was read', () =>
    simulate(async (world) => {
      const gateway = world.gateway();
      for (const line of ['SET gone 1 PX 100', 'SET kept 1']) await gateway.ask(line);
      await world.sleep(200);
      changePages(world, (keyValues, { keysOnly }) => {
        if (!keysOnly) return keyValues;
        if (keyValues.length === 2) world.etcd.delete('p/0/gone');
        return keyValues.map((one) => ({ ...one, lease: 0n }));
      });
      expect(await gateway.ask('KEYS *')).toEqual(['kept']);
    }));
});
