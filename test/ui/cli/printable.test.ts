/** What users stored or typed reaches a terminal without acting on it. */
import { expect, it, test } from 'vitest';
import { ErrorReply, SimpleString, VerbatimReply } from '../../../src/base/resp/reply.js';
import { splitArguments } from '../../../src/base/resp/split-arguments.js';
import { toBinary } from '../../../src/base/text/binary-text.js';
import { painter } from '../../../src/base/text/paint.js';
import { formatJson, quote, toPrintable, visible } from '../../../src/base/text/printable.js';
import { formatReply } from '../../../src/base/text/reply-text.js';
import { formatReport } from '../../../src/ui/cli/error-report.js';
import { formatEvent } from '../../../src/ui/cli/logs/event-text.js';
import { formatLogLine } from '../../../src/ui/cli/logs/log-text.js';
import { Capture } from '../../../src/ui/repl/session/capture.js';

const RED = '\u001b[31mred';
const plain = painter(false);

it.each([
  ['plain', 'plain'],
  ['grün 日本 👩‍👩‍👧', 'grün 日本 👩‍👩‍👧'],
  ['', '""'],
  [RED, '"\\x1b[31mred"'],
  ['bell\u0007 back\b tab\t\r\n', '"bell\\a back\\b tab\\t\\r\\n"'],
  // Terminals also interpret these: the one-character control sequence introducer, and delete.
  ['\u009b31m\u007f', '"\\xc2\\x9b31m\\x7f"'],
  ['abc\u202edcba', '"abc\\xe2\\x80\\xaedcba"'],
  ['two\u2028lines', '"two\\xe2\\x80\\xa8lines"'],
  ['"quoted" \\', '"\\"quoted\\" \\\\"'],
])('quotes %j like redis-cli, and the REPL parses the result back', (text, shown) => {
  expect(toPrintable(toBinary(text))).toBe(shown);
  expect(splitArguments(toBinary(quote(text)))).toEqual([toBinary(text)]);
});

it('escapes bytes that are not UTF-8 like redis-cli', () => {
  expect(toPrintable('\u00ff"\\\n')).toBe('"\\xff\\"\\\\\\n"');
});

it('escapes control characters in JSON without changing its meaning', () => {
  const value = { key: `${RED} \u009b31m\u007f abc\u202edcba two\u2028lines grün 👩‍👩‍👧` };
  const json = formatJson(value, 2);
  expect(json).toBe(
    '{\n  "key": "\\u001b[31mred \\u009b31m\\u007f abc\\u202edcba two\\u2028lines grün 👩‍👩‍👧"\n}',
  );
  expect(JSON.parse(json)).toEqual(value);
});

it('keeps line breaks and tabs in text of several lines', () => {
  expect(visible(`a\tb\n${RED}\r\n`)).toBe('a\tb\n\\x1b[31mred\\r\n');
});

const report = { code: 'X', message: `There is no key ${RED}`, hint: RED, exitCode: 1 };
const line = {
  node: 'n1',
  time: 0,
  level: 'info' as const,
  message: RED,
  fields: { key: RED },
  raw: RED,
  sortTime: 0,
};
const event = { type: 'ballotConflict', key: toBinary(RED), counter: 1, phase: 'prepare', winner: null };

function captured(output: string): string {
  const capture = new Capture();
  capture.write(output);
  return capture.text;
}

test.each<[string, string]>([
  ['an error and its hint', formatReport(report, (text) => text)],
  ['a simple reply', formatReply(new SimpleString(RED))],
  ['an error of a node', formatReply([new ErrorReply(`ERR unknown command '${RED}'`)])],
  ['a verbatim reply', formatReply(new VerbatimReply(RED))],
  ['a line of a log', formatLogLine(line, plain)],
  ['a line that the logger did not write', formatLogLine({ ...line, level: null }, plain)],
  ['output on the command line of the dashboard', captured(RED)],
  ['an event', formatEvent({ ...event, time: 0, node: RED, sequence: 1 } as never, plain)],
])('%s cannot control the terminal', (_, text) => {
  expect(text).toContain('\\x1b[31mred');
  expect(text).not.toContain('\u001b');
});
