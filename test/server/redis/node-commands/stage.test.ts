/** STAGE HOLD on real connections. `test/server/past/rewind.long.test.ts` has the other subcommands. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { startHost } from '../harness.js';

test.each(['ends the hold', 'dies'])('writes wait, and reads do not, until the tool %s', async (ending) => {
  const host = await startHost();
  const [tool, writer] = [await host.connect(), await host.connect()];
  const timers = vi.spyOn(globalThis, 'setTimeout');
  onTestFinished(() => timers.mockRestore());
  expect(await tool.call('STAGE HOLD ON')).toBe('OK');
  // The test fires the timer of the hold itself, so that a busy machine cannot end it early.
  const at = timers.mock.calls.findLastIndex(([, delayMs]) => delayMs === 2000);
  clearTimeout(timers.mock.results[at]!.value);
  writer.send('PING', 'SET k 1');
  expect(await writer.next(1)).toEqual(['PONG']);
  expect(await tool.call('GET k')).toBe(null);
  if (ending === 'dies') {
    tool.destroy();
    timers.mock.calls[at]![0]();
  } else await tool.call('STAGE HOLD OFF');
  expect(await writer.next(1)).toEqual(['OK']);
});
