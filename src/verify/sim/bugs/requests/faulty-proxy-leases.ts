/** One planted bug for each rule of `protocols/raft/reads/proxy-lease.ts`, in their order. */
import type { Effects } from '../../../../protocols/consensus/effects.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { PlantedBug } from '../planted-bug.js';

const AT_THE_PROXY = {
  source: 'Paxos Quorum Leases (Moraru and others, 2014)',
  workload: 'proxy',
  needs: { leaseReads: true },
} as const;

class CountsFromArrival extends RaftCore {
  override step(message: RaftMessage): void {
    const { lease } = this.state;
    const before = lease?.held;
    super.step(message);
    if (message.type !== 'readIndexResponse' || !message.lease || !lease?.held || lease.held === before)
      return;
    lease.held = { ...lease.held, endsMs: lease.options.nowMs() + message.lease.durationMs };
  }
}

export const proxyLeaseFromArrival: PlantedBug = {
  ...AT_THE_PROXY,
  name: 'proxy-lease-from-arrival',
  title: 'the proxy counts its lease from when the grant arrives',
  story:
    'The leader counts the lease from when it sends the grant, and the message is slow. For the ' +
    'leader, the lease is over, so it commits without the proxy. The proxy still believes in its ' +
    'lease, and serves stale values.',
  makeCore: () => (options, recovered) => new CountsFromArrival(options, recovered),
};

class SkipsCatchingUp extends RaftCore {
  override step(message: RaftMessage): void {
    const follower = this.state.progress.get(message.from);
    const matchIndex = follower?.matchIndex ?? 0;
    const isAsked = message.type === 'readIndex' && follower !== undefined && this.hasLease;
    if (isAsked) follower.matchIndex = this.commitIndex;
    super.step(message);
    if (isAsked) follower.matchIndex = matchIndex;
    const { lease } = this.state;
    if (lease?.held) lease.held = { ...lease.held, index: 0 };
  }
}

export const proxyLeaseBeforeCatchingUp: PlantedBug = {
  ...AT_THE_PROXY,
  name: 'proxy-lease-before-catching-up',
  title: 'the proxy uses its lease before it has the entries that were committed earlier',
  story:
    'From the grant on, the leader commits nothing without the proxy. But it has done so before, and ' +
    'those entries are still on their way. The proxy has applied all that it has, and serves stale values.',
  makeCore: () => (options, recovered) => new SkipsCatchingUp(options, recovered),
};

class ForgetsItsGrants extends RaftCore {
  override takeEffects(): Effects<RaftMessage> {
    const effects = super.takeEffects();
    const hasGranted = effects.messages.some((each) => each.type === 'readIndexResponse' && each.lease);
    if (hasGranted) this.state.lease?.granted.clear();
    return effects;
  }
}

export const commitWithoutProxy: PlantedBug = {
  ...AT_THE_PROXY,
  name: 'commit-without-proxy',
  title: 'a leader commits with a majority alone, although the proxy has a lease',
  story:
    'The proxy has no vote, so a commit does not seem to need it. A write that enters at another node ' +
    'is acknowledged while its entry is still on its way to the proxy, which serves the old value.',
  makeCore: () => (options, recovered) => new ForgetsItsGrants(options, recovered),
};

class InheritsNoLease extends RaftCore {
  override step(message: RaftMessage): void {
    const wasLeader = this.role === 'leader';
    super.step(message);
    if (!wasLeader) this.state.lease?.granted.clear();
  }
}

export const newLeaderIgnoresProxy: PlantedBug = {
  ...AT_THE_PROXY,
  name: 'new-leader-ignores-proxy',
  title: 'a new leader commits before it has reached the proxy or waited out its lease',
  story:
    'The old leader is proven dead, or has handed over, so its own lease is over. But the proxy has ' +
    'heard of neither, and still has the lease that it was granted. It serves stale values while the ' +
    'new leader acknowledges writes.',
  exposedBy: ['clogged-link', 'transfer'],
  makeCore: () => (options, recovered) => new InheritsNoLease(options, recovered),
};

class AwaitsNoCommit extends RaftCore {
  override get leaderWallMsUnderLease(): number | null {
    const { state } = this;
    const { appliedIndex } = state;
    if (appliedIndex >= state.commitIndex && appliedIndex >= (state.lease?.held?.index ?? 0))
      state.appliedIndex = state.log.lastIndex;
    const leaderWallMs = super.leaderWallMsUnderLease;
    state.appliedIndex = appliedIndex;
    return leaderWallMs;
  }
}

export const proxyReadsPastUndecided: PlantedBug = {
  ...AT_THE_PROXY,
  name: 'proxy-reads-past-undecided',
  title: 'the proxy reads alone while it has an entry of whose commit it has not heard',
  story:
    'The proxy has applied all that it knows to be committed. But it has acknowledged one more entry, so ' +
    'the leader has committed that and answered its client. The news of the commit comes later, and ' +
    'until then the proxy serves the old value.',
  makeCore: () => (options, recovered) => new AwaitsNoCommit(options, recovered),
};

class StopsTheClock extends RaftCore {
  private grantedWallMs = 0;

  override step(message: RaftMessage): void {
    super.step(message);
    if (message.type === 'readIndexResponse' && message.lease)
      this.grantedWallMs = message.lease.leaderWallMs;
  }

  override get leaderWallMsUnderLease(): number | null {
    return super.leaderWallMsUnderLease === null ? null : this.grantedWallMs;
  }
}

export const proxyMissesExpiry: PlantedBug = {
  ...AT_THE_PROXY,
  name: 'proxy-misses-expiry',
  title: 'the proxy shows a key whose time runs out during its lease',
  story:
    'A key expires by an entry, so the proxy seems to learn of that like of any write. But the leader ' +
    'proposes the entry only after the time is over. Until it arrives, the proxy serves a key that no ' +
    'other node would show.',
  makeCore: () => (options, recovered) => new StopsTheClock(options, recovered),
};
