/**
 * Runs commands on fetched keys, and scripts too, for engines without a leader that would. The keys get the changes of
 * a script only if it was not aborted. The engine then replicates them like those of any command.
 */
import { ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import type { SingleCommand } from '../../command.js';
import { NO_INTERPRETER } from '../../errors.js';
import { FetchedKeysMachine } from '../../fetched-keys.js';
import type { Keys } from '../../keyspace/keys.js';
import { Overlay } from '../../keyspace/overlay.js';
import { Refusal } from '../../refusal.js';
import { Effects, limitOverlay } from './effects.js';
import { type Interpreter, ScriptAborted, ScriptCutShort, ScriptTimedOut } from './interpreter.js';
import { hasScripts } from './script-entries.js';

const JUST_STOPPED = new ErrorReply(
  'TRYAGAIN another call of this script has just exceeded its time; nothing was done',
);

export interface ScriptHost {
  readonly interpreter?: Interpreter;
  nowMs(): number;
  random(): number;
}

/** A request that has exceeded its time. */
interface Runaway {
  readonly script: SingleCommand;
  readonly reply: ErrorReply;
}

interface Attempt {
  readonly effects: Effects;
  readonly overlay: Overlay;
  readonly reply: Reply;
}

export class LocalScripts {
  private readonly plain: FetchedKeysMachine;
  /** Engines run a request again when its keys have changed, which must not stop the node again. */
  private runaway: Runaway | null = null;

  constructor(
    private readonly host: ScriptHost,
    private readonly isOutOfMemory: () => boolean = () => false,
  ) {
    this.plain = new FetchedKeysMachine(host.random);
  }

  run(command: SingleCommand, keys: Keys, nowMs: number): Reply {
    if (!hasScripts(command)) return this.plain.run(command, keys, nowMs);
    return this.attempt(command, keys, (machine, overlay) => machine.run(command, overlay, nowMs));
  }

  /** The replies of the commands of a transaction, or the error of an aborted script. */
  runAll(commands: readonly SingleCommand[], keys: Keys, nowMs: number): Reply {
    const script = commands.find(hasScripts);
    if (script === undefined) return this.plain.runAll(commands, keys, nowMs);
    return this.attempt(script, keys, (machine, overlay) => machine.runAll(commands, overlay, nowMs));
  }

  /** Whether a script got this reply for exceeding its time. It would get it again, whatever its keys hold. */
  isRunaway(reply: Reply): boolean {
    return reply === this.runaway?.reply;
  }

  private attempt(
    script: SingleCommand,
    keys: Keys,
    work: (machine: FetchedKeysMachine, overlay: Keys) => Reply,
  ): Reply {
    const { host, runaway } = this;
    const { interpreter } = host;
    if (interpreter === undefined) return NO_INTERPRETER;
    if (runaway?.script === script) return runaway.reply;
    try {
      const { effects, overlay, reply } = interpreter.withinTime((): Attempt => {
        const machine = new FetchedKeysMachine(host.random);
        const overlay = new Overlay(keys, limitOverlay);
        const effects = new Effects(host.random);
        machine.allowScripts({
          interpreter,
          effects,
          isOutOfMemory: this.isOutOfMemory(),
          keepsEvaluated: false,
        });
        return { effects, overlay, reply: work(machine, overlay) };
      });
      overlay.writeThrough();
      effects.onFinish?.();
      return reply;
    } catch (thrown) {
      if (!(thrown instanceof ScriptAborted || thrown instanceof Refusal)) throw thrown;
      const reply = thrown instanceof ScriptCutShort ? JUST_STOPPED : thrown.reply;
      if (thrown instanceof ScriptTimedOut) this.runaway = { script, reply };
      return reply;
    }
  }
}
