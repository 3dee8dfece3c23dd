/**
 * The effects of faults for single commands. The faults take their turns in the order in which they began, and the first that
 * strikes a request keeps it from the others.
 */

import type { CommandSpecification } from '../../../../base/resp/catalog/specification.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { losesBatch, strikesReply } from '../../../../contracts/faults/command-rule.js';
import type { CommandFault } from '../../faults/command-faults.js';
import { runsScript, type SentCommand, sentCommand } from '../../faults/command-match.js';
import { answered, type Interception, NO_REPLY, type Request } from '../context/request.js';
import type { Client } from '../context/server-context.js';
import { errorOfAborted, type OpenTransaction, redisError, strikesWithError } from './error-states.js';
import { LosableWrite } from './losable-write.js';
import { cachingScript, unlessRefused } from './refused-script.js';
import { writeOf } from './rehearsal.js';
import { WatchedWrite } from './watched-write.js';

/** A valid request of an application, before anything was done for it. */
export interface Target {
  readonly client: Client;
  readonly command: SentCommand;
  /** For EXEC, the commands that it would run; otherwise none. */
  readonly queued: readonly SentCommand[];
  readonly transaction: OpenTransaction | null;
  /** Whether `failsOverBefore` has counted it. */
  readonly isForeseen: boolean;
  /** The request as it is without faults. Call it at most once. */
  proceed(): Request;
  /** Rejects it as Redis rejects a command: EXEC gets EXECABORT. */
  refuse(error: ErrorReply): Request;
}

/** A script that ends with any other error has run, and may have written. */
const NOT_RUN =
  /^(NOSCRIPT|CLUSTERDOWN|TRYAGAIN|MOVED|CROSSSLOT|NOTSUPPORTED|MISCONF|NOREPLICAS|OOM|READONLY|UNKNOWNOUTCOME) /;

/** The request that runs in place of the target. */
export function strikeRequest(target: Target): Request {
  const { client, command, queued, transaction } = target;
  if (transaction?.isAborted && command.specification.name === 'EXEC') {
    const error = errorOfAborted(client, transaction, queued);
    return error === null ? target.proceed() : withError(target, error);
  }
  const commands = [...queued, command];
  const faults = client.server.commandFaults.inForce.filter(
    (fault) => !fault.isSpent && commands.some(fault.matches),
  );
  for (const fault of faults) {
    if (strikesReply(fault.rule.effect) || losesWrite(fault)) continue;
    if (target.isForeseen && causesFailover(fault)) continue;
    const isStruck =
      fault.rule.effect.type === 'error'
        ? strikesWithError(client, fault, command, queued, transaction)
        : fault.strikes(commands);
    if (isStruck) return struck(fault, target);
  }
  const waiting = faults.filter(({ rule }) => strikesReply(rule.effect));
  const losing = faults.filter(losesWrite);
  let request = target.proceed();
  const hasRun = (reply: Reply): boolean => wasCarriedOut(command, reply);
  // The rest of a lost batch was sent before the strike, so it has no retry.
  const watched = client.output.isLost ? null : WatchedWrite.of(client, request, waiting);
  // A repeat that fails because of the first sending, as XADD with the same ID does, was still sent.
  if (watched !== null) request = watched.follow(request, (reply) => hasRun(reply) || isOwnError(reply));
  const write = losing.length > 0 ? writeOf(request) : null;
  const losable = write === null ? null : new LosableWrite(client, write);
  if (losable !== null)
    request = losable.decide(request, hasRun, () => losing.some((each) => each.strikes(commands)));
  request = faults.reduceRight((next, fault) => unlessRefused(client, fault, commands, next), request);
  if (waiting.length === 0 && losable === null) return request;
  const intercept: Interception = (reply, hold) => {
    const lostReply = losable?.finish();
    return lostReply === undefined ? strikeReply(target, reply, hold, watched) : lostReply;
  };
  if (request.type !== 'answered') return { ...request, intercept };
  const { reply } = request;
  return { type: 'free', run: (answer) => answer(reply), intercept };
}

/** Lets a fault that begins while the command is blocked strike its reply. */
export function strikeWhenServed(
  client: Client,
  request: Request,
  sent: { readonly specification: CommandSpecification; readonly arguments: readonly BinaryString[] },
): Request {
  if (request.type !== 'alone' || !request.isBlocking || request.intercept !== undefined) return request;
  const intercept: Interception = (reply, hold) =>
    client.server.commandFaults.isActive
      ? strikeReply(
          { client, command: sentCommand(sent.specification, sent.arguments), queued: [] },
          reply,
          hold,
          WatchedWrite.served(client, request, reply),
        )
      : reply;
  return { ...request, intercept };
}

/**
 * Returns the reply to send. It asks the faults that are in force now, which a blocked command may not have met when it began. They
 * count only a command that was carried out, so that a refusal does not use up a strike.
 */
function strikeReply(
  { client, command, queued }: Pick<Target, 'client' | 'command' | 'queued'>,
  reply: Reply,
  hold: Parameters<Interception>[1],
  watched: WatchedWrite | null,
): Reply {
  if (client.output.isLost || !wasCarriedOut(command, reply)) return reply;
  const { commandFaults } = client.server;
  const fault = commandFaults.inForce.find(
    (each) => strikesReply(each.rule.effect) && each.strikes([...queued, command]),
  );
  if (fault === undefined) return reply;
  watched?.struckBy(fault);
  const { effect } = fault.rule;
  if (effect.type === 'delay') commandFaults.delay(fault, effect.delayMs, hold());
  else if (losesBatch(effect)) client.loseBatch(effect.type === 'lose-reply');
  else return hangUp(client);
  if (effect.type === 'silence') fault.closeInTheEnd(client);
  return reply;
}

/**
 * Counts a transaction that has arrived as a whole for the faults that cause a failover, and returns whether one strikes. Redis
 * takes such a transaction in one go, so a failover comes before its MULTI, and each write gets READONLY in place of QUEUED.
 */
export function failsOverBefore(client: Client, commands: readonly SentCommand[]): boolean {
  return client.server.commandFaults.inForce.some(
    (fault) => causesFailover(fault) && fault.strikes(commands),
  );
}

export function causesFailover(fault: CommandFault): boolean {
  return fault.rule.effect.type === 'failover' && !fault.isSpent;
}

function losesWrite({ rule }: CommandFault): boolean {
  return rule.effect.type === 'lose-write';
}

/** The effects that strike before the command runs. */
function struck(fault: CommandFault, target: Target): Request {
  const { effect } = fault.rule;
  switch (effect.type) {
    case 'lose-request':
      return { type: 'free', run: (answer) => answer(hangUp(target.client)) };
    case 'failover': {
      const commands = [target.command, ...target.queued].map(({ specification }) => specification);
      // This also reads the strike, which is the failover.
      const refusal = target.client.failures.refusalOf(commands);
      return refusal === null ? target.proceed() : target.refuse(refusal);
    }
    case 'error':
      return cachingScript(target.client, target.command, withError(target, redisError(effect.name)));
    case 'lose-reply':
    case 'lose-later-replies':
    case 'silence':
    case 'delay':
    case 'lose-write':
      return target.proceed();
  }
}

function withError({ client, command, refuse }: Target, error: ErrorReply): Request {
  const isOfCluster = error.code === 'TRYAGAIN' || error.code === 'CLUSTERDOWN';
  if (!isOfCluster || command.specification.name !== 'EXEC') return refuse(error);
  // Redis Cluster discards the transaction as well, but does not say so.
  client.discardTransaction();
  return answered(error);
}

/** Earlier replies are still sent; later requests are not read. */
function hangUp(client: Client): Reply {
  client.closeWhenAnswered();
  return NO_REPLY;
}

/** Whether it is the error of a command that has looked at the data. */
function isOwnError(reply: Reply): boolean {
  return reply instanceof ErrorReply && !NOT_RUN.test(reply.message);
}

export function wasCarriedOut(command: SentCommand, reply: Reply): boolean {
  if (reply instanceof ErrorReply) return runsScript(command) && isOwnError(reply);
  // A blocked client has left.
  if (reply === NO_REPLY) return command.specification.description.group === 'pubsub';
  // A watched key has changed.
  return command.specification.name !== 'EXEC' || Array.isArray(reply);
}
