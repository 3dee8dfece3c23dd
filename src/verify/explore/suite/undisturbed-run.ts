/** A run in which the cluster has failed by itself says nothing about the application, so it is repeated. */
import type { Incident } from '../../../cluster/api/observer.js';
import type { Run, RunOrder } from './suite-run.js';

export interface WatchedRun {
  readonly run: Run;
  readonly incident: Incident | null;
}

/** It repeats only once, since the tests themselves may make the cluster fail. The tests of the last run are then marked. */
export async function runUndisturbed(
  order: RunOrder,
  runOnce: (order: RunOrder) => Promise<WatchedRun>,
): Promise<Run> {
  const startedMs = performance.now();
  const first = await runOnce(order);
  const timeLeftMs = order.timeLeftMs - (performance.now() - startedMs);
  const repeats = first.incident !== null && first.run.unfinished === undefined && timeLeftMs > 0;
  const { incident, run } = repeats ? await runOnce({ ...order, timeLeftMs }) : first;
  if (incident === null) return run;
  return {
    ...run,
    tests: new Map([...run.tests].map(([key, test]) => [key, { ...test, isDisturbed: true }])),
  };
}
