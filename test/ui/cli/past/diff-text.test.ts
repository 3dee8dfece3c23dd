import { expect, test } from 'vitest';
import { painter } from '../../../../src/base/text/paint.js';
import { toPrintable } from '../../../../src/base/text/printable.js';
import type { KeyDifference, KeyState } from '../../../../src/contracts/past/past.js';
import { differenceToJson } from '../../../../src/ui/cli/past/diff-json.js';
import { LineMatcher } from '../../../../src/ui/cli/past/diff-lines.js';
import { DifferencePrinter } from '../../../../src/ui/cli/past/diff-text.js';
import { readableFormat } from '../../../../src/ui/values/readable-lines.js';

const state = (more: Partial<KeyState>): KeyState => ({
  type: 'string',
  size: 1,
  ttlMs: null,
  expiresAtMs: null,
  ...more,
});

function difference(more: Partial<KeyDifference>): KeyDifference {
  const { elements = [] } = more;
  return {
    database: 0,
    key: 'k',
    before: null,
    after: null,
    elements,
    elementCount: elements.length,
    ...more,
  };
}

function text(...differences: Partial<KeyDifference>[]): string {
  const paint = painter(false);
  const printer = new DifferencePrinter(paint, readableFormat(paint), true);
  return differences.map((one) => printer.text(difference(one))).join('');
}

test('a changed document shows only the lines that differ, between their neighbours', () => {
  const user = (name: string) =>
    state({ value: JSON.stringify({ id: 7, mail: 'x'.repeat(80), name, roles: ['admin'], z: 1 }) });
  expect(text({ before: user('Ann'), after: user('Anna') }).split('\n')).toEqual([
    '~ k',
    expect.stringContaining('"mail"'),
    '    -   "name": "Ann",',
    '    +   "name": "Anna",',
    expect.stringContaining('"roles"'),
    '',
  ]);
});

test('a field says how its expiry time has changed', () => {
  const hash = state({ type: 'hash', size: 3 });
  const elements = [
    { before: ['a', '1', '1000'], after: ['a', '1', '6000'] },
    { before: ['b', '1', '1000'], after: ['b', '2'] },
    { before: ['c', '1', '1000'], after: ['c', '2', '1000'] },
  ];
  const one = difference({ before: hash, after: hash, elements });
  expect(text(one).split('\n').slice(1, -1)).toEqual([
    '    ~ a (expires 5 s later)',
    '    ~ b (no longer expires)  1 -> 2',
    '    ~ c  1 -> 2',
  ]);
  expect(differenceToJson(one)).toHaveProperty('elements.0.after', {
    field: 'a',
    value: '1',
    expiresAtMs: 6000,
  });
});

const changed = (before: string, after: string): Partial<KeyDifference> => ({
  before: state({ value: before }),
  after: state({ value: after }),
});

test('the lines between two changes are not marked, nor a field that only gets a comma', () => {
  const user = { id: 7, name: 'Ada' };
  const [before, after] = [
    { visits: 1, user, z: 1 },
    { visits: 2, user, z: 1, more: 2 },
  ];
  expect(text(changed(JSON.stringify(before), JSON.stringify(after))).split('\n')).toEqual([
    '~ k',
    '      {',
    '    -   "visits": 1,',
    '    +   "visits": 2,',
    '        "user": {',
    '      …',
    '        "z": 1,',
    '    +   "more": 2',
    '      }',
    '',
  ]);
});

test('lines that take too long to match are marked from the first change to the last, with a note', () => {
  const lines = Array.from({ length: 20_000 }, (_, at) => String(at));
  const marks = new LineMatcher(0)
    .differences(['a', 'b', ...lines, 'c'], ['a', 'b', ...lines.toReversed(), 'c'])
    .map(({ mark }) => mark);
  expect(marks.filter((mark, at) => mark !== marks[at - 1])).toEqual([
    'note',
    'same',
    'removed',
    'added',
    'same',
  ]);
  expect(marks).toHaveLength(40_003);
});

test('a number that becomes a string shows as a change', () => {
  expect(text(changed('\x80\x04K*.', '\x80\x04U\x0242.'))).toBe('~ k  (pickle) 42 -> (pickle) "42"\n');
});

test('values that look the same show where their bytes differ', () => {
  expect(text(changed('\x80\x02K*.', '\x80\x04K*.'))).toBe(
    '~ k\n      (pickle) 42\n    - bytes: "\\x80\\x02K*."\n    + bytes: "\\x80\\x04K*."\n',
  );
  expect(text(changed('{"name":"Ada","id":7,"visits":1}', '{"name":"Ada","id": 7,"visits":1}'))).toContain(
    '- bytes at 15: "id\\":7,\\"visit"…\n    + bytes at 15: "id\\": 7,\\"visi"…\n',
  );
});

test.each([
  ['str and bytes', '\x80\x04\x8c\x01a.', '\x80\x04C\x01a.'],
  ['an integer and a float of MessagePack', '\x81\xa1a\x01', '\x81\xa1a\xca\x3f\x80\0\0'],
  ['a public and a protected property', 'O:1:"A":1:{s:1:"a";N;}', 'O:1:"A":1:{s:4:"\0*\0a";N;}'],
  ['two encodings of Ruby', '\x04\x08I"\x06a\x06:\x06ET', '\x04\x08"\x06a'],
  ['what is too deep', `${'['.repeat(50)}1${']'.repeat(50)}`, `${'['.repeat(50)}2${']'.repeat(50)}`],
  ['a space at the end', 'a', 'a '],
  ['a space without width', 'ab', 'a\xe2\x80\x8bb'],
  ['a composed letter', '\xc3\xa9', 'e\xcc\x81'],
])('a change shows in every type of key: %s', (_, old, young) => {
  const replaced = (words: (value: string) => string[]) => [
    { before: words(old), after: null },
    { before: null, after: words(young) },
  ];
  const collections = [
    ['hash', [{ before: ['f', old], after: ['f', young] }]],
    ['stream', [{ before: ['entry', '1-0', 'f', old], after: ['entry', '1-0', 'f', young] }]],
    ['list', replaced((value) => [value === old ? '0' : '1', value])],
    ['set', replaced((value) => [value])],
    ['zset', replaced((value) => ['1', value])],
  ] as const;
  for (const one of [
    changed(old, young),
    ...collections.map(([type, elements]) => ({ before: state({ type }), after: state({ type }), elements })),
  ])
    expect(new Set(text(one).match(/bytes[^:]*: .*/g)).size).toBe(2);
});

test('a pipe gets no lines about bytes', () => {
  const printer = new DifferencePrinter(painter(false), toPrintable, false);
  expect(printer.text(difference(changed('a', 'a ')))).toBe('~ k  a -> a \n');
});

test('a time to live is named only if the key expires at another time', () => {
  const timed = (value: string, ttlMs: number, expiresAtMs: number) => state({ value, ttlMs, expiresAtMs });
  expect(text({ before: timed('1', 9000, 5), after: timed('2', 4000, 5) })).toBe('~ k  1 -> 2\n');
  expect(text({ before: timed('1', 9000, 5), after: timed('2', 9000, 3005) })).toBe(
    '~ k (ttl 9 s, expires 3 s later)  1 -> 2\n',
  );
  expect(text({ before: timed('1', 9000, 5), after: state({ value: '2' }) })).toBe(
    '~ k (ttl 9 s -> none)  1 -> 2\n',
  );
  expect(text({ before: state({ value: '1' }), after: timed('2', 9000, 5) })).toBe(
    '~ k (ttl none -> 9 s)  1 -> 2\n',
  );
  expect(text({ after: timed('1', 9000, 5) })).toBe('+ k (ttl 9 s)  1\n');
});

test('a key that has changed its type shows what it had and what it has', () => {
  const elements = [{ before: null, after: ['name', 'Ann'] }];
  expect(text({ before: state({ value: 'old' }), after: state({ type: 'hash' }), elements })).toBe(
    '~ k (string -> hash of 1 field)\n    - old\n    + name  Ann\n',
  );
});

test('each database is named once, and elements that are left out are counted', () => {
  const set = {
    database: 2,
    after: state({ type: 'set', size: 3 }),
    elements: [{ before: null, after: ['a'] }],
  };
  expect(text({ ...set, elementCount: 3 }, { database: 2, key: 'l', before: state({ value: 'v' }) })).toBe(
    '\nDatabase 2\n+ k (set of 3 members)\n    + a\n    … and 2 more; --all shows them\n- l  v\n',
  );
});

test('no control character of a key or an element reaches the terminal', () => {
  const hostile = '\x1b[2J';
  const elements = [
    ['entry', '1-0', hostile, hostile],
    ['pending', hostile, '1-0', hostile, '1', '5'],
    ['consumer', hostile, hostile],
  ];
  const stream = {
    after: state({ type: 'stream' }),
    elements: elements.map((after) => ({ before: null, after })),
  };
  expect(text({ key: hostile, ...stream })).not.toContain('\x1b');
});

test.each([
  ['list', ['3', 'v'], { index: 3, value: 'v' }],
  ['zset', ['1.5', 'm'], { member: 'm', score: '1.5' }],
  ['hash', ['f', '\xff'], { field: 'f', valueBase64: '/w==' }],
  ['stream', ['entry', '1-0', 'f', 'v'], { kind: 'entry', id: '1-0', fields: [{ field: 'f', value: 'v' }] }],
  ['stream', ['consumer', 'g', 'c'], { kind: 'consumer', group: 'g', consumer: 'c' }],
] as const)('an element of a %s has named fields in JSON', (type, after, json) => {
  expect(
    differenceToJson(difference({ after: state({ type }), elements: [{ before: null, after }] })),
  ).toMatchObject({
    change: 'added',
    elements: [{ change: 'added', before: null, after: json }],
  });
});
