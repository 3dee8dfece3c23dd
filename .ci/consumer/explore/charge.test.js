/** For Jest, Vitest and Mocha, which have the same globals. */
const assert = require('node:assert');
const Redis = require('ioredis');

let redis;
beforeEach(async () => {
  redis = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: 0 });
  await redis.flushdb();
  await redis.incrby('fixture', 1);
});
afterEach(() => redis.disconnect());

it('counts a visit', async () => {
  const count = () => redis.incrby('visits', 1);
  await count().catch(async () => (await redis.get('visits')) ?? count());
  assert.equal(await redis.get('visits'), '1');
});

it('charges once', async () => {
  const charge = () => redis.incrby('charged', 10);
  // The planted bug: the first attempt may have been carried out.
  await charge().catch(charge);
  assert.equal(await redis.get('charged'), '10');
});
