import { Redis } from 'ioredis';
import { MultiSemaphore, Mutex, Semaphore } from 'redis-semaphore';
import { address, numbers, report } from './support.js';

const redis = new Redis(address);
const patient = { lockTimeout: 60_000, acquireTimeout: 60_000 };
const once = { ...patient, acquireAttemptsLimit: 1 };

async function increment() {
  const mutex = new Mutex(redis, 'count', patient);
  await mutex.acquire();
  await redis.set('semaphore:count', Number(await redis.get('semaphore:count')) + 1);
  await mutex.release();
}
await Promise.all(numbers(10).map(increment));

const semaphores = numbers(8).map(() => new Semaphore(redis, 'pool', 3, once));
const admitted = await Promise.all(semaphores.map((semaphore) => semaphore.tryAcquire()));
await semaphores[admitted.indexOf(true)].release();
const permits = (count) => new MultiSemaphore(redis, 'pool', 3, count, once).tryAcquire();
report({
  count: await redis.get('semaphore:count'),
  admitted: admitted.filter(Boolean).length,
  afterRelease: [await permits(2), await permits(1)],
});
