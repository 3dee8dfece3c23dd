/** Runs `conclave compare`: shows progress and cleans up on Ctrl-C. */

import { availableParallelism } from 'node:os';
import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import type { Progress } from '../../../base/system/progress.js';
import type { Paint } from '../../../base/text/paint.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import type { EngineName } from '../../../contracts/report/engines.js';
import { compareEngines } from '../../../verify/compare/compare-engines.js';
import type { EngineRun } from '../../../verify/compare/engine-run.js';
import type { ComparePlan } from '../../../verify/compare/plan.js';
import { glyphsFor } from '../../terminal/glyphs.js';
import type { CommandContext } from '../command-context.js';
import type { CompareView } from './compare-text.js';

const WIDTH_MIN = 80;
const WIDTH_MAX = 132;

export interface CompareOptions {
  readonly progress: Progress;
  readonly interruptible: CommandContext['interruptible'];
}

/** Throws `InterruptedError` on Ctrl-C, after cleaning up. */
export async function runCompare(
  clusters: Clusters,
  engines: readonly EngineName[],
  plan: ComparePlan,
  { interruptible, progress }: CompareOptions,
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
