import { expect, test } from 'vitest';
import { painter } from '../../../../src/base/text/paint.js';
import { ASCII, UNICODE } from '../../../../src/ui/terminal/glyphs.js';
import { columnPlot, labelLine, logLabels, reachPlot, withAxes } from '../../../../src/ui/terminal/plot.js';

test('columns grow in steps, and any value above 0 is visible', () => {
  expect(columnPlot([0, 1, 50, 75, 100, 400], 2, 100, UNICODE)).toEqual(['   ▄██', ' ▁████']);
  expect(columnPlot([0, 1, 50, 75, 100], 2, 100, ASCII)).toEqual(['   :#', ' .###']);
});

test('draws points with stems up to their maximum, on a logarithmic scale', () => {
  const scale = { min: 1, max: 1000 };
  const values = [
    { point: 1, top: 1 },
    { point: 2, top: 200 },
    null,
    { point: 50, top: 60 },
    { point: 0.1, top: 5000 },
  ];
  expect(reachPlot(values, 3, scale, UNICODE)).toEqual([' │  │', ' │ ●│', '●●  ●']);
  expect(reachPlot(values, 3, scale, ASCII)).toEqual([' |  |', ' | o|', 'oo  o']);
  expect(logLabels(3, scale).map(Math.round)).toEqual([100, 10, 1]);
});

test('draws an axis with ticks, and labels that do not overlap', () => {
  const axes = { indent: 4, width: 7, tickColumns: 3, paint: painter(false) };
  expect(withAxes(['a', 'b'], '10', 'red', { ...axes, glyphs: UNICODE })).toBe('10 ┤a\n 0 ┤b\n   └┴──┴──┴\n');
  expect(withAxes(['a'], ['5'], 'red', { ...axes, glyphs: ASCII })).toBe(' 5 |a\n   ++--+--+\n');
  const labels = [
    { column: 0, text: '0s' },
    { column: 2, text: 'too near' },
    { column: 5, text: '2s' },
    { column: 9, text: 'moved' },
  ];
  expect(labelLine(labels, 13)).toBe('0s   2s moved');
  expect(labelLine([{ column: 3, text: 'far too long' }], 5)).toBe('');
});
