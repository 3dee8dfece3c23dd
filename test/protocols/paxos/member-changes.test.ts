/** Changes of the members of a Paxos cluster: see `src/protocols/paxos/membership/member-changes.ts`. */
import { describe, expect, it } from 'vitest';
import { MEMBERS_KEY, membershipIn } from '../../../src/protocols/paxos/membership/membership.js';
import type { PaxosMessage } from '../../../src/protocols/paxos/messages.js';
import { Network, read, set } from './network.js';
import { DEFAULTS } from './test-node.js';

const address = (id: string) => ({ id, host: id, clientPort: 1, peerPort: 2 });
const chosen = (reply: string) => ({ type: 'chosen', reply });
const DONE = { type: 'done' };
/** Longer than the time in which another node notices that a change is not being completed. */
const TAKE_OVER_TICKS = 60 * DEFAULTS.resendTicks;

/** Three voters, and further members without a vote. */
function withLearners(...ids: string[]): Network {
  const network = new Network(3);
  for (const id of ids) network.launch(id);
  expect(network.change('n1', { add: ids.map(address) })).toEqual(DONE);
  return network;
}

/** Lets a change become joint, but not end: the scan never begins, although the new voters answer that they are up. */
const isScan = (message: PaxosMessage): boolean => message.type === 'scan' && message.countMax > 1;

const isBetween =
  (...cut: readonly string[]) =>
  ({ from, to }: PaxosMessage): boolean =>
    cut.includes(from) !== cut.includes(to);

describe('a change of the voters', () => {
  it('replaces a dead node by an empty one, which has every value then', () => {
    const network = withLearners('n4');
    for (const key of ['a', 'b', 'c']) network.run('n2', key, set(key));
    network.node('n3').crash();
    expect(network.change('n1', { promote: ['n4'], remove: ['n3'] })).toEqual(DONE);
    const { configuration } = network.node('n4').core;
    expect(configuration).toMatchObject({ voters: ['n1', 'n2', 'n4'], removed: ['n3'], learners: [] });
    expect(configuration.addresses.map(({ id }) => id)).toEqual(['n4']);
    network.ticks(2 * DEFAULTS.resendTicks);
    expect(network.node('n4').core.configuration).toBe(configuration);
    network.node('n1').crash();
    for (const key of ['a', 'b', 'c']) expect(network.run('n4', key, read)).toEqual(chosen(key));
  });

  it('keeps values and deletions of which the new voters had a single copy', () => {
    const network = withLearners('n4', 'n5');
    network.run('n1', 'deleted', set('old'));
    network.loses = isBetween('n2');
    network.run('n1', 'kept', set('new'));
    network.run('n1', 'deleted', () => ({ state: null, reply: '' }));
    network.loses = () => false;
    expect(network.change('n1', { promote: ['n4', 'n5'], remove: ['n1', 'n2'] })).toEqual(DONE);
    network.node('n3').crash();
    expect(network.run('n4', 'kept', read)).toEqual(chosen('new'));
    expect(network.run('n5', 'deleted', read)).toEqual(chosen('null'));
  });

  it.each([
    ['old', ['n1', 'n2']],
    ['new', ['n4', 'n5']],
  ])('needs a majority of the %s voters for every round until it ends', (_, cut) => {
    const network = withLearners('n4', 'n5');
    network.loses = isScan;
    const change = network.startChange('n3', { promote: ['n4', 'n5'], remove: ['n1', 'n2'] });
    network.settle();
    expect(network.run('n3', 'k', set('1'))).toEqual(chosen('was null'));
    network.loses = (message) => isScan(message) || isBetween(...cut)(message);
    const write = network.start('n3', 'k', set('2'));
    network.ticks(DEFAULTS.requestTicks);
    expect(network.outcome('n3', write)?.type).not.toBe('chosen');
    expect(network.change('n3', { add: [address('n6')] })).toEqual({ type: 'noQuorum' });
    network.loses = () => false;
    network.ticks(TAKE_OVER_TICKS);
    expect(network.node('n3').changeOutcomes.get(change)).toEqual(DONE);
  });

  it('keeps the value of the voters that leave if it is newer', () => {
    const network = new Network(3);
    network.run('n1', 'k', set('old'));
    network.loses = isBetween('n3');
    network.run('n1', 'k', set('new'));
    network.loses = () => false;
    expect(network.change('n3', { remove: ['n1', 'n2'] })).toEqual(DONE);
    expect(network.run('n3', 'k', read)).toEqual(chosen('new'));
  });

  it('finds all values, even if they take several pages and one voter has few of them', () => {
    const network = withLearners('n4', 'n5');
    const keys = Array.from({ length: 1200 }, (_, place) => `k${place}`);
    network.loses = ({ to, type }) => type === 'accept' && to === 'n2';
    for (let from = 0; from < keys.length; from += DEFAULTS.requestsMax) {
      for (const key of keys.slice(from, from + DEFAULTS.requestsMax)) network.start('n1', key, set('v'));
      network.settle();
    }
    network.loses = () => false;
    expect(network.change('n1', { promote: ['n4', 'n5'], remove: ['n1', 'n3'] })).toEqual(DONE);
    const copies = (key: string): number =>
      ['n2', 'n4', 'n5'].filter((id) => network.state(id, key) === 'v').length;
    expect(keys.filter((key) => copies(key) < 2)).toEqual([]);
  });

  it('does not end before a majority of the old voters has listed its values', () => {
    const network = withLearners('n4', 'n5');
    network.loses = (message) => isScan(message) && ['n2', 'n3'].includes(message.to);
    network.startChange('n1', { promote: ['n4', 'n5'], remove: ['n2', 'n3'] });
    network.ticks(4 * DEFAULTS.resendTicks);
    // Late answers, to another scan and to another page.
    const { scan, version } = network.takeSent('scan').at(-1)!;
    const { core } = network.node('n1');
    const late = { groupId: 1, version, from: 'n2', to: 'n1', type: 'scanned' } as const;
    const empty = { registers: [], next: null, size: 0, counter: 0 };
    core.step({ ...late, ...empty, scan: scan + 1, page: 0 });
    core.step({ ...late, ...empty, scan, page: 1 });
    network.ticks(2 * DEFAULTS.resendTicks);
    expect(core.configuration.votersOutgoing).toEqual(['n1', 'n2', 'n3']);
  });

  it('does not end before a majority of the new voters has every value', () => {
    const network = withLearners('n4');
    network.run('n1', 'k', set('v'));
    network.loses = (message) =>
      message.type === 'accept' && message.key !== MEMBERS_KEY && message.to === 'n4';
    network.startChange('n1', { promote: ['n4'], remove: ['n2', 'n3'] });
    network.ticks(DEFAULTS.requestTicks + 2 * DEFAULTS.resendTicks);
    expect(network.node('n1').core.configuration.votersOutgoing).toEqual(['n1', 'n2', 'n3']);
  });

  it('does not end before a majority of the new voters has accepted the end', () => {
    const network = withLearners('n4', 'n5');
    network.loses = (message) =>
      message.type === 'accept' &&
      membershipIn(message.value.state ?? '').version === 3 &&
      message.to !== 'n2';
    network.startChange('n3', { promote: ['n4', 'n5'], remove: ['n1', 'n2'] });
    network.ticks(2 * DEFAULTS.resendTicks);
    expect(network.node('n3').core.configuration.votersOutgoing).toEqual(['n1', 'n2', 'n3']);
  });

  it('does not count the answers that a round got before it', () => {
    const network = withLearners('n4', 'n5');
    const isCut =
      (...reached: readonly string[]) =>
      ({ from, to, type }: PaxosMessage): boolean =>
        from === 'n4' && type === 'accept' && !reached.includes(to);
    network.loses = isCut('n1');
    const write = network.start('n4', 'k', set('v'));
    network.settle();
    network.loses = (message) => isScan(message) || isCut('n1', 'n5')(message);
    network.startChange('n2', { promote: ['n5'], remove: ['n1'] });
    network.ticks(2 * DEFAULTS.resendTicks);
    expect(network.node('n4').core.configuration.votersOutgoing).toEqual(['n1', 'n2', 'n3']);
    expect(network.outcome('n4', write)).toBeUndefined();
  });

  it('does not begin without the nodes that get a vote, or without a majority of the new voters', () => {
    const network = withLearners('n4');
    network.node('n4').crash();
    const refused = (silent: string) => ({
      type: 'refused',
      reason: expect.stringContaining(`no answer from ${silent};`),
    });
    expect(network.change('n1', { promote: ['n4'] })).toEqual(refused('n4'));
    network.node('n3').crash();
    expect(network.change('n1', { remove: ['n2'] })).toEqual(refused('n3'));
    expect(network.node('n1').core.configuration.voters).toEqual(['n1', 'n2', 'n3']);
  });

  it('is completed by another node if the one that began it crashes', () => {
    const network = withLearners('n4');
    network.run('n1', 'k', set('v'));
    network.loses = isScan;
    network.startChange('n1', { promote: ['n4'], remove: ['n3'] });
    network.settle();
    network.node('n1').crash();
    network.loses = () => false;
    expect(network.node('n2').core.configuration.votersOutgoing).toEqual(['n1', 'n2', 'n3']);
    network.ticks(TAKE_OVER_TICKS);
    expect(network.node('n2').core.configuration).toMatchObject({
      voters: ['n1', 'n2', 'n4'],
      votersOutgoing: [],
    });
    expect(network.run('n4', 'k', read)).toEqual(chosen('v'));
  });

  it('is completed even if it was chosen without the knowledge of any node', () => {
    const network = withLearners('n4');
    let isAccepted = false;
    network.loses = (message) => {
      if (message.type === 'accept') isAccepted = membershipIn(message.value.state ?? '').version === 2;
      return isAccepted && message.type === 'accepted';
    };
    network.startChange('n1', { promote: ['n4'] });
    network.settle();
    network.node('n1').crash();
    expect(network.node('n2').core.configurationVersion).toBe(1);
    network.loses = () => false;
    network.ticks(TAKE_OVER_TICKS);
    expect(network.node('n3').core.configuration.voters).toEqual(['n1', 'n2', 'n3', 'n4']);
  });

  it('is completed by the voters if the node that began it had no vote and is removed', () => {
    const network = withLearners('n4', 'n5');
    expect(network.change('n5', { promote: ['n4'], remove: ['n5'] })).toEqual({ type: 'unknown' });
    network.ticks(TAKE_OVER_TICKS);
    const { configuration } = network.node('n1').core;
    expect(configuration).toMatchObject({ voters: ['n1', 'n2', 'n3', 'n4'], votersOutgoing: [] });
  });

  it('ends even if the old voters are switched off before the new ones know that they have left', () => {
    const network = withLearners('n4', 'n5', 'n6');
    network.run('n1', 'k', set('v'));
    const old = ['n1', 'n2', 'n3'];
    network.loses = ({ from, ...message }) =>
      old.includes(from) && message.type === 'configured' && message.membership.version === 3;
    expect(network.change('n1', { promote: ['n4', 'n5', 'n6'], remove: old })).toEqual(DONE);
    for (const id of old) network.node(id).crash();
    expect(network.node('n4').core.configuration.votersOutgoing).toEqual(old);
    network.ticks(TAKE_OVER_TICKS);
    expect(network.node('n5').core.configuration.votersOutgoing).toEqual([]);
    expect(network.run('n6', 'k', read)).toEqual(chosen('v'));
  });

  it('is completed by one attempt at a time, or the nodes would block each other', () => {
    const network = withLearners('n4');
    let isAccepted = false;
    network.loses = (message) => {
      if (message.type === 'accept') isAccepted = membershipIn(message.value.state ?? '').version === 2;
      return isAccepted && (message.type === 'accepted' || message.type === 'promise');
    };
    network.startChange('n2', { promote: ['n4'] });
    network.settle();
    network.node('n2').crash();
    const counts = new Set<number>();
    for (let tick = 0; tick < TAKE_OVER_TICKS; tick += 1) {
      network.ticks(1);
      counts.add(network.node('n1').core.requestCount);
    }
    expect(counts).toEqual(new Set([0, 1]));
  });

  it('reports its progress on every node', () => {
    const network = withLearners('n4');
    for (let count = 0; count < 5; count += 1) network.run('n1', `k${count}`, set('v'));
    network.loses = ({ to, type }) => type === 'accept' && to === 'n4';
    network.startChange('n1', { promote: ['n4'], remove: ['n2', 'n3'] });
    network.ticks(2 * DEFAULTS.resendTicks);
    expect(network.node('n2').core.scanProgress).toEqual({ scanned: 0, total: 5 });
  });

  it('has an unknown outcome if it is not known to be chosen in time', () => {
    const network = withLearners('n4');
    network.loses = (message) =>
      message.type === 'accept' && membershipIn(message.value.state ?? '').version === 2;
    expect(network.change('n1', { add: [address('n5')] })).toEqual({ type: 'unknown' });
  });

  it('has an unknown outcome if its node only learns of a later change', () => {
    const network = withLearners('n4');
    let isEntering = false;
    network.loses = (message) => {
      if (message.type === 'accept') isEntering ||= membershipIn(message.value.state ?? '').version === 2;
      return isEntering && message.to === 'n1';
    };
    const first = network.startChange('n1', { add: [address('n5')] });
    network.settle();
    network.loses = isBetween('n1');
    expect(network.change('n2', { add: [address('n6')] })).toEqual(DONE);
    expect(network.node('n2').core.configuration.learners).toEqual(['n4', 'n5', 'n6']);
    network.loses = () => false;
    network.ticks(2 * DEFAULTS.resendTicks);
    expect(network.node('n1').changeOutcomes.get(first)).toEqual({ type: 'unknown' });
  });
});

describe('two changes at once', () => {
  it('on different nodes: one of them wins, and the other has no effect', () => {
    const network = withLearners('n4', 'n5');
    const first = network.startChange('n1', { promote: ['n4'] });
    const second = network.startChange('n2', { promote: ['n5'] });
    network.ticks(TAKE_OVER_TICKS);
    const outcomes = [
      network.node('n1').changeOutcomes.get(first),
      network.node('n2').changeOutcomes.get(second),
    ];
    expect(outcomes.map((outcome) => outcome?.type).sort()).toEqual(['done', 'refused']);
    const winner = outcomes[0]?.type === 'done' ? 'n4' : 'n5';
    for (const { core } of network.all) expect(core.configuration.voters).toEqual(['n1', 'n2', 'n3', winner]);
  });

  it('never replace each other in the register of the configurations', () => {
    const network = withLearners('n4');
    // n2 has begun to enter its configuration when another one is chosen without it.
    let isEntering = false;
    network.delays = ({ from, to, type }) => {
      isEntering ||= from === 'n2' && type === 'chosen';
      return isEntering && (from === 'n2' || to === 'n2');
    };
    const second = network.startChange('n2', { add: [address('n6')] });
    network.ticks(1);
    expect(isEntering).toBe(true);
    expect(network.change('n1', { add: [address('n5')] })).toEqual(DONE);
    network.delays = () => false;
    network.ticks(TAKE_OVER_TICKS);
    expect(network.node('n2').changeOutcomes.get(second)?.type).toBe('refused');
    const register = network.node('n2').core.durable.registers.members?.accepted?.value.state;
    expect(membershipIn(register ?? '').configuration.learners).toEqual(['n4', 'n5']);
  });

  it('the second one learns which change is under way', () => {
    const network = withLearners('n4', 'n5');
    network.loses = isScan;
    network.startChange('n1', { promote: ['n4'], remove: ['n3'] });
    network.settle();
    const reason = 'another change of the members is under way: n4 joins, n3 leaves';
    expect(network.change('n1', { promote: ['n5'] })).toEqual({ type: 'refused', reason });
    expect(network.change('n2', { promote: ['n5'] })).toEqual({ type: 'refused', reason });
  });
});
