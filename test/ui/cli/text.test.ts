import { expect, test } from 'vitest';
import { closest, editDistance } from '../../../src/base/errors/did-you-mean.js';
import { usageError } from '../../../src/base/errors/user-error.js';
import { ErrorReply, MapReply, NULL_ARRAY, OK, SetReply } from '../../../src/base/resp/reply.js';
import { toBinary, toJsonField } from '../../../src/base/text/binary-text.js';
import { formatUptime, parseDuration } from '../../../src/base/text/duration.js';
import { painterFor } from '../../../src/base/text/paint.js';
import { toPrintable } from '../../../src/base/text/printable.js';
import { formatReply, replyToJson } from '../../../src/base/text/reply-text.js';
import { formatTable } from '../../../src/base/text/table.js';
import { ClientError } from '../../../src/cluster/api/client-error.js';
import type { NodeLogLine } from '../../../src/cluster/api/observer.js';
import { chooseTiming } from '../../../src/cluster/local/start/election-timing.js';
import { commandIn, suggest } from '../../../src/ui/cli/command-not-found.js';
import { describeError } from '../../../src/ui/cli/error-report.js';
import { formatLogLine, parsePattern } from '../../../src/ui/cli/logs/log-text.js';

const plain = (_: string, text: string): string => text;

test.each([
  ['500ms', 500],
  ['10s', 10_000],
  ['1.5s', 1500],
  ['2m', 120_000],
  ['1h', 3_600_000],
  ['7', 7000],
])('%s is a duration', (text, ms) => {
  expect(parseDuration(text)).toBe(ms);
});

test.each(['', 's', '-1s', '0', '1w', '1 2s', 'NaN', '9999999d'])('"%s" is not a duration', (text) => {
  expect(() => parseDuration(text)).toThrow(expect.objectContaining({ kind: 'usage' }));
});

test('single timing values override the tempo and keep its ratio', () => {
  expect(chooseTiming('normal')).toEqual({
    heartbeatMs: 50,
    electionTimeoutMs: 300,
    messageDelayMs: 0,
  });
  expect(chooseTiming('slow')).toEqual({
    heartbeatMs: 1000,
    electionTimeoutMs: 5000,
    messageDelayMs: 500,
  });
  expect(chooseTiming('normal', 100)).toMatchObject({ heartbeatMs: 100, electionTimeoutMs: 600 });
  expect(chooseTiming('normal', undefined, 60)).toMatchObject({ heartbeatMs: 30, electionTimeoutMs: 60 });
  expect(() => chooseTiming('normal', 100, 150)).toThrow(expect.objectContaining({ code: 'BAD_TIMING' }));
});

test('binary values are printed as text if they are UTF-8, and escaped otherwise', () => {
  expect(toBinary('ä')).toBe('\u00c3\u00a4');
  expect(toJsonField('value', toBinary('ä'))).toEqual({ value: 'ä' });
  expect(toJsonField('value', '\u00ff\u0000')).toEqual({ valueBase64: '/wA=' });
  expect(toJsonField('value', null)).toEqual({ value: null });
  expect(toPrintable(toBinary('grün'))).toBe('grün');
  expect(toPrintable('a\nb')).toBe('"a\\nb"');
  expect(toPrintable('\u00ff"\\')).toBe('"\\xff\\"\\\\"');
  expect(toPrintable('')).toBe('""');
});

test('replies are formatted like in redis-cli', () => {
  expect(formatReply(null)).toBe('(nil)');
  expect(formatReply(NULL_ARRAY)).toBe('(nil)');
  expect(formatReply(7)).toBe('(integer) 7');
  expect(formatReply(OK)).toBe('OK');
  expect(formatReply([])).toBe('(empty array)');
  expect(formatReply(['a', ['b', 'c']])).toBe('1) a\n2) 1) b\n   2) c');
  expect(
    formatReply(
      new MapReply([
        ['a', 1],
        ['b', ['c', 'd']],
      ]),
    ),
  ).toBe('a: (integer) 1\nb: \n   1) c\n   2) d');
});

test('replies are converted to JSON', () => {
  expect(
    replyToJson(
      new MapReply([
        ['a', null],
        ['b', new SetReply([1, '\u00ff'])],
      ]),
    ),
  ).toEqual({
    a: null,
    b: [1, { base64: '/w==' }],
  });
  expect(replyToJson(2n ** 60n)).toBe('1152921504606846976');
  expect(replyToJson([new ErrorReply('ERR no'), true])).toEqual([{ error: 'ERR no' }, true]);
});

test('the edit distance counts insertions, deletions, replacements and swaps', () => {
  expect(editDistance('', 'abc')).toBe(3);
  expect(editDistance('status', 'status')).toBe(0);
  expect(editDistance('stauts', 'status')).toBe(1);
  expect(editDistance('kitten', 'sitting')).toBe(3);
  expect(closest('stat', ['status', 'start'])).toBe('start');
  expect(closest('xyz', ['status', 'start'])).toBeNull();
});

test.each([
  [['stauts'], ['status']],
  [['nod'], ['node']],
  [['node', 'strat'], ['node start']],
  [['nodes', 'kill'], ['node kill']],
  [['kill', 'n1'], ['node kill']],
  [['klil'], ['node kill']],
  [['show'], ['leader show', 'ring show']],
  [['qqqqqq'], []],
])('for %j it suggests %j', (typed, expected) => {
  const known = ['status', 'put', 'up', 'config:set', 'leader:show', 'node:kill', 'node:start', 'ring:show'];
  expect(suggest(typed, known)).toEqual(expected);
});

test.each([
  [['status', 'n1'], ['status']],
  [
    ['leader', 'show', 'n1', 'n2'],
    ['leader', 'show'],
  ],
  [['sim', 'foo'], null],
  [['status'], null],
  [['foo', 'status'], null],
])('%j names the command %j, and more words follow', (typed, expected) => {
  expect(commandIn(typed, ['status', 'leader:show', 'sim', 'sim:bugs'])).toEqual(expected);
});

test('the exit code is 2 for wrong usage, 1 for errors of the cluster, and 130 after Ctrl-C', () => {
  const codeOf = (error: unknown): number => describeError(error).exitCode;
  expect(codeOf(usageError('X', 'x'))).toBe(2);
  expect(codeOf(new ClientError('NO_QUORUM', 'x', 'x'))).toBe(1);
  expect(codeOf(new DOMException('stop', 'AbortError'))).toBe(130);
  expect(codeOf(new Error('bug'))).toBe(1);
  expect(describeError(new ClientError('TIMEOUT', 'n1 is slow', 'try again'))).toMatchObject({
    message: 'n1 is slow.',
    hint: 'Try again.',
  });
  expect(describeError(new Error('bug')).hint).toContain('DEBUG');
});

test('colours are used only on a terminal, and not with NO_COLOR', () => {
  const terminal = { isTTY: true } as NodeJS.WriteStream;
  const pipe = { isTTY: false } as NodeJS.WriteStream;
  expect(painterFor(terminal, {})('red', 'x')).toBe('\u001b[31mx\u001b[39m');
  expect(painterFor(terminal, { NO_COLOR: '1' })('red', 'x')).toBe('x');
  expect(painterFor(terminal, { TERM: 'dumb' })('red', 'x')).toBe('x');
  expect(painterFor(pipe, {})('red', 'x')).toBe('x');
  expect(painterFor(pipe, { FORCE_COLOR: '1' })('red', 'x')).not.toBe('x');
  expect(painterFor(pipe, { FORCE_COLOR: '1', NO_COLOR: '1' })('red', 'x')).toBe('x');
});

test('columns are aligned with and without colours', () => {
  const columns = [{ title: 'A' }, { title: 'NUMBER', alignRight: true }];
  const red = '\u001b[31mlong\u001b[39m';
  expect(
    formatTable(columns, [
      ['x', '1'],
      [red, '22'],
    ]),
  ).toBe(`A     NUMBER\nx          1\n${red}      22\n`);
});

test('uptimes use the two largest units', () => {
  expect([999, 61_000, 3_660_000, 90_000_000].map(formatUptime)).toEqual(['0s', '1m01s', '1h01m', '1d01h']);
});

test('log lines show time, node, level, message and fields', () => {
  const line: NodeLogLine = {
    node: 'n1',
    raw: 'raw',
    time: new Date(2024, 0, 1, 2, 3, 4, 5).getTime(),
    sortTime: 0,
    level: 'warn',
    message: 'slow disk',
    fields: { ms: 12, why: 'two words' },
  };
  expect(formatLogLine(line, plain)).toBe('02:03:04.005  n1  WARN   slow disk  ms=12  why="two words"');
  expect(formatLogLine({ ...line, level: null }, plain)).toBe('n1  raw');
  expect(() => parsePattern('(')).toThrow(expect.objectContaining({ code: 'BAD_PATTERN' }));
});
