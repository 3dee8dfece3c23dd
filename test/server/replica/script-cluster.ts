/** Replicas on virtual time that run real Lua. */

import { ErrorReply } from '../../../src/base/resp/reply.js';
import { createInterpreter } from '../../../src/server/scripting/interpreter.js';
import type { ClientCommand, SingleCommand } from '../../../src/server/store/command.js';
import {
  type CompiledScript,
  type Interpreter,
  ScriptAborted,
} from '../../../src/server/store/commands/scripts/interpreter.js';
import { plain } from '../store/machine.js';
import { single, VirtualCluster } from './virtual-cluster.js';

const lua = createInterpreter();

/** Ends a script as if it had reached a limit, which would take long. */
export const ABORT = "return 'abort'";

function abortable({ run, text }: CompiledScript): CompiledScript {
  return {
    text,
    run: (invocation) => {
      const reply = run(invocation);
      if (reply === 'abort') throw new ScriptAborted(new ErrorReply('ERR it changed nothing'));
      return reply;
    },
  };
}

/** Without a deadline, which a loaded machine could miss. */
export const UNTIMED: Interpreter = {
  withinTime: (work) => work(),
  nameOf: lua.nameOf,
  find: () => null,
  compile: (name, text) => {
    const compiled = lua.compile(name, text);
    return compiled instanceof ErrorReply ? compiled : abortable(compiled);
  },
};

/** Calls `pass` after each run of a script that has the word "slow" in it, so that a test can move its clocks. */
export function withSlowScripts(pass: () => void): Interpreter {
  const slowScripts = new Set<string>();
  const compile: Interpreter['compile'] = (name, text) => {
    const compiled = UNTIMED.compile(name, text);
    if (compiled instanceof ErrorReply || !text.includes('slow')) return compiled;
    const run: CompiledScript['run'] = (invocation) => {
      try {
        return compiled.run(invocation);
      } finally {
        slowScripts.add(name);
        pass();
      }
    };
    return { text, run };
  };
  return { ...UNTIMED, compile, slowScripts };
}

export const COUNT =
  "local n = (redis.call('get', KEYS[1]) or 0) + 1; redis.call('set', KEYS[1], n); return n";

/** A text is split into words. */
export type Sent = string | ClientCommand;

export function words(...commandArguments: string[]): SingleCommand {
  return { kind: 'single', database: 0, arguments: commandArguments };
}

export function script(text: string, ...keys: string[]): SingleCommand {
  return words('EVAL', text, String(keys.length), ...keys);
}

export class ScriptCluster extends VirtualCluster {
  override interpreter = UNTIMED;

  /** Sends all as writes in one turn. The array fills as they are answered. */
  post(id: string, ...commands: readonly Sent[]): unknown[] {
    const replies: unknown[] = [];
    for (const [at, command] of commands.entries()) {
      this.node(id).replica?.engine.write(
        typeof command === 'string' ? single(command) : command,
        (reply) => {
          replies[at] = plain(reply);
        },
      );
    }
    return replies;
  }

  async send(id: string, ...commands: readonly Sent[]): Promise<unknown[]> {
    const replies = this.post(id, ...commands);
    await this.until(() => Object.keys(replies).length === commands.length);
    return replies;
  }

  async digests(): Promise<ReadonlySet<string>> {
    await this.pass(100);
    const digests = new Set<string>();
    for (const { id } of this.nodes)
      digests.add(
        await this.call<string>(id, (engine, done) => engine.kind === 'raft' && engine.digest(done)),
      );
    return digests;
  }
}
