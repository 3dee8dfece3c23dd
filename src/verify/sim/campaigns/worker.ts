/**
 * The program of a worker thread: simulates plans one after the other. A run blocks its thread, so the main
 * thread stays free to show progress and handle Ctrl-C.
 */
import { parentPort } from 'node:worker_threads';
import { sabotageOf } from '../bugs/bugs.js';
import { type TimedLine, transcriptWriterFor } from '../transcript/transcript-writer.js';
import { Watcher } from '../transcript/watcher.js';
import { simulate } from './simulate.js';
import type { RunTask, WorkerReply } from './worker-protocol.js';

/** Lines are sent in batches, small enough that the first ones appear quickly. */
const LINES_AT_ONCE = 100;
const SIGHTINGS_AT_ONCE = 500;

const reply = (message: WorkerReply): void => parentPort?.postMessage(message);

parentPort?.on('message', (task: RunTask) => {
  work(task).catch((error: unknown) => {
    reply({ type: 'failed', message: error instanceof Error ? String(error.stack) : String(error) });
  });
});

async function work({ plan, bug, transcript }: RunTask): Promise<void> {
  const writer =
    transcript === null || transcript === 'watched' ? null : transcriptWriterFor(plan, transcript);
  const watcher = transcript === 'watched' ? new Watcher(plan) : null;
  let lines: TimedLine[] = [];
  const send = (): void => {
    if (lines.length > 0) reply({ type: 'lines', lines });
    lines = [];
    const sightings = watcher?.take() ?? [];
    if (sightings.length > 0) reply({ type: 'sightings', sightings });
  };
  const result = await simulate(plan, {
    sabotage: sabotageOf(bug),
    ...(writer !== null && {
      onStep: (step) => {
        lines.push(...writer.write(step));
        if (lines.length >= LINES_AT_ONCE) send();
      },
    }),
    ...(watcher !== null && {
      onStep: (step) => watcher.step(step),
      onLook: (timeMs, node, linkTo) => {
        watcher.look(timeMs, node, linkTo);
        if (watcher.count >= SIGHTINGS_AT_ONCE) send();
      },
    }),
  });
  lines.push(...(writer?.end() ?? []));
  send();
  const { plan: _, ...outcome } = result;
  reply({ type: 'done', outcome });
}
