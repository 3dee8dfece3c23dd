/** Saves the unfinished moves to a server that is not a cluster of this home, as a cluster's own record does. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { withFileErrors } from '../../../base/errors/user-error.js';
import { isProcessIdentity } from '../../../base/process/process-identity.js';
import { makeFolder } from '../../../base/system/make-folder.js';
import { tryParseJson } from '../../../base/text/json.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { MoveNotes } from '../../api/clusters.js';
import { isSameOperation } from '../../api/operation.js';
import type { SavedOperation } from './cluster-record.js';
import { announce, isRival, withdraw } from './holders.js';
import type { Home } from './home.js';
import { busyError, withOperationLock } from './operation-lock.js';
import { ownWorker } from './operations.js';
import { isThere } from './presence.js';
import { removeIfEmpty } from './registry.js';
import { remove } from './remove.js';
import { writeJson } from './write-whole.js';

/** No cluster can have this name. */
const LOCK = '_moves';

/** `id` identifies the server, and contains no password. */
export function outsideMoves(home: Home, id: string): MoveNotes {
  const folder = join(home.movesFolder, hash('sha256', id).slice(0, 16));
  const file = join(folder, `operations.${FORMATS.moveJournal.version}`);
  return {
    operations: readOperations(file),
    moveJournalFile: join(folder, `move-journal.${FORMATS.moveJournal.version}`),
    markOperation: (operation, state, patience) =>
      withOperationLock(home, LOCK, operation.kind, patience, async () => {
        const saved = readOperations(file);
        const worker = saved.find((one) => isSameOperation(one, operation))?.worker;
        if (isProcessIdentity(worker) && isRival(folder, worker)) {
          throw busyError(id, { process: worker, operation: operation.kind });
        }
        const own: SavedOperation = state === 'running' ? { ...operation, worker: ownWorker() } : operation;
        save(file, [
          ...saved.filter((one) => !isSameOperation(one, operation)),
          ...(state === 'ended' ? [] : [own]),
        ]);
        if (state === 'running') announce(folder, own.worker);
        withdraw(folder, worker);
      }),
  };
}

/** A damaged file counts as empty, which can only make a move refuse its target. */
function readOperations(file: string): readonly SavedOperation[] {
  if (!isThere(file)) return [];
  const saved = tryParseJson(withFileErrors(file, () => readFileSync(file, 'utf8')));
  return Array.isArray(saved)
    ? saved.filter((one) => one?.kind === 'move' && typeof one.prefix === 'string')
    : [];
}

function save(file: string, operations: readonly SavedOperation[]): void {
  const folder = dirname(file);
  withFileErrors(folder, () => {
    if (operations.length === 0) {
      remove(folder);
      removeIfEmpty(dirname(folder));
    } else {
      makeFolder(folder);
      writeJson(file, operations);
    }
  });
}
