/** The keys of the view of locks and changes. */
import { quote } from '../../../base/text/printable.js';
import { exactPattern } from '../../../contracts/faults/command-rule.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import type { Binding, ViewBinding } from './binding.js';
import type { Abilities, Controller } from './controller.js';
import { PAGE } from './key-names.js';

const CHANGE_BINDINGS: readonly ViewBinding[] = [
  {
    keys: ['up', 'down', 'k', 'j'],
    label: 'Up Down',
    hint: 'select',
    help: 'hold the list of changes, and select one',
    run: ({ changes }, key) => changes.move(key === 'up' || key === 'k' ? -1 : 1),
  },
  {
    keys: ['pageup', 'pagedown'],
    label: 'PgUp PgDn',
    hint: null,
    help: 'move by ten changes',
    run: ({ changes }, key) => changes.move(key === 'pageup' ? -PAGE : PAGE),
  },
  {
    keys: ['return'],
    label: 'Enter',
    hint: 'open',
    help: 'show what the change did; under etcd and with shards, its key',
    run: openChange,
  },
  {
    keys: ['escape'],
    label: 'Esc',
    hint: null,
    help: 'let the list move again',
    run: (controller) =>
      controller.changes.held === null ? controller.back() : controller.changes.release(),
  },
];

export function changesHelp({ engine }: Abilities): readonly ViewBinding[] {
  return ENGINES[engine].hasSharedLog ? CHANGE_BINDINGS : [];
}

/** No node is in sight, so Enter never opens one. */
export function changeBindings({ can }: Controller, general: readonly Binding[]): readonly ViewBinding[] {
  return [...changesHelp(can), ...general.filter(({ keys: [key] }) => key !== 'return')];
}

function openChange(controller: Controller): void {
  const {
    changes: { change },
    commands,
    keys,
  } = controller;
  if (change === undefined) controller.remark('There is no change to open yet.');
  else if (change.type === 'revision' && commands !== null) {
    const { key, revision } = change;
    const choice = key === null ? '' : ` --match=${quote(exactPattern(key))}`;
    void commands.enter(`diff --since ${revision - 1} --until ${revision}${choice}`);
  } else if (change.type === 'gap' || change.key === null)
    controller.remark('This row has no key. Up and Down select another one.');
  else {
    keys?.openKey(change.type === 'revision' ? change.database : 0, change.key);
    controller.show('keys');
  }
}
