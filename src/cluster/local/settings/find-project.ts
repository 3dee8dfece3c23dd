/** Finds the project that a folder is in. The file is not parsed here, so a mistake in it never keeps anyone from stopping a cluster. */

import { existsSync, lstatSync, readdirSync, realpathSync, type Stats, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { attempt, usageError } from '../../../base/errors/user-error.js';
import { readUserFile } from '../../../base/input/user-file.js';
import { createHash } from '../../../base/system/late-crypto.js';
import {
  describeUnusable,
  fileClaim,
  PROJECT_BYTES_MAX,
  PROJECT_FILE,
  type Project,
  type Settings,
} from '../../api/settings.js';
import { readClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { readReservation } from '../registry/reservations.js';
import { foldersUpFrom, isSeparateCheckout } from './checkouts.js';
import { isTrusted } from './trust.js';

const READABLE_LENGTH_MAX = 24;
const HASH_LENGTH = 8;

/**
 * The nearest folder with the file decides, even if the file belongs to another user, and so does one that has a cluster but has lost its
 * file. A project further up is not the one that was meant. Folders that are deleted or closed to this user, as after sudo, are ignored.
 */
export function findProject(start: string, home: Home): Pick<Settings, 'project' | 'unusableProject'> {
  for (const folder of foldersUpFrom(attempt(() => realpathSync.native(start)))) {
    const project = { folder, file: join(folder, PROJECT_FILE), cluster: clusterNameOf(folder) };
    const entry = attempt(() => lstatSync(project.file, { throwIfNoEntry: false }));
    if (entry === undefined && existsSync(home.recordFile(project.cluster)))
      return { project: null, unusableProject: { ...project, problem: 'missing' } };
    if (entry !== undefined) {
      if (!isForeign(entry) && !isForeign(attempt(() => statSync(project.file))))
        return { project, unusableProject: null };
      return isTrustedFile(home, project)
        ? { project: { ...project, isForeign: true }, unusableProject: null }
        : { project: null, unusableProject: { ...project, problem: 'foreign' } };
    }
    if (isSeparateCheckout(folder)) break;
  }
  return { project: null, unusableProject: null };
}

/** See `Settings.projectOf`. */
export function findProjectOf(cluster: string, home: Home): ReturnType<Settings['projectOf']> {
  const folder = attempt(
    () => (readClusterRecord(home, cluster)?.project ?? readReservation(home, cluster))?.folder,
  );
  if (folder === undefined || clusterNameOf(folder) !== cluster) return null;
  const { project, unusableProject } = findProject(folder, home);
  if (project?.cluster === cluster) return project;
  if (unusableProject?.cluster === cluster && unusableProject.problem === 'foreign')
    throw usageError(
      'CLUSTER_NOT_NAMED',
      `${describeUnusable(unusableProject)} It describes "${cluster}", so nothing was done.`,
      'Review the file, and allow it in its folder: conclave trust',
    );
  return { folder, file: join(folder, PROJECT_FILE), cluster, problem: 'missing' };
}

/** A file that `findProject` has passed over on its way to the folder `end`, because its name differs in letter case. */
export function findMiscasedFile(start: string, end: string | undefined): string | null {
  for (const folder of foldersUpFrom(attempt(() => realpathSync.native(start)))) {
    const names = attempt(() => readdirSync(folder))?.filter((name) => name.toLowerCase() === PROJECT_FILE);
    if (names?.[0] !== undefined && !existsSync(join(folder, PROJECT_FILE))) return join(folder, names[0]);
    if (folder === end || isSeparateCheckout(folder)) break;
  }
  return null;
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

function isTrustedFile(home: Home, { file, folder }: Project): boolean {
  const stats = attempt(() => statSync(file));
  const text =
    stats?.isFile() && stats.size <= PROJECT_BYTES_MAX
      ? attempt(() => readUserFile(file, 'BAD_PROJECT_FILE'))
      : undefined;
  return text !== undefined && isTrusted(home, folder, fileClaim(text));
}
