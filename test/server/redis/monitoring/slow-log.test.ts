import { expect, it, vi } from 'vitest';
import { processScheduler } from '../../../../src/base/system/process-timeouts.js';
import type { ObservedRequest } from '../../../../src/server/redis/monitoring/request-observer.js';
import { SlowLog } from '../../../../src/server/redis/monitoring/slow-log.js';

it('commands that are answered together share a reading of the clock, and later ones take their own', async () => {
  const log = new SlowLog(processScheduler);
  const client = { address: '127.0.0.1:1', name: '' };
  const request = { client, words: ['PING'], bytes: 4, stage: 'accepted' } as unknown as ObservedRequest;
  const answerTwoAt = (wallMs: number): void => {
    const now = vi.spyOn(Date, 'now').mockReturnValue(wallMs);
    log.answered(request, null, 20, 0);
    log.answered(request, null, 20, 0);
    const readings = now.mock.calls.length;
    now.mockRestore();
    expect(readings).toBe(1);
  };
  answerTwoAt(1000);
  await Promise.resolve();
  answerTwoAt(5000);
  expect((log.newest(4) as number[][]).map(([, seconds]) => seconds)).toEqual([5, 5, 1, 1]);
});
