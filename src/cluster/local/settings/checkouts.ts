/** What the files of git say about a folder. git itself is not run, because a clone's configuration could make it run programs. */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';

export function foldersUpFrom(folder: string | undefined): readonly string[] {
  return folder === undefined ? [] : [folder, ...foldersUpFrom(folder === '/' ? undefined : dirname(folder))];
}

/**
 * Whether the folder is the root of a git worktree, or of a clone within another checkout. A submodule is a part of its project, and so are
 * clones in a plain folder that the user has given a file. See gitrepository-layout(5).
 */
export function isSeparateCheckout(folder: string): boolean {
  const git = attempt(() => statSync(join(folder, '.git'), { throwIfNoEntry: false }));
  if (git === undefined) return false;
  if (git.isFile() && !/\/worktrees\/[^/]+\/?\s*$/.test(readIfRegular(join(folder, '.git')))) return false;
  const outer = foldersUpFrom(folder).find((one) => one !== folder && existsSync(join(one, '.git')));
  if (outer === undefined) return git.isFile();
  const submodules = readIfRegular(join(outer, '.gitmodules')).matchAll(/^\s*path\s*=\s*"?(.*?)"?\s*$/gm);
  return [...submodules].every(([, path = '']) => join(outer, path) !== folder);
}

export interface PlaceInClone {
  /** The `.git` that all worktrees of the clone share. Outside of git, it is the folder itself. */
  readonly clone: string;
  /** The same for a folder and for its counterparts in all worktrees. */
  readonly path: string;
  /** The root of the worktree. It is absent outside of git. */
  readonly checkout?: string;
}

/** A worktree counts only if the clone lists it, so an archive that is unpacked elsewhere cannot pass for one. */
export function placeInClone(folder: string): PlaceInClone {
  const root = foldersUpFrom(folder).find((one) => existsSync(join(one, '.git')));
  if (root === undefined) return { clone: folder, path: folder };
  const git = join(root, '.git');
  const own = follow(root, readIfRegular(git).replace(/^gitdir:/, '')) ?? root;
  const isListed =
    basename(dirname(own)) === 'worktrees' && follow(own, readIfRegular(join(own, 'gitdir'))) === git;
  const clone = isListed ? dirname(dirname(own)) : git;
  return { clone, path: join(clone, relative(root, folder)), checkout: root };
}

/** The real path of the folder in which git keeps the clone. The `.git` of a submodule is a file that names it. */
export function gitFolderOf({ checkout, clone }: PlaceInClone): string | undefined {
  if (checkout === undefined) return undefined;
  const folder = follow(checkout, readIfRegular(clone).replace(/^gitdir:/, '') || clone);
  return folder !== undefined && existsSync(join(folder, 'HEAD')) ? folder : undefined;
}

function follow(from: string, path: string): string | undefined {
  return attempt(() => realpathSync.native(resolve(from, path.trim())));
}

/** Empty unless it is a regular file, because reading a pipe might never end. */
function readIfRegular(file: string): string {
  return attempt(() => (statSync(file).isFile() ? readFileSync(file, 'utf8') : '')) ?? '';
}
