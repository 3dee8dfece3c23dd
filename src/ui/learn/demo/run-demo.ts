/** Shows a story as text: performs its steps on a temporary cluster. */

import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import type { Clusters, StartCluster } from '../../../cluster/api/clusters.js';
import { CLASSIC_RAFT } from '../../../contracts/settings/cluster-settings.js';
import { DemoCluster, since, TIMEOUT_MS } from './demo-cluster.js';
import { AudienceLeftError, type Stage } from './stage.js';
import { type DemoPlan, nodesFor, storyOf } from './stories/story-of.js';

/** Returns the JSON result, or null if the user quit before the end. Throws `InterruptedError` on Ctrl-C. */
export async function runDemo(
  clusters: Clusters,
  plan: DemoPlan,
  stage: Stage,
  signal: AbortSignal,
): Promise<object | null> {
  try {
    const result = await clusters.withTemporary('demo', (start) => perform(start, plan, stage, signal));
    stage.title('Done: the processes have stopped and their data is deleted');
    return result;
  } catch (error) {
    if (error instanceof AudienceLeftError) return null;
    if (!isAbort(error)) throw error;
    throw new InterruptedError('Interrupted; the demo cluster was deleted.');
  }
}

async function perform(
  start: StartCluster,
  plan: DemoPlan,
  stage: Stage,
  signal: AbortSignal,
): Promise<object> {
  const nodes = nodesFor(plan);
  stage.title(
    `Start: ${nodes === 3 ? 'three' : 'five'} real processes, each with its own port and data folder`,
  );
  const startedMs = performance.now();
  const backend = await start(
    { ...CLASSIC_RAFT, endpoint: false, sync: true, ...plan, ...plan.sharding, nodes, wait: true },
    signal,
  );
  for (const node of (await backend.describe(TIMEOUT_MS)).nodes) {
    stage.say(`${node.id}: pid ${node.pid}, listening on ${node.host}:${node.port}`);
  }
  stage.say(`ready in ${since(startedMs)} ms`);
  await stage.next();
  const demo = new DemoCluster(backend, stage, signal);
  try {
    const result = { engine: plan.engine };
    for (const step of Object.values(storyOf(plan).steps)) {
      if (step.perform === undefined) continue;
      Object.assign(result, await step.perform(demo, result));
      await stage.next();
    }
    return result;
  } finally {
    demo.close();
  }
}
