/** Runs the demo as a printed story, on a temporary cluster. */

import { InterruptedError, isAbort } from '../../../base/system/interruption.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import type { Tempo } from '../../../cluster/api/settings.js';
import { ENGINES, type EngineName } from '../../../contracts/report/engines.js';
import type { Sharding } from '../../../contracts/shards/slots.js';
import { narratePaxos, type PaxosDemoResult } from './paxos-story.js';
import { narrateRaft, type RaftDemoResult } from './raft-story.js';
import { narrateShards, type ShardDemoResult } from './shard-story.js';
import { AudienceLeftError, type Stage } from './stage.js';

export interface DemoPlan {
  readonly engine: EngineName;
  readonly tempo: Tempo;
  readonly sharding?: Sharding | undefined;
}

type DemoResult = RaftDemoResult | PaxosDemoResult | ShardDemoResult;

/** Null if the user quit before the end. Throws `InterruptedError` on Ctrl-C. */
export async function runDemo(
  clusters: Clusters,
  { engine, sharding, tempo }: DemoPlan,
  stage: Stage,
  signal: AbortSignal,
): Promise<DemoResult | null> {
  const narrate = ENGINES[engine].hasLeader ? narrateRaft : narratePaxos;
  try {
    const result = await clusters.withEphemeral<DemoResult>('demo', (start) =>
      sharding === undefined
        ? narrate({ start, tempo, stage, signal }, engine)
        : narrateShards({ start, tempo, stage, signal }, sharding),
    );
    stage.title('Done: the processes have stopped and their data is deleted');
    return result;
  } catch (error) {
    if (error instanceof AudienceLeftError) return null;
    if (!isAbort(error)) throw error;
    throw new InterruptedError('Interrupted; the demo cluster was deleted.');
  }
}
