/**
 * The process that computes the past for one tool. It changes no file of a node, and it ends with its channel to the tool, so no process is left
 * behind if either is killed. It keeps the tool's priority, because a user waits for it, and a lower one starves on a busy machine.
 */
import type { PastCall, PastMessage } from '../../../contracts/past/service.js';
import { LocalPastService } from '../service.js';
import { RefusedError } from '../timeline.js';
import { processPastHost } from './process-host.js';

const PROGRESS_MS = 100;

const send = (message: PastMessage): void => void process.send?.(message, () => undefined);

let reportedMs = 0;
const service = new LocalPastService(
  processPastHost((progress) => {
    if (performance.now() - reportedMs < PROGRESS_MS) return;
    reportedMs = performance.now();
    send({ progress });
  }),
);

process.on('disconnect', () => process.exit());
// Ctrl-C reaches both processes, and the tool decides what it means.
process.on('SIGINT', () => undefined);
process.on('message', async (call: PastCall) => {
  try {
    send({ result: await Reflect.apply(service[call.method], service, call.arguments) });
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    send({ refusal: error.refusal });
  }
});
