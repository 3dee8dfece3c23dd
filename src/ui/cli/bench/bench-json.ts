/** A benchmark as JSON. */
import { mediansOf } from '../../../verify/bench/measurement/result.js';
import { rounded } from '../rounded.js';
import type { BenchPlan } from './bench-flags.js';
import type { BenchRun } from './run-bench.js';

export function benchToJson({ isSpread, rounds, workload }: BenchPlan, run: BenchRun): unknown {
  const systems = run.systems.map((system) => ({
    name: system.name,
    description: system.description,
    generatorPerSecond: system.generatorPerSecond,
    medians: mediansOf(system),
    rounds: system.rounds.map(({ costs, load }) => ({ ...load, costs })),
  }));
  const at = isSpread ? 'any' : 'leader';
  const { keyPrefix, keysLeft, missing } = run;
  return rounded({ ...workload, at, rounds, missing, keyPrefix, keysLeft, systems });
}
