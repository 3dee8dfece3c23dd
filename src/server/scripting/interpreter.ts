/** The Lua interpreter of a node. It keeps recent scripts compiled, and replaces a sandbox that a script has spoiled. */
import { sha1Of } from '../../base/bytes/sha1.js';
import { type BinaryString, ErrorReply, type Reply } from '../../base/resp/reply.js';
import {
  type AskNode,
  type CompiledScript,
  type Interpreter,
  type Invocation,
  type MovingKeysOf,
  ScriptAborted,
  type WithSightings,
} from '../store/commands/scripts/interpreter.js';
import { type Clocks, Deadline, type ScriptSupervisor, SYSTEM_CLOCKS } from './deadline.js';
import { CACHED_SCRIPTS_MAX, CACHED_TEXT_BYTES_MAX, interpreterFailed, outOfStack } from './limits.js';
import { isTrap } from './machine/machine.js';
import type { Surroundings } from './run-state.js';
import { Sandbox } from './sandbox.js';

/** Costs nothing until the first script is compiled. */
export function createInterpreter(
  { supervisor, ...surroundings }: Partial<Surroundings> & { readonly supervisor?: ScriptSupervisor } = {},
  clocks: Clocks = SYSTEM_CLOCKS,
): Interpreter {
  return new LuaInterpreter(
    { random: Math.random, log: () => undefined, ...surroundings },
    new Deadline(clocks, supervisor),
  );
}

/** A sandbox, and the references to the functions in it by the names of their scripts. */
interface Loaded {
  readonly sandbox: Sandbox;
  readonly references: Map<string, number>;
}

class LuaInterpreter implements Interpreter {
  /** The oldest first. */
  private readonly scripts = new Map<string, CompiledScript>();
  /** The names of those scripts by their text, since clients often send the text with each call. */
  private readonly names = new Map<BinaryString, string>();
  private textBytes = 0;
  /** Null while it is in use: work that is stopped midway never puts it back. */
  private idle: Loaded | null = null;

  constructor(
    private readonly surroundings: Surroundings,
    private readonly deadline: Deadline,
  ) {}

  get askNode(): AskNode | undefined {
    return this.surroundings.askNode;
  }

  get withSightings(): WithSightings | undefined {
    return this.surroundings.withSightings;
  }

  get movingKeysOf(): MovingKeysOf | undefined {
    return this.surroundings.movingKeysOf;
  }

  get slowScripts(): ReadonlySet<string> {
    return this.deadline.slowScripts;
  }

  withinTime<Result>(work: () => Result): Result {
    return this.deadline.run(work);
  }

  readonly nameOf = (text: BinaryString): string => this.names.get(text) ?? sha1Of(text);

  find(name: string): CompiledScript | null {
    return this.scripts.get(name) ?? null;
  }

  compile(name: string, text: BinaryString): CompiledScript | ErrorReply {
    const known = this.find(name);
    if (known !== null) return known;
    return this.use((loaded) => {
      const reference = loaded.sandbox.compile(text);
      if (reference instanceof ErrorReply) return reference;
      this.makeRoom(loaded, text.length);
      const script = this.newScript(name, text);
      loaded.references.set(name, reference);
      this.scripts.set(name, script);
      this.names.set(text, name);
      this.textBytes += text.length;
      return script;
    });
  }

  private newScript(name: string, text: BinaryString): CompiledScript {
    const run = (invocation: Invocation): Reply => {
      const reply = this.run(name, text, invocation);
      if (reply instanceof ScriptAborted) throw reply;
      return reply;
    };
    return { text, run };
  }

  private run(name: string, text: BinaryString, invocation: Invocation): Reply | ScriptAborted {
    return this.use(({ sandbox, references }) => {
      const known = references.get(name);
      const reference = known ?? sandbox.compile(text);
      if (reference instanceof ErrorReply) return reference;
      this.deadline.begin({ name, text, words: invocation.commandArguments });
      const reply = sandbox.run(reference, name, invocation);
      if (known !== undefined) return reply;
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
      this.names.delete(text);
      this.textBytes -= text.length;
    }
  }

  private start(): Loaded {
    const { deadline, surroundings } = this;
    return {
      sandbox: deadline.exempt(() => new Sandbox(surroundings, deadline)),
      references: new Map(),
    };
  }

  private use<Result>(work: (loaded: Loaded) => Result): Result {
    const loaded = this.idle ?? this.start();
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
