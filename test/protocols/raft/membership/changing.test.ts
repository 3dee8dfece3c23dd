/** Changes of the members by joint consensus (dissertation, chapter 4). */
import { describe, expect, it } from 'vitest';
import { type MemberChange, NO_CHANGE } from '../../../../src/protocols/consensus/member-change.js';
import type { Configuration } from '../../../../src/protocols/consensus/types.js';
import { Network } from '../network.js';
import { appended, ask, makeLeader, only, propose, settle, start, ticks, voters } from '../single.js';

const address = (id: string) => ({ id, host: id, clientPort: 7400, peerPort: 7500 });
const add = (...ids: string[]): MemberChange => ({ ...NO_CHANGE, add: ids.map(address) });
const promote = (...ids: string[]): MemberChange => ({ ...NO_CHANGE, promote: ids });
const demote = (...ids: string[]): MemberChange => ({ ...NO_CHANGE, demote: ids });
const remove = (...ids: string[]): MemberChange => ({ ...NO_CHANGE, remove: ids });

/** A cluster of `size` voters with a leader n1, and `spare` more nodes that are empty and no members yet. */
function cluster(size: number, spare = 0): Network {
  const founders = Array.from({ length: size }, (_, place) => `n${place + 1}`);
  const network = new Network({ size: size + spare, configuration: voters(...founders), random: 'seeded' });
  network.elect('n1');
  network.put('n1', 'a');
  network.tick(2);
  return network;
}

/** Changes the members on the current leader, and lets the cluster complete the change. */
function change(network: Network, wanted: MemberChange): void {
  const result = network.leader?.core.changeMembers(wanted);
  expect(result).toHaveProperty('index');
  network.tick(4);
}

/** `voters/outgoing/learners`, as in `n1 n2/n1 n3/n4`. */
function shape({ voters: incoming, votersOutgoing, learners }: Configuration): string {
  return [incoming, votersOutgoing, learners].map((ids) => ids.join(' ')).join('/');
}

const shapes = (network: Network, ...ids: string[]): string[] =>
  ids.map((id) => shape(network.node(id).core.configuration));

describe('adding nodes', () => {
  it('gives a new node the whole log, and then a vote', () => {
    const network = cluster(3, 1);
    change(network, add('n4'));
    expect([network.node('n4').core.role, network.node('n4').machine]).toEqual(['learner', ['a']]);
    change(network, promote('n4'));
    expect(shapes(network, 'n1', 'n2', 'n3', 'n4')).toEqual(Array(4).fill('n1 n2 n3 n4//'));
    expect(network.node('n4').core.role).toBe('follower');
    network.isolate('n2');
    network.put('n1', 'b');
    expect(network.node('n1').machine).toEqual(['a', 'b']);
  });

  it('does not count a learner in the quorum', () => {
    const network = cluster(3, 1);
    change(network, add('n4'));
    network.isolate('n2', 'n3');
    network.put('n1', 'b');
    expect(network.node('n4').core.lastLogIndex).toBe(network.node('n1').core.lastLogIndex);
    expect(network.node('n1').machine).toEqual(['a']);
  });

  it('refuses to promote a learner that has not caught up, or has fallen behind again', () => {
    const network = cluster(3, 1);
    network.isolate('n4');
    change(network, add('n4'));
    const late = { refused: 'n4 has not caught up with the leader yet', isTemporary: true };
    expect(network.node('n1').core.changeMembers(promote('n4'))).toEqual(late);
    network.heal();
    network.tick(3);
    network.isolate('n4');
    network.put('n1', 'b');
    network.tick(12);
    expect(network.node('n1').core.changeMembers(promote('n4'))).toEqual(late);
    network.heal();
    network.tick(6);
    change(network, promote('n4'));
  });

  it('a promoted node votes although it has not heard of its promotion', () => {
    const network = cluster(2, 1);
    change(network, add('n3'));
    network.loses = (message) =>
      message.to === 'n3' && message.type === 'appendEntries' && message.entries.length > 0;
    change(network, promote('n3'));
    expect(shapes(network, 'n2', 'n3')).toEqual(['n1 n2 n3//', 'n1 n2//n3']);
    network.node('n1').crash();
    network.heal();
    expect(network.electAny().id).toBe('n2');
  });

  it('survives the loss of the leader right after a promotion is committed', () => {
    const network = cluster(2, 1);
    change(network, add('n3'));
    // Only the leader learns that the last step is committed.
    network.loses = (message) => message.type === 'appendEntries' && message.entries.length === 0;
    network.node('n1').core.changeMembers(promote('n3'));
    network.settle();
    expect(shape(network.node('n1').core.committedConfiguration)).toBe('n1 n2 n3//');
    network.node('n1').crash();
    network.heal();
    expect(['n2', 'n3']).toContain(network.electAny().id);
  });
});

describe('joint consensus', () => {
  it('changes any number of voters in one step, and leaves the joint configuration by itself', () => {
    const network = cluster(3, 3);
    change(network, add('n4', 'n5', 'n6'));
    const { core } = network.node('n1');
    core.changeMembers({ ...promote('n4', 'n5', 'n6'), remove: ['n2', 'n3'] });
    expect(shape(core.configuration)).toBe('n1 n4 n5 n6/n1 n2 n3/');
    network.tick(4);
    expect(shapes(network, 'n1', 'n4', 'n5', 'n6')).toEqual(Array(4).fill('n1 n4 n5 n6//'));
    expect(core.configuration.removed).toEqual(['n2', 'n3']);
  });

  it.each([
    ['old', ['n1', 'n4', 'n5'], ['n2', 'n3']],
    ['new', ['n1', 'n2', 'n3'], ['n4', 'n5']],
  ])('does not commit without a majority of the %s voters', (_, near, far) => {
    const network = cluster(3, 2);
    change(network, add('n4', 'n5'));
    const { core } = network.node('n1');
    core.changeMembers({ ...promote('n4', 'n5'), remove: ['n2', 'n3'] });
    network.partition(near, far);
    network.tick(4);
    expect(shape(core.committedConfiguration)).toBe('n1 n2 n3//n4 n5');
    network.heal();
    network.tick(4);
    expect(shape(core.committedConfiguration)).toBe('n1 n4 n5//');
  });

  it('elects a new voter that has the longest log, although its promotion is not committed (etcd #12359)', () => {
    const network = cluster(3, 1);
    change(network, add('n4'));
    network.loses = ({ to }) => to === 'n1' || to === 'n2';
    network.node('n1').core.changeMembers({ ...promote('n4'), demote: ['n3'] });
    network.settle();
    network.loses = ({ to }) => to !== 'n4';
    network.put('n1', 'b');
    network.node('n1').crash();
    network.heal();
    expect(network.electAny().id).toBe('n4');
    network.tick(4);
    expect(shape(network.node('n4').core.committedConfiguration)).toBe('n1 n2 n4//n3');
  });

  it('is left by the next leader if the one that entered it is lost (etcd #12136)', () => {
    const network = cluster(3, 1);
    change(network, add('n4'));
    network.node('n1').core.changeMembers(promote('n4'));
    // The joint configuration reaches everyone, but n1 never learns that.
    network.loses = (message) => message.to === 'n1';
    network.settle();
    network.node('n1').crash();
    network.heal();
    expect(shape(network.node('n2').core.configuration)).toBe('n1 n2 n3 n4/n1 n2 n3/');
    const leader = network.electAny();
    network.tick(4);
    expect(shape(leader.core.committedConfiguration)).toBe('n1 n2 n3 n4//');
  });

  it('is not left before the next leader has committed an entry of its own term', () => {
    const network = cluster(2, 0);
    const { core } = network.node('n1');
    core.changeMembers(remove('n2'));
    network.loses = (message) => message.to === 'n2' && message.type === 'appendEntries';
    network.settle();
    network.node('n1').crash(1);
    network.node('n1').start();
    network.elect('n1');
    // n2 has not acknowledged its removal, which the old voters have to commit.
    expect(shape(network.node('n1').core.configuration)).toBe('n1/n1 n2/');
    network.heal();
    network.tick(4);
    expect(shape(network.node('n1').core.committedConfiguration)).toBe('n1//');
  });

  it('returns to the old configuration if the change is overwritten', () => {
    const network = cluster(3, 1);
    change(network, add('n4'));
    network.isolate('n1');
    network.node('n1').core.changeMembers(promote('n4'));
    network.settle();
    expect(shape(network.node('n1').core.configuration)).toBe('n1 n2 n3 n4/n1 n2 n3/');
    network.tick(40);
    const leader = network.electAny();
    network.put(leader.id, 'b');
    network.heal();
    network.tick(4);
    expect(shapes(network, 'n1')).toEqual(['n1 n2 n3//n4']);
    expect(network.node('n1').core.role).toBe('follower');
  });
});

describe('a change and a transfer of leadership', () => {
  it('leave the last step to the next leader, whose log must not fall behind', () => {
    const core = start();
    makeLeader(core);
    for (const id of ['n2', 'n3']) ask(core, appended(id, 1, 1));
    core.changeMembers(remove('n3'));
    core.transferLeadership('n2');
    settle(core);
    expect(only(ask(core, appended('n2', 1, 2)), 'timeoutNow', 'n2')).toHaveLength(1);
    expect([core.commitIndex, core.lastLogIndex]).toEqual([2, 2]);
    // It fails, so this leader completes the change.
    for (let tick = 0; tick < 20; tick += 1) {
      ask(core, appended('n2', 1, 2));
      ticks(core, 1);
    }
    expect([shape(core.configuration), core.lastLogIndex]).toEqual(['n1 n2//', 3]);
  });
});

describe('removing the leader', () => {
  it('it leads until its removal is committed, without counting itself, and hands over at once', () => {
    const network = cluster(3);
    const { core } = network.node('n1');
    core.changeMembers(remove('n1'));
    network.settle();
    expect(core.role).toBe('follower');
    const successor = network.leader;
    expect(['n2', 'n3']).toContain(successor?.id);
    expect(shape(successor?.core.committedConfiguration ?? voters())).toBe('n2 n3//');
  });

  it('does not count itself for the last step', () => {
    const core = start({ configuration: voters('n1', 'n2', 'n3') });
    makeLeader(core);
    for (const id of ['n2', 'n3']) ask(core, appended(id, 1, 1));
    core.changeMembers(remove('n1'));
    settle(core);
    for (const id of ['n2', 'n3']) ask(core, appended(id, 1, 2));
    expect(shape(core.configuration)).toBe('n2 n3//');
    ask(core, appended('n2', 1, 3));
    expect([core.role, core.commitIndex]).toEqual(['leader', 2]);
    // Nothing new, so that no client waits for an answer that this node can no longer give.
    expect(propose(core)).toEqual({ refused: 'transferring' });
    const messages = ask(core, appended('n3', 1, 3));
    expect([core.role, core.commitIndex]).toEqual(['follower', 3]);
    expect(only(messages, 'timeoutNow')).toHaveLength(1);
  });

  it('does not step down for an entry before the last step', () => {
    const core = start();
    makeLeader(core);
    for (const id of ['n2', 'n3']) ask(core, appended(id, 1, 1));
    core.changeMembers(remove('n1'));
    propose(core);
    settle(core);
    for (const id of ['n2', 'n3']) ask(core, appended(id, 1, 2));
    for (const id of ['n2', 'n3']) ask(core, appended(id, 1, 3));
    expect([core.role, core.commitIndex, core.lastLogIndex]).toEqual(['leader', 3, 4]);
  });

  it('hands over to the voter with the longest log', () => {
    const network = cluster(4);
    network.isolate('n4');
    network.put('n1', 'b');
    network.node('n1').core.changeMembers(remove('n1'));
    network.settle();
    expect(network.sent.filter(({ type }) => type === 'timeoutNow').map(({ to }) => to)).not.toContain('n4');
    expect(['n2', 'n3']).toContain(network.leader?.id);
  });

  it('a demoted leader stays as a learner', () => {
    const network = cluster(3);
    network.node('n1').core.changeMembers(demote('n1'));
    network.tick(4);
    expect(network.node('n1').core.role).toBe('learner');
    network.put(network.leader?.id ?? '', 'b');
    network.tick(2);
    expect(network.node('n1').machine).toEqual(['a', 'b']);
  });

  it('it can still be elected while only its log has the last step', () => {
    const network = cluster(2);
    const { core } = network.node('n1');
    core.changeMembers(remove('n1'));
    network.loses = (message) => {
      const isLastStep = message.type === 'appendEntries' && shape(core.configuration) === 'n2//';
      return message.to === 'n2' && isLastStep;
    };
    network.settle();
    expect(shapes(network, 'n1', 'n2')).toEqual(['n2//', 'n2/n1 n2/']);
    network.node('n1').crash();
    network.node('n1').start();
    network.heal();
    for (let ticks = 0; ticks < 200 && network.node('n2').core.role !== 'leader'; ticks += 1) network.tick();
    expect(shape(network.node('n2').core.committedConfiguration)).toBe('n2//');
    expect(network.node('n2').core.role).toBe('leader');
  });
});

describe('removed nodes', () => {
  it('do not disrupt the others, however often they start elections', () => {
    const network = cluster(3);
    network.node('n1').core.changeMembers(remove('n3'));
    network.loses = (message) => message.to === 'n3';
    network.tick(4);
    const { term } = network.node('n1').core;
    network.loses = (message) => message.to === 'n3' && message.type === 'appendEntries';
    network.tick(200);
    expect([network.leader?.id, network.node('n1').core.term]).toEqual(['n1', term]);
  });

  it('cannot come back under the same name', () => {
    const network = cluster(3);
    change(network, remove('n3'));
    const { core } = network.node('n1');
    const refused = 'n3 is the name of a former member; choose another name';
    expect(core.changeMembers(add('n3'))).toEqual({ refused, isTemporary: false });
  });

  it('take their late answers with them', () => {
    const core = start();
    makeLeader(core);
    for (const id of ['n2', 'n3']) ask(core, appended(id, 1, 1));
    core.changeMembers(remove('n3'));
    settle(core);
    for (const index of [2, 3]) ask(core, appended('n2', 1, index));
    const { commitIndex } = core;
    propose(core);
    settle(core);
    ask(core, appended('n3', 1, core.lastLogIndex));
    expect(core.commitIndex).toBe(commitIndex);
  });
});

describe('a change is refused', () => {
  const refusal = (network: Network, wanted: MemberChange): string => {
    const result = network.node('n1').core.changeMembers(wanted);
    return 'refused' in result ? result.refused : 'accepted';
  };

  it('before the leader has committed an entry in its term', () => {
    const core = start();
    makeLeader(core);
    ask(core, appended('n2', 1, 0));
    expect(core.changeMembers(remove('n3'))).toMatchObject({ isTemporary: true });
    ask(core, appended('n2', 1, 1));
    expect(core.changeMembers(remove('n3'))).toHaveProperty('index', 2);
  });

  it('while another one is in progress, and says which', () => {
    const network = cluster(3, 2);
    network.node('n1').core.changeMembers(add('n4'));
    expect(refusal(network, add('n5'))).toBe('another change is in progress: n4 learning');
    network.tick(4);
    network.node('n1').core.changeMembers({ ...promote('n4'), remove: ['n3'] });
    expect(refusal(network, add('n5'))).toBe('another change is in progress: n4 joining, n3 leaving');
  });

  it('while another one is between its two steps', () => {
    const core = start();
    makeLeader(core);
    for (const id of ['n2', 'n3']) ask(core, appended(id, 1, 1));
    core.changeMembers(remove('n3'));
    settle(core);
    core.step(appended('n2', 1, 2));
    expect(shape(core.committedConfiguration)).toBe('n1 n2/n1 n2 n3/');
    expect(core.changeMembers(remove('n2'))).toMatchObject({ isTemporary: true });
  });

  it('but not right after the leader has counted who answers: all still count as active', () => {
    const core = start();
    makeLeader(core);
    for (const id of ['n2', 'n3']) ask(core, appended(id, 1, 1));
    ticks(core, 20);
    expect(core.followers().every(({ recentlyActive }) => recentlyActive)).toBe(true);
    expect(core.changeMembers(remove('n3'))).toHaveProperty('index');
  });

  it('if the remaining voters would have no majority', () => {
    const network = cluster(5);
    network.isolate('n2', 'n3');
    network.tick(19);
    network.tick(19);
    expect(refusal(network, remove('n4', 'n5'))).toBe(
      'the remaining voters would have no majority, because n2, n3 would have to answer',
    );
    expect(refusal(network, remove('n2', 'n3'))).toBe('accepted');
  });

  it('if one of the remaining voters is needed, but recovering lost data', () => {
    const core = start();
    makeLeader(core);
    ask(core, appended('n3', 1, 1));
    ask(core, appended('n2', 1, 1, 0, 7));
    const refused = 'the remaining voters would have no majority, because n2 would have to answer';
    expect(core.changeMembers(remove('n3'))).toEqual({ refused, isTemporary: true });
    expect(core.changeMembers(remove('n2'))).toHaveProperty('index');
  });

  it.each([
    ['the last voter', remove('n1', 'n2', 'n3'), 'the cluster needs at least one voter'],
    ['an unknown node', remove('n9'), 'n9 is not a member; the members are n1, n2, n3'],
    ['a node that is a member', add('n2'), 'n2 is already a member'],
    ['a voter that is promoted', promote('n2'), 'n2 is already a voter'],
    ['a node named twice', remove('n2', 'n2'), 'n2 is named twice'],
    ['no node at all', NO_CHANGE, 'no member is named'],
  ])('for %s', (_, wanted, reason) => {
    expect(refusal(cluster(3), wanted)).toBe(reason);
  });

  it('during a transfer of leadership', () => {
    const network = cluster(3);
    network.isolate('n2');
    network.put('n1', 'b');
    network.node('n1').core.transferLeadership('n2');
    expect(refusal(network, remove('n3'))).toBe('leadership is being transferred to n2');
  });
});

it('a learner that is removed again leaves in one step', () => {
  const network = cluster(3, 1);
  change(network, add('n4'));
  const { core } = network.node('n1');
  core.changeMembers(remove('n4'));
  expect([shape(core.configuration), core.configuration.removed]).toEqual(['n1 n2 n3//', ['n4']]);
  ticks(core, 1);
});
