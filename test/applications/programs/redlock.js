import { Redis } from 'ioredis';
import Redlock from 'redlock';
import { address, numbers, report } from './support.js';

const redis = new Redis(address);

/** Loses increments unless the lock excludes the others. */
async function increment() {
  const client = new Redis(address);
  const redlock = new Redlock([client], { retryCount: -1, retryDelay: 20, retryJitter: 20 });
  for (const _ of numbers(5)) {
    const lock = await redlock.lock('redlock:lock', 60_000);
    await client.set('redlock:count', Number(await client.get('redlock:count')) + 1);
    await lock.unlock();
  }
}
await Promise.all(numbers(4).map(increment));

const impatient = new Redlock([redis], { retryCount: 0 });
const held = await impatient.lock(['redlock:a', 'redlock:b'], 60_000);
const second = await impatient.lock('redlock:b', 60_000).catch((error) => error.name);
await held.extend(600_000);
const isExtended = (await redis.pttl('redlock:a')) > 60_000;
await held.unlock();
report({
  count: await redis.get('redlock:count'),
  second,
  isExtended,
  left: await redis.exists('redlock:a', 'redlock:b'),
});
