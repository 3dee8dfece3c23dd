/** The REPL's prompt and the library show the result of `summarize`, as `status` does. The dashboard keeps a model of its own. */
import { expect, test } from 'vitest';
import { agreedFigures, CRASHED, HIDDEN, REFUSING } from './agreed-figures.js';

test('nobody leads beside a candidate of a higher term', () => {
  const claim = { role: 'candidate', term: 3, leader: null };
  expect(agreedFigures([{}, { claim }])).toEqual({
    leader: null,
    quorum: true,
    shard: { leader: null, quorum: true },
  });
});

test('a node that refuses clients can lead, and counts towards the quorum', () => {
  const changes = [REFUSING, CRASHED, CRASHED, null, null, REFUSING].map((silence) => ({ silence }));
  expect(agreedFigures(changes)).toEqual({
    leader: 'n1',
    quorum: true,
    shard: { leader: 'n6', quorum: true },
  });
});

test('a leader proves the quorum if members cannot be asked', () => {
  const changes = [HIDDEN, null, HIDDEN, HIDDEN, HIDDEN, HIDDEN].map((silence) => ({ silence }));
  expect(agreedFigures(changes)).toMatchObject({ leader: 'n1', quorum: true });
});
