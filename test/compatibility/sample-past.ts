/** The keys of the stored cluster whose rewind was killed, at the point and after it. */
import type { Redis } from 'ioredis';
import { withClient } from './sample-keys.js';

const JOBS = 5000;
/** A rewind claims these as placeholders first, which takes long enough to kill it meanwhile. */
const PENDING_JOBS = 4000;
/** The key must still exist whenever a test opens the stored cluster. */
const CENTURY_SECONDS = 100 * 365 * 86_400;

export function writeKeysOfPoint(home: string): Promise<void> {
  return withClient(home, async (client) => {
    const ids = Array.from({ length: JOBS }, (_, at) => `${at + 1}-1`);
    await client.pipeline(ids.map((id) => ['xadd', 'jobs', id, 'kind', 'mail'])).exec();
    await client.xgroup('CREATE', 'jobs', 'workers', '0');
    await client.xreadgroup('GROUP', 'workers', 'first', 'COUNT', PENDING_JOBS, 'STREAMS', 'jobs', '>');
    await client.xack('jobs', 'workers', '1-1');
    await client.xdel('jobs', '2-1');
    for (const database of [0, 3]) {
      await client.select(database);
      await client.mset('changed', 'before', 'deleted', 'before', 'kept', 'before');
      await client.set('session', 'before', 'EX', CENTURY_SECONDS);
      await client.rpush('queue', 'a', 'b');
      await client.hset('user', 'name', 'Ada');
    }
  });
}

export function writeLaterKeys(home: string): Promise<void> {
  return withClient(home, async (client) => {
    for (const database of [0, 3]) {
      await client.select(database);
      await client.mset('changed', 'after', 'added', 'after');
      await client.del('deleted', 'jobs');
      await client.persist('session');
      await client.lpop('queue');
      await client.hset('user', 'name', 'Grace');
    }
  });
}

/** All keys of all databases, as a client reads them. It leaves out what depends on the time of reading. */
export function dumpKeys(home: string): Promise<Record<string, unknown>> {
  return withClient(home, async (client) => {
    const dump: Record<string, unknown> = {};
    for (let database = 0; database < 16; database += 1) {
      await client.select(database);
      for (const key of await client.keys('*'))
        dump[`${database} ${key}`] = {
          expires: (await client.ttl(key)) >= 0,
          value: await read(client, key),
        };
    }
    return dump;
  });
}

async function read(client: Redis, key: string): Promise<unknown> {
  const type = await client.type(key);
  if (type === 'list') return client.lrange(key, 0, -1);
  if (type === 'hash') return client.hgetall(key);
  if (type !== 'stream') return client.get(key);
  const groups = (await client.xinfo('GROUPS', key)) as readonly unknown[];
  const pending = groups.length === 0 ? [] : await client.xpending(key, 'workers', '-', '+', JOBS);
  return {
    entries: await client.xrange(key, '-', '+'),
    groups,
    pending: (pending as readonly unknown[][]).map(([id, consumer, _idleMs, count]) => [id, consumer, count]),
  };
}
