/** The picture of the ring, its what-if, and its tour. */

import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { printedLines } from '../../../src/base/text/span.js';
import { placeShards } from '../../../src/contracts/shards/placement.js';
import { Ring } from '../../../src/protocols/ring/index.js';
import { place, wrapText } from '../../../src/ui/cli/ring/lookup-text.js';
import { LessonScreen } from '../../../src/ui/learn/demo/lesson-screen.js';
import { RING_LESSON } from '../../../src/ui/learn/demo/stories/ring.js';
import { moduloOwner, movedByModulo, numberingOf } from '../../../src/ui/ring/modulo.js';
import { moveFiguresOf } from '../../../src/ui/ring/move-figures.js';
import { circleLines, colourOfNode } from '../../../src/ui/ring/ring-drawing.js';
import { sceneLines } from '../../../src/ui/ring/scene-lines.js';
import {
  type RingScene,
  sceneOf,
  UNCHANGED,
  type WhatIf,
  whatIfAfter,
} from '../../../src/ui/ring/what-if.js';
import { UNICODE } from '../../../src/ui/terminal/glyphs.js';
import { createElement, render } from '../ink.js';

const NODES = ['n1', 'n2', 'n3'];
const MEMBERS = { all: NODES, running: NODES };
const KV_MEMBERS = { all: ['kv1', 'kv2', 'kv3'], running: ['kv1', 'kv2', 'kv3'] };
const VIEW = { key: '', selected: '', glyphs: UNICODE, width: 80, height: 17 };

const textOf = (scene: RingScene, height = VIEW.height): string =>
  printedLines(sceneLines(scene, { ...VIEW, height }), (_, text) => text).join('\n');
const after = (keys: string): WhatIf =>
  [...keys].reduce((whatIf, key) => whatIfAfter(whatIf, key, MEMBERS, 'n2'), UNCHANGED);

test.each([
  ['abc', 'abcd'],
  ['abc', 'ac'],
  ['abc', 'acd'],
  ['abcd', 'abcdef'],
  ['abcdef', 'bdf'],
  ['ab', 'ab'],
])('the figure for hash mod N from %s to %s is what counting gives', (first, second) => {
  const numbering = numberingOf(Ring.of([...first]), Ring.of([...second]));
  const hashes = Array.from({ length: first.length * second.length }, (_, hash) => hash);
  const moved = hashes.filter(
    (hash) => moduloOwner(numbering.before, hash) !== moduloOwner(numbering.after, hash),
  );
  expect(numbering.after.toSorted()).toEqual([...second]);
  expect(movedByModulo(numbering)).toBeCloseTo(moved.length / hashes.length, 12);
});

test('hash mod N moves the shards whose remainder changes, and says nothing if the nodes stay the same', () => {
  const holders = [...NODES, 'n4'].map((name) => ({ name, weight: 1 }));
  const [before = [], after = []] = [holders.slice(0, 3), holders].map((nodes) =>
    placeShards(nodes, { shards: 64, replicas: 1 }, 2),
  );
  const hashes = before.map((_, shard) => Ring.of(NODES).hashOf(`shard-${shard}`));
  expect(moveFiguresOf({ before, after, formerNodes: NODES, holders })).toMatchObject({
    replicas: 64,
    replicasMovedMin: 16,
    replicasMovedByModulo: hashes.filter((hash) => hash % 3 !== hash % 4).length,
  });
  expect(
    moveFiguresOf({ before, after, formerNodes: [...NODES, 'n4'], holders }).replicasMovedByModulo,
  ).toBeNull();
});

test('keys step through the virtual nodes, undo each other, and leave one node', () => {
  expect(['v', 'vv', 'vvvvv', 'vV', 'V'].map((keys) => after(keys).virtualNodes)).toEqual([
    1, 3, 150, 150, 50,
  ]);
  expect(after('++').added).toEqual(['n4', 'n5']);
  expect([after('+-'), after('-+')]).toEqual([UNCHANGED, UNCHANGED]);
  expect(after('----').removed).toEqual(['n2', 'n3']);
});

test('a what-if survives changes of the cluster', () => {
  const grown = [...NODES, 'n4'];
  expect(sceneOf({ all: grown, running: grown }, after('+')).before).toBeNull();
  expect(textOf(sceneOf({ all: NODES, running: ['n2'] }, after('-')))).toBe('No node is on the ring.');
  expect(textOf(sceneOf({ all: NODES, running: [] }, after('+')))).toContain('belongs to n4');
});

test('arrows lead clockwise from a key at the top to the ring token on the right', () => {
  // The only ring token of n2 is at 29 % of the circle.
  const ring = Ring.of(NODES, { virtualNodes: 1 });
  const drawing = { ring, before: null, names: NODES, mark: { label: 'k', hash: 0 }, glyphs: UNICODE };
  const rows = printedLines(circleLines(drawing, { radius: 5 }), (_, text) => text);
  expect(rows[1]).toMatch(/^[^→]+◆→+/);
  expect(rows[6]).toMatch(/↓$/);
  expect(rows[7]).toMatch(/● ?n2$/);
});

test('the key and every ring token have a character of their own, in their true order', () => {
  const wrong: string[] = [];
  for (const virtualNodes of [1, 2, 4, 6]) {
    const ring = Ring.of(NODES, { virtualNodes });
    for (const radius of [3, 5, 10]) {
      for (const hash of [
        0,
        ring.hashOf('k'),
        ...[...ring.arcs()].slice(0, 2).flatMap(({ token }) => [token, token + 1]),
      ]) {
        const lines = circleLines(
          { ring, before: null, names: NODES, mark: { label: 'k', hash }, glyphs: UNICODE },
          { radius },
        );
        const signs = lines
          .flatMap((line, row) =>
            line
              .flatMap((span) => [...span.text].map((text) => ({ ...span, text })))
              .map((cell, column) => ({ ...cell, x: (column - 2 * radius - 5) / 2, y: radius + 1 - row })),
          )
          // The legend is in the middle.
          .filter(({ dim, text, x, y }) => '◆●'.includes(text) && !dim && Math.hypot(x, y) > radius - 0.6)
          .sort((one, other) => Math.atan2(one.x, one.y) - Math.atan2(other.x, other.y));
        const key = signs.findIndex(({ text }) => text === '◆');
        const colours = [...signs.slice(key + 1), ...signs.slice(0, key)].map(({ colour }) => colour);
        const { length, owners } = ring.table;
        const expected = Array.from({ length }, (_, at) =>
          colourOfNode(NODES, NODES[owners[(ring.table.positionOf(hash) + at) % length] ?? 0] ?? ''),
        );
        if (key === -1 || colours.join() !== expected.join()) wrong.push(`${virtualNodes} ${radius} ${hash}`);
      }
    }
  }
  expect(wrong).toEqual([]);
});

test('the picture of the manual has a dot for each ring token, and the owner of the example beside it', () => {
  const [svg = '', page = ''] = ['ring.svg', 'learning/consistent-hashing.md'].map((name) =>
    readFileSync(new URL(`../../../docs/${name}`, import.meta.url), 'utf8'),
  );
  const [, key = '', flags = '', owner] =
    /\$ conclave ring lookup (\S+) (.*)\nKEY.*\n\S+ +\d+ +\d+ +(n\d)/.exec(page) ?? [];
  const ring = Ring.of(NODES, { virtualNodes: Number(/--virtual-nodes (\d+)/.exec(flags)?.[1]) });
  expect(svg).toContain(`conclave ring show ${flags} --key ${key}<`);
  expect(svg).toContain(`So ${key} belongs to ${owner}.`);
  expect(ring.lookup(key)).toBe(owner);
  // One more is in the legend.
  expect(svg.match(/●/g)).toHaveLength(ring.table.length + 1);
});

test('a new node is called that, and no name stands beside the ring token of another node', () => {
  const scene = sceneOf(KV_MEMBERS, { ...UNCHANGED, virtualNodes: 3, added: ['kv4'] });
  expect(textOf(scene)).toMatch(/kv4 +30\.5 % █+ joins$/m);
  const mark = { label: 'k', hash: scene.ring.hashOf('user:23') };
  const pairs = [4, 5, 6, 7].flatMap((radius) =>
    circleLines({ ...scene, mark, glyphs: UNICODE }, { radius }).flatMap((line) =>
      line.flatMap((name, at) => {
        const [gap, sign] = [line[at + 1]?.text, line[at + 2]];
        return /^kv/.test(name.text) && gap === ' ' && /^●/.test(sign?.text ?? '')
          ? [[name.colour, sign?.colour]]
          : [];
      }),
    ),
  );
  expect(pairs.length).toBeGreaterThan(4);
  expect(pairs.filter(([one, other]) => one !== other)).toEqual([]);
});

test('the sample keys move as they do on the rings, about as often as all keys', () => {
  const [before, grown] = [Ring.of(NODES), Ring.of([...NODES, 'n4'])];
  const rows = [...textOf(sceneOf(MEMBERS, after('+')), 18).matchAll(/(user:\d+) +(stays|n\d → n\d)/g)];
  for (const [, key = '', shown] of rows) {
    const [from, to] = [before.lookup(key), grown.lookup(key)];
    expect(shown).toBe(from === to ? 'stays' : `${from} → ${to}`);
  }
  expect(rows.map(([, , shown]) => shown === 'stays')).toEqual([true, false, true, true, true]);
});

test('a lookup says so if its way passes 0', () => {
  const ring = Ring.of(NODES, { virtualNodes: 1 });
  expect(wrapText([place(ring, 'user:42', 1)])).toContain('wraps around');
  expect(wrapText([place(ring, 'user:8', 1)])).toBe('');
});

test('a circle without room for each ring token is full of them', () => {
  expect(textOf(sceneOf(MEMBERS, UNCHANGED))).toMatch(/●●●0●●●/);
});

test('the tour goes from step to step, takes a what-if and a key, and quits', async () => {
  const leave = vi.fn();
  const { lastFrame, stdin, unmount } = render(
    createElement(LessonScreen, { lesson: RING_LESSON, onEnd: leave, suspend: vi.fn() }),
  );
  onTestFinished(unmount);
  await expect.poll(() => stdin.listenerCount('readable')).toBeGreaterThan(0);
  for (const [keys, text] of [
    ['\r', 'RING 2/'],
    ['\r'.repeat(RING_LESSON.pages.length - 2), '150 virtual nodes each'],
    ['+', 'hash mod N'],
    ['/quince\r', '◆ quince'],
  ] as const) {
    stdin.write(keys);
    await expect.poll(lastFrame).toContain(text);
  }
  expect(leave).not.toHaveBeenCalled();
  stdin.write('q');
  await expect.poll(() => leave.mock.calls.length).toBe(1);
});
