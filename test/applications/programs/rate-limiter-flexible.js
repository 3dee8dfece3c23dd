import { Redis } from 'ioredis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { address, numbers, report } from './support.js';

const limiters = numbers(3).map(
  () => new RateLimiterRedis({ storeClient: new Redis(address), points: 10, duration: 600 }),
);
const outcomes = await Promise.allSettled(numbers(30).map((number) => limiters[number % 3].consume('user')));
const [limiter] = limiters;
const { consumedPoints, msBeforeNext } = await limiter.get('user');
await limiter.delete('user');
report({
  allowed: outcomes.filter(({ status }) => status === 'fulfilled').length,
  errors: outcomes.filter(({ reason }) => reason instanceof Error).map(({ reason }) => reason.message),
  consumedPoints,
  expires: msBeforeNext > 0 && msBeforeNext <= 600_000,
  remainingAfterDelete: (await limiter.consume('user')).remainingPoints,
});
