/** The home folder of conclave and the paths inside it. */

import { join } from 'node:path';
import {
  CONFIGURATION_FILE,
  FAULTS_FOLDER,
  LOG_FILE,
  PROCESS_FILE,
} from '../../../contracts/configuration/configuration.js';
import { ETCD_SOCKETS_FOLDER } from '../../../contracts/configuration/etcd-sockets.js';
import { JOURNALS_FOLDER } from '../../../contracts/faults/journal.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { NamedCluster } from '../../api/backend.js';
import type { Machine } from '../machine.js';

/** Computes paths, which are all absolute. Whatever is done with them goes through `machine`. */
export class Home {
  /** `isSeenFromProject`: the user works in a project, where a command without `-c` does not reach the cluster `default`. */
  constructor(
    readonly folder: string,
    readonly machine: Machine,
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

  /** The history of the prompt, under a name that no node can have. */
  historyFile(cluster: string): string {
    return join(this.clusterFolder(cluster), '_repl-history');
  }

  /** Nothing reads this history of all clusters any more. It may have their secrets, so it is deleted with any of them. */
  get sharedHistoryFile(): string {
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

  /** The number in the id of the newest fault, under a name that no node can have. */
  lastFaultFile(cluster: string): string {
    return join(this.clusterFolder(cluster), '_last-fault');
  }

  etcdSocketsFolder(cluster: string): string {
    return join(this.clusterFolder(cluster), ETCD_SOCKETS_FOLDER);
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

/** The lock that reserves the name of a temporary cluster. No cluster can have this name. */
export function temporaryNameLock(cluster: string): string {
  return `.ephemeral-${cluster}`;
}
