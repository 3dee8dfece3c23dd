/** Opens the files of a Paxos replica and recovers its durable state. */

import { readList } from '../../../../base/bytes/composite-fields.js';
import { PayloadReader } from '../../../../base/bytes/payload-reader.js';
import { votersOf } from '../../../../protocols/consensus/quorum.js';
import { EntryKind, type LogIndex } from '../../../../protocols/consensus/types.js';
import { DurableState } from '../../../../protocols/paxos/records.js';
import { damageRemedy, hasToStayDown } from '../../../wal/damage-remedy.js';
import { DamagedLogError, LostWritesError, withRemedy } from '../../../wal/errors.js';
import type { GroupLog } from '../../../wal/group-log.js';
import { LOSS_FILE, type Loss } from '../../../wal/loss.js';
import { SnapshotFiles } from '../../../wal/snapshots/snapshot-files.js';
import type { Host } from '../../contract/host.js';
import { loadSnapshot, ownStorage, WrongEngineError } from '../../shared/data-folder.js';
import type { PaxosReplicaSettings } from './paxos-parts.js';
import { readRecord } from './register-codec.js';
import { RegisterSnapshotLoader } from './register-snapshot.js';
import { RegisterTable } from './register-table.js';

export interface RecoveredRegisters {
  readonly wal: GroupLog;
  readonly snapshots: SnapshotFiles;
  /** Its registers are `registers`. */
  readonly state: DurableState;
  readonly registers: RegisterTable;
  /** What this node may have forgotten; null if nothing. */
  readonly lossReason: string | null;
  /** Index of the newest log entry; 0 if the log is empty. */
  readonly lastIndex: LogIndex;
}

/**
 * Throws the errors of the `wal` module, or `WrongEngineError`. A node that lost its whole disk is rejected as
 * damaged. The caller must have exclusive use of the data folder.
 */
export async function recoverRegisters(
  settings: PaxosReplicaSettings,
  host: Host,
): Promise<RecoveredRegisters> {
  const registers = new RegisterTable();
  const state = new DurableState(registers);
  try {
    const { dataFolder } = settings;
    const { fileSystem, log } = host;
    const storage = ownStorage(settings, host);
    const snapshots = await SnapshotFiles.open(storage.snapshotsFolder, { fileSystem });
    const snapshot = snapshots.latest();
    if (snapshot !== null)
      await loadSnapshot(snapshots, dataFolder, 'paxos', new RegisterSnapshotLoader(state));
    const { wal, recovered } = await storage.openLog(snapshot);
    for (const { kind, data } of recovered.entries) {
      if (kind !== EntryKind.Registers) throw new WrongEngineError(dataFolder, 'paxos');
      const reader = new PayloadReader(data);
      for (const record of readList(reader, readRecord)) state.apply(record);
      reader.expectEnd();
    }
    const refusal = refusalOf(recovered.loss, settings, state);
    if (refusal !== null) {
      await wal.close();
      throw refusal;
    }
    const lastIndex = recovered.entries.last?.index ?? snapshot?.index ?? 0;
    log.info({ registers: registers.size, entries: recovered.entries.length }, 'recovered from disk');
    const lossReason = recovered.loss?.reason ?? null;
    return { wal, snapshots, state, registers, lossReason, lastIndex };
  } catch (error) {
    throw withRemedy(error, damageRemedy('paxos', votersWith(settings, state)));
  }
}

/** Lost data can only be recovered from other nodes, and only if it was the end of the log. */
function refusalOf(loss: Loss | null, settings: PaxosReplicaSettings, state: DurableState): Error | null {
  if (loss === null) return null;
  const voters = votersWith(settings, state);
  if (hasToStayDown('paxos', voters, loss))
    return new DamagedLogError(`${settings.dataFolder}/${LOSS_FILE}`, 0, loss.reason);
  return voters === 1 ? new LostWritesError(loss.reason) : null;
}

/** The number of voters in the newest configuration on disk, and this node, which may be one of them. */
function votersWith({ configuration, id }: PaxosReplicaSettings, { membership }: DurableState): number {
  return new Set([...votersOf(membership?.configuration ?? configuration), id]).size;
}
