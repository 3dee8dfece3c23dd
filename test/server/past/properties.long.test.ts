/** Random histories in real files. The past is compared with what the store had when it was the present. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import { partCommands } from '../../../src/cluster/transfer/backup/collection-commands.js';
import { expiryCommands, loadCommands } from '../../../src/cluster/transfer/backup/load-commands.js';
import { keyLines } from '../../../src/cluster/transfer/data/key-lines.js';
import { unpackElements } from '../../../src/contracts/archive/elements.js';
import { type ArchivedKey, readRecords } from '../../../src/contracts/archive/record.js';
import { commandChecksum } from '../../../src/contracts/past/service.js';
import type { LocalPastService } from '../../../src/server/past/service.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../seed.js';
import { History, NodeFiles } from './histories.js';
import { randomRequests } from './random-writes.js';

const SEEDS = Array.from({ length: IS_CAMPAIGN ? 100 : 8 }, (_, at) => TEST_SEED * 1000 + at);
const TTLS_MS = [5, 100, 1000, 10_000_000];

/** By database and name. */
type Keys = ReadonlyMap<string, { readonly lines: string; readonly expiresAtMs: number | null }>;

function keysOf(records: readonly ArchivedKey[], timeMs: number): Keys {
  const alive = records.filter(({ expiresAtMs }) => (expiresAtMs ?? Infinity) > timeMs);
  const parts = new Map<string, ArchivedKey[]>();
  for (const record of alive) parts.set(nameOf(record), [...(parts.get(nameOf(record)) ?? []), record]);
  return new Map(
    [...parts].map(([name, all]) => {
      const elements = all.flatMap(({ part, value }) => (part ? unpackElements(part.type, value) : []));
      return [name, { lines: keyLines(all[0]!, elements, null).join(''), expiresAtMs: all[0]!.expiresAtMs }];
    }),
  );
}

const nameOf = ({ database, key }: { database: number; key: string | null }): string => `${database} ${key}`;

function present({ store }: History): Keys {
  const [frozen, records] = [store.keys(), [] as ArchivedKey[]];
  for (let piece = frozen.read(); piece !== null; piece = frozen.read())
    records.push(...readRecords((piece as { bytes: Uint8Array }).bytes));
  return keysOf(records, store.timeMs);
}

async function keysAt(past: LocalPastService, revision: number): Promise<Keys> {
  const { keyCount, timeMs } = await past.open({ revision });
  const records: ArchivedKey[] = [];
  for (let bytes = await past.copy(); bytes !== null; bytes = await past.copy())
    records.push(...readRecords(bytes));
  const keys = keysOf(records, timeMs);
  expect(keyCount).toBe(keys.size);
  return keys;
}

function differing(before: Keys, after: Keys): string[] {
  const isSame = (name: string): boolean =>
    before.get(name)?.lines === after.get(name)?.lines &&
    before.get(name)?.expiresAtMs === after.get(name)?.expiresAtMs;
  return [...new Set([...before.keys(), ...after.keys()])].filter((name) => !isSame(name)).sort();
}

/** Sends what a rewind would, a second after the comparison. Returns by how much it has put off expiry, and the checksums. */
async function rewind(
  history: History,
  past: LocalPastService,
  revision: number,
): Promise<[number, number[]]> {
  const { since } = await past.compare({ since: { revision }, separator: ':' });
  history.nowMs += 1000;
  const shiftMs = history.nowMs - since.timeMs;
  const checksums: number[] = [];
  const send = (database: number, commands: readonly (readonly string[])[]): void => {
    for (const words of commands) {
      checksums.push(commandChecksum(words));
      history.run({ database, commands: [[...words]] });
    }
  };
  const later = <Key extends { expiresAtMs: number | null }>(key: Key): Key => ({
    ...key,
    expiresAtMs: key.expiresAtMs && key.expiresAtMs + shiftMs,
  });
  send(0, [['DEL', 'nothing']]);
  for (let part = await past.reverse(); part !== null; part = await past.reverse()) {
    for (const { database, key } of part.surplus) send(database, [['DEL', key]]);
    for (const key of part.records.map(later))
      send(
        key.database,
        key.part ? partCommands(key, key.part) : loadCommands([key], { hasTransactions: true }),
      );
    for (const key of part.expiries.map(later)) send(key.database, expiryCommands([{ ...key, value: '' }]));
  }
  return [shiftMs, checksums];
}

test.each(SEEDS)('the past is what the present was, for seed %i', async (seed) => {
  const random = new Random(seed);
  const history = new History();
  const nodes = [new NodeFiles(), new NodeFiles()];
  const states: Keys[] = [new Map()];
  const requests = randomRequests(random, 24, TTLS_MS);
  // The second node loses the beginning, and has the newest snapshot.
  const snapshots = [0, 1, 1].map((node) => ({ node, at: random.integer(1, requests.length - 1) }));
  for (const [at, request] of requests.entries()) {
    history.nowMs += random.pick([0, 1, 20]);
    if (random.chance(0.02)) history.elect();
    states[history.revision] ??= present(history);
    history.run(request);
    states[history.revision] ??= present(history);
    for (const { node } of snapshots.filter((one) => one.at === at)) await nodes[node]!.snapshot(history);
  }
  for (const node of nodes) await node.follow(history);
  const past = await history.past(random.chance(0.5) ? nodes : nodes.toReversed());
  const anyRevision = (): number => random.integer(0, states.length - 1);

  for (let round = 0; round < 12; round += 1) {
    const since = anyRevision();
    const until = Math.min(since + random.pick([1, 3, 20, 200]), history.revision);
    expect(await keysAt(past, since)).toEqual(states[since]);
    await past.compare({ since: { revision: since }, until: { revision: until }, separator: ':' });
    const names = (await past.differences(1000, 0)).map(nameOf).sort();
    expect(names, `from ${since} to ${until}`).toEqual(differing(states[since]!, states[until]!));
  }

  const changes = states
    .slice(1)
    .flatMap((after, at) => differing(states[at]!, after).map((name) => `${at + 1} ${name}`));
  for (let round = 0; round < 4; round += 1) {
    const key = random.pick(changes).replace(/^\d+ \d+ /, '');
    const { revisions } = await past.revisions({ key, limit: 10_000 });
    const rows = new Set(revisions.map((row) => `${row.revision} ${nameOf(row)}`));
    const own = changes.filter((change) => change.replace(/^\d+ \d+ /, '') === key);
    expect(own.filter((change) => !rows.has(change))).toEqual([]);
    expect((await past.revisions({ key, limit: 3 })).revisions).toEqual(revisions.slice(-3));
  }

  const [target, before] = [anyRevision(), history.revision];
  const [shiftMs, checksums] = await rewind(history, past, target);
  const expected = [...states[target]!].map(
    ([name, { expiresAtMs, lines }]) =>
      [name, { lines, expiresAtMs: expiresAtMs && Math.min(expiresAtMs + shiftMs, 2 ** 63) }] as const,
  );
  expect(present(history)).toEqual(new Map(expected));
  await nodes[0]!.follow(history);
  await past.locate(history.source(nodes));
  expect(await past.otherWrites(before, {}, checksums)).toEqual({ count: 0, keys: [] });
});

test('a rewind restores a key that expires between its comparison and its writes', async () => {
  const history = new History().write(
    'MULTI + SET aged 1 PX 1500 + SADD lasting a + EXEC',
    'PEXPIRE lasting 500',
  );
  await rewind(history, await history.past([await new NodeFiles().follow(history)]), 1);
  expect([...present(history).keys()].sort()).toEqual(['0 aged', '0 lasting']);
});
