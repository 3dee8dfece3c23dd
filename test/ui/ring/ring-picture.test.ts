/** The picture of the ring, its what-if, and its tour. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { printedLines, widthOf } from '../../../src/base/text/span.js';
import { Ring } from '../../../src/protocols/ring/index.js';
import { RingTour } from '../../../src/ui/learn/demo/ring-tour.js';
import { LESSON, LESSON_MEMBERS } from '../../../src/ui/learn/demo/stories/ring.js';
import { moduloOwner, movedByModulo, numberingOf } from '../../../src/ui/ring/modulo.js';
import { circleLines } from '../../../src/ui/ring/ring-drawing.js';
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
const VIEW = { key: '', selected: '', glyphs: UNICODE, width: 80, height: 17 };

const textOf = (scene: RingScene): string =>
  printedLines(sceneLines(scene, VIEW), (_, text) => text).join('\n');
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
  const rows = printedLines(circleLines(drawing, 5), (_, text) => text);
  expect(rows[1]).toMatch(/^[^→]+◆→+/);
  expect(rows[6]).toMatch(/↓$/);
  expect(rows[7]).toMatch(/● ?n2$/);
});

test('the sample keys move as they do on the rings, about as often as all keys', () => {
  const [before, grown] = [Ring.of(NODES), Ring.of([...NODES, 'n4'])];
  const rows = [...textOf(sceneOf(MEMBERS, after('+'))).matchAll(/(user:\d+) +(stays|n\d → n\d)/g)];
  for (const [, key = '', shown] of rows) {
    const [from, to] = [before.lookup(key), grown.lookup(key)];
    expect(shown).toBe(from === to ? 'stays' : `${from} → ${to}`);
  }
  expect(rows.map(([, , shown]) => shown === 'stays')).toEqual([true, false, true, true]);
});

test.each([
  [80, 17],
  [200, 50],
])('every step of the lesson fits %i columns and %i rows', (width, height) => {
  for (const { whatIf } of LESSON) {
    const lines = sceneLines(sceneOf(LESSON_MEMBERS, whatIf), { ...VIEW, width, height });
    expect(lines.length).toBeLessThanOrEqual(height);
    expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(width);
  }
});

test('the tour goes from step to step, takes a what-if and a key, and quits', async () => {
  const leave = vi.fn();
  const { lastFrame, stdin, unmount } = render(createElement(RingTour, { leave, suspend: vi.fn() }));
  onTestFinished(unmount);
  await expect.poll(() => stdin.listenerCount('readable')).toBeGreaterThan(0);
  for (const [keys, text] of [
    ['\r', '3 virtual nodes each'],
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
