/** For the benchmark: operations on COUNT jobs or keys at once, in an empty database. Reports the milliseconds of each. */
import { equal } from 'node:assert/strict';
import { Queue } from 'bullmq';
import { Redis } from 'ioredis';
import { address, numbers, report } from './support.js';

const count = Number(process.argv[2]);
const redis = new Redis(address);
const queue = new Queue('large', { connection: address });
const times = {};

/** `work` returns the number of items that it has handled. */
async function time(title, work) {
  const startMs = performance.now();
  equal(await work(), count, title);
  times[title] = performance.now() - startMs;
}

/** Runs a piece of Lua for each `id`, in scripts that are short enough for older builds. */
async function prepare(lua) {
  for (let first = 1; first <= count; first += 1000)
    await redis.eval(
      `for id = tonumber(ARGV[1]), tonumber(ARGV[2]) do ${lua} end`,
      0,
      first,
      Math.min(count, first + 999),
    );
}

const jobs = numbers(count).map((order) => ({ name: 'invoice', data: { order } }));
await time("BullMQ's addBulk", async () => (await queue.addBulk(jobs)).length);
await time("BullMQ's drain", async () => {
  await queue.drain();
  return count - (await queue.getWaitingCount());
});

await prepare(`redis.call('HSET', '${queue.toKey('')}' .. id, 'name', 'invoice', 'finishedOn', id)
  redis.call('ZADD', '${queue.toKey('completed')}', id, id)`);
await time("BullMQ's clean", async () => (await queue.clean(0, 0, 'completed')).length);

await prepare("redis.call('SET', 'session:' .. id, id)");
const DELETE = `local keys = redis.call('KEYS', ARGV[1])
  for at = 1, #keys do redis.call('DEL', keys[at]) end
  return #keys`;
await time('a script that deletes by pattern', () => redis.eval(DELETE, 0, 'session:*'));

await prepare(
  "redis.call('HSET', 'users', id, cjson.encode({name = 'user ' .. id, active = true, groups = {1, 2}}))",
);
const COUNT_ACTIVE = `local users, active = redis.call('HVALS', KEYS[1]), 0
  for at = 1, #users do if cjson.decode(users[at]).active then active = active + 1 end end
  return active`;
await time('a script that decodes JSON', () => redis.eval(COUNT_ACTIVE, 1, 'users'));

report(times);
