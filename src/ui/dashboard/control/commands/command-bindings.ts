/** The keys of the view of the application. */
import type { Binding } from '../binding.js';
import type { CommandBrowser } from './command-browser.js';

const BACK: Binding = {
  keys: ['escape'],
  label: 'Esc',
  hint: 'back',
  group: 'application',
  help: 'let the list move again, or clear the filter',
  run: ({ application }) => application?.back(),
};

export const APPLICATION_BINDINGS: readonly Binding[] = [
  {
    keys: ['left', 'right'],
    label: 'Left Right',
    hint: null,
    group: 'application',
    help: 'live commands, the busiest, the slowest, or the clients',
    run: ({ application }, key) => application?.nextList(key === 'left' ? -1 : 1),
  },
  {
    keys: ['up', 'down', 'k', 'j'],
    label: 'Up Down',
    hint: 'select',
    group: 'application',
    help: 'freeze the list, and select a row to see more of it',
    run: ({ application }, key) => application?.move(key === 'up' || key === 'k' ? -1 : 1, 'row'),
  },
  {
    keys: ['pageup', 'pagedown'],
    label: 'PgUp PgDn',
    hint: null,
    group: 'application',
    help: 'move by a screen',
    run: ({ application }, key) => application?.move(key === 'pageup' ? -1 : 1, 'screen'),
  },
  {
    keys: ['home', 'end', 'g', 'G'],
    label: 'Home End',
    hint: null,
    group: 'application',
    help: 'first and last row',
    run: ({ application }, key) => application?.move(key === 'home' || key === 'g' ? -1 : 1, 'end'),
  },
  {
    keys: ['return'],
    label: 'Enter',
    hint: 'key',
    group: 'application',
    help: 'open the key of the row in view 8; 9 returns',
    run: (controller) => controller.openSelectedKey(),
  },
  {
    keys: [' '],
    label: 'Space',
    hint: 'freeze list',
    group: 'application',
    help: 'freeze the list, or let it move again',
    run: ({ application }) => application?.toggleFreeze(),
  },
  {
    keys: ['/'],
    label: '/',
    hint: 'find',
    group: 'application',
    help: 'filter by a command, key, client or "error"; !text excludes',
    run: (controller) => controller.openLine(),
  },
  {
    keys: ['c'],
    label: 'c',
    hint: 'calls',
    group: 'application',
    help: 'hide or show the calls of scripts and transactions',
    run: ({ application }) => application?.toggleCalls(),
  },
  {
    keys: ['r'],
    label: 'r',
    hint: 'reset',
    group: 'application',
    help: 'forget the commands so far, and count from zero',
    run: ({ application }) => application?.clear(),
  },
  BACK,
];

/** Those that have something to do at the moment. */
export function applicationBindings({ filter, isFrozen }: CommandBrowser): readonly Binding[] {
  return APPLICATION_BINDINGS.filter((one) => one !== BACK || isFrozen || filter !== '');
}
