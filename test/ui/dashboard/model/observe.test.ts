import { describe, expect, it } from 'vitest';
import {
  emptyState,
  highestCommit,
  isPresent,
  leaderOf,
  newestTerm,
} from '../../../../src/ui/dashboard/model/cluster-state.js';
import { timeoutLeft } from '../../../../src/ui/dashboard/model/election-timer.js';
import { lagOf } from '../../../../src/ui/dashboard/model/lag.js';
import { logLanes } from '../../../../src/ui/dashboard/model/log-lanes.js';
import type { Observation, RaftReport } from '../../../../src/ui/dashboard/model/observation.js';
import { observe } from '../../../../src/ui/dashboard/model/observe.js';
import {
  event,
  HEALTHY,
  leaderReport,
  membership,
  NOON_MS,
  raftAt,
  report,
  reported,
  stateAfter,
} from '../cluster.js';

describe('a report', () => {
  it('sets the state of its node', () => {
    const state = stateAfter(...HEALTHY);
    expect(state.nodes.every(isPresent)).toBe(true);
    expect([leaderOf(state)?.id, newestTerm(state), highestCommit(state)]).toEqual(['n1', 3, 17]);
    expect(state.nowMs).toBe(NOON_MS);
  });

  it('that is missing keeps the last known state', () => {
    const state = stateAfter(...HEALTHY, reported('n1', null, 'crashed', NOON_MS + 100));
    expect(state.nodes[0]).toMatchObject({
      process: 'crashed',
      isReachable: false,
      report: { commitIndex: 17 },
    });
    expect(leaderOf(state)).toBeNull();
    expect(highestCommit(state)).toBe(17);
  });

  it('of an old leader does not hide the leader of a newer term', () => {
    const state = stateAfter(...HEALTHY, reported('n2', leaderReport({ term: 4 })));
    expect(leaderOf(state)?.id).toBe('n2');
  });
});

describe('an event', () => {
  it('updates the state of its node until the next report', () => {
    const state = stateAfter(
      ...HEALTHY,
      event({ type: 'roleChanged', node: 'n2', term: 4, from: 'candidate', to: 'leader', reason: 'won' }, 10),
      event({ type: 'leaderChanged', node: 'n3', term: 4, leader: 'n2' }, 12),
      event({ type: 'commitAdvanced', node: 'n2', term: 4, commitIndex: 20 }, 14),
      event({ type: 'peerDown', node: 'n3', term: 4, peer: 'n1' }, 15),
    );
    expect(leaderOf(state)?.id).toBe('n2');
    expect(state.nodes[1]?.report).toMatchObject({
      term: 4,
      commitIndex: 20,
      lastApplied: 20,
      lastLogIndex: 20,
    });
    expect(raftAt(state, 1)?.termRuns.at(-1)).toEqual({ term: 4, firstIndex: 18 });
    expect(state.nodes[2]?.report).toMatchObject({ term: 4, leader: 'n2' });
    expect(state.nodes[2]?.report?.peers[0]).toMatchObject({ id: 'n1', connected: false });
  });

  it('that is older than the report changes only the timeline', () => {
    const state = stateAfter(
      ...HEALTHY,
      event(
        { type: 'roleChanged', node: 'n1', term: 3, from: 'leader', to: 'follower', reason: 'old' },
        -500,
      ),
    );
    expect(leaderOf(state)?.id).toBe('n1');
    expect(state.timeline.entries).toHaveLength(1);
  });

  it('counts votes', () => {
    const campaign = event({ type: 'electionStarted', node: 'n2', term: 4, preVote: false }, 1);
    const yes = event(
      { type: 'voteReceived', node: 'n2', term: 4, voter: 'n2', preVote: false, granted: true },
      2,
    );
    const no = event(
      { type: 'voteReceived', node: 'n2', term: 4, voter: 'n3', preVote: false, granted: false },
      3,
    );
    expect(stateAfter(...HEALTHY, campaign, yes, no, yes).nodes[1]?.report).toMatchObject({
      votesGranted: ['n2'],
      votesRefused: ['n3'],
    });
  });
});

describe('a revision', () => {
  it('increases for visible changes, and not as time passes', () => {
    const state = stateAfter(...HEALTHY);
    const later = observe(
      state,
      reported('n2', report({ electionElapsedMs: 40, uptimeMs: 62_000 }), 'running', NOON_MS + 500),
    );
    expect(later.revision).toBe(state.revision);
    expect(observe(later, reported('n2', report({ commitIndex: 18 }))).revision).toBe(state.revision + 1);
    expect(observe(later, reported('n2', null, 'paused')).revision).toBe(state.revision + 1);
  });
});

describe('how far a node is behind', () => {
  const behind = (...observations: readonly Observation[]): (number | null)[] => {
    const state = stateAfter(...HEALTHY, ...observations);
    return state.nodes.map((node) => lagOf(state, node));
  };
  const missing = (...observations: readonly Observation[]): number[] => {
    const { lanes } = logLanes(stateAfter(...HEALTHY, ...observations), 100);
    return lanes.map(({ cells }) => cells.filter(({ kind }) => kind === 'absent').length);
  };
  const followedTo = (matchIndex: number): RaftReport['followers'] =>
    leaderReport().followers.map((one) => ({ ...one, matchIndex }));

  it('equals the number of entries missing in its lane', () => {
    const restarted = { lastLogIndex: 12, commitIndex: 12, lastApplied: 12, uptimeMs: 1000 };
    const short = reported('n3', report(restarted));
    const committed = event({ type: 'commitAdvanced', node: 'n1', term: 3, commitIndex: 20 }, 5);
    const followers = followedTo(12);
    for (const observations of [
      [short],
      [short, committed],
      [reported('n1', leaderReport({ followers })), short],
    ]) {
      expect(behind(...observations)).toEqual(missing(...observations));
    }
    expect(behind(short, committed)).toEqual([0, 3, 8]);
  });

  it('does not depend on what a new leader knows about its followers', () => {
    const term = { term: 4, leader: 'n2' };
    expect(
      behind(
        reported('n1', report(term)),
        reported('n2', leaderReport({ ...term, followers: followedTo(0) })),
        reported('n3', report(term)),
      ),
    ).toEqual([0, 0, 0]);
  });

  it('counts from where the logs diverge, ignoring extra entries', () => {
    const runs = report().termRuns;
    const old = report({ lastLogIndex: 22, role: 'leader', termRuns: runs });
    const newTerm = {
      term: 4,
      leader: 'n2',
      lastLogIndex: 20,
      termRuns: [...runs, { term: 4, firstIndex: 18 }],
    };
    expect(
      behind(
        reported('n1', old),
        reported('n2', leaderReport({ ...newTerm, commitIndex: 20, followers: followedTo(20) })),
        reported('n3', report(newTerm)),
      ),
    ).toEqual([3, 0, 0]);
  });

  it('credits the leader with entries of its term that a newer follower report shows', () => {
    const ahead = reported('n2', report({ lastLogIndex: 21, commitIndex: 20 }));
    expect(behind(ahead)).toEqual([0, 0, 4]);
    expect(missing(ahead)).toEqual([0, 0, 4]);
  });

  it('is unknown without a leader', () => {
    const state = stateAfter(...HEALTHY);
    expect(lagOf(emptyState(membership()), state.nodes[1]!)).toBeNull();
  });
});

it('the election timer of a follower runs only after a missed heartbeat', () => {
  const left = (electionElapsedMs: number): number | null => {
    const state = stateAfter(...HEALTHY, reported('n2', report({ electionElapsedMs })));
    return timeoutLeft(state, state.nodes[1]!, state.nowMs);
  };
  expect([left(0), left(70), left(200), left(900)]).toEqual([1, 1, 0.5, 0]);
});

it('ends a pre-vote even if a report has overtaken the event of the election', () => {
  const state = stateAfter(
    ...HEALTHY,
    event({ type: 'electionStarted', node: 'n2', term: 4, preVote: true }, 10),
    reported('n2', report({ role: 'candidate', term: 4 }), 'running', NOON_MS + 30),
    event({ type: 'electionStarted', node: 'n2', term: 4, preVote: false }, 20),
  );
  expect(state.nodes[1]?.isPreCandidate).toBe(false);
});
