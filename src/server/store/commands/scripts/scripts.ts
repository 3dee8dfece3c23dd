import { scriptTraits } from '../../../../base/resp/catalog/scripts.js';
import { type BinaryString, ErrorReply, type Reply, SimpleString } from '../../../../base/resp/reply.js';
import { replyBytesMax } from '../../../../base/resp/reply-size.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { seenScript } from '../../../../contracts/trace/script-title.js';
import { READ_ONLY_REPLICA, REPLY_TOO_LONG } from '../../errors.js';
import { refuse } from '../../refusal.js';
import { integerArgument } from '../arguments.js';
import type { Execution, Handler } from '../execution.js';
import { type CompiledScript, type Interpreter, ScriptAborted } from './interpreter.js';
import {
  DROP_SCRIPTS,
  dropScripts,
  findScript,
  hasScript,
  isKept,
  KEEP_SCRIPT,
  keepScript,
  Origin,
  SCRIPT_BYTES_MAX,
  SHARE_KEYS,
} from './script-cache.js';
import { type CallTargets, type Permissions, ScriptCalls } from './script-calls.js';
import { ScriptMigration, type ScriptShard, ScriptSlots } from './script-slots.js';
import { flagsOf } from './shebang.js';
import { CallList, withCalls } from './shown-calls.js';

export const NO_SCRIPT = new ErrorReply('NOSCRIPT No matching script. Please use EVAL.');
export const NOT_BUSY = new ErrorReply('NOTBUSY No scripts in execution right now.');
const TOO_MANY_KEYS = new ErrorReply("ERR Number of keys can't be greater than number of args");
const NEGATIVE_KEYS = new ErrorReply("ERR Number of keys can't be negative");
const BAD_FLUSH = new ErrorReply('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
const WRITE_FLAG = new ErrorReply('ERR Can not execute a script with write flag using *_ro command.');
const NO_CLUSTER_FLAG = new ErrorReply("ERR Can not run script on cluster, 'no-cluster' flag is set.");
const NO_OOM_FLAG = new ErrorReply(
  "OOM allow-oom flag is not set on the script, can not run it when used memory > 'maxmemory'",
);
const SCRIPT_TOO_LONG = new ErrorReply(
  `ERR a script may have at most ${SCRIPT_BYTES_MAX} bytes; pass data as arguments`,
);
const HELP = [
  'SCRIPT <subcommand> [<argument> ...]. Subcommands are:',
  'EXISTS <sha1> [<sha1> ...]',
  '    Report which of these scripts are in the cache.',
  'FLUSH [ASYNC|SYNC]',
  '    Empty the cache.',
  'KILL',
  '    End the long scripts of all nodes. They change nothing.',
  'LOAD <script>',
  '    Add a script to the cache, without running it.',
  'HELP',
  '    Print this help.',
].map((line) => new SimpleString(line));

/** What the scripts of one request share. */
export interface ScriptRequest extends CallTargets {
  readonly isOutOfMemory: boolean;
  /** False if the engine has already put the texts of EVAL into the cache. */
  readonly keepsEvaluated: boolean;
  /** Present if the keys are those of a shard. */
  readonly shard?: ScriptShard | undefined;
}

export class Scripts {
  constructor(private readonly request: ScriptRequest) {}

  /** Throws `ScriptAborted`. */
  readonly run: Handler = (execution, words) =>
    words[0] === 'SCRIPT' ? this.manage(execution, words) : this.evaluate(execution, words);

  private evaluate(execution: Execution, words: readonly BinaryString[]): Reply {
    const [command = '', source = '', count] = words;
    const keyCount = integerArgument(count);
    if (keyCount > words.length - 3) return TOO_MANY_KEYS;
    if (keyCount < 0) return NEGATIVE_KEYS;
    const traits = scriptTraits(command);
    const { clientNode, effects, interpreter, shard } = this.request;
    const moving = shard && execution.meetsMigration ? interpreter.movingKeysOf?.(shard.id) : undefined;
    // The leader is the source, so a script from another node has come to the target.
    const migration =
      moving &&
      new ScriptMigration(
        execution,
        moving,
        new Set(words.slice(3, 3 + keyCount)),
        clientNode !== undefined,
        effects.count > 0,
      );
    const { name, script } =
      traits?.source === 'sha'
        ? this.find(execution, source.toLowerCase())
        : this.load(execution, source, Origin.Evaluated);
    const permissions = this.permissionsOf(script.text, traits?.isReadOnly === true, execution.isOnReplica);
    const slots = this.slotsOf(script.text, keyCount > 0 ? words[3] : undefined, migration);
    const { databaseNumber } = execution;
    const shown = execution.showsCalls ? new CallList() : null;
    const reply = script.run(
      new ScriptCalls(words, keyCount, execution, this.request, permissions, slots, shown),
    );
    execution.select(databaseNumber);
    if (replyBytesMax(reply) > execution.replyBytesLeft) throw new ScriptAborted(REPLY_TOO_LONG);
    return shown === null ? reply : withCalls(reply, seenScript(name, script.text), shown);
  }

  private permissionsOf(text: BinaryString, isReadOnly: boolean, isOnReplica: boolean): Permissions {
    const { isOutOfMemory } = this.request;
    const flags = flagsOf(text);
    if (flags === null) return { mayWrite: !isReadOnly, mayGrow: !isOutOfMemory };
    const mayWrite = !flags.includes('no-writes');
    if (mayWrite && isOnReplica) refuse(READ_ONLY_REPLICA);
    if (mayWrite && isReadOnly) refuse(WRITE_FLAG);
    if (mayWrite && isOutOfMemory && !flags.includes('allow-oom')) refuse(NO_OOM_FLAG);
    return { mayWrite, mayGrow: true };
  }

  private slotsOf(
    text: BinaryString,
    firstKey: BinaryString | undefined,
    migration?: ScriptMigration,
  ): ScriptSlots | null {
    const { shard } = this.request;
    if (shard === undefined) return null;
    const flags = flagsOf(text);
    if (flags?.includes('no-cluster')) refuse(NO_CLUSTER_FLAG);
    return new ScriptSlots(shard, firstKey, flags?.includes('allow-cross-slot-keys') ?? true, migration);
  }

  private manage(execution: Execution, words: readonly BinaryString[]): Reply {
    const [, subcommand = '', ...rest] = words;
    switch (upperCase(subcommand)) {
      case 'LOAD':
        return this.load(execution, rest[0] ?? '', Origin.Loaded).name;
      case 'EXISTS':
        return rest.map((name) => Number(hasScript(execution, name.toLowerCase())));
      case 'FLUSH':
        if (!isFlush(words)) return BAD_FLUSH;
        return this.request.effects.write(execution, dropScripts, [DROP_SCRIPTS, ...SHARE_KEYS]);
      case 'KILL':
        return NOT_BUSY;
      default:
        return HELP;
    }
  }

  private find(execution: Execution, name: string): NamedScript {
    const { interpreter } = this.request;
    if (!hasScript(execution, name)) refuse(NO_SCRIPT);
    const script = interpreter.find(name);
    return script === null ? compileText(interpreter, findScript(execution, name) ?? '') : { name, script };
  }

  private load(execution: Execution, text: BinaryString, origin: Origin): NamedScript {
    const { effects, interpreter, keepsEvaluated } = this.request;
    const named = compileText(interpreter, text);
    const { name } = named;
    if ((origin === Origin.Loaded || keepsEvaluated) && !isKept(execution, name, origin))
      effects.write(execution, keepScript, [KEEP_SCRIPT, name, origin, text]);
    return named;
  }
}

interface NamedScript {
  readonly name: string;
  readonly script: CompiledScript;
}

/** Refuses the command if the text is no valid script. Throws `ScriptAborted`. */
export function compileText(interpreter: Interpreter, text: BinaryString): NamedScript {
  if (text.length > SCRIPT_BYTES_MAX) refuse(SCRIPT_TOO_LONG);
  flagsOf(text);
  const name = interpreter.nameOf(text);
  const script = interpreter.find(name) ?? interpreter.compile(name, text);
  return script instanceof ErrorReply ? refuse(script) : { name, script };
}

/** Whether a command is a valid SCRIPT FLUSH. */
export function isFlush([name, ...rest]: readonly BinaryString[]): boolean {
  return name === 'SCRIPT' && rest.length <= 2 && /^FLUSH( A?SYNC)?$/i.test(rest.join(' '));
}
