/** Opens the files of a replica and recovers the machine and the log. */
import { EntryKind } from '../../../../protocols/consensus/types.js';
import type { RecoveredState } from '../../../../protocols/raft/options.js';
import { SnapshotLoader } from '../../../store/codec/snapshot-loader.js';
import { Store } from '../../../store/store.js';
import { damageRemedy } from '../../../wal/damage-remedy.js';
import { withRemedy } from '../../../wal/errors.js';
import type { GroupLog, GroupStorage } from '../../../wal/group-log.js';
import type { WriteAheadLogOptions } from '../../../wal/log/open-log.js';
import type { Loss } from '../../../wal/loss.js';
import { SnapshotFiles } from '../../../wal/snapshots/snapshot-files.js';
import type { Host } from '../../contract/host.js';
import { loadSnapshot, ownStorage, WrongEngineError } from '../../shared/data-folder.js';
import { isBarrier } from './background-sync.js';
import type { RaftReplicaSettings } from './raft-parts.js';

export interface RecoveredMachine {
  readonly wal: GroupLog;
  /** Has the record of a loss. */
  readonly folder: string;
  readonly snapshots: SnapshotFiles;
  readonly store: Store;
  readonly state: RecoveredState;
  /** The acknowledged data that this node may have lost. */
  readonly loss: Loss | null;
}

/**
 * Throws the errors of the `wal` module, or `WrongEngineError`. The caller must have exclusive use of the data
 * folder.
 */
export async function recoverMachine(
  settings: RaftReplicaSettings,
  host: Host,
  storage: GroupStorage = ownStorage(settings, host, mustSyncUnder(settings)),
): Promise<RecoveredMachine> {
  try {
    return await recover(settings, host, storage);
  } catch (error) {
    throw withRemedy(error, damageRemedy('raft', settings.bootstrap.voters.length));
  }
}

/** Undefined if every entry waits for the disk. */
function mustSyncUnder({
  isProxy,
  syncsInBackground,
}: RaftReplicaSettings): WriteAheadLogOptions['mustSync'] {
  if (syncsInBackground) return isBarrier;
  return isProxy ? () => false : undefined;
}

async function recover(
  settings: RaftReplicaSettings,
  host: Host,
  storage: GroupStorage,
): Promise<RecoveredMachine> {
  const { dataFolder, bootstrap } = settings;
  const { fileSystem, log } = host;
  const snapshots = await SnapshotFiles.open(storage.snapshotsFolder, { fileSystem });
  const store = new Store(settings.historyBytesMax, log);
  const snapshot = snapshots.latest();
  if (snapshot !== null)
    store.replace(await loadSnapshot(snapshots, dataFolder, 'raft', new SnapshotLoader()));
  const { wal, recovered } = await storage.openLog(snapshot);
  const { hardState, entries, loss } = recovered;
  // All entries of a log were written by the same engine.
  if (entries.get(0)?.kind === EntryKind.Registers) throw new WrongEngineError(dataFolder, 'raft');
  log.info(
    { term: hardState.currentTerm, snapshotIndex: snapshot?.index ?? 0, entries: entries.length },
    'recovered from disk',
  );
  // For Raft, the extent of the loss at the end of a log does not matter.
  const lost = loss?.of === 'segment' ? 'tail' : (loss?.of ?? null);
  const state: RecoveredState = { hardState, snapshot, entries, lost, bootstrap };
  return { wal, folder: storage.folder, snapshots, store, state, loss };
}
