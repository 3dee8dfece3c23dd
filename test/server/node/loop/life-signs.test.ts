/** Long work shows that its node is alive, and leaves room for other work. */

import { afterEach, expect, it } from 'vitest';
import { SELF } from '../../../../src/base/progress/timeouts.js';
import { onProgress } from '../../../../src/base/progress/work-meter.js';
import { ReplyWriter } from '../../../../src/base/resp/reply-writer.js';
import { LifeSigns } from '../../../../src/server/node/loop/life-signs.js';
import { LongTasks } from '../../../../src/server/replica/shared/long-tasks.js';
import { inSlices } from '../../../../src/server/store/commands/elements/slices.js';
import { Machine } from '../../store/machine.js';

afterEach(() => onProgress(null));

it('a node sends signs only while work holds up its ticks, and requests wait only that long', () => {
  let nowMs = 0;
  const sent: boolean[] = [];
  let marks = 0;
  const signs = new LifeSigns(50, {
    nowMs: () => nowMs,
    mark: () => {
      marks += 1;
    },
  });
  signs.send = (isStalled) => sent.push(isStalled);
  for (; nowMs < 1000; nowMs += 10) {
    signs.progressed();
    signs.ticked(10);
  }
  expect([sent, marks, signs.isWorking(SELF)]).toEqual([[], 0, false]);
  for (; nowMs <= 2000; nowMs += 10) signs.progressed();
  expect([sent, marks]).toEqual([Array(20).fill(true), 5]);
  expect(signs.isWorking(SELF)).toBe(true);
  nowMs += 1000;
  expect(signs.isWorking(SELF)).toBe(false);
  for (; nowMs < 4000; nowMs += 10) signs.workContinues();
  expect(sent.at(-1)).toBe(false);
  expect(signs.isWorking(SELF)).toBe(true);
});

it('the work of one peer does not hide that another one hangs', () => {
  const signs = new LifeSigns(50, { nowMs: () => 0, mark: () => {} });
  for (let count = 0; count < 10; count += 1) signs.received('n2');
  expect([SELF, 'n2', 'n3'].map((name) => signs.isWorking(name))).toEqual([false, true, false]);
});

it('a turn that never ends stops sending signs', () => {
  let [nowMs, sentMs] = [0, 0];
  const send = () => {
    sentMs = nowMs;
  };
  const signs = new LifeSigns(50, { nowMs: () => nowMs, mark: () => {} });
  signs.send = send;
  signs.ticked(10);
  for (; nowMs < 600_000; nowMs += 1000) signs.progressed();
  expect(sentMs).toBe(120_000);
});

it('work on many elements reports progress throughout, and so does encoding its reply', () => {
  const machine = new Machine();
  const numbers = Array.from({ length: 4000 }, (_, at) => `${at}`);
  const pairs = numbers.flatMap((each) => [each, each]);
  machine.call('ZADD', 'z', ...pairs);
  machine.call('HSET', 'h', ...pairs);
  machine.call('SADD', 's', ...numbers);
  machine.call('RPUSH', 'l', ...numbers);
  const reportsOf = (work: () => void): number => {
    let reports = 0;
    onProgress(() => {
      reports += 1;
    });
    work();
    return reports;
  };
  const reads = ['ZRANGE z 0 -1', 'HGETALL h', 'SMEMBERS s', 'LRANGE l 0 -1', 'LPOS l none', 'SORT_RO l'];
  for (const text of [...reads, 'ZUNIONSTORE y 2 z s', 'SPOP s 3900', 'RPOP l 4000'])
    expect(
      reportsOf(() => machine.run(text)),
      text,
    ).toBeGreaterThan(10);
  expect(reportsOf(() => new ReplyWriter().write(Array(100_000).fill('item'), 2))).toBeGreaterThan(10);
});

it('short tasks that follow each other share a slice', () => {
  let nowMs = 0;
  const deferred: (() => void)[] = [];
  const done: number[] = [];
  const tasks = new LongTasks({ nowMs: () => nowMs, defer: (action) => deferred.push(action) }, () => true);
  const all = Array.from({ length: 100 }, (_, at) => at);
  for (const at of all)
    tasks.add(
      () =>
        inSlices(1, () => {
          nowMs += 1;
        }),
      () => done.push(at),
    );
  expect(done).toHaveLength(5);
  deferred.shift()?.();
  expect(done).toHaveLength(10);
  while (deferred.length > 0) deferred.shift()?.();
  expect(done).toEqual(all);
});

it('a node that sleeps for long sends signs in a long turn, but not for many short ones', () => {
  let nowMs = 0;
  let endTurn = (): void => {};
  const sentMs: number[] = [];
  const signs = new LifeSigns(50, {
    nowMs: () => nowMs,
    mark: () => {},
    afterTurn: (action) => {
      endTurn = action;
    },
  });
  signs.send = () => sentMs.push(nowMs);
  signs.ticked(1000);
  for (; nowMs < 500; nowMs += 10) {
    signs.progressed();
    endTurn();
  }
  for (; nowMs <= 650; nowMs += 10) signs.progressed();
  expect(sentMs).toEqual([550, 600, 650]);
});
