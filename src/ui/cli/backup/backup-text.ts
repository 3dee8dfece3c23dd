/** What `backup`, `restore` and `snapshot` print. */

import { formatCount } from '../../../base/text/count.js';
import { sizeText } from '../../../base/text/figures.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { type Column, formatTable } from '../../../base/text/table.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { describeBareHeads, SAVE_AGAIN } from '../../../cluster/transfer/backup/migrations/bare-heads.js';
import type { Restored } from '../../../cluster/transfer/backup/run-restore.js';
import type { SavedKeys } from '../../../cluster/transfer/backup/save-keys.js';
import type { TakenSnapshots } from '../../../cluster/transfer/in-place/take-snapshots.js';
import { processName } from '../../../contracts/members/proxy-name.js';

export function formatSaved(
  { name }: Backend,
  file: string,
  { bytes, index, keys, shards, term }: SavedKeys,
): string {
  const moment =
    index === null
      ? 'All keys are from one moment.'
      : `It contains every write up to log entry ${index}${term === null ? '' : ` of term ${term}`}.`;
  return `Saved ${formatCount(keys, 'key')} of cluster "${name}" to ${file === '-' ? 'standard output' : file} (${sizeText(bytes)}). ${moment}
Restore it into a new cluster with: conclave restore ${shellWord(file)} --cluster NAME${shards ? ` --shards ${shards.length}` : ''}
`;
}

export function formatRestored({ archive, expired, keys, up }: Restored): string {
  const shards =
    archive.shards === undefined || up.status.sharding
      ? ''
      : ` It had ${formatCount(archive.shards, 'shard')}; without --shards, the new cluster has none.`;
  const left = expired === 0 ? '' : ` Left out ${formatCount(expired, 'key')} that expired since then.`;
  return `Restored ${formatCount(keys, 'key')} of cluster "${archive.cluster}", saved at ${archive.savedAt}.${left}${shards}\n`;
}

/** Whole sentences. */
export function restoreWarnings({ archive, bareHeads, up: { status } }: Restored): readonly string[] {
  const lost =
    bareHeads.length === 0
      ? []
      : [`${describeBareHeads('The backup', bareHeads)}\nThese keys were not restored.\n${SAVE_AGAIN}`];
  if (!archive.hadPassword || status.password) return lost;
  return [
    ...lost,
    `"${archive.cluster}" had a password, but "${status.cluster}" has none: every program on this machine can read its keys. A backup does not hold the password; give one with --password-file, to "restore", or to "up" while the cluster is stopped.`,
  ];
}

const SNAPSHOT_COLUMNS: readonly Column[] = [
  { title: 'NODE' },
  { title: 'UP TO ENTRY', alignRight: true },
  { title: 'LOG BEFORE', alignRight: true },
  { title: 'LOG AFTER', alignRight: true },
];

/** Empty if no node has taken a snapshot. */
export function formatSnapshots(nodes: TakenSnapshots['nodes'], { sharding }: Backend): string {
  if (nodes.length === 0) return '';
  // With shards, the index counts the batches in the file that a node's groups share, and is no entry of any of them.
  const shown = <Cell>(cells: readonly Cell[]): readonly Cell[] => (sharding ? cells.toSpliced(1, 1) : cells);
  return formatTable(
    shown(SNAPSHOT_COLUMNS),
    nodes.map(({ id, index, logBytesAfter, logBytesBefore }) =>
      shown([processName(id), String(index), sizeText(logBytesBefore), sizeText(logBytesAfter)]),
    ),
  );
}
