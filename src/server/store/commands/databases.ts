/** Commands about whole databases. */
import type { databaseCommands } from '../../../base/resp/catalog/databases.js';
import { type BinaryString, ErrorReply, OK, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { DATABASE_OUT_OF_RANGE, NOT_AN_INTEGER, SYNTAX_ERROR } from '../errors.js';
import { DATABASE_COUNT } from '../keyspace/keyspace.js';
import { subcommandSyntaxError } from './arity.js';
import type { Execution, Handlers } from './execution.js';
import { parseInteger } from './integers.js';

export const databaseHandlers: Handlers<typeof databaseCommands> = {
  DBSIZE: dbsize,
  FLUSHALL: flushall,
  FLUSHDB: flushdb,
  FUNCTION: functionFlush,
  SWAPDB: swapdb,
};

const INT_MAX = 2 ** 31 - 1;
const INT_MIN = -(2 ** 31);
const NOT_AN_INT = new ErrorReply(`ERR value is out of range, value must between ${INT_MIN} and ${INT_MAX}`);
const INVALID_FIRST = new ErrorReply('ERR invalid first DB index');
const INVALID_SECOND = new ErrorReply('ERR invalid second DB index');
const BAD_FUNCTION_FLUSH = new ErrorReply('ERR FUNCTION FLUSH only supports SYNC|ASYNC option');

function dbsize(execution: Execution): Reply {
  return execution.databases.count(execution.databaseNumber, execution.nowMs);
}

function flushdb(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  if (!flushOptionsFit(commandArguments)) return SYNTAX_ERROR;
  execution.databases.flush(execution.databaseNumber);
  return OK;
}

function flushall(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  if (!flushOptionsFit(commandArguments)) return SYNTAX_ERROR;
  for (let database = 0; database < DATABASE_COUNT; database += 1) execution.databases.flush(database);
  return OK;
}

function flushOptionsFit(commandArguments: readonly BinaryString[]): boolean {
  const [, option] = commandArguments;
  if (option === undefined) return true;
  return commandArguments.length === 2 && isFlushOption(option);
}

function swapdb(execution: Execution, [, one = '', other = '']: readonly BinaryString[]): Reply {
  const first = databaseNumberOf(one, INVALID_FIRST);
  if (first === INVALID_FIRST) return first;
  const second = databaseNumberOf(other, INVALID_SECOND);
  if (second instanceof ErrorReply) return second;
  if (first instanceof ErrorReply) return first;
  if (first === second) return OK;
  execution.databases.swap(first, second);
  return OK;
}

/** FUNCTION FLUSH has nothing to delete, because functions are not supported. */
function functionFlush(_execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const [, subcommand = '', option] = commandArguments;
  if (commandArguments.length > 3) return subcommandSyntaxError('FUNCTION', subcommand);
  return option === undefined || isFlushOption(option) ? OK : BAD_FUNCTION_FLUSH;
}

function isFlushOption(option: BinaryString): boolean {
  const name = upperCase(option);
  return name === 'SYNC' || name === 'ASYNC';
}

/**
 * Parses the number of an existing database; `notANumber` replaces Redis's usual error for invalid numbers.
 */
export function databaseNumberOf(text: BinaryString, notANumber?: ErrorReply): number | ErrorReply {
  const number = parseInteger(text);
  if (number === null) return notANumber ?? NOT_AN_INTEGER;
  if (number < INT_MIN || number > INT_MAX) return notANumber ?? NOT_AN_INT;
  if (number < 0 || number >= DATABASE_COUNT) return DATABASE_OUT_OF_RANGE;
  return Number(number);
}
