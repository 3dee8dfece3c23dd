/** Signals while a command runs: the first one aborts it, the second one ends the process. */
import { afterEach, expect, test, vi } from 'vitest';
import { ENDING_SIGNALS } from '../../../src/base/system/interruption.js';
import { lastInterruption, withInterrupt } from '../../../src/ui/terminal/interrupt.js';

afterEach(() => void vi.restoreAllMocks());

const listeners = (): readonly number[] => ENDING_SIGNALS.map((name) => process.listenerCount(name));

/** Work that runs until it is aborted, and then waits for `cleanup`. */
const work =
  (cleanup: Promise<void> = Promise.resolve()) =>
  async (signal: AbortSignal): Promise<unknown> => {
    await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
    await cleanup;
    return signal.reason;
  };

test.each([
  ['SIGINT', 130],
  ['SIGTERM', 143],
  ['SIGHUP', 129],
] as const)('%s aborts the work and sets the exit code', async (name, exitCode) => {
  const before = listeners();
  const ending = withInterrupt(work());
  process.emit(name, name);
  expect(await ending).toMatchObject({ name: 'AbortError', exitCode, isSilent: false });
  expect(lastInterruption()).toMatchObject({ exitCode });
  expect(listeners()).toEqual(before);
});

test('a second signal ends the process without waiting', async () => {
  const kill = vi.spyOn(process, 'kill').mockReturnValue(true);
  const before = listeners();
  let finish = (): void => undefined;
  const cleanup = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const ending = withInterrupt(work(cleanup));
  process.emit('SIGINT', 'SIGINT');
  expect(kill).not.toHaveBeenCalled();
  process.emit('SIGTERM', 'SIGTERM');
  expect(kill).toHaveBeenCalledExactlyOnceWith(process.pid, 'SIGTERM');
  expect(listeners(), 'no listener blocks the signal any more').toEqual(before);
  finish();
  await ending;
});

test('removes its listeners if the work fails', async () => {
  const before = listeners();
  await expect(withInterrupt(() => Promise.reject(new Error('no')))).rejects.toThrow('no');
  expect(listeners()).toEqual(before);
});
