/** The calls that follow a stopped one, on clocks that only the scripts and the test advance. */
import { expect, test } from 'vitest';
import { reportProgress } from '../../../src/base/progress/work-meter.js';
import { ErrorReply } from '../../../src/base/resp/reply.js';
import { Deadline, type ScriptSupervisor } from '../../../src/server/scripting/deadline.js';
import { outOfMemory } from '../../../src/server/scripting/limits.js';
import type { ScriptAborted } from '../../../src/server/store/commands/scripts/interpreter.js';

const FOR_EVER = Number.POSITIVE_INFINITY;

function setUp(supervisor?: ScriptSupervisor) {
  const time = { nowMs: 0 };
  const deadline = new Deadline({ nowMs: () => time.nowMs, processorMs: () => time.nowMs }, supervisor);
  /** `line` is the name of a script and its arguments. Returns `done` or the error. */
  const call = (line: string, workMs: number, end = () => {}): string => {
    const [name = '', ...rest] = line.split(' ');
    try {
      return deadline.run(() => {
        deadline.begin({ name, text: name, words: ['EVAL', name, ...rest] });
        for (let leftMs = workMs; leftMs > 0; leftMs -= 5) {
          time.nowMs += 5;
          deadline.noteCall();
          reportProgress();
        }
        end();
        return 'done';
      });
    } catch (error) {
      return (error as ScriptAborted).reply.message;
    }
  };
  /** How long these endless calls take together. */
  const runaways = (count: number, line: (at: number) => string): number => {
    const beganMs = time.nowMs;
    for (let at = 0; at < count; at += 1)
      expect(call(line(at), FOR_EVER)).toMatch(/^ERR the script ran for more/);
    return time.nowMs - beganMs;
  };
  return { call, deadline, runaways, time };
}

test.each([
  ['the same arguments', () => 'loop job', 26_000],
  ['other arguments', (at: number) => `loop job${at}`, 31_000],
  ['their values in the text', (at: number) => `loop${at}`, 56_000],
])('twenty endless calls with %s do not each run to the limit', (_, line, totalMsMax) => {
  expect(setUp().runaways(20, line)).toBeLessThan(totalMsMax);
});

test('correct calls of that script, and slow calls of another, work meanwhile', () => {
  const { call, runaways } = setUp();
  runaways(10, () => 'loop job');
  expect([call('loop job', 5), call('loop other', 1500), call('drain', 20_000)]).toEqual([
    'done',
    'done',
    'done',
  ]);
  expect(runaways(1, () => 'loop job')).toBeLessThan(50);
});

test('a slow call that was cut short works once the node has had time for other work', () => {
  const { call, runaways, time } = setUp();
  runaways(1, () => 'loop job');
  const replies = [1, 2, 3].map(() => {
    time.nowMs += 800;
    return call('loop large', 10_000).slice(0, 40);
  });
  expect(replies).toEqual([expect.stringContaining('2000 ms'), expect.stringContaining('10 ms'), 'done']);
});

test('it works after a minute even if the node never has time', () => {
  const { call, runaways } = setUp();
  runaways(1, () => 'loop job');
  for (let count = 0; count < 3; count += 1) call('drain', 21_000);
  expect(call('loop job', 10_000)).toBe('done');
});

test.each([
  [2000, /^ERR the script ran for more/],
  [200, /^ERR the script needs more/],
])('a script that exceeds another limit after %i ms is a runaway only if that is long', (workMs, second) => {
  const { call } = setUp();
  const fail = (): void => {
    throw outOfMemory();
  };
  expect([call('fill', workMs, fail), call('fill', workMs, fail)][1]).toMatch(second);
});

test('after a user has ended a script, the calls behind it take about a second together', () => {
  const ends: unknown[] = [];
  const killed = new ErrorReply('ERR killed');
  const { call, runaways } = setUp({
    check: (_, runningMs) => (runningMs > 10_000 ? killed : null),
    ended: (error) => ends.push(error),
  });
  expect([call('loop job', FOR_EVER), call('other', 5), ends]).toEqual([
    'ERR killed',
    'done',
    [killed, null],
  ]);
  expect(runaways(10, (at) => `loop job${at}`)).toBeLessThan(1000);
});

test('a script is known as slow until it has been quick', () => {
  const { call, deadline } = setUp();
  for (const line of ['drain', 'count']) call(line, 200);
  for (const line of ['count', 'get']) call(line, 20);
  expect([...deadline.slowScripts]).toEqual(['drain']);
});
