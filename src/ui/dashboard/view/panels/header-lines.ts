/** The first line: the cluster, its leader and term, quorum, progress, and throughput. */

import { formatCount, formatNumber } from '../../../../base/text/count.js';
import { compact } from '../../../../base/text/figures.js';
import { type Line, type Span, spread, widthOf } from '../../../../base/text/span.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import { roundsPerOperation } from '../../../../contracts/report/paxos-report.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import { sparkline } from '../../../terminal/plot.js';
import {
  type ClusterState,
  highestCommit,
  isPresent,
  leaderOf,
  newestTerm,
  paxosFigures,
  votesIn,
  votesMissing,
} from '../../model/cluster-state.js';
import { decisionsBySecond, decisionsPerSecond } from '../../model/decision-history.js';
import { isMoving, isServing, shardRows, totalCommit } from '../../model/shards/shard-rows.js';
import { ROLE_COLOURS, type Theme } from '../theme.js';

const SPARK_COLUMNS_MAX = 30;
const GAP = '   ';

/** `showsGroup`: the cluster has shards, but the view is about the metadata group. */
export function headerLine(state: ClusterState, theme: Theme, width: number, showsGroup = false): Line {
  const group = showsGroup ? 'all nodes' : state.shard && `shard ${state.shard.id}`;
  const name: Line = [
    { text: state.cluster, bold: true },
    ...endpointPort(state),
    ...(group === null
      ? [{ text: ` ${state.engine}`, dim: true }]
      : [{ text: ' ' }, { text: ` ${group} `, bold: true, inverse: true }]),
  ];
  const left = joined([name, ...facts(state, theme.glyphs, showsGroup)], width);
  // The throughput is that of the shards.
  if (showsGroup) return left;
  const rate: Line = [
    { text: `${compact(decisionsPerSecond(state.decisions, state.nowMs)).padStart(5)}/s`, bold: true },
  ];
  const room = width - widthOf(left) - widthOf(rate) - 4;
  const spark = sparkline(
    decisionsBySecond(state.decisions, Math.min(SPARK_COLUMNS_MAX, Math.max(0, room))),
    theme.glyphs,
  );
  return spread(left, [{ text: spark, colour: 'cyan' }, { text: ' ' }, ...rate], width);
}

/** It follows the name, as in `default :7404`, which fits on a narrow screen too. */
function endpointPort({ endpoint }: ClusterState): Line {
  return endpoint === null
    ? []
    : [{ text: ` :${endpoint.port}`, colour: endpoint.reachable ? 'green' : 'red' }];
}

function facts(state: ClusterState, glyphs: Glyphs, showsGroup: boolean): readonly Line[] {
  if (state.nodes.every(({ process }) => process === 'unknown')) {
    return [[{ text: `connecting ${glyphs.ellipsis}`, dim: true }]];
  }
  if (state.shards !== null && !showsGroup) return shardFacts(state, state.shards);
  return ENGINES[state.engine].hasLeader ? leaderFacts(state, glyphs) : proposalFacts(state);
}

function leaderFacts(state: ClusterState, glyphs: Glyphs): readonly Line[] {
  const leader = leaderOf(state);
  const who: Line =
    leader === null
      ? [{ text: 'no leader', bold: true, colour: 'red' }]
      : [
          { text: `${glyphs.leader} ${leader.id}`, bold: true, colour: ROLE_COLOURS.leader },
          { text: ' leads' },
        ];
  return [
    who,
    figure('term', String(newestTerm(state) ?? '-')),
    [quorumOf(state)],
    figure('commit', formatNumber(highestCommit(state))),
  ];
}

function shardFacts(state: ClusterState, shards: number): readonly Line[] {
  const rows = shardRows(state);
  const serving = rows.filter(isServing).length;
  const moving = rows.filter(isMoving).length;
  const text = `${serving}/${formatCount(shards, 'shard')} serving`;
  return [
    [serving === shards ? { text, colour: 'green' } : { text, colour: 'red', bold: true }],
    figure('nodes', `${state.nodes.filter(isPresent).length}/${state.nodes.length}`),
    ...(moving === 0 ? [] : [figure('moving', String(moving))]),
    figure('commits', formatNumber(totalCommit(state))),
  ];
}

/** For engines without a leader. */
function proposalFacts(state: ClusterState): readonly Line[] {
  const figures = paxosFigures(state);
  if (figures === null) return [[quorumOf(state)]];
  const { ballotCounter, chosen, conflicts } = figures;
  return [
    [quorumOf(state)],
    figure('chosen', formatNumber(chosen)),
    figure('rounds/op', roundsPerOperation(figures) ?? '-'),
    figure('conflicts', formatNumber(conflicts)),
    figure('ballot', formatNumber(ballotCounter)),
  ];
}

/** As in `quorum 3/3`; while the voters change, `joint quorum 4/4 + 3/3`. */
function quorumOf(state: ClusterState): Span {
  const votes = votesIn(state);
  const counts = votes.map(({ all, present }) => `${present}/${all}`).join(' + ');
  const text = `${votes.length > 1 ? 'joint ' : ''}quorum ${counts}`;
  return votesMissing(state) === 0
    ? { text, colour: 'green' }
    : { text: `no ${text}`, colour: 'red', bold: true };
}

function figure(name: string, value: string): Line {
  return [{ text: `${name} ` }, { text: value, bold: true }];
}

/** The first part always, then as many of the others as fit. */
function joined([first = [], ...others]: readonly Line[], width: number): Line {
  const line = [...first];
  for (const part of others) {
    const more: Line = [{ text: GAP }, ...part];
    if (widthOf(line) + widthOf(more) <= width) line.push(...more);
  }
  return line;
}
