/** PreVote, CheckQuorum and leader stickiness (dissertation, sections 9.6, 6.2 and 4.2.3). */
import { describe, expect, it } from 'vitest';
import type { RaftCore } from '../../../src/protocols/raft/core.js';
import { Network } from './network.js';
import {
  append,
  appended,
  ask,
  logOf,
  makeLeader,
  only,
  requestVote,
  settle,
  start,
  ticks,
  vote,
} from './single.js';

const preVote = (from: string, term: number, more = {}) =>
  requestVote(from, term, { preVote: true, ...more });

describe('PreVote', () => {
  it('does not change the term or the vote until a majority would grant its vote', () => {
    const core = start({ term: 3, votedFor: 'n2' });
    const requests = only(ticks(core, 10), 'requestVote');
    expect(requests[0]).toMatchObject({ preVote: true, term: 4 });
    expect([core.term, core.votedFor, core.role]).toEqual([3, 'n2', 'candidate']);
    ask(core, vote('n2', 'n1', 4, true));
    expect([core.term, core.votedFor]).toEqual([4, 'n1']);
  });

  it('begins an election that the driver starts before the timeout', () => {
    const core = start({ term: 3 });
    core.startElection('the cluster is new');
    expect(only(settle(core).messages, 'requestVote')[0]).toMatchObject({ preVote: true, term: 4 });
    expect(core.term).toBe(3);
    const leader = start();
    makeLeader(leader);
    leader.startElection('the cluster is new');
    expect(leader.role).toBe('leader');
  });

  it('does not use up the vote of the voter that grants it', () => {
    const core = start({ term: 3, votedFor: 'n2' });
    const [answer] = only(ask(core, preVote('n3', 4)), 'requestVoteResponse');
    expect(answer).toMatchObject({ granted: true, preVote: true, term: 4 });
    expect([core.term, core.votedFor]).toEqual([3, 'n2']);
    expect(only(ask(core, requestVote('n3', 3)), 'requestVoteResponse')[0]).toMatchObject({ granted: false });
  });

  it('may be granted to several candidates, because it promises nothing', () => {
    const core = start({ term: 3 });
    for (const id of ['n2', 'n3']) {
      expect(only(ask(core, preVote(id, 4)), 'requestVoteResponse')[0]).toMatchObject({ granted: true });
    }
  });

  it('is refused to a candidate whose log is behind', () => {
    const core = start({ term: 3, entries: logOf(1, 2) });
    expect(only(ask(core, preVote('n2', 4)), 'requestVoteResponse')[0]).toMatchObject({
      granted: false,
      term: 3,
    });
  });

  it('does not count as a vote, and a vote does not count as a PreVote', () => {
    const core = start();
    ticks(core, 10);
    ask(core, vote('n2', 'n1', 1, true));
    expect(core.term).toBe(1);
    ask(core, vote('n3', 'n1', 1, true));
    expect(core.role).toBe('candidate');
    const other = start({ term: 1 });
    ticks(other, 10);
    ask(other, vote('n2', 'n1', 1));
    expect([other.role, other.term]).toEqual(['candidate', 1]);
  });

  it('granted for an earlier term does not count for a later one', () => {
    const core = start({ term: 1 });
    ticks(core, 10);
    ask(core, vote('n2', 'n1', 2, true));
    ticks(core, 10);
    expect([core.role, core.term]).toEqual(['candidate', 2]);
    ask(core, vote('n3', 'n1', 2, true));
    expect(core.term).toBe(2);
    ask(core, vote('n3', 'n1', 3, true));
    expect(core.term).toBe(3);
  });

  it('granted after the node has found a leader does not start an election', () => {
    const core = start({ term: 1 });
    ticks(core, 10);
    ask(core, append('n2', 1));
    ask(core, vote('n3', 'n1', 2, true));
    expect([core.role, core.term]).toEqual(['follower', 1]);
  });

  it('adopts the later term in a refusal, so that the next PreVote can succeed (openraft #1796)', () => {
    const core = start({ term: 1 });
    ticks(core, 10);
    ask(core, vote('n2', 'n1', 7, true, false));
    expect([core.term, core.role]).toEqual([7, 'follower']);
    expect(only(ticks(core, 10), 'requestVote')[0]).toMatchObject({ preVote: true, term: 8 });
  });

  it('is answered even for an old term, so that the candidate learns the current one', () => {
    const core = start({ term: 7 });
    expect(only(ask(core, preVote('n2', 3)), 'requestVoteResponse')[0]).toMatchObject({
      granted: false,
      term: 7,
    });
  });

  it('keeps a node that returns from a partition from deposing the leader', () => {
    const network = new Network();
    const leader = network.elect('n1');
    const { term } = leader.core;
    network.isolate('n3');
    network.tick(200);
    expect(network.node('n3').core.term).toBe(term);
    network.heal();
    network.tick(50);
    expect([leader.core.role, leader.core.term]).toEqual(['leader', term]);
    expect(network.node('n3').core.leader).toBe('n1');
  });

  it('keeps a restarted node that the leader cannot reach from raising its term (openraft #1770)', () => {
    const network = new Network();
    const leader = network.elect('n1');
    const { term } = leader.core;
    const restarted = network.node('n3');
    restarted.crash();
    network.put('n1', 'missed');
    network.loses = ({ from, to }) => from === 'n1' && to === 'n3';
    restarted.start();
    network.tick(200);
    expect([restarted.core.term, restarted.machine]).toEqual([term, []]);
    network.loses = () => false;
    network.tick(50);
    expect([leader.core.role, leader.core.term]).toEqual(['leader', term]);
    expect(restarted.machine).toEqual(['missed']);
  });

  it('lets a node that is already in a later term rejoin, by moving the cluster to a later term', () => {
    const network = new Network();
    network.elect('n1');
    network.isolate('n3');
    network.node('n3').core.step({ ...append('n2', 9), to: 'n3' });
    network.tick(60);
    network.heal();
    network.tick(100);
    const leader = network.electAny();
    expect(leader.core.term).toBeGreaterThan(8);
    for (const node of network.all) expect(node.core.leader).toBe(leader.id);
  });
});

describe('leader stickiness', () => {
  it('a vote request within the minimum election timeout after contact with the leader is ignored', () => {
    const core = start();
    ask(core, append('n2', 1));
    ticks(core, 9);
    expect(ask(core, requestVote('n3', 5))).toEqual([]);
    expect(ask(core, preVote('n3', 5))).toEqual([]);
    expect(core.term).toBe(1);
  });

  it('a vote request after that time is answered', () => {
    const core = start({ options: { random: () => 0.99 } });
    ask(core, append('n2', 1));
    ticks(core, 10);
    expect(only(ask(core, requestVote('n3', 5)), 'requestVoteResponse')[0]).toMatchObject({ granted: true });
  });

  it('a vote request does not depose a leader, because removed nodes keep sending them (hashicorp/raft #524)', () => {
    const core = start();
    makeLeader(core);
    // Longer than a follower would ignore it, but not long enough for CheckQuorum.
    ticks(core, 15);
    expect(ask(core, requestVote('n3', 5, { lastLogIndex: 9, lastLogTerm: 4 }))).toEqual([]);
    expect([core.role, core.term]).toEqual(['leader', 1]);
  });

  it('a vote request in a leadership transfer is not ignored', () => {
    const core = start();
    ask(core, append('n2', 1));
    const request = requestVote('n3', 2, { leadershipTransfer: true });
    expect(only(ask(core, request), 'requestVoteResponse')[0]).toMatchObject({ granted: true, term: 2 });
  });
});

describe('a leader that has been silent before', () => {
  /** A follower whose leader n2 was silent for this long and then made contact again. */
  const followerAfter = (silenceTicks: number) => {
    const core = start({ term: 1 });
    ask(core, append('n2', 1));
    ticks(core, silenceTicks);
    ask(core, append('n2', 1));
    return core;
  };

  it('may be silent three times as long before its followers campaign or vote', () => {
    const core = followerAfter(6);
    ticks(core, 17);
    expect([core.role, core.leader]).toEqual(['follower', 'n2']);
    expect(ask(core, requestVote('n3', 2))).toEqual([]);
    ticks(core, 1);
    expect(core.role).toBe('candidate');
  });

  it('gets more time as its silences grow, up to three additional election timeouts', () => {
    const core = followerAfter(9);
    for (const silenceTicks of [25, 65]) {
      ticks(core, silenceTicks);
      expect(core.role).toBe('follower');
      ask(core, append('n2', 1));
    }
    ticks(core, 3 * 20 + 10 - 1);
    expect(core.role).toBe('follower');
    ticks(core, 1);
    expect(core.role).toBe('candidate');
  });

  it('is replaced after an election timeout if it used to send regularly', () => {
    const core = followerAfter(3);
    ticks(core, 9);
    expect(core.role).toBe('follower');
    ticks(core, 1);
    expect(core.role).toBe('candidate');
  });

  it('gets no additional time if its silence was long ago', () => {
    const core = followerAfter(9);
    for (let round = 0; round < 2 * 32 * 20; round += 1) {
      ticks(core, 1);
      ask(core, append('n2', 1));
    }
    ticks(core, 10);
    expect(core.role).toBe('candidate');
  });
});

describe('a leader doing long work', () => {
  it('announces it at once, and until it is done', () => {
    const core = start();
    makeLeader(core);
    core.noteActivity('n2');
    expect(only(settle(core).messages, 'appendEntries')).toMatchObject([
      { announcesSilence: true },
      { announcesSilence: true },
    ]);
    const later = only(ticks(core, 19), 'appendEntries');
    expect(later.every(({ announcesSilence }) => announcesSilence)).toBe(true);
    ask(core, appended('n2', 1, 1));
    expect(only(ticks(core, 2), 'appendEntries').at(-1)).toMatchObject({ announcesSilence: false });
  });

  it('gets three additional election timeouts until it announces the end', () => {
    const core = start({ term: 1 });
    ask(core, append('n2', 1, { announcesSilence: true }));
    ticks(core, 69);
    expect([core.role, core.leader]).toEqual(['follower', 'n2']);
    ask(core, append('n2', 1));
    ticks(core, 10);
    expect(core.role).toBe('candidate');
  });

  it('gives its followers the same time to answer', () => {
    const core = start();
    makeLeader(core);
    for (let round = 0; round < 59; round += 1) {
      core.noteActivity('n9');
      ticks(core, 1);
    }
    expect(core.role).toBe('leader');
  });
});

describe('CheckQuorum', () => {
  it('a leader steps down if no quorum answers for an election timeout', () => {
    const core = start();
    makeLeader(core);
    ticks(core, 40);
    expect([core.role, core.leader, core.term]).not.toContain('leader');
  });

  it('a leader stays in office if a quorum answers, even if a node is silent', () => {
    const core = start();
    makeLeader(core);
    for (let done = 0; done < 100; done += 1) {
      ticks(core, 1);
      ask(core, appended('n2', 1, 1));
    }
    expect(core.role).toBe('leader');
    expect(core.followers()).toMatchObject([{ recentlyActive: true }, { recentlyActive: false }]);
  });

  it('learners do not count in the quorum', () => {
    const core = start({
      configuration: {
        voters: ['n1', 'n2'],
        votersOutgoing: [],
        learners: ['n3', 'n4'],
        removed: [],
        addresses: [],
      },
    });
    makeLeader(core);
    for (let done = 0; done < 50; done += 1) {
      for (const id of ['n3', 'n4']) if (core.role === 'leader') ask(core, appended(id, 1, 1));
      ticks(core, 1);
    }
    expect(core.role).not.toBe('leader');
  });

  it('a leader in a minority steps down, and later follows the leader that the majority elected', () => {
    const network = new Network({ random: 'seeded' });
    network.elect('n1');
    network.isolate('n1');
    network.put('n1', 'lost');
    network.tick(60);
    expect(network.node('n1').core.role).not.toBe('leader');
    const leader = network.electAny();
    network.put(leader.id, 'kept');
    network.heal();
    network.tick(60);
    for (const node of network.all) expect(node.machine).toEqual(['kept']);
  });
});

describe('a large message', () => {
  it('restarts the election timer while it arrives, but only if the leader sends it', () => {
    const core = start({ term: 1 });
    ask(core, append('n2', 1));
    for (let tick = 0; tick < 9; tick += 1) core.tick();
    core.noteActivity('n3');
    expect(core.electionElapsedTicks).toBe(9);
    core.noteActivity('n2');
    expect(core.electionElapsedTicks).toBe(0);
    expect(core.role).toBe('follower');
  });

  it.each<[string, (core: RaftCore) => unknown]>([
    ['has asked for a vote', (core) => ask(core, preVote('n2', 2))],
    ['may have restarted', (core) => core.peerUnreachable('n2')],
  ])('does not hold off an election if the leader %s, until it acts as the leader again', (_, doubt) => {
    const core = start({ term: 1 });
    ask(core, append('n2', 1));
    doubt(core);
    core.tick();
    core.noteActivity('n2');
    expect(core.electionElapsedTicks).toBe(1);
    ask(core, append('n2', 1));
    core.tick();
    core.noteActivity('n2');
    expect(core.electionElapsedTicks).toBe(0);
  });

  it('counts as activity for CheckQuorum while it arrives', () => {
    const core = start();
    makeLeader(core);
    for (let round = 0; round < 5; round += 1) {
      core.noteActivity('n2');
      ticks(core, 20);
    }
    expect(core.role).toBe('leader');
    ticks(core, 20);
    expect(core.role).toBe('follower');
  });

  it('does not delay heartbeats, because they follow the clock', () => {
    const core = start({ options: { heartbeatTicks: 5 } });
    makeLeader(core);
    settle(core);
    core.tick();
    expect(only(settle(core).messages, 'appendEntries')).toEqual([]);
    core.tick(4);
    expect(only(settle(core).messages, 'appendEntries')).toHaveLength(2);
  });
});
