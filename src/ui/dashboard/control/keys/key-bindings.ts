/** The keys of the view of keys. */
import type { Binding } from '../binding.js';
import type { KeyBrowser } from './key-browser.js';

const BACK: Binding = {
  keys: ['escape'],
  label: 'Esc',
  hint: 'back',
  group: 'keys',
  help: 'close the value, or clear the filter',
  run: ({ keys }) => keys?.back(),
};

const OPEN: Binding = {
  keys: ['return'],
  label: 'Enter',
  hint: 'value',
  group: 'keys',
  help: 'show the value of the key, or an element of a table in full',
  run: ({ keys }) => keys?.open(),
};

const DELETE: Binding = {
  keys: ['d', 'ctrl-d'],
  label: 'd',
  hint: 'delete',
  group: 'keys',
  help: 'delete the key with its whole value; asks first',
  run: ({ keys }) => keys?.delete(),
};

const BROWSING: readonly Binding[] = [
  {
    keys: ['up', 'down', 'k', 'j'],
    label: 'Up Down',
    hint: null,
    group: 'keys',
    help: 'select a row',
    run: ({ keys }, key) => keys?.move(key === 'up' || key === 'k' ? -1 : 1, 'row'),
  },
  {
    keys: ['pageup', 'pagedown'],
    label: 'PgUp PgDn',
    hint: null,
    group: 'keys',
    help: 'move by a screen',
    run: ({ keys }, key) => keys?.move(key === 'pageup' ? -1 : 1, 'screen'),
  },
  {
    keys: ['home', 'end', 'g', 'G'],
    label: 'Home End',
    hint: null,
    group: 'keys',
    help: 'first row; last row of a string, list, sorted set, or the page',
    run: ({ keys }, key) => (key === 'home' || key === 'g' ? keys?.pager.toStart() : keys?.pager.toEnd()),
  },
  {
    keys: ['/'],
    label: '/',
    hint: 'find',
    group: 'keys',
    help: 'filter by a prefix, or by a glob such as *:cart; \\xff is a byte',
    run: (controller) => controller.openLine(),
  },
  {
    keys: ['b', 'B'],
    label: 'b',
    hint: 'database',
    group: 'keys',
    help: 'next database; B for the previous one',
    run: ({ keys }, key) => keys?.nextDatabase(key === 'b' ? 1 : -1),
  },
];

export function keysHelp(canAct: boolean): readonly Binding[] {
  return [OPEN, BACK, ...BROWSING, ...(canAct ? [DELETE] : [])];
}

/** Those that have something to do at the moment. */
export function keyBindings({ canOpen, filter, opened }: KeyBrowser, canAct: boolean): readonly Binding[] {
  const canGoBack = opened !== undefined || filter !== '';
  return keysHelp(canAct).filter((one) => (one !== OPEN || canOpen) && (one !== BACK || canGoBack));
}
