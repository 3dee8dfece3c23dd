/** The keys of the view of the application. */
import { type Binding, besideRows, type ViewBinding } from '../binding.js';
import type { Controller } from '../controller.js';

const BACK: ViewBinding = {
  keys: ['escape'],
  label: 'Esc',
  hint: 'back',
  help: 'let the list move again, or clear the filter',
  run: ({ application }) => application?.back(),
};

export const APPLICATION_BINDINGS: readonly ViewBinding[] = [
  {
    keys: ['left', 'right'],
    label: 'Left Right',
    hint: null,
    help: 'live commands, the busiest, the slowest, or the clients',
    run: ({ application }, key) => application?.nextList(key === 'left' ? -1 : 1),
  },
  {
    keys: ['up', 'down', 'k', 'j'],
    label: 'Up Down',
    hint: 'select',
    help: 'freeze the list, and select a row to see more of it',
    run: ({ application }, key) => application?.move(key === 'up' || key === 'k' ? -1 : 1, 'row'),
  },
  {
    keys: ['pageup', 'pagedown'],
    label: 'PgUp PgDn',
    hint: null,
    help: 'move by a screen',
    run: ({ application }, key) => application?.move(key === 'pageup' ? -1 : 1, 'screen'),
  },
  {
    keys: ['home', 'end', 'g', 'G'],
    label: 'Home End',
    hint: null,
    help: 'first and last row',
    run: ({ application }, key) => application?.move(key === 'home' || key === 'g' ? -1 : 1, 'end'),
  },
  {
    keys: ['return'],
    label: 'Enter',
    hint: 'key',
    help: 'open the key of the row in view 8; 9 returns',
    run: openSelectedKey,
  },
  {
    keys: [' '],
    label: 'Space',
    hint: 'freeze list',
    help: 'freeze the list, or let it move again',
    run: ({ application }) => application?.toggleFreeze(),
  },
  {
    keys: ['/'],
    label: '/',
    hint: 'find',
    help: 'filter by command, key, client, "error" or "slow"; !text excludes',
    run: (controller) => controller.openLine(controller.application),
  },
  {
    keys: ['c'],
    label: 'c',
    hint: 'calls',
    help: 'show or hide the calls of scripts and transactions',
    undo: ({ application }) => application?.toggleCalls(),
    run: ({ application }) => application?.toggleCalls(),
  },
  {
    keys: ['r'],
    label: 'r',
    hint: 'reset',
    help: 'forget the commands so far, and count from zero',
    intent: () => 'forget the commands so far',
    run: ({ application }) => application?.clear(),
  },
  BACK,
];

/** Those that have something to do at the moment. */
export function applicationBindings(
  controller: Controller,
  general: readonly Binding[],
): readonly ViewBinding[] {
  if (controller.application === null) return general;
  const { filter, isFrozen } = controller.application;
  const own = APPLICATION_BINDINGS.filter((one) => one !== BACK || isFrozen || filter !== '');
  const others = besideRows(general);
  // The lists have no history. But if the whole dashboard is frozen, Space must still end that.
  return controller.current().frozen === null
    ? [...own, ...others.filter(({ group }) => group !== 'time')]
    : [...own.filter(({ keys: [key] }) => key !== ' '), ...others];
}

function openSelectedKey(controller: Controller): void {
  const place = controller.application?.selectedKey() ?? null;
  if (place === null) {
    controller.remark('This row has no key. Up and Down select another one.');
    return;
  }
  controller.keys?.openKey(place.database, place.key);
  controller.show('keys');
}
