/** Draws the failures of Redis. They are apart from the draws of the catalogue, which `torture` and the simulator use, too. */
import type { Random } from '../../base/random/random.js';
import { formatSeconds } from './schedule.js';

interface RedisDraw {
  readonly random: Random;
  /** The drawn length of this fault. */
  readonly forMs: number;
  /** Until the end of the schedule; null if it has none. */
  readonly restMs: number | null;
}

type Draw = (draw: RedisDraw) => readonly string[];

/** The whole step, by the name in `--kinds`. What a seed draws depends on this order. */
export const REDIS_DRAWS: ReadonlyMap<string, Draw> = new Map<string, Draw>([
  // Its end gives the master its scripts back, which no Redis does.
  ['failover', ({ restMs }) => ['failover', ...(restMs === null ? [] : ['--for', formatSeconds(restMs)])]],
  [
    'loading',
    ({ forMs, random }) => ['loading', formatSeconds(forMs), ...(random.chance(0.5) ? ['--close'] : [])],
  ],
  ['lose-reply', nextWrite('lose-reply')],
  ['lose-request', nextWrite('lose-request')],
  ['lose-write', nextWrite('lose-write')],
  ['evict', () => ['evict']],
]);

/** What `--like redis` draws. None of them loses data. */
export const KINDS_LIKE_REDIS: readonly string[] = ['kill', 'failover', 'loading', 'lose-reply'];

function nextWrite(effect: string): Draw {
  return ({ forMs }) => ['command', '@write', effect, '--times', '1', '--for', formatSeconds(forMs)];
}
