/** A script under a fault such as `@write error OOM`. Redis runs it until it calls a command that is refused, which a dry run finds out. */
import { calledIn } from '../../../../base/resp/catalog/specification.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import type { KeyWrite } from '../../../replica/dry-runs/dry-run.js';
import { commandTable } from '../../../store/commands/command-table.js';
import type { CompiledScript, Interpreter, Invocation } from '../../../store/commands/scripts/interpreter.js';
import { flagsOf } from '../../../store/commands/scripts/shebang.js';
import type { Client } from '../context/server-context.js';
import { rehearse } from '../dry-runs/rehearsal.js';

/** The reply of a Redis that refuses writes with `error`; undefined if that would make no difference to the script. */
export async function refusedReply(
  client: Client,
  script: KeyWrite,
  error: ErrorReply,
): Promise<Reply | undefined> {
  const interpreter = new RefusingInterpreter(client.server.interpreter, error);
  const { keysWritten, reply } = await rehearse(client, script, interpreter);
  if (!interpreter.hasRefused) return undefined;
  // A script may catch the error and delete a key instead. A struck one takes no effect, so it must not seem to have succeeded.
  return keysWritten === 0 ? reply : error;
}

class RefusingInterpreter implements Interpreter {
  /** In the last run. */
  hasRefused = false;

  constructor(
    private readonly inner: Interpreter,
    private readonly error: ErrorReply,
  ) {}

  withinTime<Result>(limitMs: number, work: () => Result): Result {
    return this.inner.withinTime(limitMs, work);
  }

  nameOf(text: BinaryString): string {
    return this.inner.nameOf(text);
  }

  find(name: string): CompiledScript | null {
    const script = this.inner.find(name);
    return script && this.wrap(script);
  }

  compile(name: string, text: BinaryString): CompiledScript | ErrorReply {
    const script = this.inner.compile(name, text);
    return script instanceof ErrorReply ? script : this.wrap(script);
  }

  private wrap(script: CompiledScript): CompiledScript {
    return { text: script.text, run: (invocation) => this.run(script, invocation) };
  }

  private run(script: CompiledScript, invocation: Invocation): Reply {
    const isFull = this.error.code === 'OOM';
    const declared = flagsOf(script.text);
    // Redis judges a script that declares flags by those alone.
    if (declared !== null) {
      this.hasRefused = !declared.includes('no-writes') && !(isFull && declared.includes('allow-oom'));
      return this.hasRefused ? this.error : null;
    }
    this.hasRefused = false;
    let hasWritten = false;
    const call = (words: BinaryString[]): Reply => {
      const command = commandTable.get(upperCase(words[0] ?? ''));
      const flags = command === undefined ? [] : calledIn(command.specification, words).flags;
      // Redis cannot undo a write, so it lets a script that has written finish.
      if (!hasWritten && flags.includes(isFull ? 'denyoom' : 'write')) {
        this.hasRefused = true;
        return this.error;
      }
      hasWritten ||= flags.includes('write');
      return invocation.call(words);
    };
    return script.run({ commandArguments: invocation.commandArguments, keyCount: invocation.keyCount, call });
  }
}
