import { FlowProducer, Queue, QueueEvents, Worker } from 'bullmq';
import { address, numbers, report, sum, until } from './support.js';

const options = { connection: address };
const queue = new Queue('bullmq', options);
const events = new QueueEvents('bullmq', { ...options, lastEventId: '0-0' });
const errors = [];
const order = [];

const handlers = {
  square: ({ data }) => data.number ** 2,
  echo: ({ data }) => data,
  ordered: ({ data }) => order.push(data),
  flaky: ({ attemptsMade }) => (attemptsMade < 2 ? Promise.reject(new Error('not yet')) : attemptsMade + 1),
  broken: () => Promise.reject(new Error('broken')),
  total: async (job) => sum(Object.values(await job.getChildrenValues())),
  tick: () => 'tick',
};

function startWorker(concurrency) {
  const worker = new Worker('bullmq', async (job) => handlers[job.name](job), { ...options, concurrency });
  return worker.on('error', (error) => errors.push(error.message));
}

const finished = (job) => job.waitUntilFinished(events);
const run = async (name, data, jobOptions) => finished(await queue.add(name, data, jobOptions));

const prioritized = [];
for (const priority of [3, 1, 2]) prioritized.push(await queue.add('ordered', priority, { priority }));
await queue.add('echo', 'first', { jobId: 'once' });
await queue.add('echo', 'second', { jobId: 'once' });
const workers = [startWorker(1)];
await Promise.all(prioritized.map(finished));

workers.push(startWorker(8));
events.setMaxListeners(0);
queue.setMaxListeners(0);
const squares = await queue.addBulk(numbers(40).map((number) => ({ name: 'square', data: { number } })));
const children = [2, 3].map((number) => ({ name: 'square', queueName: 'bullmq', data: { number } }));
const flow = await new FlowProducer(options).add({ name: 'total', queueName: 'bullmq', children });
const delayed = await queue.add('echo', 'later', { delay: 200 });
await finished(delayed);
const { processedOn, timestamp } = await queue.getJob(delayed.id);

const results = {
  order,
  once: (await queue.getJob('once')).returnvalue,
  squares: sum(await Promise.all(squares.map(finished))),
  flow: await finished(flow.job),
  wasDelayed: processedOn - timestamp >= 200,
  echo: await run('echo', { text: 'żółć "\u0000"', big: 2 ** 53 - 1 }),
  attempts: await run('flaky', null, { attempts: 3, backoff: 10 }),
  failure: await run('broken').catch((error) => error.message),
};

await queue.upsertJobScheduler('clock', { every: 100, limit: 2 }, { name: 'tick' });
await until(async () => (await queue.getCompleted()).filter(({ name }) => name === 'tick').length === 2);
results.counts = await queue.getJobCounts('completed', 'failed', 'active', 'waiting');
// The queue finds its workers in CLIENT LIST.
await until(async () => (await queue.getWorkersCount()) === workers.length);

await Promise.all(workers.map((worker) => worker.close()));
await queue.obliterate();
report({ ...results, left: await queue.getJobCountByTypes('completed', 'failed'), errors });
