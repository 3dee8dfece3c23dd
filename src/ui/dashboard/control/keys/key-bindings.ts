/** The keys of the view of keys. */
import { type Binding, besideRows, type ViewBinding } from '../binding.js';
import type { Controller } from '../controller.js';
import { listChanges, rewindToSelected } from './past-commands.js';

const BACK: ViewBinding = {
  keys: ['escape'],
  label: 'Esc',
  hint: 'back',
  help: 'close the value, clear the filter, or close the branch',
  run: (controller) => {
    const { explainsRule, frozen } = controller.current();
    if (controller.keys?.canGoBack === true) controller.keys.back();
    // One Esc too many must not leave the view.
    else if (explainsRule || frozen !== null) controller.back();
  },
};

const OPEN: ViewBinding = {
  keys: ['return'],
  label: 'Enter',
  hint: 'show',
  help: 'open or close a branch; show a value, or one element in full',
  run: ({ keys }) => keys?.toggle(),
};

const REVISIONS: ViewBinding = {
  keys: ['v'],
  label: 'v',
  hint: 'revisions',
  help: 'list the revisions of a key; elsewhere, how to undo a FLUSHALL',
  run: ({ commands, keys }) => {
    if (keys !== null) listChanges(keys, commands);
  },
};

const REWIND: ViewBinding = {
  keys: ['z', 'Z'],
  label: 'z',
  hint: 'rewind key',
  help: 'rewind the key to a revision, or undo its removal; Z all keys',
  intent: () => 'rewind',
  run: ({ commands, keys }, key) => {
    if (keys !== null && commands !== null) rewindToSelected(keys, commands, key === 'Z');
  },
};

const CHANGING: readonly ViewBinding[] = [
  {
    keys: ['e'],
    label: 'e',
    hint: 'edit',
    help: 'edit a string or a field in $EDITOR; the time to live stays',
    intent: () => 'open your editor',
    run: ({ keys }) => keys?.act('edit'),
  },
  {
    keys: ['t'],
    label: 't',
    hint: 'TTL',
    help: 'set or remove the time to live of the key',
    run: ({ keys }) => keys?.act('expire'),
  },
  {
    keys: ['d', 'ctrl-d'],
    label: 'd',
    hint: 'delete',
    help: 'delete the whole key, or all keys of a branch; counts and asks',
    undo: ({ keys }, key) => keys?.actions.interrupt(key),
    run: ({ keys }) => keys?.act('delete'),
  },
];

const BROWSING: readonly ViewBinding[] = [
  {
    keys: ['up', 'down', 'k', 'j'],
    label: 'Up Down',
    hint: null,
    help: 'select a row',
    run: ({ keys }, key) => keys?.move(key === 'up' || key === 'k' ? -1 : 1, 'row'),
  },
  {
    keys: ['left', 'right'],
    label: 'Left Right',
    hint: null,
    help: 'close and open a branch or a value',
    run: ({ keys }, key) => (key === 'left' ? keys?.close() : keys?.open()),
  },
  {
    keys: ['pageup', 'pagedown'],
    label: 'PgUp PgDn',
    hint: null,
    help: 'move by a screen',
    run: ({ keys }, key) => keys?.move(key === 'pageup' ? -1 : 1, 'screen'),
  },
  {
    keys: ['home', 'end', 'g', 'G'],
    label: 'Home End',
    hint: null,
    help: 'first and last row; in a stream, the newest and the oldest entry',
    run: ({ keys }, key) => keys?.move(key === 'home' || key === 'g' ? -1 : 1, 'end'),
  },
  {
    keys: ['/'],
    label: '/',
    hint: 'find',
    help: 'find a name, prefix or *glob*; in an open collection, any text',
    run: (controller) => {
      if (controller.keys?.askSearch() === true) return;
      controller.keys?.setFilter('');
      controller.openLine(controller.keys);
    },
  },
  {
    keys: ['c', 'C'],
    label: 'c C',
    hint: 'copy',
    help: 'copy the name (c), or the value or selected element (C)',
    intent: (_, key) => `copy the ${key === 'c' ? 'name' : 'value'}`,
    run: ({ keys }, key) => keys?.act(key === 'c' ? 'copyName' : 'copyValue'),
  },
  {
    keys: ['u'],
    label: 'u',
    hint: null,
    help: 'show values undecoded, as they are stored, or decoded again',
    undo: ({ keys }) => keys?.togglePretty(),
    run: ({ keys }) => keys?.togglePretty(),
  },
  {
    keys: ['o'],
    label: 'o',
    hint: 'order',
    help: 'order the tree by memory, the largest first, or by name again',
    undo: ({ keys }) => keys?.tree.toggleOrder(),
    run: ({ keys }) => keys?.tree.toggleOrder(),
  },
  {
    keys: ['r'],
    label: 'r',
    hint: null,
    help: 'scan the keys, or list the revisions, again now',
    run: ({ keys }) => keys?.refresh(),
  },
  {
    keys: ['b', 'B'],
    label: 'b',
    hint: 'database',
    help: 'next database that has keys; B for the previous one',
    undo: ({ keys }, key) => keys?.nextDatabase(key === 'b' ? -1 : 1),
    run: ({ keys }, key) => keys?.nextDatabase(key === 'b' ? 1 : -1),
  },
];

export function keysHelp(canAct: boolean, hasPast = true): readonly ViewBinding[] {
  const ofPast = hasPast ? [REVISIONS, ...(canAct ? [REWIND] : [])] : [];
  return [OPEN, BACK, ...ofPast, ...BROWSING, ...(canAct ? CHANGING : [])];
}

/** Those that have something to do at the moment. */
export function keyBindings({ can, keys }: Controller, general: readonly Binding[]): readonly ViewBinding[] {
  if (keys === null) return general;
  const { canGoBack, canOpen, hasPast, revisions } = keys;
  // These keys get no hint, but still say why they do nothing.
  const refused =
    revisions === undefined ? [REWIND, ...(hasPast ? [] : [REVISIONS])] : [REVISIONS, ...CHANGING];
  const own = keysHelp(can.act)
    .filter((one) => one !== OPEN || canOpen)
    .map((one) => (refused.includes(one) || (one === BACK && !canGoBack) ? { ...one, hint: null } : one));
  return [...own, ...besideRows(general)];
}
