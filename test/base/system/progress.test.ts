/** The progress line. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Progress } from '../../../src/base/system/progress.js';
import { TerminalInProcess } from '../../ui/terminal/terminal-in-process.js';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

test('appears only after a while, replaces its text, and can be cleared', async () => {
  const terminal = new TerminalInProcess();
  const progress = new Progress(terminal.output);
  progress.update('at once');
  terminal.output.write('$');
  await terminal.shows('$');
  vi.advanceTimersByTime(1000);
  progress.update(' a long beginning');
  await terminal.shows('$ a long beginning');
  progress.update('the end');
  await terminal.shows('the end');
  progress.clear();
  await terminal.shows('');
});

test('shows nothing without a terminal', () => {
  const write = vi.fn();
  const pipe = new Progress({ isTTY: false, write } as never);
  vi.advanceTimersByTime(5000);
  pipe.update('working');
  pipe.clear();
  new Progress(null).update('working');
  expect(write).not.toHaveBeenCalled();
});

test('writes a line now and then without a terminal, if asked to', () => {
  const write = vi.fn();
  const pipe = new Progress({ isTTY: false, write } as never, 5000);
  for (let second = 0; second < 12; second += 1) {
    pipe.update(`second ${second}`);
    vi.advanceTimersByTime(1000);
  }
  pipe.clear();
  expect(write.mock.calls).toEqual([['second 5\n'], ['second 10\n']]);
});
