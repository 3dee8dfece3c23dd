/** The Lua interpreter of a node. It keeps recent scripts compiled, and replaces a sandbox that a script has spoiled. */
import { type BinaryString, ErrorReply, type Reply } from '../../base/resp/reply.js';
import type { CompiledScript, Interpreter, Invocation } from '../store/commands/scripts/interpreter.js';
import { sha1Of } from './libraries/redis.js';
import { CACHED_SCRIPTS_MAX, CACHED_TEXT_BYTES_MAX, interpreterFailed, outOfStack } from './limits.js';
import { isTrap } from './machine/machine.js';
import type { Surroundings } from './run-state.js';
import { Sandbox } from './sandbox.js';
import { withinTime } from './within-time.js';

/** Costs nothing until the first script is compiled. */
export function createInterpreter(surroundings: Partial<Surroundings> = {}): Interpreter {
  return new LuaInterpreter({ random: Math.random, log: () => undefined, ...surroundings });
}

/** A sandbox, and the references to the functions in it by the names of their scripts. */
interface Loaded {
  readonly sandbox: Sandbox;
  readonly references: Map<string, number>;
}

class LuaInterpreter implements Interpreter {
  readonly withinTime = withinTime;
  readonly nameOf = sha1Of;
  /** The oldest first. */
  private readonly scripts = new Map<string, CompiledScript>();
  private textBytes = 0;
  /** Null while it is in use: work that is stopped midway never puts it back. */
  private idle: Loaded | null = null;

  constructor(private readonly surroundings: Surroundings) {}

  find(name: string): CompiledScript | null {
    return this.scripts.get(name) ?? null;
  }

  compile(name: string, text: BinaryString): CompiledScript | ErrorReply {
    return (
      this.find(name) ??
      this.use((loaded) => {
        const reference = loaded.sandbox.compile(text);
        if (reference instanceof ErrorReply) return reference;
        this.makeRoom(loaded, text.length);
        const script: CompiledScript = { text, run: (invocation) => this.run(name, text, invocation) };
        loaded.references.set(name, reference);
        this.scripts.set(name, script);
        this.textBytes += text.length;
        return script;
      })
    );
  }

  private run(name: string, text: BinaryString, invocation: Invocation): Reply {
    return this.use(({ sandbox, references }) => {
      const known = references.get(name);
      if (known !== undefined) return sandbox.run(known, name, invocation);
      const reference = sandbox.compile(text);
      if (reference instanceof ErrorReply) return reference;
      const reply = sandbox.run(reference, name, invocation);
      if (this.scripts.has(name)) references.set(name, reference);
      else sandbox.release(reference);
      return reply;
    });
  }

  private makeRoom({ sandbox, references }: Loaded, textBytes: number): void {
    for (const [name, { text }] of this.scripts) {
      if (this.scripts.size < CACHED_SCRIPTS_MAX && this.textBytes + textBytes <= CACHED_TEXT_BYTES_MAX)
        return;
      const reference = references.get(name);
      if (reference !== undefined) sandbox.release(reference);
      references.delete(name);
      this.scripts.delete(name);
      this.textBytes -= text.length;
    }
  }

  private use<Result>(work: (loaded: Loaded) => Result): Result {
    const loaded = this.idle ?? { sandbox: new Sandbox(this.surroundings), references: new Map() };
    this.idle = null;
    try {
      const result = work(loaded);
      if (loaded.sandbox.isReusable) this.idle = loaded;
      return result;
    } catch (error) {
      if (error instanceof RangeError && error.message.includes('call stack')) throw outOfStack();
      throw isTrap(error) ? interpreterFailed(error.message) : error;
    }
  }
}
