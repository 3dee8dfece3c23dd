/** The flags that choose a random schedule, for `fault chaos` and `run --chaos`. */
import { randomInt } from 'node:crypto';
import { custom } from '@oclif/core/flags';
import { DRAWABLE_KINDS, parseDrawnKinds } from '../../../cluster/schedule/draw-schedule.js';
import { reading, wholeFlag } from '../flags/value-flags.js';

export const seedFlag = wholeFlag(0)({
  description: 'Seed of the schedule. Default: a random one, which is printed.',
  helpValue: 'SEED',
});

export const kindsFlag = custom<readonly string[]>({ parse: reading(parseDrawnKinds) })({
  description: `Kinds of faults, separated by commas (default: all): ${DRAWABLE_KINDS.join(', ')}. lost-disk, members and damaged-tail are drawn only if named.`,
  helpValue: 'KINDS',
});

/** Short enough to type. */
export function drawSeed(): number {
  return randomInt(1_000_000);
}
