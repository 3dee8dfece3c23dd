/** The keys of the log view. */
import type { Binding } from './binding.js';

const PAGE = 10;

export const LOG_BINDINGS: readonly Binding[] = [
  {
    keys: ['b', 'n'],
    label: 'b n',
    hint: 'entry',
    group: 'log',
    help: 'select the entry before, or the next one, to see its command',
    run: (controller, key) => controller.selectEntry(key === 'b' ? -1 : 1),
  },
  {
    keys: ['pageup', 'pagedown'],
    label: 'PgUp PgDn',
    hint: null,
    group: 'log',
    help: 'the same by ten entries; Esc follows the newest one again',
    run: (controller, key) => controller.selectEntry(key === 'pageup' ? -PAGE : PAGE),
  },
];
