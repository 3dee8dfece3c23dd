/** Lines with arbitrary text keep their width and contain nothing that a terminal would execute. */
import { expect, it } from 'vitest';
import { cut, fitted, padded, plainText, spread, widthOf } from '../../../src/base/text/span.js';
import { textWidth } from '../../../src/base/text/text-width.js';

const HARD = [
  '鍵'.repeat(200),
  '👨‍👩‍👧'.repeat(100),
  `e${'\u0301'.repeat(50)}`.repeat(100),
  'ключ🇯🇵key한국'.repeat(30),
  `\u202e${'סוד'.repeat(50)}\u2066`,
  `\ud800${'x'.repeat(300)}`,
  '\u001b[31mred\u0007\u009b2J'.repeat(40),
];

it.each(HARD)('%j is cut to the right width', (text) => {
  for (const width of [1, 2, 3, 7, 20, 61]) {
    expect(textWidth(padded({ text }, width, '…').text)).toBe(width);
    expect(textWidth(cut(text, width, '…'))).toBeLessThanOrEqual(width);
    expect(widthOf(fitted([{ text: 'a ' }, { text }, { text: 'z' }], width, '…'))).toBeLessThanOrEqual(width);
  }
  expect(widthOf(spread([{ text: cut(text, 30, '…') }], [{ text: '日本' }], 50))).toBe(50);
});

it('makes invisible characters visible and removes control characters', () => {
  expect(plainText('a\u202eb')).toBe('a\ufffdb');
  expect(plainText('a\u2028b\u0007\u0008c')).toBe('a b c');
  expect(plainText('👨‍👩‍👧')).toBe('👨‍👩‍👧');
  expect(plainText(`e${'\u0301'.repeat(50)}`)).toHaveLength(5);
  for (const text of HARD)
    expect(plainText(text)).not.toMatch(/[\p{Cc}\p{Zl}\p{Zp}\p{Cs}\u202a-\u202e\u2066-\u2069]/u);
});
