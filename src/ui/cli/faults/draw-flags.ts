/** The flags that choose a random schedule, for `fault chaos` and `run --chaos`. */
import { randomInt } from 'node:crypto';
import { custom, option } from '@oclif/core/flags';
import { DRAWABLE_KINDS, parseChaosKinds } from '../../../cluster/schedule/draw-schedule.js';
import { KINDS_LIKE_REDIS, REDIS_DRAWS } from '../../../cluster/schedule/redis-draws.js';
import { IMITATED_SYSTEMS } from '../../../contracts/faults/kinds/redis.js';
import { reading, wholeFlag } from '../flags/value-flags.js';

export const seedFlag = wholeFlag(0)({
  description: 'Seed of the schedule. Default: a random one, which is printed.',
  helpValue: 'SEED',
});

export const kindsFlag = custom<readonly string[]>({ parse: reading(parseChaosKinds) })({
  description: `Kinds of faults, separated by commas (default: all): ${DRAWABLE_KINDS.join(', ')}. lost-disk, members and damaged-tail are drawn only if named, and so are the failures of Redis: ${[...REDIS_DRAWS.keys()].join(', ')}.`,
  helpValue: 'KINDS',
});

export const likeFlag = option({
  options: IMITATED_SYSTEMS,
  description: `Fail as this system does: draw ${KINDS_LIKE_REDIS.join(', ')} unless --kinds names others, and show an unknown outcome by a closed connection.`,
  helpValue: 'redis',
})();

/** Short enough to type. */
export function drawSeed(): number {
  return randomInt(1_000_000);
}
