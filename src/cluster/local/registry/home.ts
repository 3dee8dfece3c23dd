/** The home folder of conclave and the paths inside it. */

import { randomUUID } from 'node:crypto';
import { realpathSync } from 'node:fs';
import { homedir, tmpdir, userInfo } from 'node:os';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import {
  CONFIGURATION_FILE,
  FAULTS_FOLDER,
  LOG_FILE,
  PROCESS_FILE,
} from '../../../contracts/configuration/configuration.js';
import { JOURNALS_FOLDER } from '../../../contracts/faults/journal.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { NamedCluster } from '../../api/backend.js';

/** Only computes paths, all absolute; reads and creates nothing. */
export class Home {
  /** `isSeenFromProject`: the user works in a project, where a command without `-c` does not reach the cluster `default`. */
  constructor(
    readonly folder: string,
    private readonly isSeenFromProject = false,
  ) {}

  named(name: string): NamedCluster {
    return this.isSeenFromProject ? { name, needsOption: true } : { name };
  }

  get clustersFolder(): string {
    return join(this.folder, 'clusters');
  }

  get locksFolder(): string {
    return join(this.folder, 'locks');
  }

  /** Data of ephemeral clusters, one folder per cluster. */
  get ephemeralClustersFolder(): string {
    return join(this.folder, 'temporary');
  }

  /** Unfinished moves to servers of Redis, one folder per server. */
  get movesFolder(): string {
    return join(this.folder, 'moves');
  }

  /** One file for each clone in which the user has trusted something. */
  get trustFolder(): string {
    return join(this.folder, 'trust');
  }

  /** One file for each cluster that has an address but does not exist yet. */
  get reservationsFolder(): string {
    return join(this.folder, 'reserved');
  }

  get settingsFile(): string {
    return join(this.folder, 'settings.json');
  }

  /** The history of the REPL. */
  get historyFile(): string {
    return join(this.folder, 'repl-history');
  }

  clusterFolder(cluster: string): string {
    return join(this.clustersFolder, cluster);
  }

  recordFile(cluster: string): string {
    return join(this.clusterFolder(cluster), 'cluster.json');
  }

  moveJournalFile(cluster: string): string {
    return join(this.clusterFolder(cluster), `move-journal.${FORMATS.moveJournal.version}`);
  }

  /** What repairs have discarded of a cluster, under a name that no node can have; null: whole clusters. */
  asideFolder(cluster: string | null): string {
    return join(cluster === null ? this.folder : this.clusterFolder(cluster), '_set-aside');
  }

  faultJournalsFolder(cluster: string): string {
    return join(this.clusterFolder(cluster), JOURNALS_FOLDER);
  }

  nodeFolder(cluster: string, node: string): string {
    return join(this.clusterFolder(cluster), node);
  }

  nodeConfigurationFile(cluster: string, node: string): string {
    return join(this.nodeFolder(cluster, node), CONFIGURATION_FILE);
  }

  nodeProcessFile(cluster: string, node: string): string {
    return join(this.nodeFolder(cluster, node), PROCESS_FILE);
  }

  nodeFaultsFolder(cluster: string, node: string): string {
    return join(this.nodeFolder(cluster, node), FAULTS_FOLDER);
  }

  nodeLogFile(cluster: string, node: string): string {
    return join(this.nodeFolder(cluster, node), LOG_FILE);
  }

  ephemeralFolder(cluster: string): string {
    return join(this.ephemeralClustersFolder, cluster);
  }

  /** Ephemeral clusters keep their data in a separate place. */
  dataFolder(cluster: string, node: string, isEphemeral: boolean): string {
    return isEphemeral
      ? join(this.ephemeralFolder(cluster), node)
      : join(this.nodeFolder(cluster, node), 'data');
  }

  lockFile(cluster: string): string {
    return join(this.locksFolder, `${cluster}.lock`);
  }
}

/**
 * `CONCLAVE_HOME`, or else `conclave` in the XDG data folder. As the XDG specification requires, a relative
 * `XDG_DATA_HOME` is ignored: each working directory would get its own home. Symbolic links are resolved, so
 * that all processes of a cluster have the same path on their command line.
 */
export function resolveHome(environment: NodeJS.ProcessEnv): Home {
  const given = environment.XDG_DATA_HOME ?? '';
  const dataFolder = (): string => (isAbsolute(given) ? given : join(userFolder(), '.local', 'share'));
  return new Home(withoutLinks(resolve(environment.CONCLAVE_HOME || join(dataFolder(), 'conclave'))));
}

/** A folder that does not exist yet gets the path that it will have once the first write has created it. */
export function withoutLinks(folder: string): string {
  try {
    return realpathSync(folder);
  } catch {
    const parent = dirname(folder);
    return parent === folder ? folder : join(withoutLinks(parent), basename(folder));
  }
}

/** Services and containers may have an empty or relative `HOME`; then the user database has the folder. */
function userFolder(): string {
  try {
    const folder = homedir();
    return isAbsolute(folder) ? folder : userInfo().homedir;
  } catch {
    throw new UserError(
      'NO_HOME',
      'This user has no home folder.',
      'Set CONCLAVE_HOME to a folder for the files of conclave.',
    );
  }
}

/** The folder does not exist yet: the cluster creates it, and removes it in the end. */
export function temporaryHome(): Home {
  return new Home(join(realpathSync(tmpdir()), `conclave-${randomUUID()}`));
}

/** The lock that reserves the name of a temporary cluster. No cluster can have this name. */
export function temporaryNameLock(cluster: string): string {
  return `.ephemeral-${cluster}`;
}
