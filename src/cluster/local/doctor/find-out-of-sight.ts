/** Finds clusters that run in another container or sandbox. */

import { attempt } from '../../../base/errors/user-error.js';
import { describeOutOfSight } from '../../api/status.js';
import { findOutOfSight } from '../processes/out-of-sight.js';
import type { Home } from '../registry/home.js';
import type { Problem } from './findings.js';

/** Another search reports folders that cannot be listed. */
export async function findClustersOutOfSight(home: Home): Promise<readonly Problem[]> {
  const folders = [home.clustersFolder, home.ephemeralClustersFolder];
  const problems: Problem[] = [];
  for (const cluster of new Set(
    folders.flatMap((folder) => attempt(() => home.machine.listFolder(folder)) ?? []),
  )) {
    if ((await findOutOfSight(home, cluster)).size === 0) continue;
    const message = `${describeOutOfSight(cluster)} It cannot be checked from here. Run doctor where it was started.`;
    problems.push({ finding: { kind: 'out of sight', cluster, message, remedy: null }, repair: null });
  }
  return problems;
}
