/** A script that was loaded at the start is unknown to the next master. */
import { Redis } from 'ioredis';
import { report } from '../support.js';

const RESEND = 2;
const lua = "return redis.call('incr', KEYS[1])";
const redis = new Redis(process.env.REDIS_URL, {
  reconnectOnError: ({ message }) => message.includes('READONLY') && RESEND,
});
const sha = await redis.script('LOAD', lua);
redis.defineCommand('count', { numberOfKeys: 1, lua });
const count = () => (process.env.REMEDY ? redis.count('visits') : redis.evalsha(sha, 1, 'visits'));
report([await count(), await count().catch(({ message }) => message)]);
