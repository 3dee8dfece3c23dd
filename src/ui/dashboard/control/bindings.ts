/** Every key of the dashboard with its action, help text and hint. */

import { ENGINES } from '../../../contracts/report/engines.js';
import { pastedBy } from '../../terminal/key-input.js';
import { ACTING_BINDINGS } from './acting-bindings.js';
import type { Binding, ViewBinding } from './binding.js';
import type { Abilities, Controller } from './controller.js';
import { PAGE, PROMPT_KEYS } from './key-names.js';
import { VIEW_NAMES, VIEWS, type ViewPlace, viewsOf, viewTitles } from './views.js';

/** The help of a key while the grid is the first view. */
function inGrid(help: string): NonNullable<Binding['withShards']> {
  return { closed: { help }, elsewhere: { help }, fixed: { help } };
}

const EVENT_KEYS: Omit<ViewBinding, 'hint'> = {
  keys: ['[', ']'],
  label: '[ ]',
  help: 'jump to the previous or next event',
  run: ({ freezing }, key) => freezing.stepToEvent(key === '[' ? -1 : 1),
};

const BINDINGS: readonly Binding[] = [
  {
    ...viewKeys({ engine: 'raft' }),
    hint: 'views',
    group: 'look',
    inferred: viewKeys({ engine: 'raft', isInferred: true }),
    leaderless: { help: viewList({ engine: 'paxos' }), hint: 'views' },
    withShards: inGrid(viewList({ engine: 'raft', shards: 'closed' })),
    run: (controller, key) => controller.show(VIEW_NAMES[Number(key) - 1] ?? 'overview'),
  },
  {
    keys: ['tab'],
    label: 'Tab',
    hint: null,
    group: 'look',
    help: 'next view; Shift-Tab for the previous one',
    run: (controller) => showNext(controller, 1),
  },
  {
    keys: ['shift-tab'],
    label: '',
    hint: null,
    group: 'look',
    help: '',
    run: (controller) => showNext(controller, -1),
  },
  {
    keys: ['up', 'down', 'k', 'j'],
    label: 'Up Down',
    hint: null,
    group: 'look',
    help: 'select a node; scroll the timeline view',
    withShards: inGrid('select a shard in views 1 and 5, else a node; scroll the timeline'),
    run: (controller, key) => controller.move(key === 'up' || key === 'k' ? -1 : 1),
  },
  {
    keys: ['pageup', 'pagedown'],
    label: 'PgUp PgDn',
    hint: null,
    group: 'look',
    help: 'scroll the timeline by a page',
    withShards: inGrid('scroll the shards or the timeline by a page'),
    run: (controller, key) => {
      const rows = key === 'pageup' ? -PAGE : PAGE;
      if (controller.shards.isActive) controller.shards.move(rows);
      else controller.scroll(-rows);
    },
  },
  {
    keys: ['return'],
    label: 'Enter',
    hint: 'details',
    group: 'look',
    help: 'details of the selected node',
    withShards: {
      closed: { help: 'open the selected shard in all views', hint: 'open shard' },
    },
    run: (controller) => {
      const { shards } = controller;
      if (shards.isActive && shards.canOpen) shards.open();
      else controller.toggle('details');
    },
  },
  {
    keys: ['@'],
    label: '@',
    hint: 'clusters',
    group: 'look',
    help: 'list all clusters, and switch to another one',
    needsClusters: true,
    run: ({ clusterList }) => clusterList?.open(),
  },
  {
    keys: ['i'],
    label: 'i',
    hint: 'why',
    group: 'look',
    help: 'explain the rule of the protocol that was at work last',
    run: (controller) => controller.toggleRule(),
  },
  {
    keys: ['escape'],
    label: 'Esc',
    hint: null,
    group: 'look',
    help: 'back',
    withShards: { opened: { help: 'back, and in the end to the grid of all shards', hint: 'grid' } },
    run: (controller) => controller.back(),
  },
  {
    keys: ['/'],
    label: '/',
    hint: 'filter',
    group: 'look',
    help: 'filter the timeline (!text excludes); on the ring, find a key',
    leaderless: {
      help: 'filter the timeline (!text excludes); find a key in views 2 and 5',
      hint: 'filter',
    },
    run: (controller) => controller.openLine(),
  },
  {
    keys: [' '],
    label: 'Space',
    hint: 'freeze',
    group: 'time',
    help: 'freeze the view; the cluster keeps running',
    run: ({ freezing }) => freezing.toggle(),
  },
  {
    keys: ['<', '>', ','],
    label: '< >',
    hint: null,
    group: 'time',
    help: 'step back and forth through the last five minutes',
    run: ({ freezing }, key) => freezing.step(key === '>' ? 1 : -1),
  },
  {
    keys: ['left', 'right'],
    label: 'Left Right',
    hint: null,
    group: 'time',
    help: 'the same while frozen; otherwise previous and next view',
    withShards: {
      closed: { help: 'the same while frozen; otherwise select a node', hint: 'node' },
    },
    run: (controller, key) => {
      const step = key === 'left' ? -1 : 1;
      if (controller.current().frozen !== null) controller.freezing.step(step);
      else if (controller.shards.isActive) controller.select(step);
      else showNext(controller, step);
    },
  },
  { ...EVENT_KEYS, hint: null, group: 'time' },
  {
    keys: [' '],
    label: 'Space',
    hint: 'play',
    group: 'replay',
    help: 'play in slow motion, or pause',
    run: ({ freezing }) => freezing.toggle(),
  },
  {
    keys: ['<', '>', ',', 'left', 'right'],
    label: '< >',
    hint: 'step',
    group: 'replay',
    help: 'step back and forth, like Left and Right',
    run: ({ freezing }, key) => freezing.step(key === '>' || key === 'right' ? 1 : -1),
  },
  { ...EVENT_KEYS, hint: 'event', group: 'replay' },
  {
    keys: ['v'],
    label: 'v',
    hint: 'violation',
    group: 'replay',
    help: 'jump to the violation, or to the end without one',
    run: (controller) => controller.player?.jumpToViolation(),
  },
  {
    keys: ['home', 'end', 'g', 'G'],
    label: 'Home End',
    hint: null,
    group: 'replay',
    help: 'jump to the beginning or the end',
    run: ({ player }, key) => (key === 'home' || key === 'g' ? player?.jumpToStart() : player?.jumpToEnd()),
  },
  {
    keys: ['+', '=', '-'],
    label: '+ -',
    hint: 'speed',
    group: 'replay',
    help: 'double or halve the speed',
    run: ({ player }, key) => player?.changeSpeed(key === '-' ? 1 / 2 : 2),
  },
  ...ACTING_BINDINGS,
  {
    keys: PROMPT_KEYS,
    label: ':',
    hint: 'command',
    group: 'command',
    help: 'open the prompt, or just type a command; Esc closes it',
    inferred: { help: 'put or get a key; Tab completes, Esc closes' },
    run: (controller) => controller.openPrompt(),
  },
  {
    keys: ['?'],
    label: '?',
    hint: 'help',
    group: 'other',
    help: 'this help',
    run: (controller) => controller.toggle('help'),
  },
];

/** The keys that are available in this dashboard. */
export function bindings(can: Abilities): readonly Binding[] {
  const isOffered: Readonly<Partial<Record<Binding['group'], boolean>>> = {
    act: can.act,
    command: can.command,
    replay: can.replay,
    time: !can.replay,
  };
  const { hasLeader, hasOwnData } = ENGINES[can.engine];
  const offered = BINDINGS.filter(
    ({ group, needsClusters = false, needsOwnData = false, needsProcesses = false }) =>
      (isOffered[group] ?? true) &&
      (hasOwnData || !needsOwnData) &&
      (can.ownsProcesses || !needsProcesses) &&
      (can.switch === true || !needsClusters),
  );
  const worded = hasLeader ? offered : offered.map((binding) => ({ ...binding, ...binding.leaderless }));
  const { shards } = can;
  const placed =
    shards === undefined
      ? worded
      : worded.map((binding) => ({ ...binding, ...binding.withShards?.[shards] }));
  const fitting = can.isInferred
    ? placed.flatMap((binding) => (binding.inferred === null ? [] : { ...binding, ...binding.inferred }))
    : placed;
  return [...fitting, leaveBinding(can)];
}

/** The keys that work at this moment. Those of the view on the screen replace others. */
export function activeBindings(controller: Controller): readonly ViewBinding[] {
  const { can } = controller;
  const { overlay, view } = controller.current();
  const general = bindings(can);
  const own = VIEWS[view].keys;
  if (overlay !== null || can.replay || own === undefined) return general;
  return own.active?.(controller, general) ?? [...own.all(can), ...general];
}

function viewKeys(place: ViewPlace): Pick<Binding, 'help' | 'keys' | 'label'> {
  const keys = viewsOf(place).map((_, position) => String(position + 1));
  return { keys, label: `1-${keys.length}`, help: viewList(place) };
}

function viewList(place: ViewPlace): string {
  return viewTitles(place).join(', ');
}

function showNext(controller: Controller, step: 1 | -1): void {
  const views = viewsOf(controller.can);
  const position = views.indexOf(controller.current().view) + step;
  controller.show(views.at(position % views.length) ?? 'overview');
}

/** Explains why a key without a binding does nothing here; null if it is no key elsewhere either. */
export function whyNot(key: string, can: Abilities): string | null {
  if (can.replay) return whyNotInReplay(key);
  if (isReadOnly(can)) return actsOrTypes(key) ? READ_ONLY_REMARK : null;
  const has = ({ keys }: Binding): boolean => keys.includes(key);
  return can.isInferred && !bindings(can).some(has) && bindings({ ...can, isInferred: false }).some(has)
    ? "That key works only with conclave's own nodes. ? lists the keys."
    : null;
}

const READ_ONLY_REMARK = 'Read-only: to change the cluster or type commands, start without --readonly.';

/** A replay cannot be changed either, but no flag has caused that. */
export function isReadOnly({ act, replay }: Abilities): boolean {
  return !act && !replay;
}

/** Every letter that is no key would begin a command. Ctrl-D deletes in the view of keys. */
function actsOrTypes(key: string): boolean {
  return /^\p{L}$/u.test(key) || [...PROMPT_KEYS, 'ctrl-d'].includes(key) || pastedBy(key) !== null;
}

function whyNotInReplay(key: string): string {
  const group = BINDINGS.find(({ keys }) => keys.includes(key))?.group;
  return group === 'act' || group === 'command'
    ? 'A replay cannot be changed. To act on the nodes by hand, run: conclave play'
    : 'That key does nothing in a replay. ? lists the keys.';
}

function leaveBinding({ endsCluster, leaving }: Abilities): Binding {
  return {
    keys: ['q', 'ctrl-c'],
    label: 'q',
    hint: 'quit',
    group: 'other',
    help: `${leaving}. Ctrl-Z suspends, fg resumes`,
    ...(endsCluster && { intent: () => leaving }),
    run: (controller) => controller.quit(),
  };
}
