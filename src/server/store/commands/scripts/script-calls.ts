/** `redis.call` during one run of a script: which commands it may use, and how they run. */

import { asReadIfPossible, describedCommand } from '../../../../base/resp/catalog/catalog.js';
import { type CommandSpecification, calledIn, specify } from '../../../../base/resp/catalog/specification.js';
import {
  REQUEST_ARGUMENTS_MAX,
  STRING_TOO_LONG,
  TOO_MANY_ARGUMENTS,
  VALUE_BYTES_MAX,
} from '../../../../base/resp/limits.js';
import {
  type BinaryString,
  ErrorReply,
  isError,
  OK,
  type Reply,
  SimpleString,
} from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { OUT_OF_MEMORY, READ_ONLY_REPLICA } from '../../errors.js';
import { isGrowing } from '../../growth.js';
import { needsMark, needsSecondMark, needsThirdMark } from '../../revised-commands.js';
import { checkArity, wrongArity } from '../arity.js';
import { CLUSTER_COMMANDS, NO_CLUSTER } from '../cluster-support.js';
import { checkSizes } from '../command-checks.js';
import { commandTable, type StoreCommand } from '../command-table.js';
import { databaseNumberOf } from '../databases.js';
import type { Execution, Handler } from '../execution.js';
import { concernsConsumers, replyIfQuiet } from '../streams/polls.js';
import type { Effects } from './effects.js';
import { type ConsumerCall, type Interpreter, type Invocation, ScriptAborted } from './interpreter.js';
import type { ScriptSlots } from './script-slots.js';
import type { CallList } from './shown-calls.js';

const UNKNOWN_COMMAND = new ErrorReply('ERR Unknown Redis command called from script');
const WRONG_ARITY = new ErrorReply('ERR Wrong number of args calling Redis command from script');
const NOT_ALLOWED = new ErrorReply('ERR This Redis command is not allowed from script');
/** Unlike `NOT_ALLOWED`, this is for a call that Redis allows. */
export const NOT_OFFERED = new ErrorReply(`ERR ${NOT_ALLOWED.detail}`);
const READ_ONLY = new ErrorReply('ERR Write commands are not allowed from read-only scripts.');
const PONG = new SimpleString('PONG');

/** The commands of a connection that also make sense in a script. Its time stands still, as it does for expiry. */
const CONNECTION_COMMANDS = new Map<string, Handler>([
  ['ECHO', (_, [, message = '']) => message],
  ['PING', (_, words) => (words.length > 2 ? wrongArity('ping') : (words[1] ?? PONG))],
  ['SELECT', select],
  ['TIME', ({ nowMs }) => [String(Math.floor(nowMs / 1000)), String((nowMs % 1000) * 1000)]],
]);

/** The usual spellings of each command. Converting a name to upper case would take as long as many commands do. */
let bySpelling: ReadonlyMap<string, StoreCommand> | undefined;

function findCommand(spelling: string): StoreCommand | undefined {
  bySpelling ??= new Map(
    [...commandTable].flatMap(([name, command]) => [
      [name, command],
      [name.toLowerCase(), command],
    ]),
  );
  return bySpelling.get(spelling) ?? commandTable.get(upperCase(spelling));
}

/** Where the calls of a script go, besides its keys. */
export interface CallTargets {
  readonly interpreter: Interpreter;
  readonly effects: Effects;
  /** Present if the client is connected to another node. */
  readonly clientNode?: NodeId | undefined;
}

export interface Permissions {
  readonly mayWrite: boolean;
  /** Whether the first write may be one that adds data. As in Redis, later ones always may. */
  readonly mayGrow: boolean;
}

export class ScriptCalls implements Invocation {
  private hasWritten = false;

  constructor(
    readonly commandArguments: readonly BinaryString[],
    readonly keyCount: number,
    private readonly execution: Execution,
    private readonly targets: CallTargets,
    private readonly permissions: Permissions,
    /** Null in a cluster without shards. */
    private readonly slots: ScriptSlots | null,
    /** Gets the calls that are not refused; null if no one asks for them. */
    private readonly shown: CallList | null,
  ) {}

  call(words: BinaryString[]): Reply {
    const reply = this.carryOut(words);
    // This error promises that nothing was done, so the earlier writes of the script must go, too.
    if (isError(reply, 'NOTSUPPORTED')) throw new ScriptAborted(reply as ErrorReply);
    return reply;
  }

  private carryOut(words: BinaryString[]): Reply {
    const spelling = words[0] ?? '';
    const command = findCommand(spelling);
    const name = command?.specification.name ?? upperCase(spelling);
    words[0] = name;
    if (command === undefined) return this.callOutsideTable(name, spelling, words);
    const refusal = this.refusalOf(command, words);
    if (refusal !== null) return refusal;
    this.shown?.add(this.execution.databaseNumber, words.with(0, spelling));
    this.execution.isInScript = true;
    this.execution.isNewer = needsSecondMark(words);
    this.execution.isRevised = this.execution.isNewer || needsMark(words);
    this.execution.isQuiet = this.execution.isNewer && needsThirdMark(words);
    const reply = this.run(command, words);
    return concernsConsumers(name) ? this.withSightings(words, reply) : reply;
  }

  private run(command: StoreCommand, words: readonly BinaryString[]): Reply {
    const quiet = this.execution.isQuiet ? replyIfQuiet(this.execution, words) : undefined;
    if (quiet !== undefined) return quiet;
    if (command.kind === 'read' || asReadIfPossible(words) !== words)
      return command.run(this.execution, words);
    this.hasWritten = true;
    const reply = this.targets.effects.write(this.execution, command.run, words);
    const hasPublished = reply === 0 && command.specification.description.group === 'pubsub';
    return hasPublished ? (this.askNode(words) ?? reply) : reply;
  }

  private withSightings(words: readonly BinaryString[], reply: Reply): Reply {
    const { execution, targets } = this;
    const call: ConsumerCall = { database: execution.databaseNumber, words, reply };
    const read = (question: readonly BinaryString[]): Reply =>
      findCommand(question[0] ?? '')?.run(execution, question) ?? null;
    const run = { commandArguments: this.commandArguments, request: targets.effects };
    return targets.interpreter.withSightings?.(call, run, read) ?? reply;
  }

  private askNode(words: readonly BinaryString[]): Reply | undefined {
    return this.targets.interpreter.askNode?.(words, this.targets.clientNode);
  }

  private callOutsideTable(name: string, spelling: string, words: readonly BinaryString[]): Reply {
    const description = describedCommand(name);
    if (description === undefined) return UNKNOWN_COMMAND;
    if (checkArity({ name, arity: description.arity, subcommands: null }, words) !== null) return WRONG_ARITY;
    // Redis forbids this one before it considers whether it is a cluster.
    if (name === 'CLUSTER' && upperCase(words[1] ?? '') === 'RESET') return NOT_ALLOWED;
    // A script does not know its connection. Without shards it may combine any keys, as on a single Redis.
    if (this.slots === null && CLUSTER_COMMANDS.has(name)) return NO_CLUSTER;
    const own = CONNECTION_COMMANDS.get(name);
    const refusal = own === undefined ? checkCall(specify(description), words) : null;
    if (refusal !== null) return refusal;
    const reply = own === undefined ? this.askNode(words) : own(this.execution, words);
    if (reply === undefined) return NOT_OFFERED;
    // As in Redis, SELECT is shown with its new database.
    this.shown?.add(this.execution.databaseNumber, words.with(0, spelling));
    return reply;
  }

  private refusalOf(
    { kind, specification }: StoreCommand,
    words: readonly BinaryString[],
  ): ErrorReply | null {
    const { mayGrow, mayWrite } = this.permissions;
    const refusal = checkCall(specification, words);
    if (refusal !== null) return refusal;
    const called = calledIn(specification, words);
    if (called.kind === 'node' || specification.description.group === 'scripting') return NOT_OFFERED;
    if (kind === 'write' && !mayWrite) return READ_ONLY;
    if (this.execution.isOnReplica && called.flags.includes('write')) return READ_ONLY_REPLICA;
    if (!mayGrow && !this.hasWritten && isGrowing(words)) return OUT_OF_MEMORY;
    if (words.length > REQUEST_ARGUMENTS_MAX) return TOO_MANY_ARGUMENTS;
    for (const word of words) if (word.length > VALUE_BYTES_MAX) return STRING_TOO_LONG;
    return (
      checkSizes(specification, words) ?? this.slots?.refusalOf(specification.description, words) ?? null
    );
  }
}

/** Null if the command has the right arguments, and is one that Redis allows in a script. */
function checkCall(specification: CommandSpecification, words: readonly BinaryString[]): ErrorReply | null {
  const unfit = checkArity(specification, words);
  if (unfit === null) return calledIn(specification, words).flags.includes('noscript') ? NOT_ALLOWED : null;
  if (!unfit.message.includes('unknown subcommand')) return WRONG_ARITY;
  // The catalog leaves out the HELP that a node adds to its own commands.
  return upperCase(words[1] ?? '') === 'HELP' ? NOT_OFFERED : UNKNOWN_COMMAND;
}

function select(execution: Execution, [, number = '']: readonly BinaryString[]): Reply {
  const database = databaseNumberOf(number);
  if (typeof database !== 'number') return database;
  execution.select(database);
  return OK;
}
