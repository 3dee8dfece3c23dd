/** Finds the project that a folder is in. The file is not read here, so a mistake in it never keeps anyone from stopping a cluster. */
import { createHash } from 'node:crypto';
import { lstatSync, realpathSync, type Stats, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { PROJECT_FILE, type Settings } from '../../api/settings.js';

const READABLE_LENGTH_MAX = 24;
const HASH_LENGTH = 8;

/** The nearest file decides, even one of another user: a project further up is not the one that was meant. */
export function findProject(start: string): Pick<Settings, 'project' | 'foreignFile'> {
  const first = attempt(() => realpathSync.native(start));
  for (let folder = first; folder !== undefined; folder = folder === '/' ? undefined : dirname(folder)) {
    const file = join(folder, PROJECT_FILE);
    const entry = attempt(() => lstatSync(file, { throwIfNoEntry: false }));
    if (entry === undefined) continue;
    if (isForeign(entry) || isForeign(attempt(() => statSync(file))))
      return { project: null, foreignFile: file };
    return { project: { folder, file, cluster: clusterNameOf(folder) }, foreignFile: null };
  }
  return { project: null, foreignFile: null };
}

/** Checkouts find their data by this name, so the rule must never change. `folder` is a real path. */
export function clusterNameOf(folder: string): string {
  const words = basename(folder)
    .normalize('NFKD')
    .replaceAll(/\p{M}/gu, '')
    .toLowerCase()
    .match(/[a-z0-9]+/g);
  const readable = (words ?? ['project']).join('-').slice(0, READABLE_LENGTH_MAX).replace(/-$/, '');
  return `${readable}-${createHash('sha256').update(folder).digest('hex').slice(0, HASH_LENGTH)}`;
}

function isForeign(stats: Stats | undefined): boolean {
  return stats !== undefined && stats.uid !== process.geteuid?.();
}

/** Commands must also work in a folder that is deleted or closed to this user, as after sudo. A broken link fails when it is read. */
function attempt<Result>(look: () => Result): Result | undefined {
  try {
    return look();
  } catch {
    return undefined;
  }
}
