/** For the benchmark: adds JOBS jobs one by one to the queue NAME, with BullMQ's defaults, and runs four at a time. Reports jobs a second. */
import { Queue, Worker } from 'bullmq';
import { address, numbers, report } from './support.js';

const [name, jobs] = [process.argv[2], Number(process.argv[3])];
const queue = new Queue(name, { connection: address });
const worker = new Worker(name, async () => undefined, { connection: address, concurrency: 4 });
await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]);

let completed = 0;
const done = new Promise((resolve, reject) => {
  worker.on('completed', () => ++completed === jobs && resolve());
  worker.on('failed', (_, error) => reject(error)).on('error', reject);
});
const startMs = performance.now();
for (const to of numbers(jobs)) await queue.add('send', { to });
await done;
const perSecond = (1000 * jobs) / (performance.now() - startMs);
await worker.close();
report(perSecond);
