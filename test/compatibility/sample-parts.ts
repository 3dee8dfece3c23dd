/** The large collections that 7c832f9b and later releases have stored in parts on etcd. A change needs new fixtures of those. */
import { EXPIRY_MS, STRUCTURES_DATABASE, withClient } from './sample-keys.js';

const words = (count: number, length: number): readonly string[] =>
  Array.from({ length: count }, (_, at) => String(at).padStart(length, '0'));

/** Written one by one, these give a base, further parts and a tail. */
const WORDS = words(80, 100);
/** Written at once, these give a draft. */
const LONG_WORDS = words(60, 10_000);

export function writeLargeCollections(home: string): Promise<void> {
  return withClient(home, async (client) => {
    await client.select(STRUCTURES_DATABASE);
    for (const [at, word] of WORDS.entries()) {
      await client.hset('large:hash', at, word);
      await client.rpush('large:renamed', word);
      await client.sadd('large:set', word);
      await client.zadd('large:scores', at, word);
      await client.xadd('large:stream', `${at}-1`, 'job', word);
    }
    await client.pexpireat('large:hash', EXPIRY_MS);
    await client.lpop('large:renamed');
    await client.rename('large:renamed', 'large:list');
    await client.rpush('large:drafted', ...LONG_WORDS);
  });
}

/** What `readLargeCollections` must find. */
export const LARGE_COLLECTIONS = {
  hash: { ...WORDS },
  expiresAtMs: EXPIRY_MS,
  list: WORDS.slice(1),
  set: WORDS,
  scores: WORDS,
  stream: WORDS.map((word, at) => [`${at}-1`, ['job', word]]),
  drafted: LONG_WORDS,
};

export function readLargeCollections(home: string): Promise<unknown> {
  return withClient(home, async (client) => {
    await client.select(STRUCTURES_DATABASE);
    return {
      hash: await client.hgetall('large:hash'),
      expiresAtMs: await client.pexpiretime('large:hash'),
      list: await client.lrange('large:list', 0, -1),
      set: (await client.smembers('large:set')).sort(),
      scores: await client.zrange('large:scores', '0', '-1'),
      stream: await client.xrange('large:stream', '-', '+'),
      drafted: await client.lrange('large:drafted', 0, -1),
    };
  });
}
