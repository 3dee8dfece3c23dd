/** The heartbeat, the election timeout and the message delay of a cluster. */
import { usageError } from '../../../base/errors/user-error.js';
import { type Tempo, TIMING_MS_MAX } from '../../../contracts/settings/cluster-settings.js';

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
 * Explicit values override the tempo. Throws unless a follower can miss one heartbeat without starting an
 * election.
 */
export function chooseTiming(tempo: Tempo, heartbeatMs?: number, electionTimeoutMs?: number): Timing {
  const base = TEMPOS[tempo];
  const ratio = base.electionTimeoutMs / base.heartbeatMs;
  const heartbeat =
    heartbeatMs ?? Math.min(base.heartbeatMs, Math.floor((electionTimeoutMs ?? Infinity) / 2));
  const election =
    electionTimeoutMs ?? (heartbeatMs === undefined ? base.electionTimeoutMs : Math.ceil(heartbeat * ratio));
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
  // Two rounds of votes have to fit into an election timeout with room to spare.
  const messageDelayMs = Math.min(base.messageDelayMs, Math.floor(election / 10));
  return { heartbeatMs: heartbeat, electionTimeoutMs: election, messageDelayMs };
}
