/** Labels that do not fit where they belong. Traces and transcripts test the rest. */
import { expect, it } from 'vitest';
import { SequenceDiagram } from '../../../src/base/text/sequence-diagram.js';

const diagram = new SequenceDiagram(
  { lanes: ['a', 'b'], indent: 2, margin: 8 },
  { width: 26, isUnicode: false, paint: (_, text) => text },
);
const note = (lane: string, label: string): readonly string[] =>
  diagram.draw('1', { type: 'note', lane, label, tone: 'plain' });

it('keeps the mark of a note whose label stands at its left', () => {
  expect(note('b', 'committed')).toEqual(['1 |     committed *']);
});

it('keeps the lanes aligned after wide characters', () => {
  expect(note('a', '日本語')).toEqual(['1 * 日本語        |']);
});

it('breaks a word that is wider than the diagram', () => {
  expect(note('a', 'x'.repeat(26)).slice(1)).toEqual([`  ${'x'.repeat(24)}`, '  xx']);
});
