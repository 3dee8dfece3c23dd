/** The fifth view: the consistent-hash ring of the running nodes, or the viewer's what-if. */
import { type ReactElement, useMemo } from 'react';
import type { Line } from '../../../base/text/span.js';
import { hintsOf, sceneLines, WHAT_IF_HINTS } from '../../ring/scene-lines.js';
import { sceneOf, UNCHANGED } from '../../ring/what-if.js';
import { ringMembersOf } from '../model/cluster-state.js';
import { Lines } from './lines.js';
import { shardRingLines } from './shards/shard-ring-lines.js';
import { useTheme } from './theme.js';
import type { ViewProps } from './view-props.js';

const TITLE: Line = [
  { text: 'How a ring would split the keys. In this cluster, every node stores every key.', dim: true },
];

export function RingView({ state, ui, width, height }: ViewProps): ReactElement {
  const { glyphs } = useTheme();
  const { key, playback, selected, whatIf } = ui;
  // As text, the members stay the same from one report to the next.
  const members = JSON.stringify(ringMembersOf(state));
  const picture = useMemo(() => {
    const scene = sceneOf(JSON.parse(members), whatIf ?? UNCHANGED);
    return sceneLines(scene, { key, selected, glyphs, width, height: height - 2 });
  }, [members, whatIf, key, selected, glyphs, width, height]);
  const title = whatIf === null ? TITLE : whatIfTitle(state.shards !== null);
  const back = hintsOf(whatIf === null ? [] : [['Esc', 'real ring']]);
  // A replay uses the same keys for playback.
  const hints: Line = playback === null ? [{ text: 'What if:  ' }, ...WHAT_IF_HINTS, ...back] : [];
  return <Lines lines={[title, ...picture, hints]} width={width} height={height} />;
}

function whatIfTitle(hasShards: boolean): Line {
  const text = hasShards
    ? ' the ring placed single keys. The real ring places shards.'
    : ' This is not the ring of the cluster, and the cluster is unchanged.';
  return [{ text: ' WHAT IF ', inverse: true, bold: true, colour: 'yellow' }, { text }];
}

/** With shards, the real ring places them. */
export function ShardRingView({ state, ui, width, height }: ViewProps): ReactElement {
  const lines = shardRingLines(state, ui, useTheme(), { width, height });
  return <Lines lines={lines} width={width} height={height} />;
}
