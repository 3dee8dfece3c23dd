/**
 * The effects of faults for single commands. The faults take their turns in the order in which they began, and the first that
 * strikes a request keeps it from the others.
 *
 * The effects that strike a request come before those that strike a reply. While a fault may still strike a reply, each matching command
 * finishes before the next one starts, which makes pipelines slower.
 */

import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import {
  CUT_OFF_ERROR,
  losesBatch,
  strikesKeys,
  strikesReply,
} from '../../../contracts/faults/command-rule.js';
import { isEmptyPoll } from '../../replica/services/blocking/wait.js';
import { type AnsweredRequest, answered, NO_REPLY, type Request } from '../context/request.js';
import type { Client } from '../context/server-context.js';
import type { CommandFault } from '../faults/command-faults.js';
import { runsScript, type SentCommand } from '../faults/command-match.js';
import type { ReplySlot } from '../replies/reply-queue.js';
import type { Transaction } from '../requests/transaction.js';
import { errorOfAborted, errorOfQueued, redisError, strikesWithError } from './error-states.js';
import { KeyEffect } from './key-effects.js';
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
  readonly transaction: Transaction | null;
  /** The request as it is without faults. Call it at most once. */
  proceed(): Request;
  /** Rejects it as Redis rejects a command: EXEC gets EXECABORT. */
  refuse(error: ErrorReply): AnsweredRequest;
}

export type FollowedRequest = Request & {
  /** Gets the reply before any fault does. */
  readonly observe?: (reply: Reply) => void;
  /** Returns the reply to send. Later requests do not start before that. */
  readonly intercept?: (reply: Reply, slot: ReplySlot) => Reply;
};

export const CUT_OFF = new ErrorReply(CUT_OFF_ERROR);

/** A script that ends with any other error has run, and may have written. */
const NOT_RUN =
  /^(NOSCRIPT|CLUSTERDOWN|TRYAGAIN|MOVED|CROSSSLOT|NOTSUPPORTED|MISCONF|NOREPLICAS|OOM|READONLY|UNKNOWNOUTCOME) /;

/** Queues the target, unless a fault rejects it. */
export function strikeQueued(target: Target, transaction: Transaction): Request {
  const error = errorOfQueued(target.client, transaction, target.command);
  // Redis looks for a script only when EXEC runs it, and still runs the other commands.
  if (error !== null && error.code !== 'NOSCRIPT') return target.refuse(error);
  const request = target.proceed();
  if (error !== null) transaction.failAtExec(target.command, error);
  return request;
}

/** Returns the request that runs in place of the target. If `isForeseen`, the faults that cause a failover have counted it already. */
export function strikeRequest(target: Target, isForeseen: boolean): FollowedRequest {
  const { client, command, queued, transaction } = target;
  if (transaction === null && command.specification.name === 'EXEC') return target.proceed();
  if (transaction?.isAborted && command.specification.name === 'EXEC') {
    const error = errorOfAborted(client, transaction, queued);
    return error === null ? target.proceed() : withError(target, error);
  }
  const commands = [...queued, command];
  const faults = client.server.commandFaults.inForce.filter(
    (fault) => !fault.isSpent && commands.some(fault.matches),
  );
  const keyEffects: KeyEffect[] = [];
  const proceed = (): Request => keyEffects.reduce((next, effect) => effect.applyTo(next), target.proceed());
  for (const fault of faults) {
    if (strikesReply(fault.rule.effect) || losesWrite(fault)) continue;
    if (isForeseen && causesFailover(fault)) continue;
    if (strikesKeys(fault.rule.effect)) {
      const effect = new KeyEffect(client, fault, command, queued);
      keyEffects.push(effect);
      if (effect.isStruck) return proceed();
      continue;
    }
    const isStruck =
      fault.rule.effect.type === 'error'
        ? strikesWithError(client, fault, command, queued, transaction)
        : fault.strikes(commands);
    if (isStruck) return struck(fault, target);
  }
  const waiting = faults.filter(({ rule }) => strikesReply(rule.effect));
  const losing = faults.filter(losesWrite);
  let request = proceed();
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
  const intercept = (reply: Reply, slot: ReplySlot): Reply => {
    const lostReply = losable?.finish();
    return lostReply === undefined ? strikeReply(client, command, queued, reply, slot, watched) : lostReply;
  };
  if (request.type !== 'answered') return { ...request, intercept };
  const { reply } = request;
  return { type: 'free', run: (answer) => answer(reply), intercept };
}

/**
 * Returns the reply to send. It asks the faults that are in force now, which a blocked command may not have met when it began. They
 * count only a command that was carried out, so that a refusal does not use up a strike.
 */
export function strikeReply(
  client: Client,
  command: SentCommand,
  queued: readonly SentCommand[],
  reply: Reply,
  slot: ReplySlot,
  watched: WatchedWrite | null,
): Reply {
  if (client.output.isLost || !wasCarriedOut(command, reply)) return reply;
  const { commandFaults } = client.server;
  const fault = commandFaults.inForce.find(
    (each) =>
      strikesReply(each.rule.effect) &&
      !(each.rule.skipsNil && isEmptyPoll(reply)) &&
      each.strikes([...queued, command]),
  );
  if (fault === undefined) return reply;
  watched?.struckBy(fault);
  const { effect } = fault.rule;
  if (effect.type === 'delay') {
    slot.isDelayed = true;
    commandFaults.delay(fault, effect.delayMs, () => {
      slot.isDelayed = false;
      client.output.flushSoon();
    });
  } else if (losesBatch(effect)) {
    // The requests that have arrived still run. Once the input counts as ended, the connection closes after them.
    client.output.isLost = true;
    client.inputEnded ||= effect.type === 'lose-reply';
  } else return hangUp(client);
  if (effect.type === 'silence') fault.closeInTheEnd(client);
  return reply;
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
    case 'cut-off':
      fault.cutOff.add(target.client);
      return cutOff(target);
    case 'failover': {
      // This also reads the strike, which is the failover.
      const refusal = target.client.interceptor?.failures.refusalOf(
        target.command.specification,
        target.queued,
      );
      return refusal ? target.refuse(refusal) : target.proceed();
    }
    case 'forget-scripts':
      target.client.server.redisFaults.catchUp();
      return target.proceed();
    case 'error':
      return cachingScript(target.client, target.command, withError(target, redisError(effect.name)));
    case 'lose-reply':
    case 'lose-later-replies':
    case 'silence':
    case 'delay':
    case 'lose-write':
    case 'expire':
    case 'steal-lock':
    case 'stale-read':
      return target.proceed();
  }
}

/** The fault may end before a transaction does, and the rest of that transaction must not run then. */
function cutOff({ client, command, proceed, refuse, transaction }: Target): Request {
  const { name } = command.specification;
  if (name === 'QUIT') return proceed();
  if (transaction === null || name === 'RESET') client.interpreter.discardTransaction();
  return { ...refuse(CUT_OFF), reply: CUT_OFF };
}

function withError({ client, command, refuse }: Target, error: ErrorReply): Request {
  const isOfCluster = error.code === 'TRYAGAIN' || error.code === 'CLUSTERDOWN';
  if (!isOfCluster || command.specification.name !== 'EXEC') return refuse(error);
  // Redis Cluster discards the transaction as well, but does not say so.
  client.interpreter.discardTransaction();
  return answered(error);
}

/** Earlier replies are still sent; later requests are not read. */
function hangUp(client: Client): Reply {
  client.closeWhenAnswered();
  return NO_REPLY;
}

/** Whether it is the error of a command that has looked at the data. */
function isOwnError(reply: Reply): boolean {
  return reply instanceof ErrorReply && reply !== CUT_OFF && !NOT_RUN.test(reply.message);
}

export function wasCarriedOut(command: SentCommand, reply: Reply): boolean {
  if (reply instanceof ErrorReply) return runsScript(command) && isOwnError(reply);
  // A blocked client has left.
  if (reply === NO_REPLY) return command.specification.description.group === 'pubsub';
  // A watched key has changed.
  return command.specification.name !== 'EXEC' || Array.isArray(reply);
}
