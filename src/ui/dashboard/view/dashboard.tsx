/** The whole screen: header, banner, one view, the prompt, and the bottom line. */

import { Box, useWindowSize } from 'ink';
import { type ReactElement, useSyncExternalStore } from 'react';
import { BLANK, type Line } from '../../../base/text/span.js';
import { activeBindings, isReadOnly } from '../control/bindings.js';
import type { Controller } from '../control/controller.js';
import { enterOf, hasFocus, pressAll } from '../control/focus.js';
import type { ViewState } from '../control/view-state.js';
import { VIEW_NAMES, viewTitles } from '../control/views.js';
import { type ClusterState, focusOf } from '../model/cluster-state.js';
import type { Caption } from '../source.js';
import type { DashboardStore } from '../store.js';
import { appearanceOf } from './appearance.js';
import { Help } from './help.js';
import { Lines } from './lines.js';
import { bannerLines } from './panels/banner-lines.js';
import { clusterLines } from './panels/cluster-lines.js';
import { pendingLine } from './panels/console-lines.js';
import { footerLine } from './panels/footer-lines.js';
import { headerLines } from './panels/header-lines.js';
import { partitionLines } from './panels/partition-lines.js';
import { explanationLines } from './panels/rule-lines.js';
import { scrubberLine } from './panels/scrubber-line.js';
import { viewNamesLine } from './panels/view-names.js';
import { GROUP_NOTE, REPLAY_NOTE } from './shards/shard-sentences.js';
import { useTheme } from './theme.js';
import { useKeys } from './use-keys.js';
import { usePromptLines } from './use-prompt-lines.js';
import { DRAWINGS, type Drawing } from './view-table.js';
import { Details } from './views.js';

interface DashboardProps {
  readonly store: DashboardStore;
  readonly controller: Controller;
  /** The text of a tour or replay under the header. */
  readonly caption: Caption;
}

/** However long the header and the caption are, the view and the prompt share at least this part of the screen. */
const BODY_SHARE_MIN = 0.4;
/** On a lower screen, empty lines and the names of the views give way to a caption. */
const SPACIOUS_ROWS_MIN = 18;

/** The keys are read out here, so that a switch of clusters cannot cut a paste in two. No other state of React outlives a switch. */
export function Dashboard(props: DashboardProps): ReactElement {
  const { caption, controller, store } = props;
  useKeys((names, isTypedAhead) => pressAll(controller, names, caption, isTypedAhead));
  return <ClusterScreen key={store.source.membership.cluster} {...props} />;
}

function ClusterScreen({ store, controller, caption }: DashboardProps): ReactElement {
  const theme = useTheme();
  const { columns, rows } = useWindowSize();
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
  const cluster = controller.shown();
  const state = focusOf(cluster);
  const names = viewNamesLine(viewTitles(controller.can), VIEW_NAMES.indexOf(ui.view), columns);
  const note = noteOf(cluster, controller);
  const banner = bannerLines(state, captionText, theme, columns, note, names);
  const isCrowded = rows < SPACIOUS_ROWS_MIN && (captionText.length > 0 || note !== null);
  const hidden = isCrowded ? [BLANK, names] : caption.view?.() === ui.view ? [names] : [];
  // One row less than the terminal: at full height, Ink clears the terminal for every frame.
  const { body, explanation, scrubber, top } = shareRows(rows - 2, {
    top: [...headerOf(cluster), ...banner.filter((line) => !hidden.includes(line))],
    scrubber: [scrubberLine(ui, theme, columns)].filter((line) => line !== null),
    explanation: [...explanationOf(state, ui, columns), ...partitionLines(cluster, ui)],
  });
  const viewRows = DRAWINGS[ui.view].rowsNeeded?.(state) ?? 0;
  const prompt = usePromptLines(controller, caption, ui, { width: columns, room: body, viewRows });
  const view = { state, ui, source: store.focusedSource, width: columns, height: body - prompt.length };
  const isEnterTaken = enterOf(controller, caption) !== null;
  const hinted = activeBindings(controller).filter(({ keys }) => !(isEnterTaken && keys.includes('return')));
  const footer =
    ui.pending !== null && prompt.length === 0
      ? pendingLine(ui.pending, columns)
      : footerLine(
          ui,
          { isReadOnly: isReadOnly(controller.can), isTypingCommand: hasFocus(controller, 'prompt') },
          hinted,
          theme,
          columns,
        );
  return (
    <Box flexDirection="column" width={columns} height={rows - 1}>
      <Lines lines={top} width={columns} />
      {/* A view that has too little room is cut off. If it were squeezed, its rows would cover each other. */}
      <Box height={view.height} flexShrink={0} flexDirection="column" overflowY="hidden">
        <Box flexShrink={0} display={view.height > 0 ? 'flex' : 'none'}>
          <Content
            controller={controller}
            view={view}
            around={[...top.filter((line) => line !== names), ...explanation]}
            whole={{ ...view, state: cluster, source: store.source }}
          />
        </Box>
      </Box>
      <Lines lines={[...explanation, ...prompt, ...scrubber, footer]} width={columns} />
    </Box>
  );
}

type Surroundings = Readonly<Record<'explanation' | 'scrubber' | 'top', readonly Line[]>>;

/** Cuts the lines around the view to the `rows` above the footer. `body` is what remains for the view and the prompt. */
function shareRows(rows: number, wanted: Surroundings): Surroundings & { readonly body: number } {
  let left = Math.max(0, rows);
  const take = (lines: readonly Line[], kept: number): readonly Line[] => {
    const taken = lines.slice(0, Math.max(0, left - kept));
    left -= taken.length;
    return taken;
  };
  const top = take(wanted.top, Math.round(left * BODY_SHARE_MIN));
  const scrubber = take(wanted.scrubber, 0);
  const explanation = take(wanted.explanation, 1);
  return { top, scrubber, explanation, body: left };
}

function isAlwaysMoving({ explainsRule, overlay, view }: ViewState): boolean {
  return explainsRule || overlay === 'details' || DRAWINGS[view].isAlwaysMoving === true;
}

function showsGroupOfAllNodes({ opened, shards }: ClusterState, { overlay, view }: ViewState): boolean {
  if (shards === null || opened !== null) return false;
  return overlay === 'details' || (overlay === null && DRAWINGS[view].showsGroup === true);
}

/** Says what the views are about, where a cluster with shards leaves room for doubt. */
function noteOf(cluster: ClusterState, controller: Controller): string | null {
  const { shard } = focusOf(cluster);
  const keys = controller.shards.isFollowing
    ? '1 selects another; m shows the metadata.'
    : 'Esc returns to all shards.';
  if (shard !== null) return `Shard ${shard.id} has the slots ${shard.slots.join('-')}. ${keys}`;
  if (showsGroupOfAllNodes(cluster, controller.current())) return GROUP_NOTE;
  return controller.can.shards === 'fixed' ? REPLAY_NOTE : null;
}

function explanationOf(state: ClusterState, ui: ViewState, columns: number): readonly Line[] {
  const { rule } = state.traffic;
  return ui.explainsRule && rule !== null ? explanationLines(rule, columns) : [];
}

function Content(drawing: Drawing): ReactElement {
  const { height, ui, width } = drawing.view;
  const theme = useTheme();
  if (ui.clusterList !== null) {
    const place = { shown: drawing.whole.source.membership.cluster, width, height };
    return <Lines lines={clusterLines(ui.clusterList, place, theme)} width={width} height={height} />;
  }
  if (ui.overlay === 'help') return <Help {...drawing} />;
  return ui.overlay === 'details' ? <Details {...drawing.view} /> : DRAWINGS[ui.view].draw(drawing);
}
