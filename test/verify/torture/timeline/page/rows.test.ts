/** Labels that do not overlap. */
import { expect, it } from 'vitest';
import { arrange, fittingLabel } from '../../../../../src/verify/torture/timeline/page/tracks/rows.js';

const periods = [
  { text: 'kill leader', fromMs: 0, untilMs: 10 },
  { text: 'pause n1', fromMs: 50, untilMs: 60 },
  { text: 'pause n2', fromMs: 100, untilMs: 110 },
];

it('a period moves to the next row if a label is in its way', () => {
  expect(arrange(periods, 3, 1).map(({ row }) => row)).toEqual([0, 1, 0]);
  expect(arrange(periods, 3, 10).map(({ row }) => row)).toEqual([0, 0, 0]);
});

it('without a free row, the label before ends early', () => {
  expect(arrange(periods, 1, 1)).toEqual([
    { row: 0, endPx: 40 },
    { row: 0, endPx: 90 },
    { row: 0, endPx: Number.POSITIVE_INFINITY },
  ]);
});

it('a label loses whole words only', () => {
  const label = 'n1, term\u00a012';
  expect([20, 11, 10, 2].map((room) => fittingLabel(label, room))).toEqual([label, label, 'n1', 'n1']);
  expect([1, 0, -3].map((room) => fittingLabel(label, room))).toEqual(['', '', '']);
});
