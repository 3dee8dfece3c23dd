/** How long the tools wait for a cluster. The limits follow from its timing. */

import { longestDelayMs, type ZoneSettings } from '../../contracts/zones/zone-delay.js';

export interface ClusterTiming extends ZoneSettings {
  readonly electionTimeoutMs: number;
  /** Missing: no delay. */
  readonly messageDelayMs?: number;
}

/** A busy machine may keep a healthy process waiting this long. */
const STALL_MS_MAX = 2000;
/** That of the slow tempo. With a longer election timeout, a node that hangs must not make every command hang. */
const ELECTION_SHARE_MS_MAX = 5000;
/** Time for a split vote and the election after it, each of which starts within two election timeouts. */
const TIMEOUTS_PER_ELECTION = 4;

/**
 * How long a running node may take to answer, even if it has to ask its peers. A cluster tolerates silence for an election
 * timeout, so the tools do, too. Nodes that are paused or down are known from their processes, and are not waited for.
 */
export function answerTimeoutMs(timing: ClusterTiming): number {
  return STALL_MS_MAX + Math.min(timing.electionTimeoutMs, ELECTION_SHARE_MS_MAX) + 2 * travelMsMax(timing);
}

/** The longest time that a message between two nodes takes on purpose. */
export function travelMsMax(timing: ClusterTiming): number {
  return (timing.messageDelayMs ?? 0) + longestDelayMs(timing);
}

/** How long a majority may take to elect a leader. */
export function electionMsMax({ electionTimeoutMs }: ClusterTiming): number {
  return TIMEOUTS_PER_ELECTION * electionTimeoutMs;
}
