/** Measuring, cutting and padding text in terminal columns. */
import stringWidth from 'string-width';
import { expect, it } from 'vitest';
import {
  charactersOf,
  fittingStart,
  padText,
  textWidth,
  wrapText,
} from '../../../src/base/text/text-width.js';

const FAMILY = '👨‍👩‍👧';
const ACCENTED = 'e\u0301';

it.each([
  ['plain', 5],
  ['日本語', 6],
  ['ｶﾞ', 2],
  ['한국어', 6],
  ['한', 2],
  [ACCENTED, 1],
  ['😀', 2],
  [FAMILY, 2],
  ['🇯🇵', 2],
  ['❤️', 2],
  ['1️⃣', 2],
  ['★●▲…', 4],
  ['Ωж', 2],
  ['ａ', 2],
  ['\u200b\u200e\ufeff', 0],
  ['𠀀', 2],
  ['', 0],
])('%j takes %d columns', (text, columns) => {
  expect(textWidth(text)).toBe(columns);
});

it('agrees with string-width, and so with Ink, on the characters that it measures without it', () => {
  const characters = Array.from({ length: 0x2900 }, (_, code) => String.fromCharCode(code));
  expect(characters.filter((each) => textWidth(each) !== stringWidth(each))).toEqual([]);
});

it('never cuts within a visible character', () => {
  expect(fittingStart('日本語', 5)).toBe('日本');
  expect(fittingStart(`a${FAMILY}b`, 2)).toBe('a');
  expect(fittingStart(`${ACCENTED}${ACCENTED}`, 1)).toBe(ACCENTED);
  expect(fittingStart('abc', -1)).toBe('');
  expect(charactersOf(`${ACCENTED}${FAMILY}日`)).toEqual([ACCENTED, FAMILY, '日']);
});

it('wraps and pads by columns', () => {
  expect(wrapText('日本語と', 5)).toEqual(['日本', '語と']);
  expect(wrapText('日本', 1)).toEqual(['日', '本']);
  expect(wrapText('', 5)).toEqual(['']);
  expect(padText('日本', 6)).toBe('日本  ');
  expect(padText('日本', 6, true)).toBe('  日本');
  expect(padText('日本', 3)).toBe('日本');
});
