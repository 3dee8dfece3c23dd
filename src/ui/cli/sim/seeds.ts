/** The flags that select seeds. */
import { randomInt } from 'node:crypto';
import { custom } from '@oclif/core/flags';
import { usageError } from '../../../base/errors/user-error.js';
import { ignored } from '../flags/ignored-flags.js';
import { reading, wholeFlag } from '../flags/value-flags.js';
import { parseSeed } from './plan-flags.js';

const RUNS_MAX = 100_000_000;
const JOBS_MAX = 256;
const RUNS_WITHOUT_SEED = 100;
/** Large enough that drawn seeds rarely repeat, short enough to read out loud. */
const DRAWN_SEEDS_END = 1_000_000_000_000;

export const seedFlags = {
  seed: custom<number>({ parse: reading(parseSeed) })({
    description: 'The first seed, a whole number. Default: a random one, which is printed.',
    helpValue: 'SEED',
  }),
  runs: wholeFlag(
    1,
    RUNS_MAX,
  )({
    description: 'Number of seeds, counting up from the first. Default: 100, or 1 with --seed.',
    helpValue: 'COUNT',
  }),
  jobs: wholeFlag(
    1,
    JOBS_MAX,
  )({
    char: 'j',
    description: 'Number of parallel runs, which does not affect results. Default: one per core.',
    helpValue: 'COUNT',
    ...ignored([
      'there is only one run. Use --runs for more.',
      ({ flags }) =>
        flags.jobs !== 1 && (flags.runs === undefined ? flags.seed !== undefined : flags.runs === 1),
    ]),
  }),
};

export interface Seeds {
  readonly seed: number;
  readonly runs: number;
}

/** Fills in defaults. Throws a usage error if the range exceeds the last seed. */
export function chooseSeeds(givenSeed: number | undefined, givenRuns: number | undefined): Seeds {
  const seed = givenSeed ?? randomInt(DRAWN_SEEDS_END);
  const runs = givenRuns ?? (givenSeed === undefined ? RUNS_WITHOUT_SEED : 1);
  if (runs - 1 <= Number.MAX_SAFE_INTEGER - seed) return { seed, runs };
  throw usageError(
    'BAD_NUMBER',
    `Cannot run ${runs} seeds from ${seed}: the last seed is ${Number.MAX_SAFE_INTEGER}.`,
  );
}
