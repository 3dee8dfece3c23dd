/** Reads the files of commands that earlier releases have exported. */
import type { Words } from '../../../../base/resp/reply.js';
import { looksLikeHead } from '../../../../contracts/etcd/value-marks.js';
import { stateCommands } from '../../backup/collection-commands.js';
import { SAVE_AGAIN } from '../../backup/migrations/bare-heads.js';
import { Flaw } from '../bad-lines.js';
import type { FileCommand } from '../read-commands.js';

const EXPORTED_STATE = /^(\d+-\d+) ENTRIESADDED (\d+) MAXDELETEDID (\d+-\d+)$/;

/** Exports of 0.6 set the whole state of a stream with one command, even if it takes two. */
export function migrateCommand(command: FileCommand): readonly FileCommand[] {
  if (command.words[0] !== 'XSETID') return [command];
  const [, key = '', ...rest] = command.words;
  const state = rest.length === 5 ? EXPORTED_STATE.exec(rest.join(' ')) : null;
  if (state === null) return [command];
  const [, lastId = '', added = '', deletedId = ''] = state;
  return stateCommands(key, lastId, added, deletedId).map((words) => ({ ...command, words }));
}

/** Null unless this SET would store a bare head: see `bare-heads.ts`. `show` quotes the key for a message. */
export function bareHeadIn([, key = '', value = '']: Words, show: (key: string) => string): Flaw | null {
  if (!looksLikeHead(value)) return null;
  return new Flaw(
    `a gateway before 0.9.0 has exported the collection ${show(key)} without its content`,
    SAVE_AGAIN,
  );
}
