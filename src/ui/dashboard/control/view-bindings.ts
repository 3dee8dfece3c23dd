/** The keys of the log, of the ring and of the help. */
import type { ViewBinding } from './binding.js';
import { PAGE } from './key-names.js';

export const LOG_BINDINGS: readonly ViewBinding[] = [
  {
    keys: ['b', 'n'],
    label: 'b n',
    hint: 'entry',
    help: 'select the entry before, or the next one, to see its command',
    run: (controller, key) => controller.selectEntry(key === 'b' ? -1 : 1),
  },
  {
    keys: ['pageup', 'pagedown'],
    label: 'PgUp PgDn',
    hint: null,
    help: 'the same by ten entries; Esc follows the newest one again',
    run: (controller, key) => controller.selectEntry(key === 'pageup' ? -PAGE : PAGE),
  },
];

export const METADATA_BINDING: ViewBinding = {
  keys: ['m'],
  label: 'm',
  hint: null,
  help: 'show the metadata group, or again the selected shard',
  run: ({ shards }) => shards.toggleMetadata(),
};

export const RING_BINDINGS: readonly ViewBinding[] = [
  {
    keys: ['v', 'V'],
    label: 'v V',
    hint: null,
    help: 'more or fewer virtual nodes, from 1 to 150',
    run: (controller, key) => controller.tryOnRing(key),
  },
  {
    keys: ['+', '=', '-'],
    label: '+ -',
    hint: null,
    help: 'add a node, or remove the selected one, only in the picture',
    run: (controller, key) => controller.tryOnRing(key),
  },
];

export const HELP_BINDINGS: readonly Pick<ViewBinding, 'keys' | 'run'>[] = [
  { keys: ['tab', 'shift-tab'], run: (controller) => controller.turnHelp() },
  { keys: ['up', 'k'], run: (controller) => controller.scrollHelp(-1) },
  { keys: ['down', 'j'], run: (controller) => controller.scrollHelp(1) },
  { keys: ['pageup'], run: (controller) => controller.scrollHelp(-controller.helpRoom.rows) },
  { keys: ['pagedown'], run: (controller) => controller.scrollHelp(controller.helpRoom.rows) },
];
