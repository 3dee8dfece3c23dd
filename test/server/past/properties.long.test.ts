/** Random histories in real files. The past is compared with what the store had when it was the present. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import { keyLines } from '../../../src/cluster/transfer/data/key-lines.js';
import { unpackElements } from '../../../src/contracts/archive/elements.js';
import { type ArchivedKey, readRecords } from '../../../src/contracts/archive/record.js';
import type { LocalPastService } from '../../../src/server/past/service.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../seed.js';
import { History, NodeFiles } from './histories.js';
import { randomRequests } from './random-writes.js';
import { RewoundCluster } from './rewound-cluster.js';

const SEEDS = Array.from({ length: IS_CAMPAIGN ? 100 : 3 }, (_, at) => TEST_SEED * 1000 + at);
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

  // The application goes on writing between any two requests of the rewind, and some replies are lost.
  const cluster = new RewoundCluster(history, nodes);
  const [target, busyness] = [anyRevision(), random.pick([0, 1, 10])];
  const later = randomRequests(random, 12, TTLS_MS);
  cluster.beforeRequest = () => {
    if (cluster.commit !== null) return;
    history.nowMs += random.pick([0, 20, 1000]);
    for (const request of later.splice(0, busyness)) history.run(request);
    history.write('DEL nothing');
    states[history.revision] = present(history);
  };
  cluster.losesReply = () => random.chance(0.3);
  const rewindTo = async (revision: number): Promise<number | null> => {
    const { comparison, undoRevision } = await cluster.rewind({ point: { revision } });
    const shiftMs = (cluster.commit?.timeMs ?? 0) - comparison.since.timeMs;
    const expected = [...states[revision]!].map(
      ([name, { expiresAtMs, lines }]) =>
        [
          name,
          {
            lines: lines.replace(
              /(?<=^HPEXPIRE \S+ |^HSETEX \S+ PX )\d+/gm,
              (atMs) => `${Number(atMs) + shiftMs}`,
            ),
            expiresAtMs: expiresAtMs && Math.min(expiresAtMs + shiftMs, 2 ** 63),
          },
        ] as const,
    );
    expect(present(history)).toEqual(new Map(expected));
    return undoRevision;
  };
  const undoRevision = await rewindTo(target);
  if (undoRevision !== null) await rewindTo(undoRevision);
});
