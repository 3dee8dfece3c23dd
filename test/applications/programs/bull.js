import Queue from 'bull';
import { address, numbers, report, sum, until } from './support.js';

const queue = new Queue('bull', { redis: address });
const errors = [];
const announced = new Set();
queue.setMaxListeners(0);
queue.on('error', (error) => errors.push(error.message));
queue.on('global:completed', (id) => announced.add(id));

const squares = await queue.addBulk(numbers(40).map((number) => ({ data: { number } })));
const delayed = await queue.add({ number: 5 }, { delay: 200 });
const retried = await queue.add({ number: 6, failures: 2 }, { attempts: 3 });
const broken = await queue.add({ failures: 1 });
queue.process(4, async ({ data, attemptsMade }) => {
  if (attemptsMade < data.failures) throw new Error('broken');
  return data.number ** 2;
});

await until(async () => announced.size === 42 && (await broken.isFailed()));
report({
  squares: sum(await Promise.all(squares.map((job) => job.finished()))),
  delayed: await delayed.finished(),
  retried: await retried.finished(),
  failure: await broken.finished().catch((error) => error.message),
  counts: await queue.getJobCounts(),
  errors,
});
