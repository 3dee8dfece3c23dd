/** The fifth view: the consistent-hash ring, and what the last change of the members has moved on it. */
import { type ReactElement, useMemo } from 'react';
import type { Line } from '../../../base/text/span.js';
import { hintsOf, sceneLines, WHAT_IF_HINTS } from '../../ring/scene-lines.js';
import { sceneAfterChange, sceneOf, UNCHANGED } from '../../ring/what-if.js';
import { shownChange, shownPlacementChange } from '../control/view-state.js';
import { ringMembersOf } from '../model/cluster-state.js';
import { memberChangeBetween, memberChangeText } from '../model/member-change.js';
import { Lines } from './lines.js';
import { shardRingLines } from './shards/shard-ring-lines.js';
import { useTheme } from './theme.js';
import { useExampleKeys } from './use-example-keys.js';
import type { ViewProps } from './view-props.js';

const TITLE = 'How a ring would split the keys. In this cluster, every node stores every key.';

/** The ring of the running nodes, or the viewer's what-if. */
export function RingView(view: ViewProps): ReactElement {
  const { height, state, ui, width } = view;
  const { glyphs } = useTheme();
  const { key, playback, selected, whatIf } = ui;
  const former = shownChange(state, ui);
  const exampleKeys = useExampleKeys(view, former);
  // As text, the members stay the same from one report to the next.
  const members = JSON.stringify(ringMembersOf(state));
  const picture = useMemo(() => {
    const present = JSON.parse(members);
    const scene = former
      ? sceneAfterChange(former, present.all, present.zones)
      : sceneOf(present, whatIf ?? UNCHANGED);
    const ownKeys = former && exampleKeys;
    return sceneLines(scene, { key, selected, ownKeys, glyphs, width, height: height - 2 });
  }, [members, former, exampleKeys, whatIf, key, selected, glyphs, width, height]);
  const back = hintsOf(whatIf !== null ? [['Esc', 'real ring']] : former ? [['Esc', 'hide moves']] : []);
  // A replay uses the same keys for playback.
  const hints: Line = playback === null ? [{ text: 'What if:  ' }, ...WHAT_IF_HINTS, ...back] : [];
  return <Lines lines={[titleOf(view, former), ...picture, hints]} width={width} height={height} />;
}

function titleOf({ state, ui }: ViewProps, former: readonly string[] | null): Line {
  if (ui.whatIf !== null) {
    const text =
      state.shards === null
        ? ' This is not the ring of the cluster, and the cluster is unchanged.'
        : ' the ring placed single keys. The real ring places shards.';
    return [{ text: ' WHAT IF ', inverse: true, bold: true, colour: 'yellow' }, { text }];
  }
  if (former === null) return [{ text: TITLE, dim: true }];
  const change = memberChangeText(memberChangeBetween(former, ringMembersOf(state).all));
  return [
    { text: `${change}. `, bold: true },
    { text: 'This is what a ring would move; here, every node has every key.', dim: true },
  ];
}

/** With shards, the real ring places them. */
export function ShardRingView(view: ViewProps): ReactElement {
  const { height, state, ui, width } = view;
  const exampleKeys = useExampleKeys(view, shownPlacementChange(state, ui));
  const lines = shardRingLines(state, ui, useTheme(), { width, height }, exampleKeys ?? []);
  return <Lines lines={lines} width={width} height={height} />;
}
