/** The decoder of keys gets each case whole and byte by byte. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { ESCAPE_MS, KeyDecoder } from '../../../src/ui/terminal/key-decoder.js';

const ESC = '\u001b';
const [START, END] = [`${ESC}[200~`, `${ESC}[201~`];

/** What the terminal sends, or a pause in milliseconds. */
type Step = string | number;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function decode(place: 'line' | 'screen', steps: readonly Step[], bytesMax: number): (readonly string[])[] {
  const batches: (readonly string[])[] = [];
  const decoder = new KeyDecoder((names) => batches.push(names), place);
  for (const step of steps) {
    if (typeof step === 'number') vi.advanceTimersByTime(step);
    else {
      const bytes = Buffer.from(step);
      for (let at = 0; at < bytes.length; at += bytesMax) decoder.read(bytes.subarray(at, at + bytesMax));
    }
  }
  vi.runAllTimers();
  return batches;
}

const CASES: readonly (readonly [
  title: string,
  steps: readonly Step[],
  onScreen: string,
  onLine?: string,
])[] = [
  ['UTF-8', ['aé城👍'], 'a é 城 👍'],
  ['line breaks', ['a\r\nb\n\r'], 'a return b return return'],
  ['control keys', ['\t\u007f\u0003\u001a\u001f\u001e'], 'tab backspace ctrl-c ctrl-z ctrl-_ ctrl-^'],
  ['sequences', [`${ESC}[A${ESC}OH${ESC}[3~${ESC}[[A`], 'up home delete f1'],
  [
    'modifiers',
    [`${ESC}[1;5D${ESC}O5C${ESC}[Z${ESC}[3;6~`],
    'ctrl-left ctrl-right shift-tab ctrl-shift-delete',
  ],
  ['the keys for words', [`${ESC}b${ESC}f${ESC}d${ESC}\u007f`], 'meta-b meta-f meta-d meta-backspace'],
  ['a lone Esc', [ESC, 500, 'b'], 'escape b'],
  ['Esc and a key at once', [`${ESC}y${ESC}q`], 'escape y escape q', 'meta-y meta-q'],
  ['Esc and a key soon after', [ESC, ESCAPE_MS, 'b'], 'escape b', 'meta-b'],
  ['Esc and a sequence', [`${ESC}${ESC}[3~`], 'escape delete'],
  ['a slow sequence', [`${ESC}[`, 200, 'D'], 'left'],
  ['a sequence without an end', [`${ESC}[1`, 500, 'a'], 'a'],
  ['a marked paste', [`a${START}城\t\r\n${ESC}[Ab\u001a${ESC}${END}\t`], 'a paste:城\t\nb tab'],
  ['a paste that stalls', [`${START}a\r`, 900, `\nb${END}`], 'paste:a\nb', 'paste:a\n paste:b'],
  ['a slow end of a paste', [`${START}a${ESC}`, 900, '[201~b'], 'paste:a b', 'paste:a paste: b'],
  ['Ctrl-C in an unfinished paste', [`${START}a\u0003`, 'b'], 'b', 'ctrl-c b'],
];

describe.each(['screen', 'line'] as const)('on a %s', (place) => {
  test.for(CASES)('decodes %s', ([, steps, onScreen, onLine = onScreen]) => {
    for (const bytesMax of [1000, 1])
      expect(decode(place, steps, bytesMax).flat().join(' ')).toBe(place === 'line' ? onLine : onScreen);
  });

  // Only the size of the pieces distinguishes these two cases from typing.
  test('a Ctrl-C amid pasted text is dropped', () => {
    expect(decode(place, [`${START}a\u0003b${END}`], 1000)).toEqual([['paste:ab']]);
  });

  test('an unmarked paste is handed over once, with its tabs as text', () => {
    const text = 'x'.repeat(250);
    const part = place === 'line' ? [`text:${text}`] : [...text];
    expect(decode(place, [`${text}${text}\t`], 250)).toEqual([[...part, ...part, 'text:\t']]);
  });
});
