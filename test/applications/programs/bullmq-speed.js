/** For the benchmark: adds JOBS empty jobs one by one and runs them, CONCURRENCY at a time. Reports jobs a second. */
import { Queue, Worker } from 'bullmq';
import { address, numbers, report } from './support.js';

const [jobs, concurrency] = process.argv.slice(2).map(Number);
const queue = new Queue('speed', { connection: address });
const worker = new Worker('speed', async () => undefined, { connection: address, concurrency });

async function run(count) {
  let [added, completed] = [0, 0];
  const done = new Promise((resolve) => worker.on('completed', () => ++completed === count && resolve()));
  const add = async () => {
    while (added++ < count) await queue.add('job', { added }, { removeOnComplete: true });
  };
  await Promise.all([done, ...numbers(concurrency).map(add)]);
}

// The first jobs load the scripts and warm up the compilers.
await run(Math.ceil(jobs / 5));
const startMs = performance.now();
await run(jobs);
const perSecond = (1000 * jobs) / (performance.now() - startMs);
await worker.close();
await queue.obliterate();
report(perSecond);
