/**
 * The process that computes the past for one tool. It only reads, and it ends with its channel to the tool, so nothing is left
 * behind if either is killed.
 */
import { setPriority } from 'node:os';
import type { PastCall, PastMessage } from '../../contracts/past/service.js';
import { LocalPastService } from './service.js';
import { RefusedError } from './timeline.js';

const PROGRESS_MS = 100;
/** Nodes get the processor first, so that a long replay causes no election. */
const NICENESS = 10;

const send = (message: PastMessage): void => void process.send?.(message, () => undefined);

let reportedMs = 0;
const service = new LocalPastService((progress) => {
  if (performance.now() - reportedMs < PROGRESS_MS) return;
  reportedMs = performance.now();
  send({ progress });
});

try {
  setPriority(NICENESS);
} catch {
  // The process has a lower priority already, which it may not raise.
}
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
