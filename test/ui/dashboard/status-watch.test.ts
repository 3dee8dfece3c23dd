/** The view of `status --watch`: the header and the nodes of the dashboard. */
import { expect, test } from 'vitest';
import { watchLines } from '../../../src/ui/dashboard/status-watch.js';
import { themeFor } from '../../../src/ui/dashboard/view/theme.js';
import { HEALTHY, LEADERLESS, reported } from './cluster.js';
import { Desk } from './hand-fed-source.js';

function frameOf({ store }: Desk, rows = 24): string {
  const lines = watchLines(store, themeFor({ LC_ALL: 'C.UTF-8' }), { columns: 80, rows });
  return lines.map((line) => line.map(({ text }) => text).join('')).join('\n');
}

test('a frame fits 80 columns and 7 lines', async () => {
  const desk = new Desk();
  await desk.feed(...HEALTHY, reported('n2', null, 'crashed'));
  const lines = frameOf(desk).split('\n');
  expect(lines).toHaveLength(7);
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
  expect(lines[0]).toMatch(/^default raft {3}★ n1 leads {3}term 3 {3}quorum 2\/3 {3}commit 17/);
  expect(lines[3]).toMatch(/n1 +● running +★ leader +3 +17/);
  expect(lines[4]).toMatch(/n2 +✗ crashed +was follow/);
  expect(lines.at(-1)).toBe('q quit');
});

test('it shows no leader under Paxos', async () => {
  const desk = new Desk({ engine: 'paxos' });
  await desk.feed(...LEADERLESS);
  const frame = frameOf(desk);
  expect(frame).toMatch(/^default paxos +quorum 3\/3 +chosen 300 .*ballot 9$/m);
  expect(frame).toMatch(/n1 +● running +9 +3 +100 +1\.04/);
  expect(frame).not.toMatch(/leader|term/i);
});

test('a low terminal keeps a row for the cursor, and the frame says what is left out', async () => {
  const desk = new Desk();
  await desk.feed(...HEALTHY);
  expect(frameOf(desk, 6).split('\n').slice(4)).toEqual(['q quit   no room for 2 more rows']);
});
