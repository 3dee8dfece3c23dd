/** A master that dies before it has replicated a lock has granted it, and its successor grants it again. */
import { Redis } from 'ioredis';
import { report } from '../support.js';

async function acquire(owner) {
  const redis = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: 0 });
  const granted = redis.set('lock', owner, 'PX', 60_000, 'NX');
  if (!process.env.REMEDY) return (await granted) === 'OK';
  // WAIT only covers the writes of its own connection, so it must not be sent again on another one.
  const [reply, replicas] = await Promise.all([granted, redis.wait(1, 0).catch(() => 0)]);
  return reply === 'OK' && replicas > 0;
}

report({ first: await acquire('first'), second: await acquire('second') });
