/** Which files the past is taken from, and what is said if there are none. */
import { mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { CLOCK_NOTES_FILE } from '../../../src/contracts/past/clock-notes.js';
import type { Point } from '../../../src/contracts/past/past.js';
import type { LocalPastService } from '../../../src/server/past/service.js';
import { START_MS } from '../store/machine.js';
import { History, NodeFiles, refusalOf } from './histories.js';

async function valueAt(past: LocalPastService, point: Point | number): Promise<string | undefined> {
  await past.open(typeof point === 'number' ? { revision: point } : point);
  return Buffer.from(await past.read(0, ['GET', 'k']))
    .toString()
    .split('\r\n')[1];
}

async function valuesIn(past: LocalPastService): Promise<unknown[]> {
  const { revisions } = await past.revisions({ key: 'k', limit: 100 });
  return revisions.map(({ command }) => command?.words[2]);
}

/** `k` has the number of each revision, up to 6. The snapshots are at 2 and 4. */
async function counted(...nodes: NodeFiles[]): Promise<History> {
  const history = new History();
  for (const last of [2, 4, 6]) {
    history.write(`SET k ${last - 1}`, `SET k ${last}`);
    for (const node of nodes) await (last < 6 ? node.snapshot(history) : node.follow(history));
  }
  return history;
}

const at = (revision: number) => ({ revision, timeMs: START_MS + 1000 * revision });

describe('entries that were never committed', () => {
  const isolated = (): History =>
    new History().write('SET k first', 'SET k lost', 'SET k lost', 'SET k lost');
  const elected = (): History => new History().write('SET k first').elect().write('SET k kept');

  test('do not appear from the log of an isolated leader, nor once they are overwritten', async () => {
    const history = elected();
    const [old, other] = [await new NodeFiles().follow(isolated()), await new NodeFiles().follow(history)];
    expect(await valuesIn(await history.past([old, other]))).toEqual(['first', 'kept']);
    await old.follow(history);
    expect(readFileSync(old.file('log', '.wal')).includes('lost')).toBe(true);
    expect(await valuesIn(await history.past([old]))).toEqual(['first', 'kept']);
  });

  test('do not appear if only the isolated leader has the old past', async () => {
    const history = elected();
    const [old, other] = [
      await new NodeFiles().follow(isolated()),
      await new NodeFiles(false).snapshot(history),
    ];
    const past = await history.past([other, old]);
    expect(await refusalOf(valueAt(past, 2))).toMatchObject({ kind: 'too old', oldest: { revision: 3 } });
    expect(await valuesIn(past)).toEqual([]);
  });

  test('do not appear from beyond the commit index, by revision or by time', async () => {
    const node = new NodeFiles();
    const past = await (await counted(node)).past([node], { commitIndex: 3 });
    expect(await valuesIn(past)).toEqual(['3']);
    expect(await valueAt(past, { timeMs: Date.now() })).toBe('3');
    expect(await refusalOf(valueAt(past, 4))).toEqual({ kind: 'too new', newest: 3 });
  });
});

test('a log that lacks committed entries is passed over, and that of the reporting node is waited for', async () => {
  const history = new History().write('SET k 1');
  const [slow, other] = [await new NodeFiles().follow(history), new NodeFiles()];
  await other.follow(history.write('SET k 2'));
  expect(await valueAt(await history.past([slow, other]), 2)).toBe('2');
  let writing: Promise<unknown> | undefined;
  const past = await history.past([slow], {}, () => (writing ??= slow.follow(history)));
  expect(await valueAt(past, 2)).toBe('2');
  await writing;
});

function flipByte(file: string): void {
  const bytes = readFileSync(file);
  bytes[bytes.indexOf(file.endsWith('.wal') ? 'SET' : 'k')]! ^= 1;
  writeFileSync(file, bytes);
}

function replaceByFolder(file: string): void {
  rmSync(file);
  mkdirSync(file);
}

describe.each(['.snapshot', '.wal'])('a %s of the past', (ending) => {
  test.each<[string, string, (file: string) => void]>([
    ['has a wrong byte', 'damaged', flipByte],
    ['is truncated', 'damaged', (file) => truncateSync(file, 20)],
    ['cannot be read', 'damaged', replaceByFolder],
    ['is missing', 'too old', rmSync],
  ])('that %s is taken from another node, or refused with a point that works', async (_, kind, damage) => {
    const nodes = [new NodeFiles(), new NodeFiles()];
    const history = await counted(...nodes);
    const files = nodes.map((node) => node.file('past', ending));
    damage(files[0]!);
    expect(await valueAt(await history.past(nodes), 3)).toBe('3');
    damage(files[1]!);
    const past = await history.past(nodes);
    const reason = kind === 'damaged' && { reason: expect.stringContaining(`${files[0]}: `) };
    for (const point of [3, { timeMs: at(3).timeMs }])
      expect(await refusalOf(valueAt(past, point))).toEqual({ kind, oldest: at(4), ...reason });
    for (const point of [4, { timeMs: at(4).timeMs }]) expect(await valueAt(past, point)).toBe('4');
    expect(await valuesIn(past)).toEqual(['5', '6']);
  });
});

test('a past that is dropped while it is read is out of reach, not damaged', async () => {
  const node = new NodeFiles();
  const history = await counted(node);
  const drop = (): void => rmSync(join(node.folder, 'past'), { recursive: true, force: true });
  expect(await refusalOf(valueAt(await history.past([node], {}, drop), 3))).toEqual({
    kind: 'too old',
    oldest: at(4),
  });
});

test('if snapshots overtake the present of a reader, it is told the oldest point that works now', async () => {
  const node = new NodeFiles(false);
  const history = await counted(node);
  const past = await history.past([node]);
  await node.snapshot(history.write('SET k 7'));
  expect(await refusalOf(valueAt(past, 5))).toEqual({ kind: 'too old', oldest: at(7) });
});

test('a time after the last entry of a pin is refused, because later entries may be gone', async () => {
  const node = new NodeFiles(false);
  const history = new History().write('SET k 1', 'SET k 2');
  expect(await (await history.past([await node.follow(history)])).pin(1)).toBeNull();
  await node.snapshot(history.write('SET k 3', 'SET k 4'));
  const past = await history.past([node]);
  for (const point of [1, { timeMs: at(1).timeMs + 500 }]) expect(await valueAt(past, point)).toBe('1');
  expect(await valueAt(past, 2)).toBe('2');
  expect(await refusalOf(valueAt(past, { timeMs: at(3).timeMs + 500 }))).toEqual({
    kind: 'too old',
    oldest: at(4),
    pinnedUntil: 2,
  });
});

test('points before a restore are refused, although the log has them', async () => {
  const node = new NodeFiles();
  const past = await (await counted(node)).past([node], { beginning: { revision: 3, after: 'restore' } });
  for (const point of [2, { timeMs: at(3).timeMs - 1 }])
    expect(await refusalOf(valueAt(past, point))).toEqual({
      kind: 'too old',
      oldest: at(3),
      after: 'restore',
    });
  for (const point of [3, { timeMs: at(3).timeMs }]) expect(await valueAt(past, point)).toBe('3');
  expect(await valuesIn(past)).toEqual(['4', '5', '6']);
});

test('a pin that ends with an election does not answer for the time after its last write', async () => {
  const node = new NodeFiles(false);
  const history = new History().write('SET k 1', 'SET k 2').elect();
  expect(await (await history.past([await node.follow(history)])).pin(1)).toBeNull();
  await node.snapshot(history.write('SET k 3', 'SET k 4', 'SET k 5'));
  const past = await history.past([node]);
  const afterThird = { timeMs: at(4).timeMs + 500 };
  expect(await refusalOf(valueAt(past, afterThird))).toMatchObject({ kind: 'too old', pinnedUntil: 3 });
});

test('a key that has expired since the last write does not come back with an election', async () => {
  const history = new History().write('SET k 1 PX 500').elect();
  const past = await history.past([await new NodeFiles().follow(history)]);
  expect(await past.compare({ since: { timeMs: history.nowMs + 600 }, separator: ':' })).toMatchObject({
    added: 0,
  });
});

describe.each([-3_600_000, 1e13])('if the clock was wrong by %i ms for revisions 3 and 4', (aheadMs) => {
  async function jumped(hasNotes: boolean): Promise<LocalPastService> {
    const history = new History().write('SET k 1', 'SET k 2');
    history.nowMs += aheadMs;
    history.write('SET k 3', 'SET k 4');
    history.nowMs -= aheadMs;
    const nodes = [await new NodeFiles().follow(history.write('SET k 5')), new NodeFiles()];
    const notes = [
      { term: 1, afterIndex: 2, atMs: at(2).timeMs, aheadMs, rate: 1 },
      { term: 1, afterIndex: 4, atMs: at(4).timeMs, aheadMs: 0, rate: 1 },
      { term: 2, afterIndex: 0, atMs: 0, aheadMs: 5000, rate: 2 },
    ];
    writeFileSync(join(nodes[1]!.folder, CLOCK_NOTES_FILE), hasNotes ? JSON.stringify(notes) : '[{"te');
    return history.past(nodes);
  }
  const justAfter = (revision: number): Point => ({ timeMs: at(revision).timeMs + 500 });

  test('the notes of its leader give each time its revision, and each revision its time', async () => {
    const past = await jumped(true);
    for (const revision of [1, 2, 3, 4, 5])
      expect(await valueAt(past, justAfter(revision))).toBe(String(revision));
    expect((await past.revisions({ limit: 9 })).revisions).toMatchObject([1, 2, 3, 4, 5].map(at));
  });

  test('without notes, a time is refused unless it names one revision', async () => {
    const past = await jumped(false);
    for (const revision of [2, 3, 4])
      expect(await refusalOf(valueAt(past, justAfter(revision)))).toEqual({
        kind: 'ambiguous',
        earliest: 2,
        latest: 4,
      });
    expect(await valueAt(past, justAfter(5))).toBe('5');
  });
});
