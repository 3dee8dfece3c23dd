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
  isDown,
  isIsolated,
  isOldLeader,
  isPresent,
  leaderOf,
  votesMissing,
} from '../../model/cluster-state.js';
import { shardTrouble } from '../shards/shard-sentences.js';
import type { Theme } from '../theme.js';
import { faultSentences } from './fault-sentences.js';
import { storageSentences } from './member-lines.js';

/** A line with the warning or else `note`, then the caption, and then `names`. Above a caption, the first line keeps its place while it is empty. */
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
        ? BLANK
        : [{ text: note, dim: true }]
      : [{ text: cut(` ${trouble} `, width, glyphs.ellipsis), inverse: true, bold: true, colour: 'red' }];
  const captionLines = caption
    .flatMap((text) => wrapWords(text, width))
    .map((text): Line => [{ text: cut(text, width, glyphs.ellipsis), bold: true, colour: 'cyan' }]);
  if (captionLines.length > 0) return [banner, ...captionLines, names];
  return banner === BLANK ? [names] : names === BLANK ? [banner] : [banner, names];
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
    const down = `${state.shard === null ? 'The cluster is' : 'All replicas of this shard are'} down.`;
    if (nodes.some(({ report }) => report !== null)) return `${down} This is its last known state.`;
    return nodes.every(isDown) ? down : 'No node has answered yet.';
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
  const leader = leaderOf(state);
  if (leader !== null && isolated.includes(leader)) return `${leader.id} is cut off, and cannot commit.`;
  const old = state.nodes.find((node) => isOldLeader(node, state));
  if (leader !== null && old !== undefined)
    return `${leader.id} can commit; the old leader ${old.id} cannot.`;
  return ENGINES[state.engine].hasLeader && leader === null && !hidesLeader(state)
    ? 'No leader: waiting for an election.'
    : null;
}
