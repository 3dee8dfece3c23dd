import Queue from 'bee-queue';
import { address, numbers, report, sum, until } from './support.js';

const producer = new Queue('bee', { redis: address, isWorker: false });
const worker = new Queue('bee', { redis: address, activateDelayedJobs: true });
await Promise.all([producer.ready(), worker.ready()]);

const results = [];
const failures = [];
producer.on('job succeeded', (_, result) => results.push(result));
producer.on('job failed', (_, error) => failures.push(error.message));
worker.process(4, async ({ data }) => {
  if (data.isBroken) throw new Error('broken');
  return data.number ** 2;
});

await producer.saveAll(numbers(40).map((number) => producer.createJob({ number })));
await producer
  .createJob({ number: 100 })
  .delayUntil(Date.now() + 200)
  .save();
await producer.createJob({ isBroken: true }).retries(1).save();
await until(() => results.length === 41 && failures.length === 1);
report({ squares: sum(results), failures, health: await producer.checkHealth() });
