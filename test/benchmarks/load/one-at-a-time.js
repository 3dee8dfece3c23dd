/** What a test suite sends to REDIS_URL: 4,000 mixed commands, each after the reply to the one before. Prints the milliseconds. */
import { Redis } from 'ioredis';

const RELEASE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
const redis = new Redis(process.env.REDIS_URL ?? process.exit(2));
await redis.ping();
const startedMs = performance.now();
for (let order = 0; order < 400; order += 1) {
  await redis.flushdb();
  await redis.set('lock', order, 'PX', 30_000, 'NX');
  await redis.hset(`order:${order}`, 'state', 'new', 'cents', 250);
  await redis.hget(`order:${order}`, 'state');
  await redis.multi().lpush('queue', order).sadd('open', order).exec();
  await redis.llen('queue');
  await redis.rpop('queue');
  await redis.smembers('open');
  await redis.eval(RELEASE, 1, 'lock', order);
  await redis.ttl('lock');
}
console.log(Math.round(performance.now() - startedMs));
redis.disconnect();
