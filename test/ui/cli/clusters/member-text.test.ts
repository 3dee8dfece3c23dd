import { expect, test } from 'vitest';
import { catchingUpText } from '../../../../src/ui/cli/clusters/catching-up-text.js';
import { lossText } from '../../../../src/ui/cli/clusters/recovery-text.js';

const glyphs = { barFull: '#', barEmpty: '-' };

test('a progress bar shows how much of the data each new node has', () => {
  const text = catchingUpText(
    [
      { id: 'n4', done: 52_428_800, all: 104_857_600, unit: 'bytes' },
      { id: 'n5', done: 9, all: 9, unit: 'entries' },
      { id: 'n6', done: 0, all: 0, unit: 'keys' },
    ],
    glyphs,
  );
  expect(text.split('; ')).toEqual([
    `n4 ${'#'.repeat(10)}${'-'.repeat(10)} 50 % (50 of 100 MB)`,
    `n5 ${'#'.repeat(20)} 100 % (9 of 9 entries)`,
    `n6 ${'#'.repeat(20)} 100 % (0 of 0 keys)`,
  ]);
});

test('a recovery says what may be lost, and whether another node has more', () => {
  const survivor = {
    id: 'n1',
    others: ['n2', 'n3'],
    last: { index: 6, term: 2 },
    lastWriteMs: 1000,
    better: null,
    merged: [],
    isConfirmed: false,
  };
  expect(lossText(survivor, 4000)).toBe(
    'The data of n1 ends with entry 6 of term 2, written at 1970-01-01T00:00:01.000Z (3 s ago). Later writes are lost. n2, n3 can never come back.',
  );
  expect(lossText({ ...survivor, lastWriteMs: null, better: 'n3' }, 0)).toContain(
    'n3 has newer data: --from n3 loses less.',
  );
  expect(lossText({ ...survivor, last: null, lastWriteMs: null }, 0)).toContain(
    'its newest copy of each key',
  );
});
