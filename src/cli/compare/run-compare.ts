/** Runs `conclave compare`: shows progress and cleans up on Ctrl-C. */

import { availableParallelism } from 'node:os';
import type { Clusters } from '../../backend/clusters.js';
import type { EngineName } from '../../report/engines.js';
import { InterruptedError, isAbort } from '../../terminal/process/interruption.js';
import type { Progress } from '../../terminal/process/progress.js';
import { glyphsFor } from '../../terminal/text/glyphs.js';
import type { Paint } from '../../terminal/text/paint.js';
import type { CommandContext } from '../command-context.js';
import type { CompareView } from './compare-text.js';
import { compareEngines } from './measurement/compare-engines.js';
import type { EngineRun } from './measurement/engine-run.js';
import type { ComparePlan } from './measurement/plan.js';

const WIDTH_MIN = 80;
const WIDTH_MAX = 132;

export interface CompareManner {
  readonly progress: Progress;
  readonly interruptible: CommandContext['interruptible'];
}

/** Throws `InterruptedError` on Ctrl-C, after cleaning up. */
export async function runCompare(
  clusters: Clusters,
  engines: readonly EngineName[],
  plan: ComparePlan,
  { interruptible, progress }: CompareManner,
): Promise<readonly EngineRun[]> {
  const onProgress = (text: string): void => progress.update(text);
  try {
    return await interruptible((signal) => compareEngines({ clusters, engines, plan, signal, onProgress }));
  } catch (error) {
    progress.clear();
    if (!isAbort(error)) throw error;
    throw new InterruptedError('Interrupted; the comparison left nothing behind.');
  } finally {
    progress.clear();
  }
}

/** Whether every engine kept all acknowledged writes. */
export function isKept(runs: readonly EngineRun[]): boolean {
  return runs.every(({ readBack }) => readBack.broken.length === 0);
}

/** Adapts the view to standard output. */
export function viewOf(paint: Paint): CompareView {
  const width = process.stdout.columns || WIDTH_MIN;
  return {
    width: Math.min(WIDTH_MAX, Math.max(WIDTH_MIN, width)),
    glyphs: glyphsFor(process.env),
    cores: availableParallelism(),
    paint,
  };
}
