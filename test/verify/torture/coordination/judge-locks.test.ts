/** Each check of locks finds a record that breaks its rule, and accepts what correct locks may do. */
import { expect, test } from 'vitest';
import type { FaultPeriod } from '../../../../src/cluster/schedule/schedule.js';
import { judgeLocks } from '../../../../src/verify/torture/coordination/judge-locks.js';
import type {
  CoordinationRecord,
  FencedWrite,
  Hold,
} from '../../../../src/verify/torture/coordination/records.js';

function hold(token: number, fromMs: number, untilMs: number, more: Partial<Hold> = {}): Hold {
  return {
    type: 'hold',
    client: `h${token}`,
    lock: 'l',
    token,
    askedMs: 0,
    fromMs,
    untilMs,
    isPaused: false,
    ...more,
  };
}

function write(token: number, fromMs: number, more: Partial<FencedWrite> = {}): FencedWrite {
  const common = { type: 'fenced write', client: `h${token}`, lock: 'l', outcome: 'acknowledged' } as const;
  return {
    ...common,
    token,
    fromMs,
    untilMs: fromMs + 1,
    value: `${token}:${fromMs}`,
    replaced: null,
    ...more,
  };
}

function found(records: readonly CoordinationRecord[], ...faults: FaultPeriod[]): readonly string[] {
  return judgeLocks(records, faults).map(({ type }) => type);
}

function clock(rate: number, fromMs = 0): FaultPeriod {
  return { text: `clock leader --drift ${rate}`, nodes: ['n1'], fromMs, untilMs: fromMs + 100 };
}

const TURNS = [hold(1, 10, 20), hold(2, 30, 40)];

test('holders that take turns pass, whatever other locks do', () => {
  const writes = [write(1, 11), write(2, 31, { replaced: '1:11' }), write(1, 35, { outcome: 'fenced' })];
  expect(found([...TURNS.toReversed(), ...writes, hold(1, 15, 35, { lock: 'other' })])).toEqual([]);
});

test('a token that falls or is used again is found', () => {
  expect(judgeLocks([hold(2, 10, 20), hold(1, 30, 40)], [])).toEqual([
    {
      type: 'token not growing',
      lock: 'l',
      message: 'Lock l: h1 got the token 1 at 0.030 s, after h2 got the token 2 at 0.010 s.',
    },
  ]);
  expect(found([hold(1, 10, 20), hold(1, 30, 40)], clock(2))).toEqual(['token not growing']);
});

test('under a fast clock, a grant may arrive late, but a later request gets a higher token', () => {
  expect(found([hold(2, 10, 20), hold(1, 30, 40)], clock(2))).toEqual([]);
  expect(found([hold(2, 10, 20), hold(1, 30, 40, { askedMs: 25 })], clock(2))).toEqual(['token not growing']);
});

test('two holders at a time are found, unless a clock ran fast just then', () => {
  const both = [hold(1, 10, 31), hold(2, 30, 40)];
  expect(found(both)).toEqual(['two holders']);
  expect(found(both, clock(0.8), clock(2, 5000))).toEqual(['two holders']);
  expect(found(both, clock(1.2))).toEqual([]);
});

test.each<[string, FencedWrite[]]>([
  ['is acknowledged after the next grant', [write(1, 31)]],
  ['has no answer, but is read', [write(1, 31, { outcome: 'unknown' }), write(2, 35, { replaced: '1:31' })]],
  ['is refused, but read', [write(1, 15, { outcome: 'fenced' }), write(2, 35, { replaced: '1:15' })]],
  ['replaces a newer one', [write(1, 15, { untilMs: 38, replaced: '2:31' }), write(2, 31)]],
  [
    'lands between two newer ones',
    [write(1, 15, { outcome: 'unknown' }), write(2, 31), write(2, 35, { replaced: '1:15' })],
  ],
])('a write of a former holder that %s is found, even under a fast clock', (_, writes) => {
  expect(found([...TURNS, ...writes], clock(2))).toEqual(['write not fenced']);
});

test('a write without an answer may have taken effect in time, or never', () => {
  const unknown = [write(1, 15, { outcome: 'unknown', untilMs: 50 }), write(1, 33, { outcome: 'unknown' })];
  expect(found([...TURNS, ...unknown, write(2, 35, { replaced: '1:15' })])).toEqual([]);
});
