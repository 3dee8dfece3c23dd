/** The first lines: how applications use the cluster, and then its leader and term, quorum and progress. */

import { formatCount, formatNumber } from '../../../../base/text/count.js';
import { compact } from '../../../../base/text/figures.js';
import { BLANK, cut, type Line, type Span, spread, widthOf } from '../../../../base/text/span.js';
import { BACKGROUND_SYNC, describeProxy, KEEPS_CONNECTIONS } from '../../../../cluster/api/status.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import { roundsPerOperation } from '../../../../contracts/report/paxos-report.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import { sparkline } from '../../../terminal/plot.js';
import { totalKeys, totalLoad } from '../../model/application.js';
import {
  type ClusterState,
  focusOf,
  hidesLeader,
  hidesVoters,
  highestCommit,
  isPresent,
  isUnknownToAll,
  leaderOf,
  newestTerm,
  paxosFigures,
  votesIn,
  votesMissing,
} from '../../model/cluster-state.js';
import { decisionsBySecond, decisionsPerSecond } from '../../model/decision-history.js';
import { isMoving, isServing, shardRows, totalCommit } from '../../model/shards/shard-rows.js';
import { ROLE_COLOURS, type Theme } from '../theme.js';
import { UNKNOWN } from './figure-text.js';

const SPARK_COLUMNS_MAX = 30;
/** Fewer bars show no trend. */
const SPARK_COLUMNS_MIN = 5;
const REQUESTS_LABEL = ' requests/s';
const GAP = '   ';
const NARROW_GAP = '  ';
const FROZEN: Line = [{ text: 'FROZEN', inverse: true, bold: true }, { text: ' ' }];
/** A longer name of a cluster gives way to the facts beside it. */
const NAME_COLUMNS_MIN = 16;

interface HeaderOptions {
  /** Whether the cluster is real and no tour. Otherwise, there is no line about the application. */
  readonly showsApplication: boolean;
  /** The cluster has shards, but the view is about the metadata group. */
  readonly showsGroup?: boolean;
  readonly isFrozen?: boolean;
}

interface Facts {
  readonly all: readonly Line[];
  /** On a narrow screen, everything else gives way to these. */
  readonly essential: readonly Line[];
}

export function headerLines(
  cluster: ClusterState,
  { glyphs }: Theme,
  width: number,
  { showsApplication, showsGroup = false, isFrozen = false }: HeaderOptions,
): readonly Line[] {
  const state = focusOf(cluster);
  const mark = isFrozen ? FROZEN : [];
  const rest = width - widthOf(mark);
  const summary = showsApplication
    ? clusterLine(state, glyphs, width, showsGroup)
    : [...mark, ...clusterLine(state, glyphs, rest, showsGroup)];
  // Decisions stand in for requests where those are unknown. They are those of the shards, not of the metadata group.
  const showsDecisions = !showsGroup && (!showsApplication || state.shard !== null);
  const line = showsDecisions ? withDecisions(summary, state, glyphs, width) : summary;
  // The lines above are full at 80 columns.
  const text = [cluster.mode.tls && 'TLS', cluster.mode.backgroundSync && BACKGROUND_SYNC]
    .filter(Boolean)
    .join(', ');
  const lines = text ? [line, [{ text, dim: true }]] : [line];
  return showsApplication ? [[...mark, ...applicationLine(cluster, glyphs, rest)], ...lines] : lines;
}

function applicationLine(cluster: ClusterState, glyphs: Glyphs, width: number): Line {
  const { application, endpoint, shards } = cluster;
  const answering = application.nodes.find(({ usage }) => usage !== 'unreachable');
  const target = endpoint ?? answering ?? application.nodes[0];
  if (target === undefined) return BLANK;
  const host = target.host.includes(':') ? `[${target.host}]` : target.host;
  const isServed = answering !== undefined && endpoint?.reachable !== false;
  const address: Line = [{ text: `${host}:${target.port}`, bold: true, colour: isServed ? 'green' : 'red' }];
  if (answering === undefined) return address;
  const keys = totalKeys(application, shards ?? 1);
  const { clients, readsPerSecond, writesPerSecond } = totalLoad(application.nodes);
  const amount = (text: string, unit: string): Line => [{ text, bold: true }, { text: ` ${unit}` }];
  const figures = [
    amount(keys === null ? '?' : formatNumber(keys), keys === 1 ? 'key' : 'keys'),
    amount(compact(clients), clients === 1 ? 'client' : 'clients'),
    amount(compact(readsPerSecond), 'reads/s'),
    amount(compact(writesPerSecond), 'writes/s'),
  ];
  const proxy = endpoint?.proxy && describeProxy(endpoint.proxy);
  // A proxy that works gives way to the figures, and one that has failed does not.
  const left = joined(
    proxy === undefined
      ? [address, ...figures]
      : proxy === KEEPS_CONNECTIONS
        ? [address, ...figures, [{ text: proxy, dim: true }]]
        : [address, [{ text: proxy, colour: 'yellow' }], ...figures],
    width,
  );
  const room = width - widthOf(left) - NARROW_GAP.length - REQUESTS_LABEL.length;
  const requests = application.requests.slice(-room);
  if (room < SPARK_COLUMNS_MIN || requests.every((count) => count === 0)) return left;
  const spark: Span = { text: sparkline(requests, glyphs), colour: 'cyan' };
  return spread(left, [spark, { text: REQUESTS_LABEL, dim: true }], width);
}

function clusterLine(state: ClusterState, glyphs: Glyphs, width: number, showsGroup: boolean): Line {
  const group = showsGroup ? 'metadata group' : state.shard && `shard ${state.shard.id}`;
  const kind: Line =
    group === null
      ? [{ text: ` ${state.engine}`, dim: true }]
      : [{ text: ' ' }, { text: ` ${group} `, bold: true, inverse: true }];
  const { all, essential } = facts(state, glyphs, showsGroup);
  const name = (columns: number): Span => ({
    text: cut(state.cluster, columns, glyphs.ellipsis),
    bold: true,
  });
  // The header is built for every report, so the usual case must not pay for the narrow layouts.
  const whole = [name(width), ...kind, ...all.flatMap((fact) => [{ text: GAP }, ...fact])];
  if (widthOf(whole) <= width) return whole;
  const room = Math.max(NAME_COLUMNS_MIN, width - widthOf(joined([kind, ...all], width)));
  const title = [name(room), ...kind];
  const shortTitle = group === null ? [name(NAME_COLUMNS_MIN)] : kind.slice(1);
  const firstSpare = all.find((fact) => !essential.includes(fact));
  const choices = [
    joined([title, ...all], width),
    joined([title, ...all], width, NARROW_GAP),
    joined([shortTitle, ...all], width, NARROW_GAP),
    joined([shortTitle, ...all.filter((fact) => fact !== firstSpare)], width, NARROW_GAP),
    joined([shortTitle, ...essential], width, NARROW_GAP),
    joined(essential, width, NARROW_GAP),
  ];
  const hasEssentials = (line: Line): boolean => essential.flat().every((span) => line.includes(span));
  return choices.find(hasEssentials) ?? joined(essential, width, ' ');
}

function withDecisions(
  left: Line,
  { decisions, engine, nowMs }: ClusterState,
  glyphs: Glyphs,
  width: number,
): Line {
  const rate: Line = [
    { text: compact(decisionsPerSecond(decisions, nowMs)).padStart(5), bold: true },
    { text: ENGINES[engine].hasSharedLog ? ' commits/s' : ' chosen/s' },
  ];
  if (widthOf(left) + widthOf(rate) >= width) return left;
  const room = width - widthOf(left) - widthOf(rate) - 4;
  const spark =
    room <= 0 ? '' : sparkline(decisionsBySecond(decisions, Math.min(SPARK_COLUMNS_MAX, room)), glyphs);
  return spread(left, [{ text: spark, colour: 'cyan' }, { text: ' ' }, ...rate], width);
}

function facts(state: ClusterState, glyphs: Glyphs, showsGroup: boolean): Facts {
  if (state.nodes.every(({ process }) => process === 'unknown')) {
    return { all: [[{ text: `connecting ${glyphs.ellipsis}`, dim: true }]], essential: [] };
  }
  if (state.shards !== null && !showsGroup) return shardFacts(state, state.shards);
  return ENGINES[state.engine].hasLeader ? leaderFacts(state, glyphs) : proposalFacts(state);
}

function leaderFacts(state: ClusterState, glyphs: Glyphs): Facts {
  const leader = leaderOf(state);
  const who: Line =
    leader === null
      ? [{ text: 'no leader', bold: true, colour: 'red' }]
      : [
          { text: `${glyphs.leader} ${leader.id}`, bold: true, colour: ROLE_COLOURS.leader },
          { text: ' leads' },
        ];
  const commit = newestTerm(state) === null ? '-' : formatNumber(highestCommit(state));
  const essential = [
    hidesLeader(state) ? figure('leader', UNKNOWN) : who,
    figure('term', isUnknownToAll(state, 'term') ? UNKNOWN : String(newestTerm(state) ?? '-')),
    figure('commit', isUnknownToAll(state, 'commitIndex') ? UNKNOWN : commit),
  ];
  return { all: essential.toSpliced(2, 0, [quorumOf(state)]), essential };
}

function shardFacts(state: ClusterState, shards: number): Facts {
  const rows = shardRows(state);
  const serving = rows.filter(isServing).length;
  const moving = rows.filter(isMoving).length;
  const text = `${serving}/${formatCount(shards, 'shard')} serving`;
  const essential: readonly Line[] = [
    [serving === shards ? { text, colour: 'green' } : { text, colour: 'red', bold: true }],
    figure('commits', formatNumber(totalCommit(state))),
  ];
  const others = [
    figure('nodes', `${state.nodes.filter(isPresent).length}/${state.nodes.length}`),
    ...(moving === 0 ? [] : [figure('moving', String(moving))]),
  ];
  return { all: essential.toSpliced(1, 0, ...others), essential };
}

/** For engines without a leader. */
function proposalFacts(state: ClusterState): Facts {
  const figures = paxosFigures(state);
  if (figures === null) return { all: [[quorumOf(state)]], essential: [] };
  const { ballotCounter, chosen, conflicts } = figures;
  // The counter is written as in a ballot, without separators.
  const essential = [
    [quorumOf(state)],
    figure('chosen', formatNumber(chosen)),
    figure('ballot', String(ballotCounter)),
  ];
  const others = [
    figure('rounds/op', roundsPerOperation(figures) ?? '-'),
    figure('conflicts', formatNumber(conflicts)),
  ];
  return { all: essential.toSpliced(2, 0, ...others), essential };
}

/** As in `quorum 3/3`; while the voters change, `joint quorum 4/4 + 3/3`. */
function quorumOf(state: ClusterState): Span {
  if (state.nodes[0]?.obstacle) return { text: 'quorum unknown', colour: 'yellow' };
  const votes = votesIn(state);
  const counts = votes.map(({ all, present }) => `${present}/${all}`).join(' + ');
  const text = hidesVoters(state) ? 'quorum' : `${votes.length > 1 ? 'joint ' : ''}quorum ${counts}`;
  return votesMissing(state) === 0
    ? { text, colour: 'green' }
    : { text: `no ${text}`, colour: 'red', bold: true };
}

function figure(name: string, value: string): Line {
  return [{ text: `${name} ` }, { text: value, bold: true }];
}

/** The first part always, then as many of the others as fit. */
function joined([first = [], ...others]: readonly Line[], width: number, gap = GAP): Line {
  const line = [...first];
  let room = width - widthOf(first);
  for (const part of others) {
    const needed = gap.length + widthOf(part);
    if (needed > room) continue;
    line.push({ text: gap }, ...part);
    room -= needed;
  }
  return line;
}
