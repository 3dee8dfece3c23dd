/**
 * Reads at a _proxy_, a learner that serves clients, without asking the leader. As in Paxos Quorum Leases (Moraru and others, 2014),
 * writes pay for that: while a proxy has a lease, no leader commits an entry that the proxy has not acknowledged. Nothing shows an entry
 * before its commit. So a proxy that has applied its whole log has every write that anyone has seen.
 *
 * The leader grants a lease with its answer to a ReadIndex. A proxy that has no readers, is paused or is dead asks no more, so it delays
 * writes once, until its last lease ends. The proof makes the assumptions of `lease.ts`, and rests on these rules:
 *
 * 1. The proxy counts its lease from when it sent the request, and the leader from when it answered. So the proxy's count ends first.
 *    Like any answer to a ReadIndex, a grant also proves that no later term had a leader when the request was sent.
 * 2. The leader grants only if its whole log is committed. The answer has the index of that log's end, which the proxy applies before it
 *    reads alone.
 * 3. Until the lease ends, the leader commits only what the proxy has acknowledged. An acknowledgement beyond the index of rule 2 is of
 *    an entry that was appended after the request was sent. So it comes from the process that has the lease, and need not be durable.
 * 4. By rule 1, every lease of an earlier leader began before the election. So a new leader follows rule 3 for `durationMs`, which
 *    delays nothing if it reaches the proxy. Neither a TimeoutNow nor proof of the old leader's death says anything about the proxy.
 *    A proxy whose removal is committed has no lease, because a leader has no acknowledgements from a node that it is removing.
 * 5. The proxy reads alone only if it has applied its whole log. Any other entry may be committed without its knowledge.
 * 6. A key's expiry is a write too, but its entry follows only once the leader's clock has passed its time. So a grant has that clock,
 *    and the proxy asks the leader whenever a key may be due by it. While the machine sleeps, only wall clocks run. So the proxy
 *    advances the leader's clock by its monotonic clock or by its wall clock, whichever has gone further since its request.
 *
 * Beyond what the proof needs, a lease ends no later than the leader's, and as soon as the proxy loses its leader or a connection. So
 * a cluster that has lost its majority answers reads no longer at the proxy than at the leader.
 */
import type { LogIndex, NodeId } from '../../consensus/types.js';
import type { ProxyLease } from '../messages.js';
import type { RaftState } from '../state.js';
import { hasLease } from './lease.js';
import type { ForwardedReads } from './read-queue.js';

/** The leader is about to answer `to` with `index`. A proxy that lags gets no lease, because it would hold up every write. */
export function grantLease(state: RaftState, to: NodeId, index: LogIndex): ProxyLease | null {
  const { lease } = state;
  const proxies = lease?.options.proxies;
  if (lease === null || proxies === undefined || !proxies.includes(to)) return null;
  if (!state.configuration.learners.includes(to) || state.progress.get(to)?.matchIndex !== index) return null;
  const nowMs = lease.options.nowMs();
  if (index !== state.log.lastIndex || !hasLease(state)) return null;
  const durationMs = Math.min(lease.options.durationMs, lease.endsMs - nowMs);
  lease.granted.set(to, Math.max(nowMs + durationMs, lease.granted.get(to) ?? nowMs));
  return { durationMs, leaderWallMs: proxies.wallMs() };
}

/** A new leader must assume that its predecessors have granted leases. With an empty log, it had none that could. */
export function inheritLeases({ commitIndex, configurations, lease, log }: RaftState): void {
  const proxies = lease?.options.proxies;
  if (lease === null || proxies === undefined || log.lastIndex === 0) return;
  const endsMs = lease.options.nowMs() + lease.options.durationMs;
  for (const { learners } of configurations.since(commitIndex)) {
    for (const learner of learners) if (proxies.includes(learner)) lease.granted.set(learner, endsMs);
  }
}

/** The last index that the leases of proxies allow this leader to commit. */
export function commitLimit({ lease, progress }: RaftState): LogIndex {
  let limit = Number.POSITIVE_INFINITY;
  if (lease === null || lease.granted.size === 0) return limit;
  const nowMs = lease.options.nowMs();
  for (const [proxy, endsMs] of lease.granted) {
    if (nowMs >= endsMs) lease.granted.delete(proxy);
    else limit = Math.min(limit, progress.get(proxy)?.matchIndex ?? 0);
  }
  return limit;
}

/** Whether the end of a lease could let this leader commit. */
export function mayAwaitProxy({ commitIndex, lease, log }: RaftState): boolean {
  return lease !== null && lease.granted.size > 0 && commitIndex < log.lastIndex;
}

/** The answer to a request of this node has `index` and a lease. */
export function takeLease(
  { lease }: RaftState,
  { durationMs, leaderWallMs }: ProxyLease,
  index: LogIndex,
  { askedMs, askedWallMs }: ForwardedReads,
): void {
  if (lease === null) return;
  lease.held = {
    index,
    endsMs: askedMs + durationMs,
    leaderWallAheadMs: leaderWallMs - askedMs,
    leaderWallSkewMs: leaderWallMs - askedWallMs,
  };
}

export function dropLease({ lease }: RaftState): void {
  if (lease !== null) lease.held = null;
}

/** See `RaftCore.leaderWallMsUnderLease`. */
export function leaderWallMsUnderLease({ appliedIndex, lease, log, role }: RaftState): number | null {
  if (lease === null || lease.held === null || role !== 'learner') return null;
  const { endsMs, index, leaderWallAheadMs, leaderWallSkewMs } = lease.held;
  if (appliedIndex < index || appliedIndex < log.lastIndex) return null;
  const nowMs = lease.options.nowMs();
  const { proxies } = lease.options;
  if (nowMs >= endsMs || proxies === undefined) return null;
  return Math.max(nowMs + leaderWallAheadMs, proxies.wallMs() + leaderWallSkewMs);
}
