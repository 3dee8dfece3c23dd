/** Finds the reports of earlier runs. */
import { existsSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { usageError } from '../../../base/errors/user-error.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import { notARun } from '../../../verify/torture/folder/read-run.js';
import { LATEST, RESULT_FILE, TIMELINE_FILE } from '../../../verify/torture/folder/run-folder.js';
import { fileArgument } from '../flags/value-flags.js';

/** Without `--output`. */
export function runsFolderOf({ files }: Clusters): string {
  return join(files.folder, 'runs');
}

/** The argument that `findRun` takes. */
export const runArgument = fileArgument({
  ignoreStdin: true,
  description: 'Folder with the report of a run (default: the latest one).',
});

/** Returns the absolute path of the folder. Throws if there is no such run. */
export function findRun(folder: string | undefined, clusters: Clusters): string {
  if (folder !== undefined) {
    if (existsSync(join(folder, RESULT_FILE))) return resolve(folder);
    throw notARun(folder);
  }
  const runs = runsFolderOf(clusters);
  try {
    return realpathSync(join(runs, LATEST));
  } catch {
    throw usageError('NO_RUN', `There is no torture run in ${runs}.`, 'Start one with: conclave torture');
  }
}

/** The picture of the run. Throws if it does not exist. */
export function findTimeline(folder: string | undefined, clusters: Clusters): string {
  const run = findRun(folder, clusters);
  const file = join(run, TIMELINE_FILE);
  if (existsSync(file)) return file;
  throw usageError(
    'NO_TIMELINE',
    `${run} has no ${TIMELINE_FILE}.`,
    `If the run was killed, create it with: conclave torture recheck ${run}`,
  );
}
