/** Runs `conclave bench`: starts the rivals, measures, and removes everything that it made, also on Ctrl-C. */

import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import { errorMessage } from '../../../base/errors/user-error.js';
import type { Progress } from '../../../base/system/progress.js';
import { measureSystems } from '../../../verify/bench/measurement/measure-systems.js';
import type { SystemResult } from '../../../verify/bench/measurement/result.js';
import type { System } from '../../../verify/bench/measurement/system.js';
import { withRival } from '../../../verify/bench/rivals/rival.js';
import { RIVALS, type RivalName } from '../../../verify/bench/rivals/rivals.js';
import { deleteKeys } from '../../../verify/workload/clients/delete-keys.js';
import { withKeys } from '../cluster-access.js';
import type { CommandContext } from '../command-context.js';
import type { BenchPlan } from './bench-flags.js';
import { findFreeKeys, isOwnKey, prefixOfKeys } from './bench-keys.js';
import { type ClusterSystemOptions, withClusterSystem } from './cluster-system.js';

export interface BenchRun {
  /** The cluster comes first. */
  readonly systems: readonly SystemResult[];
  /** Rivals that are not installed. */
  readonly missing: readonly RivalName[];
  /** What the keys in the cluster begin with. */
  readonly keyPrefix: string;
  /** Why the keys are still in the cluster; null unless deleting them failed. */
  readonly keysLeft: string | null;
}

export interface BenchContext extends Omit<ClusterSystemOptions, 'firstKey' | 'isSpread'> {
  readonly context: CommandContext;
  readonly progress: Progress;
}

/** Throws `InterruptedError` on Ctrl-C, after cleaning up. */
export async function runBench(plan: BenchPlan, scene: BenchContext): Promise<BenchRun> {
  const { backend, context, progress, timeoutMs } = scene;
  const access = { backend, consistency: 'linearizable', timeoutMs, context } as const;
  try {
    return await context.interruptible(async (signal) => {
      // This also explains why the cluster cannot be measured, if that is so.
      const firstKey = await withKeys(access, (keys) => findFreeKeys(keys, signal));
      return measure(plan, scene, firstKey, signal);
    });
  } catch (error) {
    progress.clear();
    if (!isAbort(error)) throw error;
    const left = plan.keepsKeys ? 'only its keys' : 'nothing';
    throw new InterruptedError(`Interrupted; the benchmark left ${left} behind.`);
  } finally {
    progress.clear();
  }
}

async function measure(
  plan: BenchPlan,
  scene: BenchContext,
  firstKey: number,
  signal: AbortSignal,
): Promise<BenchRun> {
  const { isSpread, keepsKeys, rivals, rounds, workload } = plan;
  const { progress } = scene;
  const onProgress = (text: string): void => progress.update(text);
  const options = { ...scene, firstKey, isSpread };
  const keyPrefix = prefixOfKeys(firstKey);
  const missing: RivalName[] = [];
  /** Starts the remaining rivals, one within the other, so that each is ended whatever happens. */
  const measureWith = (systems: readonly System[], left: readonly RivalName[]): Promise<BenchRun> => {
    const [name, ...others] = left;
    if (name === undefined) {
      return measureSystems({ workload, systems, rounds, signal, onProgress }).then((results) => ({
        systems: results,
        missing,
        keyPrefix,
        keysLeft: null,
      }));
    }
    onProgress(`starting ${name}`);
    return withRival(name, RIVALS[name](), { isSpread, signal }, (rival) => {
      if (rival === null) missing.push(name);
      return measureWith(rival === null ? systems : [...systems, rival], others);
    });
  };
  const removeAll = async (): Promise<void> => {
    if (!keepsKeys)
      await deleteKeys(
        options.backend,
        keyPrefix,
        options.timeoutMs,
        (removed) => onProgress(`deleting the keys, ${removed} so far`),
        (name) => isOwnKey(name, firstKey, workload.keys),
      );
  };
  const run = await withClusterSystem(options, (cluster) => measureWith([cluster], rivals)).catch(
    async (error: unknown) => {
      await removeAll().catch((failure: unknown) => {
        // If the measurement failed, its error says more: the cluster is probably gone.
        if (isAbort(error)) throw failure;
      });
      throw error;
    },
  );
  try {
    await removeAll();
    return run;
  } catch (error) {
    // The results may have taken long, so they are shown all the same.
    return { ...run, keysLeft: errorMessage(error) };
  }
}
