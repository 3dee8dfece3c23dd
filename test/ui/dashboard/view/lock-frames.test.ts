/** The view of locks and changes, as it is drawn. */
import { expect, test } from 'vitest';
import { textWidth } from '../../../../src/base/text/text-width.js';
import type { LockState } from '../../../../src/cluster/api/locks.js';
import {
  type Coordination,
  NOTHING_KNOWN,
  RecentChanges,
} from '../../../../src/ui/dashboard/model/coordination.js';
import { NOON_MS } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { PlayedPast } from '../played-past.js';
import { Shown } from './shown.js';

function lock(name: string, waiters = 0): LockState {
  const claim = { value: null, ttlMs: 10_000, remainingMs: 6000 };
  return {
    name,
    holder: { ...claim, owner: 'host:1', token: 1_800_000_000_000_000 },
    waiters: Array.from({ length: waiters }, (_, place) => ({ ...claim, owner: `host:${place + 2}` })),
  };
}

async function shown(
  news: Partial<Coordination> | null,
  engine: 'raft' | 'paxos' = 'raft',
  columns = 80,
): Promise<Shown> {
  const desk = new Desk({ engine });
  const known = { ...NOTHING_KNOWN, nowMs: NOON_MS + 1000, readMs: NOON_MS, watch: { node: 'n2' }, ...news };
  const end = (): (() => void) => () => undefined;
  if (news !== null) desk.source.coordination = { current: () => known, follow: end, subscribe: end };
  desk.press('7');
  return Shown.open(desk, { columns, rows: 24 });
}

test('it shows holders, leases that have run down since the answer, queues, changes and gaps', async () => {
  const changes = new RecentChanges();
  changes.add({ revision: 9, type: 'put', key: 'price', value: '12', last: true }, NOON_MS);
  changes.addGap('COMPACTED', NOON_MS);
  changes.add({ revision: 10, type: 'flush', key: null, last: true }, NOON_MS);
  const { text } = await shown({ locks: [lock('deploy', 2)], changes: changes.newest });
  expect(text).toContain('LOCKS  1 held, 2 waiters');
  expect(text).toMatch(
    /deploy +1800000000000000 ▰▰▰▰▱▱▱▱ 5\.0s +2 +host:1\n +waiter 1 .* host:2\n +waiter 2 .* host:3/,
  );
  expect(text).toMatch(/on n2\n.* 9 +put +price +12\n.* may be missing: COMPACTED\n.* 10 +flush +all keys/);
});

test('without answers, leases stand still and the view says so', async () => {
  const { text } = await shown({
    locks: [lock('a')],
    failure: 'no quorum',
    watch: { failure: 'n2 is gone' },
  });
  expect(text).toMatch(/as of [\d:.]+: no quorum.* 6\.0s.*interrupted: n2 is gone/s);
});

test('many locks with hostile names fit the screen, and the filter finds one', async () => {
  const hostile = ['\u001b[2J\r\n', '\xff'.repeat(256), '\xe6\x97\xa5'.repeat(80)].map((name) =>
    lock(name, 50),
  );
  const screen = await shown({
    locks: [...hostile, ...Array.from({ length: 200 }, (_, at) => lock(`job${at}`))],
  });
  expect(screen.raw).not.toContain('\u001b[2J');
  expect(screen.lines).toHaveLength(23);
  expect(Math.max(...screen.lines.map(textWidth))).toBeLessThanOrEqual(80);
  expect(screen.text).toMatch(/and \d+ more/);
  await screen.type('/job199');
  expect(screen.text).toMatch(/1 shown by the filter\nNAME.*\njob199 /);
});

test('it says why Paxos has no changes, and a replay nothing at all', async () => {
  const { text } = await shown({ locks: [] }, 'paxos');
  expect(text).toMatch(/none is held.*it has no watch/s);
  expect(text).not.toContain('CHANGES');
  expect((await shown(null)).text).toContain('A replay has no record of locks');
});

test('revisions show their database and changed fields, in the whole width', async () => {
  const played = new PlayedPast()
    .write('created', `HSET job:1 data ${'x'.repeat(100)} state new`)
    .write('renamed', 'RENAME job:1 job:2');
  const changes = new RecentChanges();
  changes.addRevisions(played.log.map((revision) => ({ ...revision, database: 3 })));
  const known = { locks: [], changes: changes.newest, watch: { revision: 2 } };
  const { text } = await shown(known);
  expect(text).toMatch(/all databases, up to revision 2\n.* 1 +db3 +created +job:1 +HSET of data, state/);
  expect(text).toMatch(/ 2 +db3 +renamed +job:1 +RENAME job:1 job:2/);
  expect((await shown(known, 'raft', 200)).text).toMatch(/^\S.* job:1 +HSET data x{30,}\S* state new/m);
});

test('Up selects a change, and Enter opens it instead of a node', async () => {
  const changes = new RecentChanges();
  for (const key of ['older', 'newer']) changes.add({ revision: 9, type: 'put', key, last: true }, NOON_MS);
  const screen = await shown({ locks: [], changes: changes.newest });
  await screen.type('\u001b[A');
  await screen.type('\u001b[A');
  await expect.poll(() => screen.text).toMatch(/^> .*older/m);
  await screen.type('\r');
  await expect.poll(() => screen.text).toContain('[8 keys]');
});
