/** Finds the project that a folder is in. The file is not read here, so a mistake in it never keeps anyone from stopping a cluster. */
import { createHash } from 'node:crypto';
import { existsSync, lstatSync, readFileSync, realpathSync, type Stats, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import { PROJECT_FILE, type Settings } from '../../api/settings.js';
import type { Home } from '../registry/home.js';

const READABLE_LENGTH_MAX = 24;
const HASH_LENGTH = 8;

/**
 * The nearest folder with the file decides, even if the file belongs to another user, and so does one that has a cluster but has lost its
 * file. A project further up is not the one that was meant. Folders that are deleted or closed to this user, as after sudo, are passed over.
 */
export function findProject(start: string, home: Home): Pick<Settings, 'project' | 'unusableProject'> {
  for (const folder of foldersUpFrom(attempt(() => realpathSync.native(start)))) {
    const project = { folder, file: join(folder, PROJECT_FILE), cluster: clusterNameOf(folder) };
    const entry = attempt(() => lstatSync(project.file, { throwIfNoEntry: false }));
    if (entry === undefined && existsSync(home.recordFile(project.cluster)))
      return { project: null, unusableProject: { ...project, problem: 'missing' } };
    if (entry !== undefined)
      return isForeign(entry) || isForeign(attempt(() => statSync(project.file)))
        ? { project: null, unusableProject: { ...project, problem: 'foreign' } }
        : { project, unusableProject: null };
    if (isSeparateCheckout(folder)) break;
  }
  return { project: null, unusableProject: null };
}

function foldersUpFrom(folder: string | undefined): readonly string[] {
  return folder === undefined ? [] : [folder, ...foldersUpFrom(folder === '/' ? undefined : dirname(folder))];
}

/**
 * Whether the folder is the root of a git worktree, or of a clone within another checkout. A submodule is a part of its project, and so are
 * clones in a plain folder that the user has given a file. See gitrepository-layout(5).
 */
function isSeparateCheckout(folder: string): boolean {
  const git = attempt(() => statSync(join(folder, '.git'), { throwIfNoEntry: false }));
  if (git === undefined) return false;
  if (git.isFile() && !/\/worktrees\/[^/]+\/?\s*$/.test(readIfRegular(join(folder, '.git')))) return false;
  const outer = foldersUpFrom(folder).find((one) => one !== folder && existsSync(join(one, '.git')));
  if (outer === undefined) return git.isFile();
  const submodules = readIfRegular(join(outer, '.gitmodules')).matchAll(/^\s*path\s*=\s*"?(.*?)"?\s*$/gm);
  return [...submodules].every(([, path = '']) => join(outer, path) !== folder);
}

/** Empty unless it is a regular file, because reading a pipe might never end. */
function readIfRegular(file: string): string {
  return attempt(() => (statSync(file).isFile() ? readFileSync(file, 'utf8') : '')) ?? '';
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
