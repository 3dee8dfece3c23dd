/** A script under a fault such as `@write error OOM`. Redis runs it until it calls a command that is refused, which a dry run finds out. */

import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import { calledIn } from '../../../base/resp/catalog/specification.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { RedisErrorName } from '../../../contracts/faults/command-rule.js';
import type { Answer } from '../../replica/contract/engine.js';
import { type ClientCommand, type SingleCommand, singleCommand } from '../../store/command.js';
import { checkArity } from '../../store/commands/arity.js';
import { commandTable } from '../../store/commands/command-table.js';
import type { CompiledScript, Interpreter, Invocation } from '../../store/commands/scripts/interpreter.js';
import { flagsOf } from '../../store/commands/scripts/shebang.js';
import type { LoneTask, Request } from '../context/request.js';
import type { Client } from '../context/server-context.js';
import type { CommandFault } from '../faults/command-faults.js';
import { runsScript, type SentCommand, scriptSource } from '../faults/command-match.js';
import { declaredFlags, redisError, rejectsFlags, SCRIPT_STATES, stateOf } from './error-states.js';
import { asLoneTask, rehearse, writeOf } from './rehearsal.js';

const STALE = new ErrorReply('ERR Can not execute the command on a stale replica');

/** The replies of the scripts that were refused, by their words. */
type Refusals = Map<readonly BinaryString[], Reply>;

/** The request of a script or a transaction. The fault counts a script only if it gets as far as a command that Redis would refuse. */
export function unlessRefused(
  client: Client,
  fault: CommandFault,
  commands: readonly SentCommand[],
  request: Request,
): Request {
  const state = stateOf(fault);
  if (state === null) return request;
  const scripts = commands.filter(
    (each) => runsScript(each) && fault.matches(each) && !wasCounted(client, state, each),
  );
  const write = writeOf(request);
  if (write === null || scripts.length === 0) return request;
  const task = asLoneTask(client, request, write);
  const run = async (answer: Answer): Promise<void> => {
    const matched = new Set(scripts.map(({ words }) => words));
    const interpreter = new RefusingInterpreter(client.server.interpreter, state, matched);
    const { reply } = await rehearse(client, write, interpreter);
    const { refusals } = interpreter;
    const hasRun = write.kind === 'single' || Array.isArray(reply);
    if (hasRun && fault.strikes(scripts.filter(({ words }) => refusals.has(words))))
      runRefused(client, task, write, refusals, answer);
    else task.run(answer);
  };
  return { ...task, run: (answer) => void run(answer) };
}

/** The rejection of a command. If Redis gives that error only after it has compiled the script of an EVAL, the script is cached first. */
export function cachingScript(client: Client, command: SentCommand, rejection: Request): Request {
  const error = rejection.type === 'answered' ? rejection.reply : null;
  if (!(error instanceof ErrorReply) || !SCRIPT_STATES.includes(error.message.split(' ')[0] ?? ''))
    return rejection;
  if (scriptSource(command) !== 'text' || declaredFlags(client, command) !== null) return rejection;
  const plain = singleCommand(command.words, client.database);
  const script = client.interceptor?.failures.forEngine(plain) ?? plain;
  return {
    type: 'alone',
    run: (answer) => client.server.engine.write(readOnly(script), () => answer(error)),
  };
}

/** A script whose flags Redis rejects has had its turn like any other command. */
function wasCounted(client: Client, state: string, script: SentCommand): boolean {
  const flags = declaredFlags(client, script);
  return flags !== null && rejectsFlags(state, flags);
}

/** The other commands of a transaction take effect, as in Redis. */
function runRefused(
  client: Client,
  task: LoneTask,
  write: ClientCommand,
  refusals: Refusals,
  answer: Answer,
): void {
  const { engine } = client.server;
  if (write.kind === 'single') {
    engine.write(readOnly(write), () => answer(refusals.get(write.arguments) ?? null));
    return;
  }
  const commands = write.commands.map((each) => (refusals.has(each.arguments) ? readOnly(each) : each));
  const merged = (replies: readonly Reply[]): Reply =>
    write.commands.map(
      ({ arguments: words }, at) => (refusals.has(words) ? refusals.get(words) : replies[at]) ?? null,
    );
  task.runWith?.(
    (_transaction, done) =>
      engine.write({ ...write, commands }, (reply) => done(Array.isArray(reply) ? merged(reply) : reply)),
    answer,
  );
}

/** In this form, a script changes nothing but the script cache. */
function readOnly(script: SingleCommand): SingleCommand {
  const [name = ''] = script.arguments;
  return { ...script, arguments: script.arguments.with(0, scriptTraits(name)?.readOnlyForm ?? name) };
}

class RefusingInterpreter implements Interpreter {
  /** From the last run of each script. */
  readonly refusals: Refusals = new Map();

  constructor(
    private readonly inner: Interpreter,
    private readonly state: RedisErrorName,
    private readonly matched: ReadonlySet<readonly BinaryString[]>,
  ) {}

  withinTime<Result>(work: () => Result): Result {
    return this.inner.withinTime(work);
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
    const { commandArguments, keyCount } = invocation;
    if (!this.matched.has(commandArguments)) return script.run(invocation);
    const { error, refusals, state } = this;
    const declared = flagsOf(script.text);
    refusals.delete(commandArguments);
    if (declared === null ? state === 'MASTERDOWN' : rejectsFlags(state, declared)) {
      refusals.set(commandArguments, error);
      return error;
    }
    if (declared !== null && state !== 'MASTERDOWN') return script.run(invocation);
    let hasRefused = false;
    let hasWritten = false;
    const call = (words: BinaryString[]): Reply => {
      const specification = commandTable.get(upperCase(words[0] ?? ''))?.specification;
      if (specification === undefined || checkArity(specification, words) !== null)
        return invocation.call(words);
      const { flags } = calledIn(specification, words);
      // Redis cannot undo a write, so it lets a script that has written finish.
      const refusal = hasWritten ? null : this.refusalOf(flags);
      hasRefused ||= refusal !== null;
      hasWritten ||= refusal === null && flags.includes('write');
      return refusal ?? invocation.call(words);
    };
    const reply = script.run({ commandArguments, keyCount, call });
    // A script may catch the error and delete a key instead. A struck one takes no effect, so it must not seem to have succeeded.
    if (hasRefused) refusals.set(commandArguments, hasWritten ? error : reply);
    return reply;
  }

  private get error(): ErrorReply {
    return redisError(this.state);
  }

  private refusalOf(flags: readonly string[]): ErrorReply | null {
    if (this.state === 'MASTERDOWN') return flags.includes('stale') ? null : STALE;
    return flags.includes(this.state === 'OOM' ? 'denyoom' : 'write') ? this.error : null;
  }
}
