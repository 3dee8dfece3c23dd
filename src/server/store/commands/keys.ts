/** Commands about keys, independent of their values. */
import type { keyCommands } from '../../../base/resp/catalog/keys.js';
import { type BinaryString, ErrorReply, OK, type Reply, SimpleString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { NO_SUCH_KEY, SAME_OBJECT, SYNTAX_ERROR } from '../errors.js';
import { type KeyRecord, typeName } from '../keyspace/key-record.js';
import { databaseNumberOf } from './databases.js';
import type { Execution, Handlers } from './execution.js';
import { atOnce, deleteKeys } from './long-handlers.js';
import { memoryUsage, object } from './object.js';

export const keyHandlers: Handlers<typeof keyCommands> = {
  COPY: copy,
  DEL: atOnce(deleteKeys),
  EXISTS: exists,
  MEMORY: memoryUsage,
  MOVE: move,
  OBJECT: object,
  RENAME: rename,
  RENAMENX: renamenx,
  TOUCH: exists,
  TYPE: type,
  UNLINK: atOnce(deleteKeys),
};

/** EXISTS and TOUCH. A key given twice counts twice. */
function exists(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  let found = 0;
  for (let at = 1; at < commandArguments.length; at += 1) {
    if (execution.find(commandArguments[at] ?? '') !== null) found += 1;
  }
  return found;
}

function type(execution: Execution, [, key = '']: readonly BinaryString[]): Reply {
  const record = execution.find(key);
  return new SimpleString(record === null ? 'none' : typeName(record.encoding));
}

function rename(execution: Execution, [, source = '', target = '']: readonly BinaryString[]): Reply {
  const record = execution.find(source);
  if (record === null) return NO_SUCH_KEY;
  if (source !== target) moveRecord(execution, source, record, target, execution.databaseNumber);
  return OK;
}

function renamenx(execution: Execution, [, source = '', target = '']: readonly BinaryString[]): Reply {
  const record = execution.find(source);
  if (record === null) return NO_SUCH_KEY;
  if (execution.find(target) !== null) return 0;
  moveRecord(execution, source, record, target, execution.databaseNumber);
  return 1;
}

function move(execution: Execution, [, key = '', number = '']: readonly BinaryString[]): Reply {
  const targetNumber = databaseNumberOf(number);
  if (targetNumber instanceof ErrorReply) return targetNumber;
  if (targetNumber === execution.databaseNumber) return SAME_OBJECT;
  const record = execution.find(key);
  if (record === null || execution.find(key, targetNumber) !== null) return 0;
  moveRecord(execution, key, record, key, targetNumber);
  return 1;
}

function copy(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const [, source = '', target = ''] = commandArguments;
  const options = parseCopyOptions(execution, commandArguments);
  if (options instanceof ErrorReply) return options;
  if (options.databaseNumber === execution.databaseNumber && source === target) return SAME_OBJECT;
  const record = execution.find(source);
  if (record === null) return 0;
  const database = options.databaseNumber;
  if (!options.replaces && execution.find(target, database) !== null) return 0;
  execution.put(target, record.copy(), record.expiresAtMs, record.encoding, database);
  return 1;
}

interface CopyOptions {
  databaseNumber: number;
  replaces: boolean;
}

function parseCopyOptions(
  execution: Execution,
  commandArguments: readonly BinaryString[],
): CopyOptions | ErrorReply {
  const options: CopyOptions = { databaseNumber: execution.databaseNumber, replaces: false };
  for (let at = 3; at < commandArguments.length; at += 1) {
    const option = upperCase(commandArguments[at] ?? '');
    const next = commandArguments[at + 1];
    if (option === 'REPLACE') {
      options.replaces = true;
    } else if (option === 'DB' && next !== undefined) {
      const number = databaseNumberOf(next);
      if (number instanceof ErrorReply) return number;
      options.databaseNumber = number;
      at += 1;
    } else {
      return SYNTAX_ERROR;
    }
  }
  return options;
}

function moveRecord(
  execution: Execution,
  source: BinaryString,
  record: KeyRecord,
  target: BinaryString,
  database: number,
): void {
  execution.put(target, record.copy(), record.expiresAtMs, record.encoding, database);
  execution.remove(source);
}
