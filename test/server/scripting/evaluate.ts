/** Runs a script in an interpreter without a store. */
import { type BinaryString, ErrorReply, type Reply } from '../../../src/base/resp/reply.js';
import type { Interpreter } from '../../../src/server/store/commands/scripts/interpreter.js';

/** Unless `call` is given, every command answers with its first argument, as ECHO does. */
export function evaluate(
  interpreter: Interpreter,
  text: BinaryString,
  values: readonly BinaryString[] = [],
  call = (command: BinaryString[]): Reply => command[1] ?? null,
): Reply {
  const script = interpreter.compile(interpreter.nameOf(text), text);
  if (script instanceof ErrorReply) return script;
  return script.run({ commandArguments: ['EVAL', text, '0', ...values], keyCount: 0, call });
}
