/** Measures how long a fault keeps a client of the endpoint from writing. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const FAULT_MS = 2000;

/** The most milliseconds between two acknowledged writes of ioredis with its default settings. */
export async function longestGap(url: string, strike: () => Promise<unknown>): Promise<number> {
  const redis = new Redis(url).on('error', () => undefined);
  await redis.set('key', 'before');
  let [lastMs, longestMs, endMs] = [performance.now(), 0, Number.POSITIVE_INFINITY];
  const write = async (): Promise<void> => {
    while (lastMs < endMs) {
      await sleep(5);
      if ((await redis.set('key', 'during').catch(() => null)) === null) continue;
      longestMs = Math.max(longestMs, performance.now() - lastMs);
      lastMs = performance.now();
    }
  };
  const writing = write();
  await strike();
  endMs = performance.now() + FAULT_MS;
  await writing;
  redis.disconnect();
  return longestMs;
}
