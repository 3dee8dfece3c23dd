import { describe, expect, it } from 'vitest';
import type { EngineName } from '../../../../src/contracts/report/engines.js';
import { bindings } from '../../../../src/ui/dashboard/control/bindings.js';
import { press } from '../../../../src/ui/dashboard/control/focus.js';
import { EMPTY_LINE, edit } from '../../../../src/ui/dashboard/control/line-editor.js';
import type { Observation } from '../../../../src/ui/dashboard/model/observation.js';
import { sentenceOf } from '../../../../src/ui/dashboard/model/timeline/timeline.js';
import { event, HEALTHY, NOON_MS, raftAt, reported } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';

function removedFrom({ source }: Desk, id: string): Observation {
  const { membership } = source;
  const nodes = membership.nodes.filter((node) => node.id !== id);
  return { type: 'membership', timeMs: NOON_MS + 1, membership: { ...membership, nodes } };
}

describe('navigation', () => {
  it('switches between views', () => {
    const { controller } = new Desk();
    const views = ['2', 'tab', 'tab', 'tab', 'tab', 'shift-tab', 'left', 'right', 'right', 'escape'].map(
      (key) => {
        press(controller, key);
        return controller.current().view;
      },
    );
    expect(views).toEqual([
      'log',
      'links',
      'timeline',
      'ring',
      'messages',
      'ring',
      'timeline',
      'ring',
      'messages',
      'overview',
    ]);
  });

  it('selects nodes, and wraps around at both ends', () => {
    const { controller } = new Desk();
    const nodes = ['down', 'down', 'down', 'up', 'j', 'k'].map((key) => {
      press(controller, key);
      return controller.current().selected;
    });
    expect(nodes).toEqual(['n2', 'n3', 'n1', 'n3', 'n1', 'n3']);
  });

  it('selects another node if the selected one is removed', async () => {
    const desk = new Desk();
    await desk.feed(...HEALTHY, removedFrom(desk, 'n1'));
    expect(desk.controller.current().selected).toBe('n2');
  });

  it('Escape closes one thing at a time', () => {
    const desk = new Desk();
    desk.press('4', '/', 'x', 'return', '?');
    expect(desk.controller.current()).toMatchObject({ overlay: 'help', filter: 'x', view: 'timeline' });
    desk.press('escape');
    expect(desk.controller.current()).toMatchObject({ overlay: null, filter: 'x' });
    desk.press('escape');
    expect(desk.controller.current()).toMatchObject({ filter: '', view: 'timeline' });
    desk.press('escape');
    expect(desk.controller.current().view).toBe('overview');
  });

  it('a filter applies while it is typed, and Escape clears it', () => {
    const desk = new Desk();
    desk.press('/', 'n', '2', 'q');
    expect(desk.controller.current()).toMatchObject({ filter: 'n2q', overlay: null });
    expect(desk.hasLeft).toBe(false);
    desk.press('backspace', 'return');
    expect(desk.controller.current()).toMatchObject({ filter: 'n2', typedLine: null });
    desk.press('/', 'escape');
    expect(desk.controller.current().filter).toBe('');
  });
});

describe('the history', () => {
  it('can be stepped through while the cluster keeps running', async () => {
    const desk = new Desk();
    await desk.feed(...HEALTHY);
    const commit = (commitIndex: number, afterMs: number) =>
      event({ type: 'commitAdvanced', node: 'n1', term: 3, commitIndex }, afterMs);
    await desk.feed(
      commit(18, 1000),
      commit(19, 2000),
      reported('n3', null, 'crashed', NOON_MS + 3000),
      commit(20, 4000),
    );
    const shown = (): number | undefined => raftAt(desk.controller.shown(), 0)?.commitIndex;
    desk.press(' ');
    expect(shown()).toBe(20);
    await desk.feed(commit(21, 5000));
    expect(shown()).toBe(20);
    desk.press('<', 'left');
    expect([shown(), desk.controller.shown().nodes[2]?.process]).toEqual([19, 'running']);
    desk.press('>');
    expect(desk.controller.shown().nodes[2]?.process).toBe('crashed');
    desk.press('<', '<', '<', '<', '<');
    expect(shown()).toBe(17);
    desk.press(']');
    expect(desk.controller.shown().nodes[2]?.process).toBe('crashed');
    desk.press('[');
    expect(shown()).toBe(19);
    desk.press(' ');
    expect([shown(), desk.controller.current().frozen]).toEqual([21, null]);
  });
});

describe('actions', () => {
  it('apply to the selected node', async () => {
    const desk = new Desk();
    await desk.feed(...HEALTHY, reported('n3', null, 'paused'));
    desk.press('K', 'down', 'p', 's', 'R', 'L', 'x', 'h', 'down', 'p', 'w', 'W', 'W');
    await expect
      .poll(() => desk.actions.asked)
      .toEqual([
        'kill n1',
        'pause n2',
        'stop n2',
        'restart n2',
        'transfer n2',
        'isolate n2',
        'heal n2',
        'resume n3',
        'write n3',
        'steady writes n3',
        'steady writes off',
      ]);
    await desk.feed(reported('n3', null, 'stopped'));
    desk.press('s');
    expect(desk.actions.asked.at(-1)).toBe('start n3');
  });

  it('appear in the timeline with their results', async () => {
    const desk = new Desk();
    await desk.feed(...HEALTHY);
    desk.press('K');
    expect(desk.controller.current().busy).toBe('kill n1');
    await desk.feed();
    expect(desk.store.current().timeline.entries.map(sentenceOf)).toEqual([
      'kill n1',
      'kill of n1 done; s starts it',
    ]);
    desk.actions.failure = new Error('The cluster is busy.');
    desk.press('s');
    await desk.feed();
    const last = desk.store.current().timeline.entries.at(-1)!;
    expect([sentenceOf(last), last.tone]).toEqual(['The cluster is busy.', 'trouble']);
    expect(desk.controller.current().busy).toBeNull();
  });

  it('remove a node only after a yes', async () => {
    const desk = new Desk();
    await desk.feed(...HEALTHY);
    for (const no of ['escape', 'return', 'n', 'K', 'q']) {
      desk.press('down', 'D');
      expect(desk.controller.current().question).toMatch(/^Remove n\d and its data for good\?$/);
      desk.press(no);
      expect(desk.controller.current().question).toBeNull();
    }
    expect([desk.actions.asked, desk.hasLeft]).toEqual([[], false]);
    desk.press('D');
    // The question names a node, so the answer is about that one.
    await desk.feed(removedFrom(desk, 'n1'));
    desk.press('y');
    expect(desk.actions.asked).toEqual(['remove n3']);
  });

  it('add a node, and show how far it has come', async () => {
    const desk = new Desk();
    await desk.feed(...HEALTHY);
    let arrive = (): void => undefined;
    desk.actions.catchingUp = new Promise((resolve) => {
      arrive = resolve;
    });
    desk.press('a', 'y');
    expect(desk.controller.current().busy).toBe('add n4, 45 %');
    arrive();
    await desk.feed();
    expect(desk.controller.current().busy).toBeNull();
    expect(desk.store.current().timeline.entries.map(sentenceOf)).toEqual(['add a node', 'n4 added']);
  });

  it('do nothing in a read-only dashboard', () => {
    const desk = new Desk({ canAct: false });
    desk.press('K', 'p', 's', 'R', 'L', 'w', 'W', 'a', 'D', 'y');
    expect(desk.actions.asked).toEqual([]);
    expect(
      bindings({
        act: false,
        ownsProcesses: false,
        command: false,
        replay: false,
        engine: 'raft',
        leaving: '',
      }).some(({ group }) => group === 'act'),
    ).toBe(false);
    desk.press('q');
    expect(desk.hasLeft).toBe(true);
  });
});

it('keys are only offered where they work', () => {
  const labels = (engine: EngineName, ownsProcesses = true): readonly string[] =>
    bindings({ act: true, ownsProcesses, command: true, replay: false, engine, leaving: '' }).map(
      ({ label }) => label,
    );
  expect(labels('raft')).toEqual(expect.arrayContaining(['K', 'L', 'P', 'x', 'a', 'D']));
  expect(labels('etcd')).toEqual(expect.arrayContaining(['K', 'L']));
  for (const key of ['P', 'x', 'a', 'D']) expect(labels('etcd')).not.toContain(key);
  const attached = labels('etcd', false);
  expect(attached).toEqual(expect.arrayContaining(['L', 'w']));
  for (const key of ['K', 'p', 's', 'R', 'h', 'H']) expect(attached).not.toContain(key);
});

it('no key has two bindings', () => {
  const keys = bindings({
    act: true,
    ownsProcesses: true,
    command: true,
    replay: false,
    engine: 'raft',
    leaving: '',
  }).flatMap((binding) => binding.keys);
  expect(new Set(keys).size).toBe(keys.length);
});

describe('the line editor', () => {
  const typed = (...keys: readonly string[]): string => {
    const { text, cursor } = keys.reduce(edit, EMPTY_LINE);
    return `${text.slice(0, cursor)}|${text.slice(cursor)}`;
  };

  it.each<[string, string[]]>([
    ['ab|', ['a', 'b']],
    ['a|b', ['a', 'b', 'left']],
    ['x|ab', ['a', 'b', 'home', 'x']],
    ['a|', ['a', 'b', 'backspace']],
    ['|b', ['a', 'b', 'ctrl-a', 'delete']],
    ['|', ['backspace', 'delete', 'left', 'right', 'ctrl-w', 'up']],
    ['put |', [...'put key', 'ctrl-w']],
    ['|y', [...'xy', 'left', 'ctrl-u']],
    ['x|', [...'xy', 'left', 'ctrl-k']],
    ['ab|', ['b', 'home', 'a', 'end']],
    ['é☃😀|', ['é', '☃', '😀']],
  ])('produces %s', (expected, keys) => {
    expect(typed(...keys)).toBe(expected);
  });
});
