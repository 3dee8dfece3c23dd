/**
 * Runs JOBS jobs, of which a tenth are due at once, CONCURRENCY at a time. The producer uses REDIS_URL and the worker OTHER_REDIS_URL.
 * Amid each of STAGES stages it prints `busy`, and the stage ends only after a line of input. So every fault meets work in progress.
 */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';
import { numbers, report } from './support.js';

const BATCH = 100;
const PROGRESS_MS = 5000;
const [jobs, stages, concurrency] = process.argv.slice(2).map(Number);
const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const idOf = (number) => `job${number}`;
const connectionTo = (url) => ({
  host: '127.0.0.1',
  port: Number(new URL(url).port),
  retryStrategy: () => 200,
});

const errors = new Set();
function showOnce({ message }) {
  const kind = message.replace(/\d+/g, '');
  if (!errors.has(kind)) console.error(`BullMQ: ${message}`);
  errors.add(kind);
}

const queue = new Queue('backlog', { connection: connectionTo(process.env.REDIS_URL) }).on('error', showOnce);
const ran = new Set();
let [added, runs] = [0, 0];
setInterval(
  () => console.error(`BullMQ: ${added} added, ${ran.size} run, ${runs - ran.size} repeated`),
  PROGRESS_MS,
);

/** A batch that fails is sent again, which the ids make safe. An acknowledged one never is, so a loss would show. */
async function addUpTo(end, options = {}) {
  while (added < end) {
    const batch = numbers(Math.min(BATCH, end - added)).map((offset) => ({
      name: 'count',
      data: { number: added + offset },
      opts: { jobId: idOf(added + offset), attempts: stages + 1, ...options },
    }));
    try {
      await queue.addBulk(batch);
      added += batch.length;
    } catch (error) {
      showOnce(error);
      await sleep(200);
    }
  }
}

async function run({ data }) {
  runs += 1;
  ran.add(data.number);
}

// Only a worker promotes delayed jobs, so it finds all of these due when it starts.
await addUpTo(Math.ceil(jobs / 10), { timestamp: Date.now(), delay: 1 });
const due = await queue.getDelayedCount();
// A job whose reply was lost stays active until its lock ends, which takes a minute to notice by default.
const recovery = { lockDuration: 15_000, stalledInterval: 3000, maxStalledCount: stages, runRetryDelay: 500 };
const worker = new Worker('backlog', run, {
  connection: connectionTo(process.env.OTHER_REDIS_URL),
  concurrency,
  ...recovery,
});
worker.on('error', showOnce).on('failed', (_, error) => showOnce(error));

const addedAfter = (stage) => due + Math.round(((jobs - due) * stage) / stages);
for (const stage of numbers(stages)) {
  // This spreads the faults over the run, although the producer is faster than the worker.
  while (ran.size < 0.7 * added) await sleep(50);
  await addUpTo(addedAfter(stage + 0.5));
  console.log('busy');
  await Promise.all([addUpTo(addedAfter(stage + 1)), input.next()]);
}
while ((await queue.getJobCountByTypes('waiting', 'active', 'delayed')) > 0) await sleep(500);
await worker.close();

const counts = await queue.getJobCounts('completed', 'failed');
const completed = new Set(await queue.getRanges(['completed'], 0, -1));
const missing = numbers(jobs).filter((number) => !ran.has(number) || !completed.has(idOf(number)));
console.error(`BullMQ: ${completed.size} completed, ${runs - ran.size} repeated, obliterating`);
await queue.obliterate();
report({ due, counts, missing, repeated: runs - ran.size });
