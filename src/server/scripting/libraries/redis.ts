/** The library `redis`. */

import { sha1Of } from '../../../base/bytes/sha1.js';
import { formatDouble } from '../../../base/resp/double.js';
import { REQUEST_BYTES_MAX, STRING_TOO_LONG, VALUE_BYTES_MAX } from '../../../base/resp/limits.js';
import { REDIS_VERSION } from '../../../base/resp/redis-version.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { ScriptAborted } from '../../store/commands/scripts/interpreter.js';
import { LuaType } from '../machine/c-api.js';
import type { Library, Stack } from '../machine/stack.js';
import { pushReply, pushWrapped } from '../reply-to-lua.js';
import type { RunState } from '../run-state.js';

const LOG_LEVELS = ['debug', 'debug', 'info', 'warn'] as const;
const LOGGED_LINES_MAX = 100;
const LOGGED_LINE_BYTES_MAX = 1024;

const NO_ARGUMENTS = new ErrorReply('ERR Please specify at least one argument for this redis lib call');
const BAD_ARGUMENT = new ErrorReply('ERR Lua redis lib command arguments must be strings or integers');
const COMMAND_TOO_LONG = new ErrorReply(`ERR a command may have at most ${REQUEST_BYTES_MAX} bytes`);
const BAD_REPLY_ARGUMENTS = 'ERR wrong number or type of arguments';

function raise(lua: Stack, message: string): never {
  pushWrapped(lua, 'err', `ERR ${message}`);
  return lua.raise();
}

function commandOnStack(lua: Stack): BinaryString[] | ErrorReply {
  const count = lua.top;
  if (count === 0) return NO_ARGUMENTS;
  const command: BinaryString[] = [];
  let totalBytes = 0;
  for (let position = 1; position <= count; position += 1) {
    // Lua itself would keep only 14 digits of a number.
    const isNumber = lua.typeAt(position) === LuaType.Number;
    // Adding zero drops the sign of minus zero, as Redis does.
    const text = isNumber ? formatDouble(lua.numberAt(position) + 0) : lua.textAt(position);
    if (text === null) return BAD_ARGUMENT;
    if (text.length > VALUE_BYTES_MAX) return STRING_TOO_LONG;
    totalBytes += text.length;
    if (totalBytes > REQUEST_BYTES_MAX) return COMMAND_TOO_LONG;
    command.push(text);
  }
  return command;
}

/**
 * An exception spoils the sandbox, and a gateway aborts a script for each large collection that it has yet to load. So an abort
 * first unwinds the script as an error of Lua. Only a script that catches that error and sends another command gets the exception.
 */
function runCommand(lua: Stack, run: RunState, command: BinaryString[]): Reply {
  if (run.invocation === null) throw new Error('A command was called outside a script.');
  if (run.aborted !== null) throw run.aborted;
  try {
    return run.invocation.call(command);
  } catch (error) {
    if (!(error instanceof ScriptAborted)) throw error;
    run.aborted = error;
    run.surroundings.callFailed?.(command, error.reply);
    lua.top = 0;
    return raise(lua, 'the script was stopped');
  }
}

function call(lua: Stack, run: RunState, raisesErrors: boolean): number {
  const command = commandOnStack(lua);
  const reply = command instanceof ErrorReply ? command : runCommand(lua, run, command);
  lua.top = 0;
  pushReply(lua, reply, run.protocol);
  if (!(reply instanceof ErrorReply)) return 1;
  if (!(command instanceof ErrorReply)) run.surroundings.callFailed?.(command, reply);
  return raisesErrors ? lua.raise() : 1;
}

function onlyText(lua: Stack): BinaryString | null {
  return lua.top === 1 && lua.typeAt(1) === LuaType.String ? lua.textAt(1) : null;
}

/** The first of several words is the code. */
function errorReply(lua: Stack): number {
  const text = onlyText(lua)?.replace(/^-/, '') ?? BAD_REPLY_ARGUMENTS;
  const space = text.indexOf(' ');
  let [start, end] = [space + 1, text.length];
  while (start < end && '\r\n'.includes(text.charAt(start))) start += 1;
  while (start < end && '\r\n'.includes(text.charAt(end - 1))) end -= 1;
  pushWrapped(lua, 'err', `${space < 0 ? 'ERR' : text.slice(0, space)} ${text.slice(start, end)}`);
  return 1;
}

function statusReply(lua: Stack): number {
  const text = onlyText(lua);
  pushWrapped(lua, text === null ? 'err' : 'ok', text ?? BAD_REPLY_ARGUMENTS);
  return 1;
}

function sha1Hex(lua: Stack): number {
  if (lua.top !== 1) raise(lua, 'wrong number of arguments');
  lua.pushText(sha1Of(lua.textAt(1) ?? ''));
  return 1;
}

function log(lua: Stack, run: RunState): number {
  if (lua.top < 2) raise(lua, 'redis.log() requires two arguments or more.');
  if (lua.api.lua_isnumber(lua.state, 1) === 0) raise(lua, 'First argument must be a number (log level).');
  const level = LOG_LEVELS[Math.trunc(lua.numberAt(1))] ?? raise(lua, 'Invalid log level.');
  run.loggedLineCount += 1;
  if (run.loggedLineCount > LOGGED_LINES_MAX) return 0;
  let line = '';
  for (let position = 2; position <= lua.top && line.length < LOGGED_LINE_BYTES_MAX; position += 1) {
    const text = lua.textAt(position);
    if (text !== null) line += position === 2 ? text : ` ${text}`;
  }
  run.surroundings.log(level, line.slice(0, LOGGED_LINE_BYTES_MAX));
  return 0;
}

function setProtocol(lua: Stack, run: RunState): number {
  if (lua.top !== 1) raise(lua, 'redis.setresp() requires one argument.');
  const version = Math.trunc(lua.numberAt(1));
  run.protocol = version === 2 || version === 3 ? version : raise(lua, 'RESP version must be 2 or 3.');
  return 0;
}

/** Checks the flags and ignores them: every write is replicated, or replicas would differ. */
function setReplication(lua: Stack): number {
  if (lua.top !== 1) raise(lua, 'redis.set_repl() requires one argument.');
  if ((lua.numberAt(1) & ~3) !== 0) {
    raise(lua, 'Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.');
  }
  return 0;
}

function answer(lua: Stack, value: boolean): number {
  lua.pushBoolean(value);
  return 1;
}

export function redisLibrary(run: RunState): Library {
  return {
    call: (lua) => call(lua, run, true),
    pcall: (lua) => call(lua, run, false),
    error_reply: errorReply,
    status_reply: statusReply,
    sha1hex: sha1Hex,
    log: (lua) => log(lua, run),
    setresp: (lua) => setProtocol(lua, run),
    set_repl: setReplication,
    replicate_commands: (lua) => answer(lua, true),
    // There are no access lists, and no debugger. Redis answers the same when it uses neither.
    acl_check_cmd: (lua) => answer(lua, true),
    breakpoint: (lua) => answer(lua, false),
    debug: () => 0,
    ...{ LOG_DEBUG: 0, LOG_VERBOSE: 1, LOG_NOTICE: 2, LOG_WARNING: 3 },
    ...{ REPL_NONE: 0, REPL_AOF: 1, REPL_SLAVE: 2, REPL_REPLICA: 2, REPL_ALL: 3 },
    REDIS_VERSION,
    REDIS_VERSION_NUM: REDIS_VERSION.split('.').reduce((number, part) => 256 * number + Number(part), 0),
  };
}
