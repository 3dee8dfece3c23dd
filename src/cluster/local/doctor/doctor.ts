/** Finds what crashes and other programs leave behind, and repairs what can be repaired safely. */

import { explainReadError } from '../../../base/errors/user-error.js';
import { PsRefusedError } from '../../../base/process/table/system-programs.js';
import type { Finding } from '../../api/clusters.js';
import type { Home } from '../registry/home.js';
import { findBadCertificates } from './find-certificates.js';
import { findFailedNodes } from './find-failed-nodes.js';
import {
  findDamage,
  findFullDisks,
  findLeftovers,
  findLostProjects,
  findStaleLocks,
  findUnfinished,
  findUnfinishedRebuilds,
} from './find-files.js';
import { findClosedFolder, findForeignOwners } from './find-foreign-owners.js';
import { findClustersOutOfSight } from './find-out-of-sight.js';
import { findTakenPorts } from './find-ports.js';
import {
  findFailedEndpoints,
  findFailedProxies,
  findForeignPids,
  findLostProcesses,
  findOrphans,
} from './find-processes.js';
import { findTroubledNodes } from './find-troubled-nodes.js';
import { type Examination, type Problem, problemOfError } from './findings.js';

type Search = (home: Home, examination: Examination) => readonly Problem[] | Promise<readonly Problem[]>;

/** Locks come before everything that takes locks to repair. */
const SEARCHES: readonly Search[] = [
  findClustersOutOfSight,
  findForeignOwners,
  findFullDisks,
  findFailedNodes,
  findStaleLocks,
  findDamage,
  findBadCertificates,
  findOrphans,
  findLostProcesses,
  findForeignPids,
  findFailedProxies,
  findLeftovers,
  findUnfinishedRebuilds,
  findTakenPorts,
  findTroubledNodes,
  findFailedEndpoints,
  findUnfinished,
  findLostProjects,
];

/** Empty if everything is fine. With `fix`, repairs what it can and marks those findings as fixed. */
export async function examine(
  home: Home,
  fix: boolean,
  onProgress: (text: string) => void = () => {},
): Promise<readonly Finding[]> {
  // Repairs must not rest on a guess about which processes are running.
  const obstacle = home.machine.isTableRefused()
    ? problemOfError(new PsRefusedError('examine your clusters'), null)
    : findClosedFolder(home);
  if (obstacle !== null) return [{ ...obstacle.finding, fixed: false }];
  const findings: Finding[] = [];
  const earlier: Problem[] = [];
  for (const search of SEARCHES) {
    for (const problem of await problemsOf(search, home, { earlier, onProgress })) {
      const { finding, repair } = problem;
      // Several searches may report the same file.
      if (earlier.some((one) => one.finding.message === finding.message)) continue;
      // From here, a cluster that runs out of sight would seem to have all sorts of problems.
      if (
        earlier.some(
          ({ finding: { cluster, kind } }) => kind === 'out of sight' && cluster === finding.cluster,
        )
      )
        continue;
      if (fix) await repair?.();
      findings.push({ ...finding, fixed: fix && repair !== null });
      earlier.push(problem);
    }
  }
  return findings;
}

async function problemsOf(search: Search, home: Home, examination: Examination): Promise<readonly Problem[]> {
  try {
    return await search(home, examination);
  } catch (error) {
    return [problemOfError(explainReadError(error, home.folder), null)];
  }
}
