/**
 * Measures engines one after the other, each on its own cluster: in parallel they would compete for cores.
 */

import type { Clusters } from '../../cluster/api/clusters.js';
import { parseCondition } from '../../cluster/api/condition.js';
import { zoneFlagsOf } from '../../cluster/api/zones.js';
import type { EngineName } from '../../contracts/report/engines.js';
import { CLASSIC_RAFT } from '../../contracts/settings/cluster-settings.js';
import type { EngineRun } from './engine-run.js';
import { measureEngine } from './measure-engine.js';
import type { ComparePlan } from './plan.js';

const HEALTHY_MS_MAX = 10_000;

export interface CompareRequest {
  readonly clusters: Clusters;
  /** Without duplicates. */
  readonly engines: readonly EngineName[];
  readonly plan: ComparePlan;
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
}

/** Rejects with AbortError if the signal is aborted. Always cleans up. */
export async function compareEngines(request: CompareRequest): Promise<readonly EngineRun[]> {
  const runs: EngineRun[] = [];
  for (const engine of request.engines) runs.push(await runEngine(engine, request));
  return runs;
}

function runEngine(engine: EngineName, request: CompareRequest): Promise<EngineRun> {
  const { clusters, plan, signal } = request;
  const onProgress = (doing: string): void => request.onProgress(`${engine}: ${doing}`);
  return clusters.withTemporary(`compare-${engine}`, async (start) => {
    onProgress('starting');
    const backend = await start(
      {
        ...CLASSIC_RAFT,
        endpoint: false,
        engine,
        nodes: plan.nodes,
        ...zoneFlagsOf(plan),
        sync: true,
        wait: true,
      },
      signal,
    );
    await backend.waitFor(parseCondition('healthy'), { timeoutMs: HEALTHY_MS_MAX, signal });
    return measureEngine({ backend, plan, signal, onProgress });
  });
}
