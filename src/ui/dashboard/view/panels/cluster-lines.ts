/** The list of clusters, in place of the view. */
import { formatCount } from '../../../../base/text/count.js';
import { BLANK, cut, cutStart, type Line, plainText, type Span, spread } from '../../../../base/text/span.js';
import { textWidth, wrapText, wrapWords } from '../../../../base/text/text-width.js';
import type { ListedCluster } from '../../../../cluster/api/clusters.js';
import { formatPorts, stateOf } from '../../../cli/clusters/cluster-list-text.js';
import { matchingClusters } from '../../control/cluster-list.js';
import type { ClusterListState } from '../../control/view-state.js';
import { MARK_COLUMNS, tableLines } from '../keys/table.js';
import type { Theme } from '../theme.js';
import { editedLine } from './console-lines.js';

const SHOWN_MARK = ' (shown)';
const GAP = 2;
const STATE_COLUMNS_MAX = 16;
/** The filter, the titles and one cluster. */
const LIST_ROWS_MIN = 3;

interface Place {
  /** The cluster that the dashboard shows. */
  readonly shown: string;
  readonly width: number;
  readonly height: number;
}

export function clusterLines(state: ClusterListState, place: Place, theme: Theme): readonly Line[] {
  const { height, width } = place;
  const clusters = matchingClusters(state);
  const position = clusters.findIndex(({ name }) => name === state.selected);
  const below = linesBelow(state, clusters[position], width).slice(0, Math.max(0, height - LIST_ROWS_MIN));
  const room = Math.max(1, height - below.length - 2);
  const top = Math.max(0, Math.min(position - Math.floor(room / 2), clusters.length - room));
  const count = position < 0 ? '' : `${position + 1} of ${formatCount(clusters.length, 'cluster')}`;
  const { cursor, text } = state.filter;
  const filter = spread(
    editedLine('Switch to:', text, cursor, width - count.length - GAP),
    [{ text: count, dim: true }],
    width,
  );
  if (clusters.length === 0) return [filter, [{ text: `  ${emptyText(state)}`, dim: true }], ...below];
  const [titles = BLANK, ...rows] = table(clusters, position, place, theme);
  return [filter, titles, ...rows.slice(top, top + room), ...below];
}

function emptyText({ all }: ClusterListState): string {
  if (all === null) return 'Looking for clusters.';
  return all.length === 0 ? 'There are no clusters.' : 'No cluster has that in its name or folder.';
}

/** The reason of a failure, or else what the columns may have cut off. */
function linesBelow(
  { failure }: ClusterListState,
  selected: ListedCluster | undefined,
  width: number,
): readonly Line[] {
  const linesOf = (text: string, style: Omit<Span, 'text'>): readonly Line[] => [
    BLANK,
    ...text
      .split('\n')
      .flatMap((part) => wrapWords(plainText(part), width))
      .flatMap((part) => wrapText(part, width))
      .map((part) => [{ ...style, text: part }]),
  ];
  if (failure !== null) return linesOf(failure, { colour: 'red' });
  if (selected === undefined) return [];
  const { folder, name, ports, problem } = selected;
  const facts = problem ?? `${ports.length === 1 ? 'port' : 'ports'} ${formatPorts(ports)}`;
  return linesOf(`${name}: ${facts}${folder === undefined ? '' : `, project in ${folder}`}`, { dim: true });
}

function table(
  clusters: readonly ListedCluster[],
  selected: number,
  { shown, width }: Place,
  { glyphs }: Theme,
): readonly Line[] {
  const hasFolders = clusters.some(({ folder }) => folder !== undefined);
  const facts = clusters.map((cluster) => factsOf(cluster, glyphs.ellipsis));
  const factColumns = ['STATE', 'NODES', 'ENGINE'].map((title, at) => ({
    title,
    width: widest([title, ...facts.map((row) => row[at]?.text ?? '')]) + GAP,
  }));
  const rest = width - MARK_COLUMNS - factColumns.reduce((sum, column) => sum + column.width, 0);
  const markOf = (name: string): string => (name === shown ? SHOWN_MARK : '');
  const nameWidth = Math.min(
    widest(['CLUSTER', ...clusters.map(({ name }) => name + markOf(name))]) + GAP,
    Math.max(SHOWN_MARK.length + 2 * GAP, hasFolders ? Math.ceil(rest * 0.6) : rest),
  );
  const folderWidth = rest - nameWidth;
  const columns = [
    { title: 'CLUSTER', width: nameWidth },
    ...factColumns,
    ...(hasFolders && folderWidth > GAP ? [{ title: 'FOLDER', width: folderWidth }] : []),
  ];
  // The names and folders of worktrees differ at their ends.
  const rows = clusters.map(({ folder = '', name }, at) => [
    { text: cutStart(name, nameWidth - GAP - markOf(name).length, glyphs.ellipsis) + markOf(name) },
    ...(facts[at] ?? []),
    { text: cutStart(plainText(folder), folderWidth - 1, glyphs.ellipsis) },
  ]);
  return tableLines(columns, rows, selected, glyphs);
}

function factsOf(cluster: ListedCluster, ellipsis: string): readonly Span[] {
  const { engine, nodes, running, sharding } = cluster;
  const { style, text } = stateOf(cluster);
  return [
    {
      text: cut(text, STATE_COLUMNS_MAX, ellipsis),
      ...(style === 'dim' ? { dim: true } : { colour: style }),
    },
    { text: `${running}/${nodes}` },
    { text: sharding ? formatCount(sharding.shards, 'shard') : (engine ?? '-') },
  ];
}

function widest(texts: readonly string[]): number {
  return Math.max(...texts.map(textWidth));
}
