/** The heartbeat, the election timeout and the message delay of a cluster. */

import { usageError } from '../../../base/errors/user-error.js';
import { type Tempo, TIMING_MS_MAX } from '../../../contracts/settings/cluster-settings.js';
import { MESSAGES_PER_TIMEOUT } from '../../../contracts/zones/zone-delay.js';

export interface Timing {
  readonly heartbeatMs: number;
  /** The shortest election timeout; each one is random between this and twice this. */
  readonly electionTimeoutMs: number;
  /** How long each message between nodes takes on purpose. */
  readonly messageDelayMs: number;
}

/** `slow` delays messages and makes elections take seconds, so that people can watch them. */
const TEMPOS: Readonly<Record<Tempo, Timing>> = {
  normal: { heartbeatMs: 50, electionTimeoutMs: 300, messageDelayMs: 0 },
  slow: { heartbeatMs: 1000, electionTimeoutMs: 5000, messageDelayMs: 500 },
};

/**
 * Explicit values override the tempo. `distanceMs`: the longest delay between zones. Throws unless a follower can miss one heartbeat
 * without starting an election, and an election can end in time.
 */
export function chooseTiming(
  tempo: Tempo,
  heartbeatMs?: number,
  electionTimeoutMs?: number,
  distanceMs = 0,
): Timing {
  const base = TEMPOS[tempo];
  const ratio = base.electionTimeoutMs / base.heartbeatMs;
  const heartbeat =
    heartbeatMs ?? Math.min(base.heartbeatMs, Math.floor((electionTimeoutMs ?? Infinity) / 2));
  const usual = heartbeatMs === undefined ? base.electionTimeoutMs : Math.ceil(heartbeat * ratio);
  const election = electionTimeoutMs ?? Math.max(usual, MESSAGES_PER_TIMEOUT * distanceMs);
  if (heartbeat < 1 || election > TIMING_MS_MAX) {
    throw usageError('BAD_TIMING', `The election timeout must be between 2 and ${TIMING_MS_MAX} ms.`);
  }
  if (election < 2 * heartbeat) {
    throw usageError(
      'BAD_TIMING',
      `An election timeout of ${election} ms is too short for a heartbeat of ${heartbeat} ms.`,
      `Use at least ${2 * heartbeat} ms, so that one late heartbeat does not trigger an election.`,
    );
  }
  const shortest = 2 * heartbeat + 4 * distanceMs;
  if (election < shortest) {
    throw usageError(
      'BAD_TIMING',
      `An election timeout of ${election} ms is too short for zones that are ${distanceMs} ms apart.`,
      `Use at least ${shortest} ms, so that the votes arrive in time, or leave it out to get one that fits.`,
    );
  }
  const messageDelayMs = Math.min(base.messageDelayMs, Math.floor(election / MESSAGES_PER_TIMEOUT));
  return { heartbeatMs: heartbeat, electionTimeoutMs: election, messageDelayMs };
}

/** The timing of a cluster whose zones get another distance. A timeout that the user has chosen stays if it is long enough. */
export function refitTiming(own: Timing, beforeMs: number, distanceMs: number): Timing {
  if (distanceMs === beforeMs) return own;
  const tempo = own.messageDelayMs > 0 ? 'slow' : 'normal';
  const usualFor = (ms: number): Timing => chooseTiming(tempo, own.heartbeatMs, undefined, ms);
  const usual = usualFor(distanceMs);
  const isChosen = own.electionTimeoutMs !== usualFor(beforeMs).electionTimeoutMs;
  return isChosen && own.electionTimeoutMs > usual.electionTimeoutMs ? own : usual;
}
