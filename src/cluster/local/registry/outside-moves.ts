/** Saves the unfinished moves to a server that is not a cluster of this home, as a cluster's own record does. */
import { hash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { isProcessIdentity } from '../../../base/process/process-identity.js';
import { tryParseJson } from '../../../base/text/json.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { MoveNotes } from '../../api/clusters.js';
import { isSameOperation } from '../../api/operation.js';
import type { SavedOperation } from './cluster-record.js';
import type { Home } from './home.js';
import { busyError, withOperationLock } from './operation-lock.js';
import { isRival, ownWorker } from './operations.js';
import { writeJson } from './write-whole.js';

/** No cluster can have this name. */
const LOCK = '_moves';

/** `id` identifies the server, and contains no password. */
export function outsideMoves(home: Home, id: string): MoveNotes {
  const folder = join(home.movesFolder, hash('sha256', id).slice(0, 16));
  const file = join(folder, `operations.${FORMATS.moveJournal.version}`);
  return {
    operations: readOperations(home, file),
    moveJournalFile: join(folder, `move-journal.${FORMATS.moveJournal.version}`),
    markOperation: (operation, state, patience) =>
      withOperationLock(home, LOCK, operation.kind, patience, async () => {
        const saved = readOperations(home, file);
        const worker = saved.find((one) => isSameOperation(one, operation))?.worker;
        if (isProcessIdentity(worker) && isRival(home, folder, worker)) {
          throw busyError(id, { process: worker, operation: operation.kind });
        }
        const own: SavedOperation =
          state === 'running' ? { ...operation, worker: ownWorker(home) } : operation;
        save(home, file, [
          ...saved.filter((one) => !isSameOperation(one, operation)),
          ...(state === 'ended' ? [] : [own]),
        ]);
        if (state === 'running') home.machine.announce(folder, own.worker);
        home.machine.withdraw(folder, worker);
      }),
  };
}

/** A damaged file counts as empty, which can only make a move refuse its target. */
function readOperations(home: Home, file: string): readonly SavedOperation[] {
  const saved = tryParseJson(home.machine.readText(file) ?? '');
  return Array.isArray(saved)
    ? saved.filter((one) => one?.kind === 'move' && typeof one.prefix === 'string')
    : [];
}

function save(home: Home, file: string, operations: readonly SavedOperation[]): void {
  const folder = dirname(file);
  if (operations.length > 0) writeJson(home, file, operations);
  else {
    home.machine.remove(folder);
    home.machine.removeIfEmpty(dirname(folder));
  }
}
