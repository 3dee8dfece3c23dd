/** Words as typed after `conclave fault` become the right faults at the right nodes. */

import { describe, expect, it } from 'vitest';
import { FAULT_KINDS } from '../../../src/contracts/faults/catalogue.js';
import type { FaultCluster, FaultPlan } from '../../../src/contracts/faults/fault-kind.js';
import { concerns, describeNodeFault } from '../../../src/contracts/faults/node-fault.js';
import { planFault, planStep } from '../../../src/contracts/faults/plan-fault.js';
import { isSelectorWord } from '../../../src/contracts/report/node-names.js';

/** n1 leads. */
function scene(nodes: number): FaultCluster {
  const members = Array.from({ length: nodes }, (_, place) => `n${place + 1}`);
  return {
    members,
    resolve: async (selector) => (selector === 'leader' ? ['n1'] : selector.split(',')),
  };
}

const plan = (text: string, nodes = 5): Promise<FaultPlan> => planFault(text.split(' '), scene(nodes));

/** The nodes that each node can still send to, with a node `new` that joins later. */
function reachable({ parts }: FaultPlan, nodes: number): Record<string, string> {
  const names = [...scene(nodes).members, 'new'];
  const cuts = (node: string, peer: string, direction: 'in' | 'out'): boolean =>
    (parts.get(node) ?? []).some(
      (fault) =>
        fault.of === 'links' &&
        fault.rule.type === 'cut' &&
        [direction, 'both'].includes(fault.directions) &&
        concerns(fault.peers, peer),
    );
  const reaches = (from: string, to: string): boolean => !cuts(from, to, 'out') && !cuts(to, from, 'in');
  return Object.fromEntries(
    names.map((from) => [from, names.filter((to) => to !== from && reaches(from, to)).join(' ')]),
  );
}

describe('partitions', () => {
  it('the nodes that are not named form the last group, and later ones join it', async () => {
    expect(reachable(await plan('partition n1,n2'), 5)).toEqual({
      n1: 'n2',
      n2: 'n1',
      n3: 'n4 n5 new',
      n4: 'n3 n5 new',
      n5: 'n3 n4 new',
      new: 'n3 n4 n5',
    });
  });

  it('a group of one node is isolated', async () => {
    const described = async (text: string) =>
      (await plan(text)).parts.get('n1')?.map(describeNodeFault).join();
    expect(await described('partition n1')).toBe('isolated');
    expect(await described('partition n1,n2')).toBe('link with all nodes except n2 is cut');
  });

  it('can have several groups', async () => {
    expect(reachable(await plan('partition n1 n2,n3'), 5)).toEqual({
      n1: '',
      n2: 'n3',
      n3: 'n2',
      n4: 'n5 new',
      n5: 'n4 new',
      new: 'n4 n5',
    });
  });

  it('can cut one way only: from earlier groups to later ones', async () => {
    expect(reachable(await plan('partition n1 n2 --one-way', 3), 3)).toEqual({
      n1: '',
      n2: 'n1',
      n3: 'n1 n2 new',
      new: 'n1 n2 n3',
    });
  });

  it('isolate cuts each node off from all others', async () => {
    const isolated = await plan('isolate n1,n2', 4);
    expect(reachable(isolated, 4)).toEqual({ n1: '', n2: '', n3: 'n4 new', n4: 'n3 new', new: 'n3 n4' });
    expect(isolated.parts.get('n1')?.map(describeNodeFault)).toEqual(['isolated']);
  });

  const PRESETS: readonly (readonly [string, number, Record<string, string>])[] = [
    ['split-brain', 4, { n1: 'n2', n2: 'n1', n3: 'n4', n4: 'n3' }],
    ['minority-leader', 3, { n1: '', n2: 'n3', n3: 'n2' }],
    ['bridge', 5, { n1: 'n2 n3', n2: 'n1 n3', n3: 'n1 n2 n4 n5', n4: 'n3 n5', n5: 'n3 n4' }],
    ['majorities-ring', 5, { n1: 'n2 n5', n2: 'n1 n3', n3: 'n2 n4', n4: 'n3 n5', n5: 'n1 n4' }],
  ];
  it.each(PRESETS)('preset %s of %i nodes', async (name, nodes, expected) => {
    const all = reachable(await plan(`preset ${name}`, nodes), nodes);
    const found = Object.entries(all).map(([node, peers]) => [node, peers.replace(/ ?new$/, '')]);
    expect(Object.fromEntries(found.filter(([node]) => node !== 'new'))).toEqual(expected);
  });

  it('a new one replaces the last one, and an isolated node stays isolated', async () => {
    const slots = await Promise.all(
      ['partition n1', 'preset bridge', 'isolate n1', 'isolate n2'].map(
        async (text) => (await plan(text)).slot,
      ),
    );
    expect(slots[0]).toBe(slots[1]);
    expect(new Set(slots).size).toBe(3);
  });
});

const DESCRIBED: readonly (readonly [string, string, string])[] = [
  ['delay 100ms', 'n3', 'link to all nodes delays messages by 100 ms'],
  ['delay 0.1s --jitter 20ms --from n3 --to n1', 'n3', 'link to n1 delays messages by 100 to 120 ms'],
  ['drop --probability .5', 'n3', 'link to all nodes loses 50 % of messages'],
  ['duplicate --probability=0.25', 'n3', 'link to all nodes delivers 25 % of messages twice'],
  ['reorder 20ms', 'n3', 'link to all nodes reorders messages within 20 ms'],
  ['throttle 1.5MB/s', 'n3', 'link to all nodes carries 1500000 bytes per second'],
  ['slow-disk n3 50ms', 'n3', 'disk takes 50 ms longer'],
  ['full-disk n3', 'n3', 'disk is full'],
  ['failing-disk n3', 'n3', 'disk fails'],
  ['clock n3 +5s', 'n3', 'clock is 5 s ahead'],
  ['clock n3 -1m', 'n3', 'clock is 60 s behind'],
  ['clock n3 --drift 1.05', 'n3', 'clock runs at 1.05 times its speed'],
  ['client n3 delay 100ms', 'n3', 'clients get replies 100 ms later'],
  ['client n3 half-open', 'n3', 'clients that were connected get no replies'],
];
it.each(DESCRIBED)('%s', async (text, node, description) => {
  const { parts } = await plan(text);
  expect(parts.get(node)?.map(describeNodeFault)).toEqual([description]);
});

it('keeps the text without the duration, which it understands', async () => {
  expect(await plan('isolate leader --for 10s')).toMatchObject({ text: 'isolate leader', forMs: 10_000 });
});

const WRONG: readonly (readonly [string, string])[] = [
  ['partitoin n1', 'Unknown fault "partitoin".'],
  ['partition', 'partition needs groups: Nodes that stay connected, such as n1,n2 or zone:b.'],
  ['partition n1,n2 n2,n3', 'n2 is in two groups.'],
  ['partition n1,n2,n3,n4,n5', 'All nodes are in one group, so nothing would be cut.'],
  ['partition n1 --oneway', 'partition has no option --oneway.'],
  ['isolate n1 n2', 'isolate does not take "n2".'],
  ['isolate n1 --for', '--for needs a value.'],
  ['isolate n1 --for soon', '--for: "soon" is not a duration.'],
  ['preset bridges', '"bridges" is not a valid choice.'],
  ['delay', 'delay needs time: Delay of each message, such as 100ms.'],
  ['delay 2m', '"2m" is too long.'],
  ['drop', 'drop needs --probability.'],
  ['delay 1s --from n1 --to n1', 'n1 sends no messages to itself, so nothing would happen.'],
  ['drop --probability 10', '--probability: "10" is not a number from 0 to 1.'],
  ['throttle 1MB/m', '"1MB/m" is not a speed.'],
  ['clock n1', 'Give either a shift or a drift.'],
  ['clock n1 +1s --drift 2', 'Give either a shift or a drift.'],
  ['clock n1 --drift 0', '--drift: "0" is not a number from 0.1 to 10.'],
  ['client n1 delay', 'The delay is missing.'],
  ['client n1 cut 5s', 'cut takes no time.'],
];
it.each(WRONG)('rejects %s', async (text, message) => {
  await expect(plan(text)).rejects.toMatchObject({ kind: 'usage', message });
});

it('a preset that cannot work with so few nodes is rejected', async () => {
  await expect(plan('preset majorities-ring', 3)).rejects.toThrow(
    'needs at least 4 nodes, and the cluster has 3',
  );
});

it('every example is valid', async () => {
  for (const { examples } of FAULT_KINDS) {
    for (const example of examples) {
      const words = example.split(' ').map((word) => (isSelectorWord(word) ? 'n1' : word));
      await expect(planStep(words, scene(5)), example).resolves.toBeDefined();
    }
  }
});

describe('with n4 as the proxy', () => {
  const cluster = scene(4);
  const planned = (text: string): Promise<FaultPlan> =>
    planFault(text.split(' '), {
      ...cluster,
      proxy: 'n4',
      resolve: async (selector) => (selector === 'all' ? cluster.members : cluster.resolve(selector)),
    });

  it.each([
    ['partition n1,n2', ['link with n3 is cut']],
    ['partition leader', ['link with n1 is cut']],
    ['partition n3 n2 n1', ['link with n1, n2 is cut']],
    ['partition leader --one-way', ['link from n1 is cut']],
    ['partition n1,n2 --one-way', ['link to n3 is cut']],
    ['preset split-brain', ['link with n1 is cut']],
    ['drop --probability 1', ['link with n2, n3 is cut']],
    ['drop --probability 1 --from n1', ['link from n1 is cut']],
  ])('%s puts it into the largest group, or the first of the largest', async (text, faults) => {
    expect((await planned(text)).parts.get('n4')?.map(describeNodeFault)).toEqual(faults);
  });

  it('members without a vote make no group larger', async () => {
    const members = { ...scene(6), voters: ['n1', 'n2', 'n3'], proxy: 'n6' };
    expect(reachable(await planFault(['partition', 'n3,n4,n5'], members), 6).n6).toBe('n1 n2 new');
  });

  it.each(['preset bridge', 'preset flaky', 'drop --probability 0.9', 'slow-disk all 1s'])(
    '%s leaves it and its links alone',
    async (text) => {
      const { parts } = await planned(text);
      expect([...parts.keys()]).toEqual(['n1', 'n2', 'n3']);
      expect(
        [...parts.values()].flat().filter((part) => part.of === 'links' && concerns(part.peers, 'n4')),
      ).toEqual([]);
    },
  );

  it('a node that is isolated does not reach it, and its name cuts it off', async () => {
    expect(reachable(await planned('isolate leader'), 4).n4).toBe('n2 n3 new');
    expect(reachable(await planned('partition n1,n4'), 4).n4).toBe('n1');
  });

  it.each(['client leader reset', 'client n2 cut', 'command GET lose-reply', 'loading 2s'])(
    '%s reaches it',
    async (text) => {
      const [first, ...others] = (await planned(text)).parts;
      expect(others.at(-1)).toEqual(['n4', first?.[1]]);
    },
  );
});
