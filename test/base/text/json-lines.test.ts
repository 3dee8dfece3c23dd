import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toBinary } from '../../../src/base/text/binary-text.js';
import { jsonLines } from '../../../src/base/text/json-lines.js';
import { visible } from '../../../src/base/text/printable.js';

const pretty = (json: string, levelsMax?: number): string =>
  (jsonLines(toBinary(json), levelsMax) ?? [])
    .map((line) => line.map(({ text }) => text).join(''))
    .join('\n');

test('indents as JSON.stringify does', async () => {
  const isAlike = (value: unknown): boolean =>
    pretty(JSON.stringify(value)) === visible(JSON.stringify(value, null, 2));
  await fc.assert(fc.property(fc.array(fc.jsonValue({ maxDepth: 5 })), isAlike), { seed: 1 });
});

test('keeps digits, escapes, repeated fields and their order', () => {
  const json = '{"2":12345678901234567890,"1":1.10,"1":[-0,1E+400,"\\u00e9\\/"]}';
  expect(pretty(json).replaceAll(/\s/g, '')).toBe(json);
});

test('escapes the control characters that JSON allows', () => {
  expect(pretty('["\u009b2J"]')).toContain('"\\xc2\\x9b2J"');
});

test('leaves out what is too deep, and continues behind it', () => {
  expect(pretty('[{"a":[1,{}],"b":2},[],3]', 1)).toBe('[\n  {too deep},\n  [],\n  3\n]');
});

test.each(['12', '{a}', '[1] x', '["\xff"]'])('leaves %j alone', (value) => {
  expect(jsonLines(value)).toBeNull();
});
