/** The members of an etcd cluster, one line each, as a gateway sees them. */

import { formatNumber, megabytes } from '../../../../base/text/count.js';
import type { Line, Span } from '../../../../base/text/span.js';
import { type FixedColumn, rowLine, tableWidth, titleLine } from '../../../../base/text/table.js';
import { wrapWords } from '../../../../base/text/text-width.js';
import { quotaPercent, quotaWarnings } from '../../../../contracts/report/etcd-storage.js';
import { type ClusterState, isPresent } from '../../model/cluster-state.js';
import type { EtcdReport } from '../../model/observation.js';
import type { Theme } from '../theme.js';

type Member = EtcdReport['etcdMembers'][number];

/** The most important first: those at the end are left out if space is short. */
const COLUMNS: readonly FixedColumn<Member>[] = [
  { title: 'MEMBER', width: 8, cell: ({ id, name }) => ({ text: name || id, bold: true }) },
  { title: 'STATE', width: 9, cell: stateCell },
  numberColumn('INDEX', 10, ({ raftIndex }) => formatNumber(raftIndex)),
  { title: 'ALARMS', width: 8, cell: alarmsCell },
  numberColumn('DATA', 8, ({ dbSizeBytes }) => (dbSizeBytes === 0 ? 'unknown' : megabytes(dbSizeBytes))),
  {
    title: 'VERSION',
    width: 8,
    cell: ({ reachable, version }) => ({ text: version || '-', dim: !reachable }),
  },
  numberColumn('QUOTA', 7, quotaText),
  numberColumn('APPLIED', 10, ({ raftAppliedIndex }) => formatNumber(raftAppliedIndex)),
  { title: 'ENDPOINT', width: 24, cell: ({ endpoint }) => ({ text: endpoint, dim: true }) },
];

/** Even a new leader of etcd 3.4 can hold back reads until one that it took during the election has timed out. */
const FAILING_REASON = 'failing: serves no reads, as without a majority or just after an election.';

/** Titles first, and last why members are called failing. Empty until a gateway has reported. */
export function memberLines(state: ClusterState, theme: Theme, width: number): readonly Line[] {
  const columns = COLUMNS.filter((_, place) => tableWidth(COLUMNS.slice(0, place + 1)) <= width);
  const members = membersIn(state);
  const rows = members.map((member) => rowLine(columns, member, theme.glyphs.ellipsis));
  const isFailing = members.some(({ health, reachable }) => reachable && health === 'failing');
  const reason = isFailing ? wrapWords(FAILING_REASON, width) : [];
  return [titleLine(columns), ...rows, ...reason.map((text): Line => [{ text, dim: true }])];
}

/** Why etcd accepts no writes, or soon will not. */
export function storageSentences(state: ClusterState): readonly string[] {
  const members = membersIn(state);
  const alarms = [...new Set(members.flatMap((member) => member.alarms))];
  return alarms.length === 0
    ? quotaWarnings(members)
    : [`etcd accepts no writes: alarm ${alarms.join(', ')}. Run: conclave doctor`];
}

/** From the gateway that knows most: a member that only some of them reach is up. */
function membersIn({ nodes }: ClusterState): readonly Member[] {
  const reports = nodes.filter(isPresent).flatMap(({ report }) => (report.engine === 'etcd' ? [report] : []));
  const reachedBy = ({ etcdMembers }: EtcdReport): number =>
    etcdMembers.filter(({ reachable }) => reachable).length;
  const [best] = reports.sort((one, other) => reachedBy(other) - reachedBy(one));
  return best?.etcdMembers ?? [];
}

function numberColumn(title: string, width: number, read: (member: Member) => string): FixedColumn<Member> {
  const cell = (member: Member): Span => ({ text: read(member), dim: !member.reachable });
  return { title, width, alignRight: true, cell };
}

function stateCell({ health, isLearner, leader, name, reachable }: Member): Span {
  if (!reachable && health === 'unknown') return { text: 'unknown', dim: true };
  if (!reachable) return { text: 'no answer', colour: 'red' };
  if (health === 'failing') return { text: 'failing', colour: 'red' };
  if (health === 'healthy' && leader === null) return { text: 'healthy' };
  return { text: isLearner ? 'learner' : name === leader ? 'leader' : 'follower' };
}

function alarmsCell({ alarms, alarmsKnown }: Member): Span {
  if (!alarmsKnown) return { text: 'unknown', dim: true };
  return alarms.length === 0 ? { text: '-', dim: true } : { text: alarms.join(), colour: 'red', bold: true };
}

function quotaText(member: Member): string {
  const percent = quotaPercent(member);
  return percent === null ? 'unknown' : `${percent}%`;
}
