/** The whole screen: header, banner, one view, and the bottom line. */

import { Box } from 'ink';
import { type ReactElement, useSyncExternalStore } from 'react';
import type { Line } from '../../../base/text/span.js';
import { activeBindings, press } from '../control/bindings.js';
import type { Console } from '../control/console.js';
import type { Controller } from '../control/controller.js';
import { withTextJoined } from '../control/key-names.js';
import type { ViewState } from '../control/view-state.js';
import { type ClusterState, focusOf } from '../model/cluster-state.js';
import type { Caption } from '../source.js';
import type { DashboardStore } from '../store.js';
import { appearanceOf } from './appearance.js';
import { Help } from './help.js';
import { Lines } from './lines.js';
import { bannerLines } from './panels/banner-lines.js';
import { footerLine } from './panels/footer-lines.js';
import { headerLines } from './panels/header-lines.js';
import { partitionLines } from './panels/partition-lines.js';
import { explanationLines } from './panels/rule-lines.js';
import { scrubberLine } from './panels/scrubber-line.js';
import { viewNamesLine } from './panels/view-names.js';
import { GROUP_NOTE, REPLAY_NOTE } from './shards/shard-sentences.js';
import { useTheme } from './theme.js';
import { useKeys } from './use-keys.js';
import { useTerminalSize } from './use-terminal-size.js';
import { type Drawing, VIEW_NAMES, VIEWS, viewTitles } from './view-table.js';
import { CommandPanel, Details } from './views.js';

interface DashboardProps {
  readonly store: DashboardStore;
  readonly controller: Controller;
  /** The text of a tour or replay under the header. */
  readonly caption: Caption;
}

/** The command line also takes at most half of the view. */
const COMMAND_ROWS_MAX = 14;

export function Dashboard({ store, controller, caption }: DashboardProps): ReactElement {
  const theme = useTheme();
  const { columns, rows } = useTerminalSize();
  const captionText = useSyncExternalStore(caption.subscribe, caption.current);
  const ui = useSyncExternalStore(controller.subscribe, controller.current);
  const showsApplication = store.source.observesUsage === true && captionText.length === 0;
  const headerOf = (shown: ClusterState): readonly Line[] =>
    headerLines(shown, theme, columns, {
      showsApplication,
      showsGroup: showsGroupOfAllNodes(shown, ui),
      isFrozen: ui.frozen !== null && ui.playback === null,
    });
  // React draws again only if this value has changed.
  useSyncExternalStore(store.subscribe, () => {
    const newest = store.current();
    if (isAlwaysMoving(ui)) return newest;
    return JSON.stringify(headerOf(newest)) + appearanceOf(newest);
  });
  useKeys((names) => {
    for (const name of withTextJoined(names, () => controller.isTyping)) {
      const wasAsked = controller.current().linePrompt;
      press(controller, name, caption);
      const { linePrompt, question } = controller.current();
      // The rest of a paste must not answer a question that no one has seen.
      if (question !== null || (linePrompt && !wasAsked)) break;
    }
  });
  const cluster = controller.shown();
  const state = focusOf(cluster);
  const names = viewNamesLine(viewTitles(controller.can), VIEW_NAMES.indexOf(ui.view), columns);
  const top = [
    ...headerOf(cluster),
    ...bannerLines(state, ui.frozen?.note ?? captionText, theme, columns, noteOf(cluster, controller), names),
  ];
  const scrubber = scrubberLine(ui, theme, columns);
  const explanation = [...explanationOf(state, ui, columns), ...partitionLines(cluster, ui)];
  // One row less than the terminal: at full height, Ink clears the terminal for every frame.
  const height = Math.max(0, rows - 2 - top.length - explanation.length - (scrubber === null ? 0 : 1));
  const { commands } = controller;
  const isTyping = useConsoleIsOpen(commands);
  const commandRows = isTyping
    ? Math.min(height, Math.max(3, Math.min(COMMAND_ROWS_MAX, Math.floor(height / 2))))
    : 0;
  const view = { state, ui, source: store.focusedSource, width: columns, height: height - commandRows };
  const footer = footerLine(ui, isTyping, activeBindings(controller), theme, columns);
  return (
    <Box flexDirection="column" width={columns} height={rows - 1}>
      <Lines lines={top} width={columns} />
      <Box height={height - commandRows} flexShrink={0}>
        <Content
          controller={controller}
          view={view}
          whole={{ ...view, state: cluster, source: store.source }}
        />
      </Box>
      <Lines lines={explanation} width={columns} />
      {commands !== null && isTyping && (
        <CommandPanel commands={commands} width={columns} height={commandRows} />
      )}
      <Lines lines={scrubber === null ? [footer] : [scrubber, footer]} width={columns} />
    </Box>
  );
}

function isAlwaysMoving({ explainsRule, overlay, view }: ViewState): boolean {
  return explainsRule || overlay === 'details' || VIEWS[view].isAlwaysMoving === true;
}

function showsGroupOfAllNodes({ opened, shards }: ClusterState, { overlay, view }: ViewState): boolean {
  if (shards === null || opened !== null) return false;
  return overlay === 'details' || (overlay === null && VIEWS[view].showsGroup === true);
}

/** Says what the views are about, where a cluster with shards leaves room for doubt. */
function noteOf(cluster: ClusterState, controller: Controller): string | null {
  const { shard } = focusOf(cluster);
  if (shard !== null)
    return `Shard ${shard.id} has the slots ${shard.slots.join('-')}. Esc returns to all shards.`;
  if (showsGroupOfAllNodes(cluster, controller.current())) return GROUP_NOTE;
  return controller.can.shards === 'fixed' ? REPLAY_NOTE : null;
}

function explanationOf(state: ClusterState, ui: ViewState, columns: number): readonly Line[] {
  const { rule } = state.traffic;
  return ui.explainsRule && rule !== null ? explanationLines(rule, columns) : [];
}

const NEVER = (): (() => void) => () => undefined;

function useConsoleIsOpen(commands: Console | null): boolean {
  return useSyncExternalStore(commands?.subscribe ?? NEVER, () => commands?.current().isOpen === true);
}

function Content(drawing: Drawing): ReactElement {
  const { height, ui, width } = drawing.view;
  if (ui.overlay === 'help')
    return <Help can={drawing.controller.can} view={ui.view} width={width} height={height} />;
  return ui.overlay === 'details' ? <Details {...drawing.view} /> : VIEWS[ui.view].draw(drawing);
}
