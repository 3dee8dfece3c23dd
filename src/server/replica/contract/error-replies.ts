/**
 * Errors of a replicated machine, as clients see them. All except `UNKNOWNOUTCOME` guarantee that nothing was
 * done and nothing will be.
 */

import { ErrorReply, isError, OK, type Reply } from '../../../base/resp/reply.js';
import { type Applying, describeApplying } from '../../../contracts/report/applying.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { ChangeOutcome, FailureReason } from '../../../protocols/paxos/effects.js';

const OF_THE_NODES = 'majority of the nodes';
const STEP_DOWN = 'conclave leader step-down';

export function noLeaderFound(waitedMs: number): ErrorReply {
  return new ErrorReply(
    `CLUSTERDOWN no leader was found within ${Math.round(waitedMs)} ms; a ${OF_THE_NODES} must be up. Nothing was done`,
  );
}

/** Names the shard and its nodes in the errors that say that something is wrong with it, not with the command. */
export function inShard(
  shard: { readonly id: number; readonly replicas: readonly NodeId[] },
  error: ErrorReply,
): ErrorReply {
  const { code, detail } = error;
  if (code === 'MISCONF' && detail.endsWith(STEP_DOWN))
    return new ErrorReply(`${code} ${detail} --shard ${shard.id}`);
  if (code !== 'CLUSTERDOWN' && code !== 'UNKNOWNOUTCOME') return error;
  const own = detail.replace(OF_THE_NODES, "majority of this shard's replicas");
  return new ErrorReply(`${code} shard ${shard.id} (${[...shard.replicas].sort().join(', ')}): ${own}`);
}

export function readUnconfirmed(waitedMs: number): ErrorReply {
  return new ErrorReply(
    `CLUSTERDOWN the read could not be confirmed with a ${OF_THE_NODES} within ${Math.round(waitedMs)} ms`,
  );
}

/** A majority has confirmed the read, but the node that has to answer it is not that far yet. */
export function readBehindLog(applying: Applying, waitedMs: number): ErrorReply {
  return new ErrorReply(
    `CLUSTERDOWN the node is still ${describeApplying(applying)}, and could not answer the read within ${Math.round(waitedMs)} ms`,
  );
}

/** The reply to a write is known only once its entry is applied. */
export function writeBehindLog(applying: Applying, waitedMs: number): ErrorReply {
  return new ErrorReply(
    `UNKNOWNOUTCOME the leader is still ${describeApplying(applying)}, and did not reach the write within ${Math.round(waitedMs)} ms; it may or may not happen`,
  );
}

/** A read that went through the log changed nothing, even if the outcome of its entry is unknown. */
export function asReadReply(reply: Reply, waitedMs: number): Reply {
  return isError(reply, 'UNKNOWNOUTCOME') ? readUnconfirmed(waitedMs) : reply;
}

export function leaderLost(leader: NodeId): ErrorReply {
  return new ErrorReply(
    `UNKNOWNOUTCOME the leader ${leader} was lost before it answered; the write may or may not have happened`,
  );
}

export function notCommittedInTime(waitedMs: number): ErrorReply {
  return new ErrorReply(
    `UNKNOWNOUTCOME no majority confirmed the write within ${Math.round(waitedMs)} ms; it may or may not have happened`,
  );
}

/** The entry's outcome is hidden by an installed snapshot. */
export function hiddenBySnapshot(): ErrorReply {
  return new ErrorReply(
    'UNKNOWNOUTCOME this node has since caught up from a snapshot; the write may or may not have happened',
  );
}

/** The write was lost with its leader, and sending it again could put it behind a later one. */
export function overwritten(): ErrorReply {
  return new ErrorReply('TRYAGAIN the leader changed before the write was replicated; nothing was done');
}

export function tooManyWaiting(): ErrorReply {
  return new ErrorReply('TRYAGAIN too many writes are waiting to be replicated; nothing was done');
}

/** Uses the error code that Redis has for this. */
export function diskIsFull(node: NodeId): ErrorReply {
  return new ErrorReply(
    `MISCONF the disk of ${node} is full; nothing was done. Writes resume once there is space; reads still work`,
  );
}

/** A leader does not hand over by itself, so it refuses the writes of all nodes, even if the others have room. */
export function leadersDiskIsFull(leader: NodeId): ErrorReply {
  return new ErrorReply(
    `MISCONF ${diskIsFull(leader).detail}. If the other nodes have space, run: ${STEP_DOWN}`,
  );
}

export function stopping(): ErrorReply {
  return new ErrorReply('TRYAGAIN this node is stopping; nothing was done');
}

export const WITHDRAWN = new ErrorReply('TRYAGAIN the client no longer wants the write; nothing was done');

export function leftUnanswered(): ErrorReply {
  return new ErrorReply(
    'UNKNOWNOUTCOME the client had closed its side, so the write was not sent again; it may or may not have happened',
  );
}

export function changesUnseen(): ErrorReply {
  return new ErrorReply('CLUSTERDOWN this node cannot watch etcd for changes; see its log. Nothing was done');
}

/** Under Paxos, each key is a separate register. */
export function notSupported(name: string): ErrorReply {
  return new ErrorReply(
    `NOTSUPPORTED ${name} can involve more than one key; under Paxos each key is replicated separately`,
  );
}

export function noMajorityAnswered(waitedMs: number): ErrorReply {
  return new ErrorReply(
    `CLUSTERDOWN no ${OF_THE_NODES} answered within ${Math.round(waitedMs)} ms. Nothing was done`,
  );
}

/** Why Paxos did not execute a command and never will. */
export function refusalOf(reason: FailureReason, waitedMs: number): ErrorReply {
  switch (reason) {
    case 'removed':
      return new ErrorReply(
        'CLUSTERDOWN this node was removed from the cluster; connect to another one. Nothing was done',
      );
    case 'noQuorum':
      return noMajorityAnswered(waitedMs);
    case 'contended':
      return new ErrorReply('TRYAGAIN other nodes kept writing this key first; nothing was done');
    case 'overloaded':
      return tooManyWaiting();
  }
}

/** Why it is unknown whether Paxos executed a command. */
export function unknownOf(reason: FailureReason, waitedMs: number): ErrorReply {
  if (reason === 'noQuorum') return notCommittedInTime(waitedMs);
  const cause =
    reason === 'removed' ? 'this node was removed from the cluster' : 'other nodes kept writing this key';
  return new ErrorReply(`UNKNOWNOUTCOME ${cause}; the write may or may not have happened`);
}

/** The reply to a change of the members under Paxos. */
export function replyToChange(outcome: ChangeOutcome, waitedMs: number): Reply {
  switch (outcome.type) {
    case 'done':
      return OK;
    case 'impossible':
      return new ErrorReply(`ERR ${outcome.reason}`);
    case 'notSupported':
      return new ErrorReply(`NOTSUPPORTED ${outcome.reason}`);
    case 'refused':
      return new ErrorReply(`TRYAGAIN ${outcome.reason}. Nothing was done`);
    case 'noQuorum':
      return noMajorityAnswered(waitedMs);
    case 'unknown':
      return new ErrorReply(
        `UNKNOWNOUTCOME no majority confirmed the change within ${Math.round(waitedMs)} ms; it may or may not happen. PAXOS MEMBERS shows the members`,
      );
  }
}

export function snapshotIsBusy(): ErrorReply {
  return new ErrorReply('TRYAGAIN this node is already writing a snapshot');
}

export function snapshotFailed(): ErrorReply {
  return new ErrorReply(
    'ERR the snapshot could not be written, probably because the disk is full; the log is kept',
  );
}

export function snapshotNotSafe(cause: ErrorReply): ErrorReply {
  return new ErrorReply(
    `TRYAGAIN with sync off, a snapshot needs a majority that has synced its log; the log is kept. The cluster answered: ${cause.message}`,
  );
}

export const NOT_SERVING = new ErrorReply(
  'TRYAGAIN this replica is catching up or has left its shard; ask another one',
);
