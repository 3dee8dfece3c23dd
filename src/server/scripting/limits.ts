/** What a script may use, and the errors that end one that wants more. No `pcall` catches them. */
import { REPLY_BYTES_MAX } from '../../base/resp/limits.js';
import { ErrorReply } from '../../base/resp/reply.js';
import { ScriptAborted } from '../store/commands/scripts/interpreter.js';

const MEBIBYTE = 1024 * 1024;

/** All memory of the interpreter, including garbage that it has not collected yet. */
export const MEMORY_BYTES_MAX = 256 * MEBIBYTE;

/** WebAssembly never returns memory, so an interpreter that has grown beyond this is replaced. */
export const KEPT_MEMORY_BYTES_MAX = 48 * MEBIBYTE;

/** The result of `cjson.encode`, `cmsgpack.pack` or `struct.pack`. */
export const ENCODED_BYTES_MAX = REPLY_BYTES_MAX;

/** Tables within tables in a reply. Nodes accept 16 levels from each other, and a transaction adds its own. */
export const REPLY_NESTING_MAX = 14;

export const CACHED_SCRIPTS_MAX = 1024;
export const CACHED_TEXT_BYTES_MAX = 8 * MEBIBYTE;

function aborted(reason: string): ScriptAborted {
  return new ScriptAborted(new ErrorReply(`ERR the script ${reason}; it was stopped and changed nothing`));
}

export const outOfTime = (limitMs: number): ScriptAborted => aborted(`ran for more than ${limitMs} ms`);
export const outOfMemory = (): ScriptAborted =>
  aborted(`needs more than ${MEMORY_BYTES_MAX / MEBIBYTE} MiB of memory`);
export const outOfStack = (): ScriptAborted => aborted('nests calls, data or patterns too deeply');
export const encodedTooLong = (): ScriptAborted =>
  aborted(`encodes a value of more than ${ENCODED_BYTES_MAX / MEBIBYTE} MiB`);
export const replyTooLong = (): ScriptAborted =>
  aborted(`returns more than ${REPLY_BYTES_MAX / MEBIBYTE} MiB`);
export const interpreterFailed = (reason: string): ScriptAborted =>
  aborted(`made the Lua interpreter fail (${reason})`);
