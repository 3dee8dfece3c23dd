/** The configuration is an entry in the log (dissertation, chapter 4). */
import { describe, expect, it } from 'vitest';
import { encodeConfiguration, newConfiguration } from '../../../../src/protocols/consensus/configuration.js';
import { NO_CHANGE } from '../../../../src/protocols/consensus/member-change.js';
import { EntryKind, LogEntry } from '../../../../src/protocols/consensus/types.js';
import { Network } from '../network.js';
import {
  append,
  appended,
  ask,
  command,
  makeLeader,
  only,
  requestVote,
  settle,
  start,
  ticks,
  vote,
  voters,
} from '../single.js';

const change = (index: number, term: number, ...ids: string[]) =>
  new LogEntry(index, term, EntryKind.Configuration, encodeConfiguration(voters(...ids)));

const at = (id: string, clientPort: number) => ({ id, host: 'h', clientPort, peerPort: clientPort + 1 });

describe('the configuration in force', () => {
  it('is the bootstrap configuration until the log has one', () => {
    expect(start().configuration).toEqual(voters('n1', 'n2', 'n3'));
  });

  it('is the newest in the log, committed or not', () => {
    const core = start();
    ask(core, append('n2', 1, { entries: [change(1, 1, 'n1', 'n2'), change(2, 1, 'n1', 'n2', 'n4')] }));
    expect(core.commitIndex).toBe(0);
    expect(core.configuration).toEqual(voters('n1', 'n2', 'n4'));
  });

  it('is the previous one again if its entry is truncated', () => {
    const core = start();
    ask(core, append('n2', 1, { entries: [change(1, 1, 'n1', 'n2'), change(2, 1, 'n1')] }));
    ask(core, append('n3', 2, { prevLogIndex: 1, prevLogTerm: 1, entries: [command(2, 2)] }));
    expect(core.configuration).toEqual(voters('n1', 'n2'));
    ask(core, append('n3', 3, { entries: [command(1, 3)] }));
    expect(core.configuration).toEqual(voters('n1', 'n2', 'n3'));
  });

  it('is restored from the log or the snapshot after a restart', () => {
    const core = start({ entries: [command(1, 1), change(2, 1, 'n1', 'n2')], term: 1 });
    expect(core.configuration).toEqual(voters('n1', 'n2'));
    const snapshot = { index: 4, term: 1, configuration: voters('n1') };
    expect(start({ snapshot, term: 1 }).configuration).toEqual(voters('n1'));
  });

  it('in a snapshot is the one at its index, not a later one', () => {
    const core = start();
    const entries = [change(1, 1, 'n1', 'n2'), command(2, 1), change(3, 1, 'n1')];
    ask(core, append('n2', 1, { entries, leaderCommit: 3 }));
    expect(core.snapshotMetadataAt(2)).toEqual({ index: 2, term: 1, configuration: voters('n1', 'n2') });
    core.compact(core.snapshotMetadataAt(2));
    expect(core.configuration).toEqual(voters('n1'));
  });

  it('is the one of the snapshot again if a later one is truncated', () => {
    const core = start();
    const entries = [change(1, 1, 'n1', 'n2'), command(2, 1), change(3, 1, 'n1')];
    ask(core, append('n2', 1, { entries, leaderCommit: 2 }));
    core.compact(core.snapshotMetadataAt(2));
    ask(core, append('n3', 2, { prevLogIndex: 2, prevLogTerm: 1, entries: [command(3, 2)] }));
    expect(core.configuration).toEqual(voters('n1', 'n2'));
  });

  it('uses the addresses that the node was started with, except for members that joined later', () => {
    const older = newConfiguration(['n1', 'n2'], [at('n1', 1), at('n2', 3)]);
    const joined = newConfiguration(['n1', 'n2', 'n4'], [at('n1', 1), at('n2', 3), at('n4', 5)]);
    const moved = [at('n1', 11), at('n2', 13), at('n3', 15)];
    const core = start({
      configuration: newConfiguration(['n1', 'n2', 'n3'], moved),
      snapshot: { index: 4, term: 1, configuration: older },
      term: 1,
    });
    expect(core.configuration.addresses).toEqual([at('n1', 11), at('n2', 13)]);
    const entry = new LogEntry(5, 1, EntryKind.Configuration, encodeConfiguration(joined));
    ask(core, append('n2', 1, { prevLogIndex: 4, prevLogTerm: 1, entries: [entry], leaderCommit: 5 }));
    expect(core.configuration.addresses).toEqual([at('n1', 11), at('n2', 13), at('n4', 5)]);
    expect(core.snapshotMetadataAt(5).configuration).toEqual(core.configuration);
  });

  it('determines at once which nodes the leader sends to', () => {
    const core = start();
    makeLeader(core);
    ask(core, appended('n2', 1, 1));
    core.changeMembers({ ...NO_CHANGE, add: [at('n4', 1)] });
    expect(core.followers().map((each) => each.id)).toEqual(['n2', 'n3', 'n4']);
    expect(only(settle(core).messages, 'appendEntries', 'n4')).toHaveLength(1);
  });
});

describe('joint configurations', () => {
  const joint = {
    voters: ['n1', 'n2', 'n3'],
    votersOutgoing: ['n1', 'n4', 'n5'],
    learners: [],
    removed: [],
    addresses: [],
  };

  it('need a majority of both sets of voters to elect a leader', () => {
    const core = start({ configuration: joint });
    ticks(core, 10);
    for (const id of ['n2', 'n3']) ask(core, vote(id, 'n1', 1, true));
    expect(core.term).toBe(0);
    ask(core, vote('n4', 'n1', 1, true));
    expect(core.term).toBe(1);
    for (const id of ['n2', 'n3']) ask(core, vote(id, 'n1', 1));
    expect(core.role).toBe('candidate');
    ask(core, vote('n5', 'n1', 1));
    expect(core.role).toBe('leader');
  });

  it('need a majority of both sets of voters to commit', () => {
    const core = start({ configuration: joint });
    ticks(core, 10);
    for (const preVote of [true, false]) for (const id of ['n2', 'n4']) ask(core, vote(id, 'n1', 1, preVote));
    expect(core.role).toBe('leader');
    for (const id of ['n2', 'n3']) ask(core, appended(id, 1, 1));
    expect(core.commitIndex).toBe(0);
    ask(core, appended('n4', 1, 1));
    expect(core.commitIndex).toBe(1);
  });
});

describe('learners and nodes outside the configuration', () => {
  const withLearner = {
    voters: ['n1', 'n2'],
    votersOutgoing: [],
    learners: ['n3'],
    removed: [],
    addresses: [],
  };

  it('a learner receives and applies the log, but does not vote or count in quorums', () => {
    const network = new Network({ configuration: withLearner });
    network.elect('n1');
    network.put('n1', 'a');
    network.tick(3);
    expect(network.node('n3').machine).toEqual(['a']);
    expect(network.node('n3').core.role).toBe('learner');
    expect(network.sent.filter((message) => message.type === 'requestVote' && message.to === 'n3')).toEqual(
      [],
    );
    network.isolate('n2');
    const { commitIndex } = network.node('n1').core;
    network.put('n1', 'b');
    expect(network.node('n1').core.commitIndex).toBe(commitIndex);
  });

  it('votes from learners and unknown nodes do not count', () => {
    const core = start({ configuration: withLearner });
    ticks(core, 10);
    for (const id of ['n3', 'n9']) ask(core, vote(id, 'n1', 1, true));
    expect(core.term).toBe(0);
  });

  it('learners and nodes outside the configuration do not campaign', () => {
    const learner = start({ id: 'n3', configuration: withLearner });
    const stranger = start({ id: 'n9' });
    for (const core of [learner, stranger]) {
      ticks(core, 100);
      ask(core, { type: 'timeoutNow', groupId: 1, from: 'n1', to: core.id, term: 0 });
      expect([core.term, core.votedFor]).toEqual([0, null]);
      expect(core.role).not.toBe('candidate');
    }
  });

  it('a learner answers vote requests, because it may have become a voter without knowing', () => {
    const core = start({
      configuration: {
        voters: ['n2', 'n3'],
        votersOutgoing: [],
        learners: ['n1'],
        removed: [],
        addresses: [],
      },
    });
    const [answer] = only(ask(core, requestVote('n2', 1)), 'requestVoteResponse');
    expect(answer).toMatchObject({ granted: true });
  });

  it('a node that is no longer a voter stops campaigning once that is final', () => {
    const core = start();
    ask(core, append('n2', 1, { entries: [change(1, 1, 'n2', 'n3')] }));
    ticks(core, 50);
    expect(core.role).toBe('candidate');
    ask(core, append('n2', 1, { prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 1 }));
    ticks(core, 50);
    expect(core.role).toBe('follower');
  });
});
