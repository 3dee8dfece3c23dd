import { Queue, Worker } from 'bullmq';
import { Cluster } from 'ioredis';
import { runRounds } from '../rounds.js';
import { address, security, until } from '../support.js';

const connection = new Cluster([address], { slotsRefreshTimeout: 10_000, redisOptions: security }).on(
  'error',
  () => {},
);
const added = [];
const done = new Set();

// Their hash tags are in different shards, so one of them loses its leader.
const queues = JSON.parse(process.env.HASH_TAGS).map((tag) => {
  // A job whose fetch had an unknown outcome runs again once its lock has expired.
  const recovery = { lockDuration: 2000, stalledInterval: 1000, maxStalledCount: 100, runRetryDelay: 100 };
  const options = { connection, prefix: `{${tag}}` };
  const work = async ({ id }) => void done.add(`${tag}/${id}`);
  new Worker('jobs', work, { ...options, ...recovery, drainDelay: 1 }).on('error', () => {});
  // If the result of a job cannot be recorded during the failover, BullMQ counts that as a failed attempt.
  const defaultJobOptions = { attempts: 100 };
  return [tag, new Queue('jobs', { ...options, defaultJobOptions }).on('error', () => {})];
});

async function round(value) {
  for (const [tag, queue] of queues) added.push(`${tag}/${(await queue.add('job', value)).id}`);
  await until(() => added.every((id) => done.has(id)));
}

await runRounds(round, async () => {
  const counts = () => Promise.all(queues.map(([, queue]) => queue.getJobCounts('waiting', 'active')));
  await until(async () => (await counts()).every(({ active, waiting }) => active + waiting === 0));
  const states = added.map((name) => {
    const [tag, id] = name.split('/');
    return new Map(queues).get(tag).getJobState(id);
  });
  return { states: [...new Set(await Promise.all(states))] };
});
