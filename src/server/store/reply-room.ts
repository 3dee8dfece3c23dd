/**
 * The replies of a transaction together have a maximum size. A command whose reply would not fit is rejected and does
 * nothing.
 */

import { COMMAND_NAMES, describedWrite } from '../../base/resp/catalog/catalog.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { replyBytesMax } from '../../base/resp/reply-size.js';
import type { SingleCommand } from './command.js';
import { commandTable } from './commands/command-table.js';
import { isCollection, type KeyRecord } from './keyspace/key-record.js';
import { DATABASE_COUNT } from './keyspace/keyspace.js';

const VALUE_WRITES = new Set(COMMAND_NAMES.filter((name) => describedWrite(name)?.lookup === 'value'));

/** A read changes nothing, so its reply can be replaced afterwards. */
export function isRead({ arguments: [name = ''] }: SingleCommand): boolean {
  return commandTable.get(name)?.kind === 'read';
}

/** Whether a write would answer with an old value of more than `bytesMax` bytes. */
export function wouldExceed(
  { arguments: words, database }: SingleCommand,
  bytesMax: number,
  find: (database: number, key: BinaryString) => KeyRecord | null,
): boolean {
  const [name = '', key = ''] = words;
  const mayAnswerValue = name === 'SET' ? words.length > 3 : VALUE_WRITES.has(name);
  if (!mayAnswerValue || database >= DATABASE_COUNT) return false;
  const old = find(database, key);
  return old !== null && !isCollection(old.encoding) && replyBytesMax('') + old.valueLength > bytesMax;
}
