/**
 * For the benchmark: one machine of several that share the queue NAME for SECONDS seconds, with a worker that runs CONCURRENCY jobs at a
 * time and a producer. The producer adds BULK jobs at once, or single ones if that is 1. The measurement begins at the time START.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';
import { address, numbers, report } from './support.js';

const name = process.argv[2];
const [seconds, concurrency, bulk, startMs] = process.argv.slice(3).map(Number);
const results = { completed: 0, added: 0, slowestAddMs: 0, errors: [] };
const failed = (error) => results.errors.push(error.message);
const queue = new Queue(name, { connection: address }).on('error', failed);
const isRunning = () => Date.now() < startMs + 1000 * seconds;
const worker = new Worker(name, async () => undefined, { connection: address, concurrency, autorun: false })
  .on('completed', () => (results.completed += Number(isRunning())))
  .on('error', failed);
await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]);
await sleep(Math.max(0, startMs - Date.now()));

worker.run().catch(failed);
while (isRunning()) {
  const sentMs = performance.now();
  if (bulk > 1)
    await queue.addBulk(numbers(bulk).map((to) => ({ name: 'send', data: { to } }))).catch(failed);
  else {
    await queue.add('send', { to: results.added }).catch(failed);
    results.slowestAddMs = Math.max(results.slowestAddMs, performance.now() - sentMs);
  }
  results.added += bulk;
}
report(results);
