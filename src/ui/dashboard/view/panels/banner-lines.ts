/** The lines under the header: a warning, such as no leader or no quorum, and the caption of a tour. */

import { BLANK, cut, type Line } from '../../../../base/text/span.js';
import { wrapWords } from '../../../../base/text/text-width.js';
import { describeEndpoint } from '../../../../cluster/api/status.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import { describeLongScript } from '../../../../contracts/report/long-script.js';
import {
  type ClusterState,
  hidesLeader,
  hidesVoters,
  isIsolated,
  isPresent,
  leaderOf,
  votesMissing,
} from '../../model/cluster-state.js';
import { shardTrouble } from '../shards/shard-sentences.js';
import type { Theme } from '../theme.js';
import { faultSentences } from './fault-sentences.js';
import { storageSentences } from './member-lines.js';

/** Always at least one line, so that the panels below stay in place when a warning appears. While there is none, that line has `note`, or else `names`.
 * Below a note or a caption, `names` has a line of its own. */
export function bannerLines(
  state: ClusterState,
  caption: readonly string[],
  { glyphs }: Theme,
  width: number,
  note: string | null = null,
  names: Line = BLANK,
): readonly Line[] {
  const trouble = troubleOf(state);
  const banner: Line =
    trouble === null
      ? note === null
        ? caption.length === 0
          ? names
          : BLANK
        : [{ text: note, dim: true }]
      : [{ text: cut(` ${trouble} `, width, glyphs.ellipsis), inverse: true, bold: true, colour: 'red' }];
  const captionLines = caption
    .flatMap((text) => wrapWords(text, width))
    .map((text): Line => [{ text: cut(text, width, glyphs.ellipsis), bold: true, colour: 'cyan' }]);
  return captionLines.length === 0 && note === null ? [banner] : [banner, ...captionLines, names];
}

function troubleOf(state: ClusterState): string | null {
  const { absent, nodes } = state;
  if (absent !== null)
    return `${absent} This is its last known state. Waiting for a new cluster of this name.`;
  if (nodes.every(({ process }) => process === 'unknown')) return null;
  const [script] = state.longScripts ?? [];
  // The title may be cut off, so it comes last.
  if (script !== undefined) return `SCRIPT KILL ends this: ${script.node} ${describeLongScript(script)}.`;
  if (nodes[0]?.obstacle) return `The gateway ${nodes[0].obstacle}.`;
  if (!nodes.some(isPresent)) {
    return nodes.every(({ report }) => report === null)
      ? 'No node has answered yet.'
      : `${state.shard === null ? 'The cluster is' : 'All replicas of this shard are'} down. This is its last known state.`;
  }
  // A narrow screen may cut off the lost quorum, but the header shows it as well.
  const missing = state.shards === null ? missingText(state) : shardTrouble(state);
  const troubles = [
    ...faultSentences(state),
    ...(missing === null ? [] : [missing]),
    ...storageSentences(state),
  ];
  if (state.endpoint?.reachable === false)
    troubles.unshift(`Applications are not served: ${describeEndpoint(state.endpoint)}.`);
  return troubles.length === 0 ? null : troubles.join(' ');
}

/** Why the cluster cannot commit or choose anything. */
function missingText(state: ClusterState): string | null {
  const missing = votesMissing(state);
  const isolated = state.nodes.filter((node) => isIsolated(node, state));
  if (missing > 0 && missing <= isolated.length) return 'No quorum: no group has a majority.';
  if (missing > 0 && hidesVoters(state)) return 'No quorum: etcd serves no request that needs a majority.';
  if (missing > 0) {
    return `No quorum: ${missing === 1 ? 'one more node is' : `${missing} more nodes are`} needed to serve ${state.shard === null ? 'requests' : 'this shard'}.`;
  }
  return ENGINES[state.engine].hasLeader && leaderOf(state) === null && !hidesLeader(state)
    ? 'No leader: waiting for an election.'
    : null;
}
