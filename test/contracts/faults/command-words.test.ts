/** The words of a fault for single commands, and their way through schedules and printed text. */
import { expect, it } from 'vitest';
import { formatSchedule, readSchedule } from '../../../src/cluster/schedule/schedule.js';
import type { FaultCluster } from '../../../src/contracts/faults/fault-kind.js';
import { faultWordsOf } from '../../../src/contracts/faults/fault-words.js';
import { planFault } from '../../../src/contracts/faults/plan-fault.js';
import { fitSchedule } from '../../../src/ui/cli/sim/fit-schedule.js';

const cluster: FaultCluster = { members: ['n1'], resolve: async () => ['n1'] };

it.each([
  'till:*',
  'a  b, c',
  `it's "x"`,
  'a#b #c',
  '--For',
  '--for',
  'a=b',
  '5 s',
  String.raw`\*\\ \xff`,
  'é$x',
])('the pattern %s survives the printed text and a schedule', async (key) => {
  const words = ['command', 'xgroup|create', 'lose-reply', '--key', key, '--times', '1'];
  const { parts, text } = await planFault(words, cluster);
  expect(parts.get('n1')).toMatchObject([{ rule: { key, match: { name: 'XGROUP|CREATE' } } }]);
  expect(faultWordsOf(text)).toEqual(words);
  const schedule = formatSchedule([{ atMs: 0, words }]).replace('\n', " # isn't --key x\n");
  expect(await readSchedule(schedule, cluster, true)).toMatchObject([{ words }]);
  expect((await planFault([...words.slice(0, 3), `--key=${key}`, '--times=1'], cluster)).text).toBe(text);
});

it('a pattern is quoted as in a shell, and printed on one line', async () => {
  expect(faultWordsOf(String.raw`command GET lose-reply --key="a \"b\" \*"\ c`).at(-1)).toBe(
    String.raw`a "b" \* c`,
  );
  const { text } = await planFault(['command', 'GET', 'lose-reply', '--key', 'a\nb'], cluster);
  expect(text).toBe(String.raw`command GET lose-reply --key 'a\x0ab'`);
});

it.each([
  ['INCRBYY lose-reply', /Did you mean INCRBY\?.*@write, @read, @script, or script:SHA/],
  ['@wrte lose-reply', /@write, @read, @script/],
  ['XGROUP|MAKE lose-reply', /XGROUP\|CREATE/],
  ['RAFT lose-reply', /@write/],
  ['script:xyz lose-reply', /script:4e6d8fc8/],
  ['GET lose', /lose-reply, lose-request, .*delay, error/],
  ['GET error', /READONLY, LOADING, BUSY/],
  ['GET error WRONG', /READONLY, LOADING, BUSY/],
  ['GET delay', /delay 2s/],
  ['GET lose-reply 2s', /--times 1/],
  ['GET lose-reply --key a[b', /\[a-z\]/],
  ["GET lose-reply --key ''", /\[a-z\]/],
])('command %s is refused with the right words', async (text, hint) => {
  await expect(planFault(faultWordsOf(`command ${text}`), cluster)).rejects.toMatchObject({
    hint: expect.stringMatching(hint),
  });
});

it('the simulator refuses a fault for single commands', async () => {
  await expect(fitSchedule('1s command GET lose-reply', {})).rejects.toThrow(/Line 1: only real nodes/);
});
