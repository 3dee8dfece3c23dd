/** How each view of the dashboard is drawn. `control/views.ts` has their titles and keys. */

import type { ReactElement } from 'react';
import type { Line } from '../../../base/text/span.js';
import type { Controller } from '../control/controller.js';
import { subjectOf, type View } from '../control/view-state.js';
import type { ClusterState } from '../model/cluster-state.js';
import { ApplicationView } from './commands/application-view.js';
import { LocksView } from './coordination/locks-view.js';
import { KeysView } from './keys/keys-view.js';
import { Overview, overviewRows } from './overview.js';
import { RingView, ShardRingView } from './ring-views.js';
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

export interface Drawing {
  readonly controller: Controller;
  /** For the opened shard, if there is one. */
  readonly view: ViewProps;
  /** For the whole cluster, even if a shard is opened. */
  readonly whole: ViewProps;
  /** The lines above and below the view, whose words the help explains too. */
  readonly around: readonly Line[];
}

interface ViewDrawing {
  /** With shards, it shows the metadata group while no shard is open. */
  readonly showsGroup?: true;
  /** It shows heartbeats, leases or volatile fields, so it is drawn for every state. */
  readonly isAlwaysMoving?: true;
  /** The rows that it keeps beside earlier answers of the prompt. Left out if it makes do with any number. */
  rowsNeeded?(state: ClusterState): number;
  draw(drawing: Drawing): ReactElement;
}

const SUBJECT_VIEWS = { log: LogView, registers: RegistersView, members: MembersView } as const;

export const DRAWINGS: Readonly<Record<View, ViewDrawing>> = {
  overview: {
    rowsNeeded: overviewRows,
    draw: ({ view }) => <Overview {...view} />,
  },
  log: {
    showsGroup: true,
    draw: ({ view }) => {
      const Subject = SUBJECT_VIEWS[subjectOf(view.state.engine)];
      return <Subject {...view} />;
    },
  },
  links: { showsGroup: true, isAlwaysMoving: true, draw: ({ view }) => <LinksView {...view} /> },
  timeline: { draw: ({ view }) => <TimelineView {...view} /> },
  ring: {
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
    isAlwaysMoving: true,
    draw: ({ controller, whole }) => <LocksView {...whole} choice={controller.changes} />,
  },
  keys: {
    draw: ({ controller, whole }) => <KeysView {...whole} browser={controller.keys} />,
  },
  application: {
    draw: ({ controller, whole }) => <ApplicationView {...whole} browser={controller.application} />,
  },
};
