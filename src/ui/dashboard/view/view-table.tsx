/** The views of the dashboard, in the order of their number keys: what each is called, which keys it has, and how it is drawn. */

import type { ReactElement } from 'react';
import { ENGINES } from '../../../contracts/report/engines.js';
import type { Binding, ViewBinding } from '../control/binding.js';
import { changeBindings, changesHelp } from '../control/change-bindings.js';
import { APPLICATION_BINDINGS, applicationBindings } from '../control/commands/command-bindings.js';
import type { Abilities, Controller } from '../control/controller.js';
import { keyBindings, keysHelp } from '../control/keys/key-bindings.js';
import { LOG_BINDINGS, METADATA_BINDING, RING_BINDINGS } from '../control/view-bindings.js';
import { subjectOf, type View } from '../control/view-state.js';
import type { ClusterState } from '../model/cluster-state.js';
import { ApplicationView } from './commands/application-view.js';
import { LocksView } from './coordination/locks-view.js';
import { KeysView } from './keys/keys-view.js';
import { GridView, Overview } from './overview.js';
import { RingView, ShardRingView } from './ring-views.js';
import { GRID_FRAME_ROWS } from './shards/grid-lines.js';
import type { ViewProps } from './view-props.js';
import {
  LinksView,
  LogView,
  MembersView,
  MessagesView,
  PICTURE_ROWS_MIN,
  RegistersView,
  TimelineView,
} from './views.js';

export type ViewPlace = Pick<Abilities, 'engine' | 'isInferred' | 'shards'>;

export interface Drawing {
  readonly controller: Controller;
  /** For the opened shard, if there is one. */
  readonly view: ViewProps;
  /** For the whole cluster, even if a shard is opened. */
  readonly whole: ViewProps;
}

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
  /** With shards, it shows the metadata group while no shard is open. */
  readonly showsGroup?: true;
  /** It shows heartbeats, leases or volatile fields, so it is drawn for every state. */
  readonly isAlwaysMoving?: true;
  /** It shows what only conclave's own nodes can be asked for. Such views come last, so the others keep their numbers without them. */
  readonly asksNodes?: true;
  /** The rows that it keeps beside earlier answers of the prompt. Left out if it makes do with any number. */
  rowsNeeded?(state: ClusterState): number;
  draw(drawing: Drawing): ReactElement;
}

const SUBJECT_VIEWS = { log: LogView, registers: RegistersView, members: MembersView } as const;

export const VIEWS: Readonly<Record<View, ViewEntry>> = {
  overview: {
    title: ({ shards }) => (shards === undefined ? 'overview' : 'grid'),
    rowsNeeded: ({ nodes, shards }) => (shards === null ? 2 * (nodes.length + 1) : shards + GRID_FRAME_ROWS),
    draw: ({ view }) => (view.state.shards === null ? <Overview {...view} /> : <GridView {...view} />),
  },
  log: {
    title: ({ engine }) => subjectOf(engine),
    keys: {
      heading: 'IN THE LOG',
      all: ({ engine, isInferred, shards }) => [
        ...(subjectOf(engine) === 'log' && !isInferred ? LOG_BINDINGS : []),
        ...(shards === undefined ? [] : [METADATA_BINDING]),
      ],
    },
    showsGroup: true,
    draw: ({ view }) => {
      const Subject = SUBJECT_VIEWS[subjectOf(view.state.engine)];
      return <Subject {...view} />;
    },
  },
  links: { showsGroup: true, isAlwaysMoving: true, draw: ({ view }) => <LinksView {...view} /> },
  timeline: { draw: ({ view }) => <TimelineView {...view} /> },
  ring: {
    keys: { heading: 'IN THE RING', all: () => RING_BINDINGS },
    rowsNeeded: () => PICTURE_ROWS_MIN + 1,
    draw: ({ whole }) =>
      whole.state.shards !== null && whole.ui.whatIf === null ? (
        <ShardRingView {...whole} />
      ) : (
        <RingView {...whole} />
      ),
  },
  messages: {
    rowsNeeded: () => PICTURE_ROWS_MIN + 1,
    showsGroup: true,
    isAlwaysMoving: true,
    draw: ({ view }) => <MessagesView {...view} />,
  },
  locks: {
    title: ({ engine }) => (ENGINES[engine].hasSharedLog ? 'changes' : 'locks'),
    asksNodes: true,
    isAlwaysMoving: true,
    keys: { heading: 'IN THE CHANGES', all: changesHelp, active: changeBindings },
    draw: ({ controller, whole }) => <LocksView {...whole} choice={controller.changes} />,
  },
  keys: {
    asksNodes: true,
    keys: { heading: 'IN THE KEYS', all: ({ act }) => keysHelp(act), active: keyBindings },
    draw: ({ controller, whole }) => <KeysView {...whole} browser={controller.keys} />,
  },
  application: {
    title: () => 'app',
    asksNodes: true,
    keys: { heading: 'IN THE APPLICATION', all: () => APPLICATION_BINDINGS, active: applicationBindings },
    draw: ({ controller, whole }) => <ApplicationView {...whole} browser={controller.application} />,
  },
};

export const VIEW_NAMES = Object.keys(VIEWS) as readonly View[];

export function viewsOf({ isInferred }: ViewPlace): readonly View[] {
  return VIEW_NAMES.filter((name) => !(isInferred && VIEWS[name].asksNodes));
}

export function viewTitles(place: ViewPlace): readonly string[] {
  return viewsOf(place).map((name) => VIEWS[name].title?.(place) ?? name);
}
