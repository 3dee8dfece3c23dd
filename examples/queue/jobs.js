// Adds 10,000 jobs to a BullMQ queue while workers run them. Exits with code 1 if an acknowledged job is lost.
//
//   npm install --prefix examples/queue
//   conclave run --chaos -- node examples/queue/jobs.js [JOBS]
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const JOBS = Number(process.argv[2] ?? 10_000);
const PRODUCERS = 50;
const WORKERS = 10;
const connection = { url: process.env.REDIS_URL };

// If the cluster refuses to record a result, BullMQ counts that as a failed attempt. By default a job has only one.
const queue = new Queue('squares', { connection, defaultJobOptions: { attempts: 100 } });
let runs = 0;

async function square({ data }) {
  runs += 1;
  return data ** 2;
}

// If the reply that hands out a job is lost, the job stalls until its lock expires. The defaults wait for 30 seconds, and give up on
// a job that stalls twice.
const recovery = { lockDuration: 5000, stalledInterval: 2000, maxStalledCount: 100 };
const workers = Array.from(
  { length: WORKERS },
  () => new Worker('squares', square, { connection, concurrency: 4, ...recovery }),
);
for (const emitter of [queue, ...workers]) emitter.on('error', () => undefined);

async function retry(work) {
  for (;;) {
    try {
      return await work();
    } catch {
      await sleep(50);
    }
  }
}

// A job with an ID is added once, however often the producer tries. After the acknowledgement it is never sent again.
async function produce(first) {
  for (let number = first; number < JOBS; number += PRODUCERS) {
    await retry(() => queue.add('square', number, { jobId: `job-${number}` }));
  }
}

await Promise.all(Array.from({ length: PRODUCERS }, (_, first) => produce(first)));
while ((await retry(() => queue.getJobCountByTypes('waiting', 'active'))) > 0) await sleep(100);

let completed = 0;
for (let start = 0; start < JOBS; start += 500) {
  const jobs = await retry(() => queue.getCompleted(start, start + 499));
  completed += jobs.filter((job) => job.returnvalue === job.data ** 2).length;
}
console.log(`${JOBS} jobs acknowledged, ${completed} completed, ${runs - completed} runs repeated`);
process.exit(completed === JOBS ? 0 : 1);
