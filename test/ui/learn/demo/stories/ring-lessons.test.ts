/** The lessons on the ring and on shards, as they appear at 80x24. */
import { expect, test } from 'vitest';
import { printedLines, widthOf } from '../../../../../src/base/text/span.js';
import { PLACEMENT_ALGORITHM } from '../../../../../src/contracts/shards/placement.js';
import { SHARDS_MAX, shardOfKey } from '../../../../../src/contracts/shards/slots.js';
import { walksOf } from '../../../../../src/contracts/shards/walks.js';
import { themeFor } from '../../../../../src/ui/dashboard/view/theme.js';
import { type Lesson, TEXT_ROWS, textLines } from '../../../../../src/ui/learn/demo/lesson.js';
import { pageLines } from '../../../../../src/ui/learn/demo/lesson-screen.js';
import { RING_LESSON, ringSteps } from '../../../../../src/ui/learn/demo/stories/ring.js';
import { SHARD_KEY, shardLesson } from '../../../../../src/ui/learn/demo/stories/shard-lesson.js';

const SIZE = { width: 80, height: 23 };
const lessonWith = (shards: number): Lesson => shardLesson({ shards, replicas: 3, redirects: false });

function screensOf(lesson: Lesson): readonly string[] {
  return lesson.pages.map((_, page) =>
    printedLines(pageLines(lesson, { page }, themeFor({ LC_ALL: 'C.UTF-8' }), SIZE), (_, text) => text).join(
      '\n',
    ),
  );
}

test('each page of the ring changes at most one node, or else the number of ring tokens, which never falls', () => {
  const rings = ringSteps().map(({ ring }) => ({
    names: new Set(ring.nodes.map(({ name }) => name)),
    each: ring.tokens / ring.nodes.length,
  }));
  for (const [at, { each, names }] of rings.entries()) {
    const before = rings[at - 1] ?? { each, names };
    expect(names.symmetricDifference(before.names).size + Number(each !== before.each)).toBeLessThanOrEqual(
      1,
    );
    expect(each).toBeGreaterThanOrEqual(before.each);
  }
});

test('the pictures of the ring show what their texts say', () => {
  const [, owner, wrap, add, modulo, remove, back, copies, shares] = screensOf(RING_LESSON);
  expect(owner).toMatch(/● kv3 .*◆ user:3 .*● kv2 .*user:3 belongs to kv2/s);
  expect(wrap).toMatch(/→0→.*● kv2 +[\d,]+\n.*◆ user:2 .*user:2 belongs to kv1/s);
  expect(add).toMatch(/kv4 +[\d,]+ +joins.*belongs to kv4.*It moves from kv2/s);
  expect(modulo).toMatch(/all keys +34\.0 % +75\.0 %/);
  expect(remove).toMatch(/kv2 ✗.*● kv4.*removed.*belongs to kv1.*It moves from kv2/s);
  expect(back).toMatch(/belongs to kv2.*It moves from kv1/);
  expect(copies).toMatch(/kv4 +copy 1.*kv2 +copy 2.*kv1 +copy 3.*kv3 +no copy/s);
  expect(shares).toMatch(/kv3 +16\.2 %.*kv4 +34\.0 %/s);
});

test('the example of shards skips no node, however many shards there are', () => {
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].map((name) => ({ name, weight: 1 }));
  for (let shards = 1; shards <= SHARDS_MAX; shards += 1) {
    const walk = walksOf(nodes, { shards, replicas: 3 }, PLACEMENT_ALGORITHM)[shardOfKey(SHARD_KEY, shards)];
    expect(walk?.stops.slice(0, 3).map(({ verdict }) => verdict)).toEqual(['chosen', 'chosen', 'chosen']);
  }
});

test('the lesson on shards has nodes on its circle, and shows a skipped node only after the rule', () => {
  const screens = screensOf(lessonWith(12));
  expect(screens[1]).toMatch(/n2 ●.*key user:1022 → slot 81 → shard 0 → on n3, n2, n1/s);
  expect(screens.findIndex((screen) => screen.includes('skipped'))).toBe(screens.length - 3);
  expect(screens.at(-3)).toContain('n3 is skipped: it has its full share');
  expect(screens.at(-2)).toMatch(/shard 10 .* n3 skipped .*a sixth node has joined.*shard 10 .* n3 replica/s);
});

test('every text and every picture fits the screen', () => {
  for (const lesson of [RING_LESSON, ...[1, 12, SHARDS_MAX].map(lessonWith)]) {
    for (const [page, { text }] of lesson.pages.entries()) {
      expect(textLines(text, SIZE.width).length).toBeLessThanOrEqual(TEXT_ROWS);
      const lines = pageLines(lesson, { page }, themeFor({ LC_ALL: 'C' }), SIZE);
      expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(SIZE.width);
    }
  }
});
