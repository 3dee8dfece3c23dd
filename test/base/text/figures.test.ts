/** Rounding and units. */
import { expect, it } from 'vitest';
import { formatNumber } from '../../../src/base/text/count.js';
import { compact, milliseconds, percent, sizeText } from '../../../src/base/text/figures.js';

it('rounds figures and gives them a unit', () => {
  expect(percent(0.0753)).toBe('7.5 %');
  expect([950, 12_345, 99_990, 4_560_000].map(compact)).toEqual(['950', '12.3k', '100k', '4.6M']);
  expect([12, 3400, 5.6e7].map(sizeText)).toEqual(['12 bytes', '3.3 KiB', '53 MiB']);
  expect([1.234, 250.4, null].map(milliseconds)).toEqual(['1.23 ms', '250 ms', '-']);
});

it.each([0, 999, 1000, -123_456, 2 ** 32])('groups the digits of %d as Intl does', (number) => {
  expect(formatNumber(number)).toBe(number.toLocaleString('en'));
});
