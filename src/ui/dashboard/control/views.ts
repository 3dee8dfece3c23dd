/** The views of the dashboard, in the order of their number keys: what each is called, and which keys it has. */

import { ENGINES } from '../../../contracts/report/engines.js';
import type { Binding, ViewBinding } from './binding.js';
import { changeBindings, changesHelp } from './change-bindings.js';
import { APPLICATION_BINDINGS, applicationBindings } from './commands/command-bindings.js';
import type { Abilities, Controller } from './controller.js';
import { keyBindings, keysHelp } from './keys/key-bindings.js';
import { LOG_BINDINGS, METADATA_BINDING, RING_BINDINGS } from './view-bindings.js';
import { subjectOf, type View } from './view-state.js';

export type ViewPlace = Pick<Abilities, 'engine' | 'isInferred' | 'shards'>;

interface ViewKeys {
  /** The title of these keys in the help. */
  readonly heading: string;
  all(can: Abilities): readonly ViewBinding[];
  /** For a view in which many general keys do not apply: all keys that work at the moment. The help then lists its own keys first. */
  active?(controller: Controller, general: readonly Binding[]): readonly ViewBinding[];
}

interface ViewEntry {
  /** Left out if that is its name. All titles together must fit into 80 columns. */
  title?(place: ViewPlace): string;
  readonly keys?: ViewKeys;
  /** It shows what only conclave's own nodes can be asked for. Such views come last, so the others keep their numbers without them. */
  readonly asksNodes?: true;
}

export const VIEWS: Readonly<Record<View, ViewEntry>> = {
  overview: { title: ({ shards }) => (shards === undefined ? 'overview' : 'grid') },
  log: {
    title: ({ engine }) => subjectOf(engine),
    keys: {
      heading: 'IN THE LOG',
      all: ({ engine, isInferred, shards }) => [
        ...(subjectOf(engine) === 'log' && !isInferred ? LOG_BINDINGS : []),
        ...(shards === undefined ? [] : [METADATA_BINDING]),
      ],
    },
  },
  links: {},
  timeline: {},
  ring: { keys: { heading: 'IN THE RING', all: () => RING_BINDINGS } },
  messages: {
    keys: {
      heading: 'IN THE MESSAGES',
      all: ({ shards }) => (shards === undefined ? [] : [METADATA_BINDING]),
    },
  },
  locks: {
    title: ({ engine }) => (ENGINES[engine].hasSharedLog ? 'changes' : 'locks'),
    asksNodes: true,
    keys: { heading: 'IN THE CHANGES', all: changesHelp, active: changeBindings },
  },
  keys: {
    asksNodes: true,
    keys: {
      heading: 'IN THE KEYS',
      all: ({ act, engine, shards }) => keysHelp(act, ENGINES[engine].canReplay && shards === undefined),
      active: keyBindings,
    },
  },
  application: {
    title: () => 'app',
    asksNodes: true,
    keys: { heading: 'IN THE APPLICATION', all: () => APPLICATION_BINDINGS, active: applicationBindings },
  },
};

export const VIEW_NAMES = Object.keys(VIEWS) as readonly View[];

export function viewsOf({ isInferred }: ViewPlace): readonly View[] {
  return VIEW_NAMES.filter((name) => !(isInferred && VIEWS[name].asksNodes));
}

export function viewTitles(place: ViewPlace): readonly string[] {
  return viewsOf(place).map((name) => VIEWS[name].title?.(place) ?? name);
}
