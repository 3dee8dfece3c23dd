/** A scan of all masters misses no key while shards change their leaders. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { processScheduler } from '../../../../src/base/system/process-timeouts.js';
import { shardOfKey } from '../../../../src/contracts/shards/slots.js';
import type { Host } from '../harness.js';
import { type Ask, isOfMetadataGroup, ServedShards } from './served-shards.js';

const KEYS = Array.from({ length: 30 }, (_, at) => `key${at}`).sort();

class Scanned extends ServedShards {
  readonly hosts = new Map<string, Host>();

  async fill(): Promise<this> {
    await this.up();
    await this.ask('n1', ...KEYS.map((key) => `SET ${key} 1`));
    for (const id of this.ids) this.hosts.set(id, await this.startServer(id));
    return this;
  }

  /** A new connection. */
  at(id: string): Promise<Ask> {
    return this.connectTo(this.hosts.get(id)!);
  }

  async keysAt(ids: readonly string[], request: string): Promise<string[]> {
    const found: string[] = [];
    for (const id of ids) {
      const [reply] = await (await this.at(id))(request);
      found.push(...((request.startsWith('SCAN') ? (reply as unknown[])[1] : reply) as string[]));
    }
    return found.sort();
  }

  others(id: string): string[] {
    return this.ids.filter((other) => other !== id);
  }
}

const SCAN = 'SCAN 0 COUNT 1000';
const unique = (keys: readonly string[]): string[] => [...new Set(keys)].sort();

test.each([
  { request: SCAN, minutes: 10 },
  { request: 'KEYS *', minutes: 1 },
])(
  '$request finds a shard that has passed to a node that was already asked',
  async ({ minutes, request }) => {
    const nodes = await new Scanned(3, 3).fill();
    const first = nodes.leader(0);
    const found = await nodes.keysAt([first], request);
    await nodes.handOver(2, first);
    const nowMs = Date.now();
    onTestFinished(() => void vi.useRealTimers());
    vi.setSystemTime(nowMs + minutes * 60_000 - 30_000);
    found.push(...(await nodes.keysAt(nodes.others(first), request)));
    expect(unique(found)).toEqual(KEYS);

    vi.setSystemTime(nowMs + minutes * 60_000 + 30_000);
    expect(await nodes.keysAt(nodes.ids, request), 'the duplicates end').toEqual(KEYS);
  },
);

test('a change of leaders before a scan causes no duplicates, and one after it none in DBSIZE', async () => {
  const nodes = await new Scanned(3, 3).fill();
  await nodes.handOver(2, nodes.leader(0));
  expect(await nodes.keysAt(nodes.ids, SCAN)).toEqual(KEYS);
  await nodes.handOver(1, nodes.leader(0));
  expect(await (await nodes.at(nodes.followers(0)[0]!))('DBSIZE')).toEqual([0]);
});

test('a cursor goes on to a shard that has left its node since the first page', async () => {
  const nodes = await new Scanned(3, 3).fill();
  const [first, scanned] = [nodes.leader(0), nodes.leader(1)];
  await nodes.handOver(2, first);
  const [ask, found] = [await nodes.at(first), [] as string[]];
  for (let cursor = ''; cursor !== '0';) {
    const [[next, keys]] = (await ask(`SCAN ${cursor || 0} COUNT 1`)) as [[string, string[]]];
    if (cursor === '') await nodes.handOver(2, scanned);
    cursor = next;
    found.push(...keys);
  }
  expect(unique(found)).toEqual(KEYS.filter((key) => shardOfKey(key, 3) !== 1));
});

test('a master that has restarted in the middle of a scan covers the shard that it has lost', async () => {
  const nodes = await new Scanned(3, 3).fill();
  const [first, last] = [nodes.leader(0), nodes.leader(2)];
  const found = await nodes.keysAt([first], SCAN);
  await nodes.handOver(2, first);
  nodes.hosts.set(last, await nodes.startServer(last));
  nodes.hosts.get(first)!.events.record({ type: 'peerUp', term: null, peer: last });
  await nodes.pass(100);
  found.push(...(await nodes.keysAt(nodes.others(first), SCAN)));
  expect(unique(found)).toEqual(KEYS);
});

test('a master that lags behind in the metadata group waits for the notes of a scan', async () => {
  const nodes = await new Scanned(3, 3).fill();
  const last = nodes.metadataFollower();
  const shard = nodes.states().findIndex(({ leader }) => leader === last);
  const [first = '', second = ''] = nodes.others(last);
  // The limit of the wait is in real time, which a busy machine would reach.
  const limit = vi.spyOn(processScheduler.timeouts, 'start').mockReturnValue({ cancel: () => {} } as never);
  onTestFinished(() => limit.mockRestore());
  nodes.delayMetadataFor(last, 150);
  const found = await nodes.keysAt([first], SCAN);
  await nodes.handOver(shard, first);
  found.push(...(await nodes.keysAt([last, second], SCAN)));
  expect(unique(found)).toEqual(KEYS);
});

test('a scan works while the metadata group is silent', async () => {
  const nodes = await new Scanned(3, 3).fill();
  nodes.carries = ({ message }) => !isOfMetadataGroup(message);
  expect(await nodes.keysAt(nodes.ids, SCAN)).toEqual(KEYS);
});

test('a former master answers for a replica that has taken over since the masters were listed', async () => {
  const nodes = await new Scanned(3, 2).fill();
  const [master, replica] = [nodes.leader(0), nodes.leader(1)];
  await nodes.handOver(1, master);
  await (await nodes.at(replica))('CLUSTER SLOTS');
  await nodes.pass(100);
  await nodes.handOver(1, replica);
  expect(await nodes.keysAt([master], SCAN)).toEqual(KEYS);
});

test('the epoch of a master changes when it gains a shard with a lower term than its own', async () => {
  const nodes = await new Scanned(3, 3).fill();
  const [first, second] = [nodes.leader(0), nodes.leader(1)];
  for (const id of [second, first, second, first]) await nodes.handOver(0, id);
  const ask = await nodes.at(first);
  const epoch = async () => /my_epoch:(\d+)/.exec(String(await ask('CLUSTER INFO')))![1];
  const before = await epoch();
  await nodes.handOver(2, first);
  expect(await epoch()).not.toBe(before);
});
