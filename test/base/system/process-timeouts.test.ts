import { expect, it } from 'vitest';
import { remainingMsOf } from '../../../src/base/host/client-host.js';
import { Deadline } from '../../../src/base/system/poll.js';
import { processHost } from '../../../src/base/system/process-host.js';
import { timeouts, underTimeout } from '../../../src/base/system/process-timeouts.js';
import { stall } from '../../steady-clock.js';

it('a stall extends the timeouts of a tool, unless the user has named one', async () => {
  const fired = timeouts.expectTimer(0);
  const sinceMs = performance.now();
  const deadline = new Deadline(100);
  const haveTime = async () => [!deadline.isOver, remainingMsOf(processHost, sinceMs, 100) > 1];
  stall(150);
  expect(await underTimeout(100, haveTime)).toEqual([false, false]);
  expect(await underTimeout(undefined, haveTime)).toEqual([true, true]);
  fired();
});
