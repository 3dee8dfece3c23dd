/** The two pure functions that decide on expiry and on clocks. */
import { expect, test } from 'vitest';
import { judgeExpiry } from '../../../src/server/etcd/expiry/expiry-verdict.js';
import { around, judgeClocks } from '../../../src/server/etcd/gateways/clock-verdict.js';

const NEVER = Number.NEGATIVE_INFINITY;
const NONE = Number.POSITIVE_INFINITY;

test.each([
  // The lease's rest, the key's life, what the clocks say, and then the verdicts for a read and for a write.
  [0, 10, 'differ', 'expired', 'expired'],
  [1, 10, 'agree', 'expired', 'pending'],
  [2000, 10, 'differ', 'expired', 'pending'],
  [2001, 10, 'differ', 'disputed', 'disputed'],
  [9000, 10, 'agree', 'expired', 'pending'],
  [9000, 120, 'have passed', 'expired', 'pending'],
  [9000, 121, 'have passed', 'expired', 'expired'],
  [9000, 121, 'agree', 'expired', 'pending'],
  [9000, 121, 'differ', 'disputed', 'disputed'],
])(
  'with %i ms left of %i s, and clocks that %s, a read finds a key %s and a write %s',
  (leftMs, lifeSeconds, clocks, ...expected) => {
    const evidence = {
      leftMs,
      lifeSeconds,
      doClocksAgree: clocks !== 'differ',
      haveAllClocksPassed: clocks === 'have passed',
    };
    expect([false, true].map((isWrite) => judgeExpiry({ ...evidence, isWrite }))).toEqual(expected);
  },
);

interface Clocks {
  others?: number[];
  etcd?: number;
  base?: number;
  wasWrong?: boolean;
}

test.each<[string, Clocks, boolean, number, number]>([
  // The other clocks in seconds ahead of the own one; whether that is wrong, the time that contradicts it, and the time that all have passed.
  ['nothing is known', {}, false, NONE, NEVER],
  ['all agree', { others: [0, 1], etcd: 0, base: 0 }, false, NONE, -8],
  ['it is alone and ahead', { etcd: -60, base: -60 }, false, -62, -68],
  ['two others are behind', { others: [-60, -60], etcd: 0, base: 0 }, true, -62, -68],
  ['one other is behind', { others: [-60], etcd: 0, base: 0 }, false, -62, -68],
  ['one other is ahead, and etcd too', { others: [60], etcd: 60, base: 60 }, true, NONE, -6],
  ['only etcd is behind', { others: [0], etcd: -60, base: 0 }, false, NONE, -68],
  ['only the base is behind', { etcd: 0, base: -60 }, false, NONE, -68],
  ['the base is too far to be dated', { base: 4000 }, false, NEVER, NEVER],
  ['it was outvoted, and etcd still contradicts it', { etcd: -60, wasWrong: true }, true, -62, -68],
  ['it was outvoted, and is still behind the base', { base: 60, wasWrong: true }, true, NONE, -6],
  ['it was outvoted, and is only ahead of the base', { base: -60, wasWrong: true }, false, -62, -68],
])('a clock is judged if %s', (_, { base, etcd, others = [], wasWrong = false }, ...expected) => {
  const offsetOf = (seconds?: number) => (seconds === undefined ? null : around(1000 * seconds));
  const { contradictingMs, passedMs, right } = judgeClocks({
    own: { host: 'own', port: 1, offset: { minMs: 0, maxMs: 0 } },
    others: others.map((seconds, at) => ({ host: `other${at}`, port: 1, offset: offsetOf(seconds)! })),
    etcd: offsetOf(etcd),
    base: offsetOf(base),
    wasWrong,
  });
  expect([right !== null, contradictingMs / 1000, passedMs / 1000]).toEqual(expected);
});
