// An ordinary test, which passes although the code has a race.
//
//   conclave explore -- node examples/race/test.js
//   FIXED=1 conclave explore -- node examples/race/test.js
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, test } from 'node:test';
import { Redis } from 'ioredis';
import { vote } from './votes.js';

// With these settings, the client never sends a write again and never waits for ever.
const redis = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: 0, socketTimeout: 3000 });
await once(redis, 'ready');
after(() => redis.disconnect());

test('counts every vote', async () => {
  await vote(redis, 'tea');
  await vote(redis, 'tea');
  assert.equal(await redis.hget('votes', 'tea'), '2');
});
