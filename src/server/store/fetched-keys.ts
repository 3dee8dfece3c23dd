/**
 * Runs commands and transactions on keys that are stored elsewhere and fetched one by one, for engines without a database of
 * their own. A command may use several keys, also of other databases. Which ones it needs shows when it runs.
 *
 * Commands on whole databases are deliberately left out: only the engine can list keys.
 */
import { coversDatabases } from '../../base/resp/catalog/command-keys.js';
import { isScriptCommand } from '../../base/resp/catalog/scripts.js';
import { REPLY_BYTES_MAX } from '../../base/resp/limits.js';
import type { Reply } from '../../base/resp/reply.js';
import type { SingleCommand } from './command.js';
import { checkArity, unknownCommand } from './commands/arity.js';
import { commandTable } from './commands/command-table.js';
import { Execution } from './commands/execution.js';
import { internalCommands } from './commands/internal-commands.js';
import { KEYSPACE_READ } from './commands/internal-reads.js';
import { COUNT_KEYS_IN_SLOT_READ } from './commands/long-handlers.js';
import type { Effects } from './commands/scripts/effects.js';
import { type ScriptRequest, Scripts } from './commands/scripts/scripts.js';
import { DATABASE_OUT_OF_RANGE, REPLY_TOO_LONG } from './errors.js';
import { type Keys, NO_KEYS } from './keyspace/keys.js';
import { DATABASE_COUNT } from './keyspace/keyspace.js';
import { FENCED } from './locks/rules.js';
import { isRead, wouldExceed } from './reply-room.js';
import { countedBytes } from './revised-commands.js';

const DATABASE_READS: ReadonlySet<string> = new Set([COUNT_KEYS_IN_SLOT_READ, KEYSPACE_READ]);

/** Whether a command is about all keys of one or more databases. */
export function isAboutDatabases({ arguments: [name = ''] }: SingleCommand): boolean {
  const specification = commandTable.get(name)?.specification;
  return specification === undefined ? DATABASE_READS.has(name) : coversDatabases(specification.description);
}

export class FetchedKeysMachine {
  private readonly execution = new Execution(NO_KEYS);
  private effects: Effects | null = null;

  /** `random` returns numbers in [0, 1). */
  constructor(private readonly random: () => number) {}

  /** From now on, commands may be scripts, and throw `ScriptAborted`. All writes are recorded as effects. */
  allowScripts(request: ScriptRequest): void {
    this.effects = request.effects;
    this.execution.runScript = new Scripts(request).run;
  }

  /** Keys that have expired at `nowMs` do not exist. */
  run(command: SingleCommand, keys: Keys, nowMs: number): Reply {
    this.begin(keys, nowMs);
    return this.carryOut(command);
  }

  /** The replies of the commands of a transaction, one after the other, or `FENCED`. */
  runAll(commands: readonly SingleCommand[], keys: Keys, nowMs: number): Reply {
    this.begin(keys, nowMs);
    let bytesLeft = REPLY_BYTES_MAX;
    const replies: Reply[] = [];
    for (const command of commands) {
      const isTooLong = wouldExceed(command, bytesLeft, (database, key) =>
        this.execution.find(key, database),
      );
      this.execution.replyBytesLeft = bytesLeft;
      const reply = isTooLong ? REPLY_TOO_LONG : this.carryOut(command);
      if (reply === FENCED) return reply;
      const shown = isRead(command) && countedBytes(command, reply) > bytesLeft ? REPLY_TOO_LONG : reply;
      bytesLeft -= countedBytes(command, shown);
      replies.push(shown);
    }
    return replies;
  }

  private begin(keys: Keys, nowMs: number): void {
    this.execution.keys = keys;
    this.execution.replyBytesLeft = REPLY_BYTES_MAX;
    this.execution.random = this.random;
    this.execution.nowMs = Math.floor(nowMs);
  }

  private carryOut(command: SingleCommand): Reply {
    const { arguments: words, database } = command;
    const [name = ''] = words;
    const known = commandTable.get(name);
    const run = known?.run ?? internalCommands.get(name);
    if (run === undefined) return unknownCommand(words);
    const refusal = known === undefined ? null : checkArity(known.specification, words);
    if (refusal !== null) return refusal;
    if (database >= DATABASE_COUNT) return DATABASE_OUT_OF_RANGE;
    this.execution.prepare(command);
    const effects = known?.kind === 'write' && !isScriptCommand(name) ? this.effects : null;
    return effects === null ? run(this.execution, words) : effects.write(this.execution, run, words);
  }
}
