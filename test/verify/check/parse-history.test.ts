/** Parses valid and invalid histories. */
import { describe, expect, it } from 'vitest';
import { ErrorReply } from '../../../src/base/resp/reply.js';
import { HistoryError } from '../../../src/verify/check/history.js';
import { HistoryParser, type ParsedHistory } from '../../../src/verify/check/parse-history.js';

function parse(...lines: readonly unknown[]): ParsedHistory {
  const parser = new HistoryParser();
  for (const line of lines) parser.read(typeof line === 'string' ? line : JSON.stringify(line));
  return parser.finish();
}

function refused(...lines: readonly unknown[]): HistoryError {
  try {
    parse(...lines);
  } catch (error) {
    if (error instanceof HistoryError) return error;
    throw error;
  }
  throw new Error('the history was not rejected');
}

const invoke = (id: unknown, fields: object = {}): object => ({
  type: 'invoke',
  id,
  client: `c${id}`,
  time: 1,
  command: ['GET', 'k'],
  ...fields,
});
const ok = (id: unknown, response: unknown = null, time: unknown = 2): object => ({
  type: 'ok',
  id,
  time,
  response,
});

describe('a history', () => {
  it('is parsed in the order of invocation, with its responses', () => {
    const history = parse(
      '{"type":"invoke","client":"c1","id":17,"time":12.5,"command":["set","k","v"]}',
      '{"type":"invoke","client":2,"id":"18","time":12.5,"commands":[["GET","k"],["incr","n"]],"note":"ignored"}',
      '',
      '{"type":"ok","id":18,"time":13,"response":["v",{"integer":"9223372036854775807"}]}',
      '{"type":"ok","id":17,"time":13.1,"response":"OK"}\r',
    );
    expect(history).toEqual({
      operations: [
        {
          client: 'c1',
          command: { kind: 'single', words: ['SET', 'k', 'v'] },
          invoked: 12.5,
          completed: 13.1,
          response: 'OK',
        },
        {
          client: '2',
          command: {
            kind: 'transaction',
            commands: [
              ['GET', 'k'],
              ['INCR', 'n'],
            ],
          },
          invoked: 12.5,
          completed: 13,
          response: ['v', 9223372036854775807n],
        },
      ],
      failed: 0,
      unanswered: 0,
    });
  });

  it('keeps operations with an unknown outcome, and leaves out failed ones', () => {
    const history = parse(
      ...[invoke(1), invoke(2), invoke(3), invoke(4)],
      ...[
        { type: 'info', id: 1, time: 2 },
        { type: 'unknown', id: 2, time: 2 },
        { type: 'fail', id: 3, time: 2 },
      ],
    );
    expect(history.operations.map(({ client, completed }) => [client, completed])).toEqual([
      ['c1', null],
      ['c2', null],
      ['c4', null],
    ]);
    expect(history).toMatchObject({ failed: 1, unanswered: 1 });
  });

  it('a client may continue after an operation with an unknown outcome', () => {
    const again = invoke(2, { client: 'c1', time: 3 });
    expect(parse(invoke(1), { type: 'unknown', id: 1, time: 2 }, again).operations).toHaveLength(2);
  });

  it('may contain any bytes', () => {
    const history = parse(
      invoke(1, { command: ['SET', { base64: '/wA=' }, 'ä'] }),
      ok(1, { base64: '' }),
      invoke(2, { command: ['INCRBY', 'n', -5], time: 2 }),
      ok(2, { error: 'ERR ä' }),
    );
    expect(history.operations).toMatchObject([
      { command: { words: ['SET', '\u00ff\u0000', '\u00c3\u00a4'] }, response: '' },
      { command: { words: ['INCRBY', 'n', '-5'] }, response: new ErrorReply('ERR \u00c3\u00a4') },
    ]);
  });

  it('may end without a line break', () => {
    const parser = new HistoryParser();
    parser.read(JSON.stringify(invoke(1)), false);
    expect(parser.finish().unanswered).toBe(1);
  });
});

describe('an invalid history is rejected', () => {
  it.each<[string, readonly unknown[], RegExp]>([
    ['without lines', [], /^The history is empty/],
    ['with blank lines only', ['', '  '], /^The history is empty/],
    ['with a line that is not JSON', [invoke(1), 'hello'], /^Line 2: "hello" is not JSON/],
    ['with an event that is not an object', ['[1]'], /^Line 1: Expected an event, got \[1\]/],
    ['without a type', [{ id: 1, time: 1 }], /^Line 1: Invalid "type": missing/],
    ['with an unknown type', [{ type: 'call', id: 1, time: 1 }], /^Line 1: Invalid "type": "call"/],
    ['without an id', [{ type: 'ok', time: 1 }], /^Line 1: Invalid "id": missing/],
    ['with a fraction as an id', [invoke(1.5)], /^Line 1: Invalid "id": 1\.5/],
    ['without a client', [invoke(1, { client: null })], /^Line 1: Invalid "client": null/],
    ['with a time that is not a number', [invoke(1, { time: '1' })], /^Line 1: Invalid "time": "1"/],
    ['with a duplicate id', [invoke(1), '', invoke(1)], /^Line 3: Duplicate id "1": already used on line 1/],
    [
      'with a response but no invocation',
      [invoke(1), ok(2)],
      /^Line 2: Unknown id "2" in an event of type "ok"/,
    ],
    [
      'with two final events for an operation',
      [invoke(1), ok(1), { type: 'fail', id: 1, time: 3 }],
      /^Line 3: .*already ended on line 2/,
    ],
    [
      'with a time that goes backwards',
      [invoke(1), ok(1, null, 0.5)],
      /^Line 2: Time goes backwards, from 1 to 0\.5/,
    ],
    [
      'with a client that runs two operations at once',
      [invoke(1), invoke(2, { client: 'c1' })],
      /^Line 2: Client "c1" .*line 1/,
    ],
    ['with neither command nor commands', [invoke(1, { command: undefined })], /^Line 1: .*neither/],
    ['with both command and commands', [invoke(1, { commands: [] })], /^Line 1: .*both/],
    [
      'with a command that is not an array',
      [invoke(1, { command: 'GET k' })],
      /^Line 1: Invalid command: "GET k"/,
    ],
    ['with an empty command', [invoke(1, { command: [] })], /^Line 1: Invalid command: \[\]/],
    [
      'with commands that are not an array',
      [invoke(1, { command: undefined, commands: 1 })],
      /^Line 1: Invalid "commands": 1/,
    ],
    [
      'with a word that is null',
      [invoke(1, { command: ['GET', null] })],
      /^Line 1: Invalid word in a command: null/,
    ],
    [
      'with a fraction as a word',
      [invoke(1, { command: ['INCRBY', 'k', 0.5] })],
      /^Line 1: Invalid word in a command: 0\.5/,
    ],
    [
      'with incomplete base64',
      [invoke(1, { command: ['GET', { base64: '/w' }] })],
      /^Line 1: Invalid "base64": "\/w"/,
    ],
    ['with an unsupported command', [invoke(1, { command: ['PFADD', 'k', 'v'] })], /^Line 1: .*"PFADD"/],
    [
      'with a key that expires',
      [invoke(1, { command: ['SET', 'k', 'v', 'EX', 1] })],
      /^Line 1: .*EX.*expire/,
    ],
    [
      'with an "ok" that has no response',
      [invoke(1), { type: 'ok', id: 1, time: 2 }],
      /^Line 2: An "ok" event needs a "response"/,
    ],
    ['with a boolean as a response', [invoke(1), ok(1, true)], /^Line 2: Invalid response: true/],
    [
      'with an unknown object as a response',
      [invoke(1), ok(1, { text: 'v' })],
      /^Line 2: Invalid response: \{"text":"v"\}/,
    ],
    [
      'with an "integer" that is a fraction',
      [invoke(1), ok(1, { integer: '1.5' })],
      /^Line 2: Invalid response/,
    ],
    [
      'with an integer that JSON cannot represent exactly',
      [invoke(1), `{"type":"ok","id":1,"time":2,"response":9223372036854775807}`],
      /^Line 2: .*exact/,
    ],
    [
      'with a response that no command gives',
      [invoke(1), ok(1, { error: 'CLUSTERDOWN no leader' })],
      /^Line 2: .*"CLUSTERDOWN/,
    ],
  ])('%s', (_, lines, message) => {
    const error = refused(...lines);
    expect(error.message).toMatch(message);
    expect(error.hint).toMatch(/^\S.*\.$/);
  });

  it('with an incomplete last line', () => {
    const parser = new HistoryParser();
    parser.read(JSON.stringify(invoke(1)));
    expect(() => parser.read('{"type":"ok","id":1,"ti', false)).toThrow(
      /^Line 2: The file ends in the middle/,
    );
  });

  it('with an error that shortens long values', () => {
    expect(refused('x'.repeat(10_000)).message.length).toBeLessThan(200);
  });
});
