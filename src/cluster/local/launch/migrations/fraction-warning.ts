/**
 * Since 0.10.0, a number that a script passes to a command is spelled with fewer digits. This warns of that when the new code first
 * runs on older data that has scripts. Every engine stores the scripts of EVAL and SCRIPT LOAD, but no node lists them, and the answer is
 * needed before one runs. So it looks for their marks in the files, whose formats no longer change.
 */
import { join } from 'node:path';
import { attempt } from '../../../../base/errors/user-error.js';
import { pagePath } from '../../../../base/system/page-path.js';
import type { Files } from '../../machine.js';
import { kindOf } from '../../registry/cluster-kind.js';
import { type ClusterRecord, nodeDataFolder } from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';
import { leaveNotice } from '../../registry/notices.js';

/** The cluster version of 0.10.0. */
const FIRST_WITH_SHORT_FRACTIONS = 8;
/** A Raft log has the command that keeps a script. All else has the key of its share, and soon its SHA-1. */
const SCRIPT_MARK = /#KEEPSCRIPT|scripts\/\d[\s\S]{0,128}?[0-9a-f]{40}/;
const MARK_BYTES_MAX = 256;
const PIECE_BYTES = 1024 * 1024;

/** For data of an earlier release, with the cluster version that its nodes have stored. */
export function warnOfFractions(home: Home, record: ClusterRecord, version: number): void {
  // Version 1 has no scripts. On etcd, data without parts is from before 0.10.0.
  if (kindOf(record).hasOwnData && (version === 1 || version >= FIRST_WITH_SHORT_FRACTIONS)) return;
  const hasScripts = findScripts(home, record);
  if (hasScripts === false) return;
  leaveNotice(
    home,
    `Warning: "${record.name}" ${hasScripts ? 'has' : 'may have'} Lua scripts from before conclave 0.10.0.
  A fraction that a script passes to redis.call is now spelled as in Redis 8:
  19.99 instead of 19.989999999999998. If it is used as a key, field or member,
  the script no longer finds the old one, and begins a second one.
  To keep the old names, pass string.format('%.17g', number) instead.
  See: ${pagePath('CHANGELOG.md')}\n`,
  );
}

/** Undefined if the data is elsewhere or cannot be read. */
function findScripts(home: Home, record: ClusterRecord): boolean | undefined {
  if (!kindOf(record).ownsNodes) return undefined;
  const folders = record.members.map(({ id }) => nodeDataFolder(home, record, id));
  return attempt(() => folders.some((folder) => hasMarkBelow(home.machine, folder)));
}

/** A new node has no data yet, and a running one deletes a log only after it has saved a snapshot, so what is missing has no mark. */
function hasMarkBelow(files: Files, path: string): boolean {
  if (!files.factsOf(path)?.isFile())
    return files.listFolder(path).some((name) => hasMarkBelow(files, join(path, name)));
  for (let position = 0; ; position += PIECE_BYTES) {
    const piece = files.readBytes(path, position, PIECE_BYTES + MARK_BYTES_MAX);
    if (!piece?.length) return false;
    if (SCRIPT_MARK.test(piece.toString('latin1'))) return true;
  }
}
