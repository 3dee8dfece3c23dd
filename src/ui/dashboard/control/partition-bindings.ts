/** The keys while the user chooses the nodes of a partition. No other key has an effect then. */
import type { Binding } from './binding.js';

/** In the order of the last line of the screen. */
export const PARTITION_BINDINGS: readonly Pick<Binding, 'keys' | 'label' | 'hint' | 'run'>[] = [
  {
    keys: [' '],
    label: 'Space',
    hint: 'add/remove',
    run: ({ partitioning }) => partitioning?.toggleSelected(),
  },
  {
    keys: ['return'],
    label: 'Enter',
    hint: 'cut off',
    run: ({ partitioning }) => partitioning?.cut(),
  },
  {
    keys: ['escape', 'q'],
    label: 'Esc',
    hint: 'cancel',
    run: ({ partitioning }) => partitioning?.close(),
  },
  {
    keys: ['up', 'down', 'k', 'j', 'left', 'right'],
    label: 'Up Down',
    hint: 'select',
    run: (controller, key) => controller.select(['up', 'k', 'left'].includes(key) ? -1 : 1),
  },
  {
    keys: ['1', '2', '3', '4', '5', '6', '7', '8', '9'],
    label: '1-9',
    hint: 'n1-n9',
    run: ({ partitioning }, key) => partitioning?.toggle(`n${key}`),
  },
];
