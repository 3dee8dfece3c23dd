/** The program of the load generator's thread. It has a thread of its own so that nothing else delays it. */
import { parentPort } from 'node:worker_threads';
import { generateLoad } from './load-generator.js';
import type { LoadReport, LoadTask } from './load-task.js';

const report = (message: LoadReport): void => parentPort?.postMessage(message);

parentPort?.on('message', async (task: LoadTask) => {
  const result = await generateLoad(task, (requests) => report({ type: 'progress', requests }));
  report({ type: 'done', result });
});
