/** A node that may have lost votes and acknowledged entries counts in no quorum until it has recovered. */
import { describe, expect, it } from 'vitest';
import { Network } from './network.js';
import {
  append,
  appended,
  ask,
  logOf,
  makeLeader,
  only,
  propose,
  requestVote,
  settle,
  start,
  three,
  ticks,
  vote,
  voters,
} from './single.js';

const ELECTION_TICKS = 200;
/** The incarnation of n2's process while it is recovering. */
const PROCESS = 7;

/** n1 and n2 acknowledge an entry without n3. Then all nodes crash, and `damage` is applied to n2. */
function crashed(damage: (network: Network) => void): Network {
  const network = new Network({ random: 'seeded' });
  network.elect('n1');
  network.put('n1', 'old');
  network.isolate('n3');
  network.put('n1', 'precious');
  expect(network.node('n1').core.commitIndex).toBe(3);
  for (const node of network.all) node.crash();
  network.heal();
  damage(network);
  return network;
}

function wipe(network: Network): void {
  const { disk } = network.node('n2');
  disk.wipe();
  disk.lost = 'disk';
}

describe.each([
  ['its disk', wipe],
  ['the end of its log', (network: Network) => network.node('n2').disk.loseTail(1)],
])('a node that lost %s', (_name, damage) => {
  it('does not help to elect a node without the entries that it acknowledged', () => {
    const network = crashed(damage);
    network.node('n2').start();
    network.node('n3').start();
    network.tick(ELECTION_TICKS);
    expect(network.leader).toBeNull();
  });

  it('gets its entries back from a node that has them, and completes its recovery', () => {
    const network = crashed(damage);
    for (const node of network.all) node.start();
    network.tick(ELECTION_TICKS);
    expect(network.leader?.id).toBe('n1');
    expect(network.node('n2').machine).toEqual(['old', 'precious']);
    expect(network.node('n2').disk.lost).toBeNull();
    expect(network.node('n2').core.lost).toBeNull();
    expect(network.node('n2').eventsOf('recoveryEnded')).toHaveLength(1);
    network.node('n1').crash();
    network.tick(ELECTION_TICKS);
    expect(network.leader?.machine).toEqual(['old', 'precious']);
  });

  it('is still recovering if it crashes in between', () => {
    const network = crashed(damage);
    network.node('n1').start();
    network.node('n2').start();
    network.tick(ELECTION_TICKS);
    network.node('n2').crash();
    network.node('n2').start();
    expect(network.node('n2').core.lost).not.toBeNull();
    expect(network.leader).toBeNull();
  });
});

describe('a recovering node', () => {
  it('grants votes that do not count in a normal quorum', () => {
    const core = start({ lost: 'torn', options: { incarnation: PROCESS } });
    const answers = only(ask(core, requestVote('n2', 1)), 'requestVoteResponse');
    expect(answers).toMatchObject([{ granted: true, recovering: PROCESS }]);
    expect(core.votedFor).toBeNull();
  });

  it.each(['tail', 'disk'] as const)(
    'neither votes nor campaigns if it is known to have lost data: %s',
    (lost) => {
      const core = start({ lost });
      expect(only(ask(core, requestVote('n2', 1)), 'requestVoteResponse')).toMatchObject([
        { granted: false },
      ]);
      expect(only(ask(core, requestVote('n2', 2, { preVote: true })), 'requestVoteResponse')).toMatchObject([
        { granted: false },
      ]);
      expect(only(ticks(core, 100), 'requestVote')).toEqual([]);
    },
  );

  it('reports its recovery with every acknowledgement and refusal', () => {
    const core = start({ lost: 'torn', options: { incarnation: PROCESS } });
    const good = ask(core, append('n2', 1, { entries: logOf(1) }));
    expect(only(good, 'appendEntriesResponse')).toMatchObject([{ success: true, recovering: PROCESS }]);
    const bad = ask(core, append('n2', 1, { prevLogIndex: 9, prevLogTerm: 1 }));
    expect(only(bad, 'appendEntriesResponse')).toMatchObject([{ success: false, recovering: PROCESS }]);
  });

  it('is elected only if every voter votes for it', () => {
    const core = start({ lost: 'torn', configuration: voters('n1', 'n2', 'n3', 'n4', 'n5') });
    ticks(core, 10);
    for (const from of ['n2', 'n3', 'n4']) ask(core, vote(from, 'n1', 1, true));
    expect(core.term).toBe(0);
    ask(core, vote('n5', 'n1', 1, true));
    expect(core.term).toBe(1);
  });

  it('has not recovered when it is elected, but once its first entry is on disk', () => {
    const core = start({ lost: 'torn' });
    ticks(core, 10);
    for (const from of ['n2', 'n3']) core.step(vote(from, 'n1', 1, true));
    const { persist } = core.takeEffects();
    for (const from of ['n2', 'n3']) core.step(vote(from, 'n1', 1));
    core.persisted(persist?.sequence ?? 0);
    expect([core.role, core.lost]).toEqual(['leader', 'torn']);
    settle(core);
    expect(core.lost).toBeNull();
  });

  it('ignores a leadership transfer', () => {
    const core = start({ lost: 'torn' });
    ask(core, append('n2', 1));
    ask(core, { type: 'timeoutNow', groupId: 1, from: 'n2', to: 'n1', term: 1 });
    expect(core.role).toBe('follower');
  });

  it('recovers when the leader confirms it for this process, and gives its vote to the leader', () => {
    const core = start({ lost: 'torn', options: { incarnation: PROCESS } });
    ask(core, append('n2', 3, { entries: logOf(3), wholeIncarnation: PROCESS + 1 }));
    expect(core.lost).not.toBeNull();
    core.step(append('n2', 3, { prevLogIndex: 1, prevLogTerm: 3, wholeIncarnation: PROCESS }));
    const { messages, persists } = settle(core);
    expect(core.lost).toBeNull();
    expect(persists.at(-1)?.hardState).toEqual({ currentTerm: 3, votedFor: 'n2' });
    expect(only(messages, 'appendEntriesResponse')).toMatchObject([{ recovering: 0 }]);
    expect(
      only(ask(core, requestVote('n3', 3, { lastLogIndex: 9, lastLogTerm: 3 })), 'requestVoteResponse'),
    ).toMatchObject([{ granted: false }]);
  });
});

describe('a leader whose follower recovers', () => {
  /** n1 leads five nodes, of which n2 is recovering. The first entry is committed. */
  function leader() {
    const core = start({ configuration: voters('n1', 'n2', 'n3', 'n4', 'n5') });
    makeLeader(core);
    for (const from of ['n3', 'n4']) ask(core, appended(from, 1, 1));
    ask(core, appended('n2', 1, 1));
    propose(core, 'a');
    settle(core);
    return core;
  }

  it('appends a fence, and does not count the follower when committing', () => {
    const core = leader();
    ask(core, appended('n2', 1, 2, 0, PROCESS));
    expect(core.lastLogIndex).toBe(3);
    ask(core, appended('n3', 1, 3));
    ask(core, appended('n2', 1, 3, 0, PROCESS));
    expect(core.commitIndex).toBe(1);
    ask(core, appended('n4', 1, 3));
    expect(core.commitIndex).toBe(3);
  });

  it('completes the recovery once a quorum of the others committed the fence and the follower has it', () => {
    const core = leader();
    ask(core, appended('n2', 1, 2, 0, PROCESS));
    const completed = (): number[] =>
      only(ticks(core, 2), 'appendEntries', 'n2').map((message) => message.wholeIncarnation);
    ask(core, appended('n2', 1, 3, 0, PROCESS));
    expect(completed()).toEqual([0]);
    for (const from of ['n3', 'n4']) ask(core, appended(from, 1, 3));
    expect(completed()).toContain(PROCESS);
    expect(core.followers()[0]).toMatchObject({ id: 'n2', recovering: true });
    ask(core, appended('n2', 1, 3));
    expect(core.followers()[0]).toMatchObject({ id: 'n2', recovering: false });
    expect(completed()).toEqual([0]);
  });

  it('does not complete the recovery before the follower has the fence', () => {
    const core = leader();
    ask(core, appended('n2', 1, 2, 0, PROCESS));
    for (const from of ['n3', 'n4']) ask(core, appended(from, 1, 3));
    const sent = only(ticks(core, 4), 'appendEntries', 'n2');
    expect(sent.map((message) => message.wholeIncarnation)).not.toContain(PROCESS);
  });

  it('resets the acknowledged index and appends a new fence for each process', () => {
    const core = leader();
    ask(core, appended('n2', 1, 2));
    ask(core, appended('n2', 1, 0, 0, PROCESS));
    expect(core.followers()[0]).toMatchObject({ id: 'n2', matchIndex: 0 });
    ask(core, appended('n2', 1, 0, 0, PROCESS + 1));
    expect(core.lastLogIndex).toBe(4);
  });

  it('does not count the follower when confirming reads', () => {
    const core = leader();
    core.requestRead(1);
    settle(core);
    const round = core.readRound;
    core.step(appended('n3', 1, 2, round));
    // Not even the answer that reports the recovery counts.
    core.step(appended('n2', 1, 2, round, PROCESS));
    expect(settle(core).effects.flatMap((effects) => effects.readsReady)).toEqual([]);
    core.step(appended('n4', 1, 2, round));
    expect(settle(core).effects.flatMap((effects) => effects.readsReady)).toMatchObject([{ context: 1 }]);
  });

  it('steps down if no other node answers', () => {
    const core = start({ configuration: three });
    makeLeader(core);
    for (let passed = 0; passed < 40; passed += 1) {
      ticks(core, 1);
      if (core.role === 'leader') ask(core, appended('n2', 1, 0, 0, PROCESS));
    }
    expect(core.role).not.toBe('leader');
  });

  it('does not transfer leadership to it', () => {
    const core = leader();
    ask(core, appended('n2', 1, 2, 0, PROCESS));
    expect(core.transferLeadership('n2')).toMatch(/n2 is recovering/);
  });
});

describe('if too many nodes are recovering for a quorum of the others', () => {
  function losePower(lost: readonly string[]): Network {
    const network = crashed(() => undefined);
    for (const id of lost) network.node(id).disk.loseTail(0, 'torn');
    return network;
  }

  it('all voters together elect the node with the best log, and all nodes recover', () => {
    const network = losePower(['n1', 'n2', 'n3']);
    network.node('n1').disk.loseTail(1, 'torn');
    for (const node of network.all) node.start();
    network.tick(2 * ELECTION_TICKS);
    expect(network.leader?.id).toBe('n2');
    for (const node of network.all) {
      expect(node.machine).toEqual(['old', 'precious']);
      expect(node.disk.lost).toBeNull();
    }
  });

  it('no leader is elected while a node is missing', () => {
    const network = losePower(['n1', 'n2']);
    network.node('n1').start();
    network.node('n2').start();
    network.tick(ELECTION_TICKS);
    expect(network.leader).toBeNull();
    network.node('n3').start();
    network.tick(2 * ELECTION_TICKS);
    expect(network.leader?.machine).toEqual(['old', 'precious']);
  });

  it.each([
    ['its whole disk', wipe],
    ['the end of its log', (network: Network) => network.node('n2').disk.loseTail(1)],
  ])('no leader is elected if one of them is known to have lost %s', (_name, damage) => {
    const network = losePower(['n1']);
    damage(network);
    for (const node of network.all) node.start();
    network.tick(2 * ELECTION_TICKS);
    expect(network.leader).toBeNull();
  });

  it('no leader is elected if an acknowledged write was damaged on every node that had it', () => {
    const network = crashed(() => undefined);
    for (const id of ['n1', 'n2']) network.node(id).disk.loseTail(1);
    for (const node of network.all) node.start();
    network.tick(2 * ELECTION_TICKS);
    expect(network.leader).toBeNull();
  });

  it('a single node does not elect itself', () => {
    const core = start({ lost: 'torn', configuration: voters('n1') });
    ticks(core, 100);
    expect(core.role).not.toBe('leader');
  });

  it('acknowledgements from the nodes that elected it count, unless their process has restarted', () => {
    const core = start({ configuration: three });
    const asked = only(ticks(core, 10), 'requestVote');
    for (const { to } of asked) ask(core, { ...vote(to, 'n1', 1, true), recovering: PROCESS });
    for (const to of ['n2', 'n3']) ask(core, { ...vote(to, 'n1', 1), recovering: PROCESS });
    expect(core.role).toBe('leader');
    ask(core, appended('n2', 1, 1, 0, PROCESS + 1));
    expect(core.commitIndex).toBe(0);
    ask(core, appended('n3', 1, 1, 0, PROCESS));
    expect(core.commitIndex).toBe(1);
  });
});

it.each([
  ['repeats its acknowledgement', 2, 2],
  ['only seems so, by a late answer from before its loss', 1, 1],
])('a follower that is no longer recovering %s', (_, matchIndex, commitIndex) => {
  const core = start({ configuration: three });
  makeLeader(core);
  ask(core, appended('n3', 1, 1));
  ask(core, appended('n2', 1, 1, 0, PROCESS));
  ask(core, appended('n2', 1, 2, 0, PROCESS));
  expect([core.lastLogIndex, core.commitIndex]).toEqual([2, 1]);
  ask(core, appended('n2', 1, matchIndex));
  expect(core.commitIndex).toBe(commitIndex);
});
