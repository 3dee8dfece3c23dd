/** The lines above the nodes of a cluster with zones: whether it would survive the loss of each, and why not. */
import { fitted, type Line, widthOf } from '../../../../base/text/span.js';
import { wrapWords } from '../../../../base/text/text-width.js';
import { describeOutlook, describeZoneDelay, outlookWithout } from '../../../../cluster/api/zone-outlook.js';
import { zoneMembers } from '../../../../contracts/zones/zones.js';
import { type ClusterState, electoratesIn, seenNow, votesMissing } from '../../model/cluster-state.js';
import { shardRows } from '../../model/shards/shard-rows.js';
import type { Theme } from '../theme.js';

const GAP = '   ';
const SHARDS_LISTED_MAX = 8;
/** The reasons give way to the nodes beyond this share of the height. */
const HEIGHT_SHARE_MAX = 0.25;

/** Empty without zones. `height`: of the whole view. */
export function zoneLines(
  state: ClusterState,
  { glyphs }: Theme,
  { height, width }: { readonly width: number; readonly height: number },
): readonly Line[] {
  if (state.zones === undefined) return [];
  const [nodes, electorates, rows] = [seenNow(state.nodes), electoratesIn(state), shardRows(state)];
  const zones = [...zoneMembers(state.zones, state.nodes)].map(([name, own]) => ({
    name,
    nodes: own,
    now: outlookWithout(own, nodes, electorates, rows),
  }));
  const isServing =
    state.shards === null ? votesMissing(state) === 0 : rows.length > 0 && rows.every(({ quorum }) => quorum);
  // A node that has not been asked yet would count as down.
  const { facts = [], reasons = [] } = state.nodes.some(({ process }) => process === 'unknown')
    ? {}
    : describeOutlook(zones, { isServing, shards: state.shards }, SHARDS_LISTED_MAX);
  const { zoneDelay } = state;
  const spans: Line = [
    ...facts.map(({ isGood, text }) => ({ text, colour: isGood ? ('green' as const) : ('yellow' as const) })),
    ...(zoneDelay === undefined ? [] : [{ text: describeZoneDelay(zoneDelay), dim: true }]),
  ];
  const lines: Line[] = [];
  for (const span of spans) {
    const longer = [...(lines.at(-1) ?? []), { text: GAP }, span];
    if (lines.length > 0 && widthOf(longer) <= width) lines[lines.length - 1] = longer;
    else lines.push(fitted([span], width, glyphs.ellipsis));
  }
  const rowsMax = Math.floor(height * HEIGHT_SHARE_MAX);
  for (const wrapped of reasons.map((reason) => wrapWords(reason, width)))
    if (lines.length + wrapped.length <= rowsMax)
      lines.push(...wrapped.map((text): Line => [{ text, colour: 'yellow' }]));
  return lines.slice(0, rowsMax);
}
