/** What a script may use, and the errors that end one that wants more. No `pcall` catches them. */
import { REPLY_BYTES_MAX } from '../../base/resp/limits.js';
import { ErrorReply } from '../../base/resp/reply.js';
import { ScriptAborted, ScriptCutShort, ScriptTimedOut } from '../store/commands/scripts/interpreter.js';

const MEBIBYTE = 1024 * 1024;

/** The processor time of the scripts of one request. A node does nothing else meanwhile. */
export const SCRIPT_MS_MAX = 25_000;

/** The processor time between two calls of native functions. It ends a plain endless loop or a backtracking pattern early. */
export const SCRIPT_WITHOUT_CALL_MS_MAX = 4000;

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

function stopped(reason: string): ErrorReply {
  return new ErrorReply(`ERR the script ${reason}; it was stopped and changed nothing`);
}

const aborted = (reason: string): ScriptAborted => new ScriptAborted(stopped(reason));

export const outOfTime = (limitMs: number): ScriptAborted =>
  new ScriptTimedOut(stopped(`ran for more than ${limitMs} ms`));
export const outOfShortTime = (limitMs: number): ScriptAborted =>
  new ScriptCutShort(
    stopped(`ran for more than ${limitMs} ms, the limit right after another call was stopped`),
  );
export const outOfMemory = (): ScriptAborted =>
  aborted(`needs more than ${MEMORY_BYTES_MAX / MEBIBYTE} MiB of memory`);
export const outOfStack = (): ScriptAborted => aborted('nests calls or data too deeply');
export const encodedTooLong = (): ScriptAborted =>
  aborted(`encodes a value of more than ${ENCODED_BYTES_MAX / MEBIBYTE} MiB`);
export const replyTooLong = (): ScriptAborted =>
  aborted(`returns more than ${REPLY_BYTES_MAX / MEBIBYTE} MiB`);
export const interpreterFailed = (reason: string): ScriptAborted =>
  aborted(`made the Lua interpreter fail (${reason})`);
