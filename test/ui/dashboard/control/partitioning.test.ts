/** Choosing the nodes of a partition with keys. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { Observation } from '../../../../src/ui/dashboard/model/observation.js';
import { sentenceOf } from '../../../../src/ui/dashboard/model/timeline/timeline.js';
import { NOON_MS } from '../cluster.js';
import { disturbances } from '../faults.js';
import { Desk } from '../hand-fed-source.js';

let desk: Desk;

beforeEach(async () => {
  desk = new Desk({ nodes: 5 });
  await desk.feed(...disturbances(5, {}));
});

describe('P', () => {
  it('begins with the selected node, and Enter cuts it off', () => {
    desk.press('down', 'P');
    expect(desk.controller.current().group).toEqual(['n2']);
    desk.press('return');
    expect(desk.controller.current().group).toBeNull();
    expect(desk.actions.asked).toEqual(['partition n2']);
  });

  it('lets Space and numbers add and remove nodes, in any order', () => {
    desk.press('P', 'up', ' ', '3', '2', '3', 'j', ' ', ' ', 'return');
    expect(desk.actions.asked).toEqual(['partition n1,n2,n5']);
  });

  it.each(['escape', 'q'])('ends with %s, and nothing is cut', (key) => {
    desk.press('P', '2', key);
    expect(desk.controller.current().group).toBeNull();
    expect([desk.actions.asked, desk.hasLeft]).toEqual([[], false]);
  });

  it('disables all other keys', () => {
    desk.press('P', 'K', 'h', 'D', 'y', 'tab', '?', ':', '/', 'escape');
    expect(desk.actions.asked).toEqual([]);
    expect(desk.controller.current()).toMatchObject({ view: 'overview', overlay: null, typedLine: null });
  });

  it('waits for nodes on both sides', () => {
    desk.press('P', ' ', 'return');
    expect(desk.controller.current().group).toEqual([]);
    desk.press('1', '2', '3', '4', '5', 'return');
    expect(desk.controller.current().group).toHaveLength(5);
    desk.press('4', 'return');
    expect(desk.actions.asked).toEqual(['partition n1,n2,n3,n5']);
  });

  it('forgets a chosen node that leaves the cluster', async () => {
    const { membership } = desk.source;
    const nodes = membership.nodes.filter(({ id }) => id !== 'n2');
    const left: Observation = {
      type: 'membership',
      timeMs: NOON_MS + 1,
      membership: { ...membership, nodes },
    };
    desk.press('P', '2');
    await desk.feed(left);
    desk.press('return');
    expect(desk.actions.asked).toEqual(['partition n1']);
  });

  it('continues a frozen screen', () => {
    desk.press(' ', 'P');
    expect(desk.controller.current().frozen).toBeNull();
  });

  it('does nothing in a read-only dashboard', () => {
    const readonly = new Desk({ canAct: false });
    readonly.press('P');
    expect(readonly.controller.current().group).toBeNull();
  });
});

it('H heals everything, and the timeline shows it', async () => {
  desk.press('H');
  await desk.feed();
  expect(desk.actions.asked).toEqual(['heal all']);
  expect(desk.store.current().timeline.entries.map(sentenceOf)).toEqual(['heal all', 'all healed']);
});
