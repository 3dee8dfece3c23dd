import { expect, it } from 'vitest';
import { Scrollback } from '../../../../src/ui/dashboard/model/scrollback.js';

function rowsOf(lines: readonly string[], columns = 20): string[] {
  const scrollback = new Scrollback();
  for (const text of lines) scrollback.add({ kind: 'answer', text });
  return scrollback.page(columns, 100_000).rows.map(({ text }) => text);
}

it.for([
  ['\u001b[1mMANUAL\u001b[22m', ['MANUAL']],
  ['a message that breaks between words', ['a message that', 'breaks between words']],
  ['  put KEY     Set the value of a key.', ['  put KEY', '    Set the value of', '    a key.']],
  ['  see abcdefghijklmnopqrs', ['  see', 'abcdefghijklmnopqrs']],
  ['城'.repeat(11), ['城'.repeat(10), '城']],
] as const)('shows %j as %j', ([line, rows]) => {
  expect(rowsOf([line])).toEqual(rows);
});

it('keeps both ends of a huge answer, and says how much is left out', () => {
  const rows = rowsOf(
    Array.from({ length: 5000 }, (_, at) => String(at)),
    80,
  );
  expect([rows[0], ...rows.slice(999, 1002), rows.at(-1)]).toEqual([
    '0',
    '999',
    expect.stringContaining('3,001 lines left out'),
    '4001',
    '4999',
  ]);
  const value = rowsOf([`first${'x'.repeat(1_000_000)}last`], 80).join('');
  expect(value).toMatch(/^firstx+\(.* left out.*\)x+last$/);
  expect(value.length).toBeLessThanOrEqual(400_000);
});
