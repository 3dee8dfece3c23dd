import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import type { RecordedRequest } from '../../../../src/contracts/recording/recording.js';
import type { PlaceLine, SourceFrame } from '../../../../src/verify/explore/adapters/protocol.js';
import { placesIn } from '../../../../src/verify/explore/suite/places.js';
import { sent } from '../recorded.js';

const framesAt = (lines: number[]): SourceFrame[] =>
  lines.map((line) => ({ file: resolve('app.js'), line, function: '' }));
const textOf = (lines: PlaceLine[]): string => lines.map((line) => `${JSON.stringify(line)}\n`).join('');

/** A call of ioredis, which is named after its time. */
function call(atMs: number, lines: number[], text = 'INCR n'): PlaceLine {
  const commands = text.split(', ').map((one) => one.split(' ').map((word) => (word === '?' ? null : word)));
  return {
    type: 'sent',
    call: `${atMs}`,
    atMs,
    client: 'ioredis',
    resends: true,
    commands,
    frames: framesAt(lines),
  };
}

function request(atMs: number, connection: string, text = 'INCR n'): RecordedRequest {
  const [name, key, ...rest] = text.split(' ');
  return { ...sent(name!, key!, 'served', rest), atMs, connection };
}

/** For each request, the index of the first request of the same call, and the lines of that call. */
function matched(lines: PlaceLine[], requests: RecordedRequest[]): (string | undefined)[] {
  const { calls } = placesIn(textOf(lines), requests);
  const all = requests.map((one) => calls.get(one));
  return all.map((one) => one && `#${all.indexOf(one)} ${one.frames.map(({ line }) => line)}`);
}

test('a resend is the same call, and a retry from the same line is another', () => {
  const lines: PlaceLine[] = [call(1, [7]), { type: 'done', call: '1', atMs: 4 }, call(5, [7])];
  expect(matched(lines, [request(2, 'a'), request(3, 'b'), request(6, 'c')])).toEqual([
    '#0 7',
    '#0 7',
    '#2 7',
  ]);
});

test('a resend comes before a call that looks the same because its value is hidden', () => {
  const requests = [request(3, 'a', 'SET k 1'), request(4, 'b', 'SET k 1'), request(5, 'b', 'SET k 2')];
  expect(matched([call(1, [7], 'SET k ?'), call(2, [8], 'SET k ?')], requests)).toEqual([
    '#0 7',
    '#0 7',
    '#2 8',
  ]);
});

test('equal commands of a pipeline are different calls, also when it is resent', () => {
  const requests = [request(2, 'a'), request(3, 'a'), request(4, 'b'), request(5, 'b')];
  expect(matched([call(1, [7], 'INCR n, INCR n')], requests)).toEqual(['#0 7', '#1 7', '#0 7', '#1 7']);
});

test('a resent transaction is the same call, and its commands match no single request', () => {
  const transactions = [request(3, 'a'), request(4, 'b')].map((one) => ({ ...one, isTransaction: true }));
  const lines = [call(1, [7], 'MULTI, GET n, INCR n, EXEC')];
  expect(matched(lines, [request(2, 'c'), ...transactions])).toEqual([undefined, '#1 7', '#1 7']);
});

test('overlapping calls keep their order on one connection, and only their shared frames on two', () => {
  const lines = [call(1, [7, 20]), call(2, [7, 30])];
  const apart = [request(3, 'a'), request(4, 'b')];
  expect(matched(lines, [request(3, 'a'), request(4, 'a')])).toEqual(['#0 7,20', '#1 7,30']);
  expect(matched(lines, apart)).toEqual(['#0 7', '#1 7']);
  expect(matched([call(1, [7]), call(2, [8])], apart)).toEqual([undefined, undefined]);
});

test.for([
  ['came before the call', request(1, 'a')],
  ['came after the answer', request(5, 'a')],
  ['has another key', request(3, 'a', 'INCR nn')],
  ['is older than the recording', { ...request(3, 'a'), wasWaiting: true }],
] as const)('a request has no place if it %s', ([, one]) => {
  expect(matched([call(2, [7]), { type: 'done', call: '2', atMs: 4 }], [one])).toEqual([undefined]);
});

test('a test waits in its unanswered call, whatever blocks in the background or is damaged', () => {
  const text = `":1}\nnull\n{"type":"sent"}\n${textOf([call(1, [5], 'BLPOP q 0'), call(2, [7])])}{"ty`;
  expect(placesIn(text, []).waiting).toEqual([{ file: 'app.js', line: 7, function: '' }]);
});

test('the last sample of a test counts, and not that of its child process', () => {
  const samples = [1, 2, 3].map(
    (line): PlaceLine => ({ type: 'waiting', isTest: line < 3, frames: framesAt([line]) }),
  );
  expect(placesIn(textOf(samples), []).waiting).toMatchObject([{ line: 2 }]);
});

test('a call keeps all its frames, and the end of a long key tells it from another', () => {
  const [first, second] = [1, 2].map((end) => `INCR ${'k'.repeat(200)}${end}`);
  const deep = Array.from({ length: 80 }, (_, at) => at);
  const requests = [request(3, 'a', second), request(4, 'b', first)];
  expect(matched([call(1, deep, first), call(2, [8], second)], requests)).toEqual(['#0 8', `#1 ${deep}`]);
});
