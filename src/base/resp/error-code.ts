/**
 * The codes with which the errors of a node begin. Programs rely on the code; the text after it may change.
 * Every code except `UNKNOWNOUTCOME` guarantees that nothing was done and nothing will be. The texts are
 * where the errors are created: those of a cluster that cannot serve are in `server/replica/contract/error-replies.ts`.
 */
export type ErrorCode =
  /** The command itself cannot be run. Redis uses this code for errors without a code of their own. */
  | 'ERR'
  /** No majority of the nodes, or no leader, could be reached in time. */
  | 'CLUSTERDOWN'
  /** In a cluster with shards, all keys of a command must have the same slot. */
  | 'CROSSSLOT'
  /** The command was forwarded and never answered: it may take effect, even later. */
  | 'UNKNOWNOUTCOME'
  /** Not now: the leader has changed, or too many requests are waiting. */
  | 'TRYAGAIN'
  /** The engine of this cluster does not support the command. */
  | 'NOTSUPPORTED'
  /** The key holds another type of value than the command needs. */
  | 'WRONGTYPE'
  /** The script is not in the cache. */
  | 'NOSCRIPT'
  /** There is no script to kill. */
  | 'NOTBUSY'
  /** The stream or its consumer group does not exist. */
  | 'NOGROUP'
  /** The consumer group exists already. */
  | 'BUSYGROUP'
  /** A HyperLogLog is corrupted. */
  | 'INVALIDOBJ'
  /** The owner does not hold the lock. */
  | 'LOCKLOST'
  /** The token is not that of the holder of the lock. */
  | 'FENCED'
  /** The changes that a watcher needs next are not in the history of this node. */
  | 'COMPACTED'
  /** Another node leads the shard of the key, in a cluster with redirects. */
  | 'MOVED'
  /** An injected fault imitates a slot that migrates, and the key has moved already. */
  | 'ASK'
  /** An injected fault imitates a replica of Redis. */
  | 'READONLY'
  /** The disk is full. */
  | 'MISCONF'
  /** The data has reached its limit on memory. */
  | 'OOM'
  /** The client has not sent a password yet, or sent the wrong one. */
  | 'NOAUTH'
  /** The cluster has no password, and the connection is not known to be its owner's. */
  | 'DENIED'
  /** The user with which the node calls etcd may not do this. */
  | 'NOPERM'
  | 'WRONGPASS'
  /** The node does not support this protocol version. */
  | 'NOPROTO'
  /** The transaction was discarded, because one of its commands was rejected. */
  | 'EXECABORT'
  /** Another client ended a blocking command of this one. */
  | 'UNBLOCKED';

/** The form of errors that conclave creates. */
export type ErrorText = `${ErrorCode} ${string}`;

/** Redis has no code for this error, so programs recognise the text. */
export const TOO_MANY_CLIENTS = 'ERR max number of clients reached' satisfies ErrorText;

/** The only line that a client gets who is not the owner. Redis answers with the same code in its protected mode. */
export function deniedLine(reason: string, isAttached = false): string {
  const remedy = isAttached
    ? 'attach it again with --client-password-file FILE'
    : 'stop it, and start it with --password-file FILE';
  const text: ErrorText = `DENIED This connection is refused, because ${reason}. Without a password, only the user who owns the cluster gets in. To let others in, its owner can ${remedy}.`;
  return `-${text.replace(/\s/g, ' ')}\r\n`;
}
