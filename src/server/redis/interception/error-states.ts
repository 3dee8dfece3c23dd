/** Which commands the effect `error` rejects before they run, and at which point of a transaction. It follows `processCommand` of Redis 7.0. */
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { REDIS_ERRORS, type RedisErrorName } from '../../../contracts/faults/command-rule.js';
import { flagsOf, type ScriptFlag } from '../../store/commands/scripts/shebang.js';
import { Refusal } from '../../store/refusal.js';
import type { Client } from '../context/server-context.js';
import type { CommandFault } from '../faults/command-faults.js';
import { runsScript, type SentCommand, scriptSource, shaOf } from '../faults/command-match.js';
import type { Transaction } from '../requests/transaction.js';

/** In these states, Redis accepts a script that declares no flags, and refuses it only when it runs. */
export const SCRIPT_STATES: readonly string[] = ['OOM', 'READONLY', 'NOREPLICAS', 'MASTERDOWN'];

/** By the words of a command, the faults that counted it when it was queued. They do not count it again at EXEC. */
const queuedUnder = new WeakMap<readonly BinaryString[], readonly CommandFault[]>();
const abortedBy = new WeakMap<Transaction, CommandFault>();

export function redisError(name: RedisErrorName): ErrorReply {
  return new ErrorReply(REDIS_ERRORS[name], 'received');
}

/** The error of a fault that stands for a state of Redis, and strikes only what Redis refuses in it. Others strike all that they match. */
export function stateOf({ rule: { effect, match } }: CommandFault): RedisErrorName | null {
  if (effect.type !== 'error' || match.type !== 'class') return null;
  const isState =
    match.name === '@write' ? SCRIPT_STATES.includes(effect.name) : effect.name === 'MASTERDOWN';
  return isState ? effect.name : null;
}

/** The error for a command that MULTI is about to queue, if one strikes it. */
export function errorOfQueued(
  client: Client,
  transaction: Transaction,
  command: SentCommand,
): ErrorReply | null {
  const { inForce } = client.server.commandFaults;
  // A queue takes memory, so a full Redis does not even queue a read.
  const counting = inForce.filter((fault) => stateOf(fault) === 'OOM' || rejects(client, fault, command));
  queuedUnder.set(command.words, counting);
  for (const fault of counting) {
    const { effect } = fault.rule;
    if (effect.type !== 'error') continue;
    if (!fault.strikes([command], fault.matchesKey)) continue;
    if (effect.name !== 'NOSCRIPT') abortedBy.set(transaction, fault);
    return redisError(effect.name);
  }
  return null;
}

/** Counts a request for a fault with the effect `error`, and returns whether that rejects it. `queued` are the commands of an EXEC. */
export function strikesWithError(
  client: Client,
  fault: CommandFault,
  command: SentCommand,
  queued: readonly SentCommand[],
  transaction: Transaction | null,
): boolean {
  const { effect } = fault.rule;
  const earlier = rejectedAtExec(client, fault, queued);
  if (effect.type === 'error' && effect.name === 'NOSCRIPT') {
    for (const each of earlier)
      if (fault.strikes([each])) transaction?.failAtExec(each, redisError(effect.name));
  } else if (fault.strikes(earlier)) return true;
  return rejects(client, fault, command) && fault.strikes([command]);
}

/** The error that EXEC names in place of "previous errors", if the fault that has aborted its transaction lasts. It is no further strike. */
export function errorOfAborted(
  client: Client,
  transaction: Transaction,
  queued: readonly SentCommand[],
): ErrorReply | null {
  const fault = abortedBy.get(transaction);
  if (fault === undefined || fault.isSpent || !client.server.commandFaults.inForce.includes(fault))
    return null;
  const { effect, match } = fault.rule;
  if (effect.type !== 'error') return null;
  const isBusy = effect.name === 'BUSY' && match.type === 'class';
  return isBusy || rejectedAtExec(client, fault, queued).length > 0 ? redisError(effect.name) : null;
}

/** Whether Redis rejects a script in this state because of the flags that it declares. */
export function rejectsFlags(state: string, flags: readonly ScriptFlag[]): boolean {
  if (state === 'MASTERDOWN') return !flags.includes('allow-stale');
  return !flags.includes('no-writes') && !(state === 'OOM' && flags.includes('allow-oom'));
}

/** Null if the script declares none or invalid ones, or if this node has not compiled the script that EVALSHA names. */
export function declaredFlags(client: Client, script: SentCommand): readonly ScriptFlag[] | null {
  const [, source = ''] = script.words;
  try {
    return flagsOf(
      scriptSource(script) === 'sha' ? (client.server.interpreter.find(shaOf(script))?.text ?? '') : source,
    );
  } catch (thrown) {
    if (thrown instanceof Refusal) return null;
    throw thrown;
  }
}

function rejectedAtExec(
  client: Client,
  fault: CommandFault,
  queued: readonly SentCommand[],
): readonly SentCommand[] {
  return queued.filter(
    (each) => !queuedUnder.get(each.words)?.includes(fault) && rejects(client, fault, each),
  );
}

function rejects(client: Client, fault: CommandFault, command: SentCommand): boolean {
  if (!fault.matches(command)) return false;
  const state = stateOf(fault);
  if (state === null) return true;
  if (!runsScript(command)) return state !== 'OOM' || command.specification.flags.includes('denyoom');
  const flags = declaredFlags(client, command);
  return flags !== null && rejectsFlags(state, flags);
}
