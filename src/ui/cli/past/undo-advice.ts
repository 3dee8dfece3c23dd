/** The commands that go back in time, so that nobody has to work out which revision comes before a removal. */
import { dateTime } from '../../../base/system/date-time.js';
import { visible } from '../../../base/text/printable.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { exactPattern } from '../../../contracts/faults/command-rule.js';
import { isRemoval, type Revision } from '../../../contracts/past/past.js';

/** The keys that a rewind changes; all of them, in all databases, unless it says otherwise. */
interface RewindScope {
  readonly match?: string | undefined;
  readonly database?: number | undefined;
}

/** Its scope is the one that the user has given. */
export interface UndoPlace extends RewindScope {
  readonly cluster: string;
  /** The REPL needs no name of the program. */
  readonly ownsTerminal: boolean;
}

export function rewindCommand(
  revision: number,
  cluster: string,
  { database, match }: RewindScope = {},
): string {
  const keys = match === undefined ? '' : ` --match=${shellWord(match)}`;
  return `conclave rewind ${revision}${keys}${database === undefined ? '' : ` --db ${database}`} -c ${cluster}`;
}

/** The command as the user types it here. */
export function typedCommand(command: string, { ownsTerminal }: Pick<UndoPlace, 'ownsTerminal'>): string {
  return visible(ownsTerminal ? command : command.replace('conclave ', ''));
}

/** It brings back the key of the removal, or all keys that it counts. */
export function undoCommand(removal: Revision, place: UndoPlace): string {
  return rewindCommand(removal.revision - 1, place.cluster, scopeOf(removal, [removal], place));
}

/** The narrowest scope that has all changes of the removal's revision, so that later writes to other keys stay. */
function scopeOf(removal: Revision, changes: readonly Revision[], place: UndoPlace): RewindScope {
  const { command, database, key } = removal;
  // The list may lack the other databases that it has emptied.
  const isOfAll = key === null && command?.words[0] !== 'FLUSHDB';
  return {
    match: key !== null && changes.every((one) => one.key === key) ? exactPattern(key) : place.match,
    database: !isOfAll && changes.every((one) => one.database === database) ? database : place.database,
  };
}

/** How to take back the newest flush among the revisions, or else the newest removal. Empty if there is none. */
export function undoAdvice(revisions: readonly Revision[], place: UndoPlace): string {
  const removal = revisions.findLast(({ event }) => event === 'flushed') ?? revisions.findLast(isRemoval);
  if (removal === undefined) return '';
  const { event, revision, timeMs } = removal;
  const changes = revisions.filter((one) => one.revision === revision);
  const isAlone = changes.every((one) => one === removal);
  const scope = scopeOf(removal, changes, place);
  const own = rewindCommand(revision - 1, place.cluster, scope);
  const flushed = removal.command?.words[0] === 'FLUSHDB' ? scope.database : undefined;
  const whole = rewindCommand(revision - 1, place.cluster, { database: flushed });
  const all = `take ${flushed === undefined ? 'all keys' : `database ${flushed}`} back to just before`;
  const fact = `Revision ${revision} (${dateTime(timeMs)}) ${event} ${isAlone && removal.key !== null ? 'the key' : 'keys'}.`;
  const advice = (purpose: string, command: string): string =>
    `${purpose}:\n  ${typedCommand(command, place)}\n`;
  if (own === whole) return advice(`${fact} To ${all}`, whole);
  if (scope.match === undefined)
    return advice(`${fact} To take database ${scope.database} back to just before`, own);
  // A pattern also takes back later writes to the other keys that match it.
  const purpose = changes.every((one) => one.key === removal.key)
    ? 'undo that'
    : 'take all chosen keys back to just before';
  if (event !== 'flushed') return advice(`${fact} To ${purpose}`, own);
  return advice(`${fact} To take only the chosen keys back`, own) + advice(`To ${all}`, whole);
}
