/** Durations, numbers, sizes, lists and schedules as people type them. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { longSleep } from '../../../src/base/system/long-sleep.js';
import { durationOf, formatUptime, parseDuration } from '../../../src/base/text/duration.js';
import { fractionOf, sizeOf, wholeOf } from '../../../src/base/text/numbers.js';
import type { Backend } from '../../../src/cluster/api/backend.js';
import { normalSelector } from '../../../src/cluster/api/selectors.js';
import { parseSchedule } from '../../../src/cluster/schedule/schedule.js';
import { parseNodes } from '../../../src/ui/cli/ring/node-names.js';

const RUNS = { seed: 1 };

test.each([
  [durationOf, 90_000, ['1m30s', '90S', ' 1.5 min ', '1 minute 30 seconds', '90000MS', '90']],
  [wholeOf, 10_000, ['10000', '10,000', '10_000', '10k', '1e4', ' +10000\r']],
  [sizeOf, 2 ** 30, ['1 GiB', '1gb', '1G', '1024Mi', '1073741824']],
  [fractionOf, 0.07, ['0.07', '.07', '7%', '7 %']],
  [durationOf, Number.NaN, ['', '1m30', '30s1m', '1,5s', '1:30', '1 month']],
  [wholeOf, Number.NaN, ['', '1.000', '1,00', '0,100', '10m', '1e16', '9007199254740993']],
  [sizeOf, Number.NaN, ['', 'gb', '1,5gb', '99999999tb']],
  [fractionOf, Number.NaN, ['', '%', '0,5', '1e999']],
])('%o reads %d from %j', (read, value, texts) => {
  expect(texts.map((text) => read(text))).toEqual(texts.map(() => value));
});

test('a duration that conclave prints can be typed again', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 3599 }),
      (seconds) => parseDuration(formatUptime(seconds * 1000)) === seconds * 1000,
    ),
    RUNS,
  );
});

test('a whole number is exact or refused', async () => {
  await fc.assert(
    fc.property(fc.bigInt(0n, 2n ** 54n), (number) => {
      expect(String(wholeOf(number.toLocaleString('en')))).toBe(number < 2n ** 53n ? String(number) : 'NaN');
    }),
    RUNS,
  );
});

test('a wait that is too long for one timer does not end at once', async () => {
  await expect(longSleep(parseDuration('30d'), AbortSignal.timeout(20))).rejects.toThrow('aborted');
});

test.each(['n1, n2', 'n1\nn2\n', '\ufeff# nodes\r\nn1,\r\n\r\n n2\r'])(
  '%j is a list of two nodes',
  (text) => {
    expect(parseNodes(text).map(({ name }) => name)).toEqual(['n1', 'n2']);
    expect(normalSelector(text.toUpperCase(), ['n1', 'n2'])).toBe('n1,n2');
  },
);

test.each(['a b c', 'a;b', 'a=1 b=2', 'a\t2\nb\t1'])('%j is not taken for the name of a node', (text) => {
  expect(() => parseNodes(text)).toThrow('could be one node or several');
});

const NAMES = {
  nodes: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }],
  traits: { hasLeader: true },
  resolve: async ([selector = '']: readonly string[]) => selector.split(','),
} as unknown as Backend;

test.each([
  ['0.0S\tPartition n1, n2 --FOR 5 s # split', 0, 'partition|n1,n2|--for|5s'],
  ['1m30s kill "n1, n2" --for "1m 30s"', 90_000, 'kill|n1,n2|--for|1m30s'],
  ['500 ms drop --probability 10 %', 500, 'drop|--probability|10%'],
  ['1 throttle 1 MiB/s', 1000, 'throttle|1MiB/s'],
])('a schedule may have the line %j', async (line, atMs, words) => {
  expect(await parseSchedule(line, NAMES)).toEqual([{ atMs, words: words.split('|') }]);
});

test.each(['30d kill n1', '0 kill n1 --for 30d', '0 isolate n1 --for 30d'])('%j is a valid step', (line) =>
  expect(parseSchedule(line, NAMES)).resolves.toHaveLength(1),
);
