/** Errors of a gateway. Those that etcd itself reports are in `client/call-failure.ts`. */
import { ErrorReply } from '../../base/resp/reply.js';
import { OPERATIONS_MAX } from '../../contracts/etcd/messages.js';
import type { CallFailure } from './client/call-failure.js';

export function noMajority(waitedMs: number): ErrorReply {
  return new ErrorReply(
    `CLUSTERDOWN no member of etcd with a leader answered within ${Math.round(waitedMs)} ms; a majority must be up. Nothing was done`,
  );
}

export const REVISION_GONE = new ErrorReply(
  'TRYAGAIN etcd compacted its history, or was restored, while the keys were being read. Run the command again; if this repeats, raise --auto-compaction-retention of etcd',
);

/** The error for a failed read; null if no member with a majority has answered. */
export function replyTo(failure: CallFailure): ErrorReply | null {
  if (failure.type === 'refused') return failure.reply;
  return failure.type === 'notDone' && failure.reason === 'revision' ? REVISION_GONE : null;
}

/** `reason` is the text of etcd or gRPC. */
export function outcomeUnknown(reason: string, waitedMs: number): ErrorReply {
  return new ErrorReply(
    `UNKNOWNOUTCOME etcd did not confirm the write within ${Math.round(waitedMs)} ms; it may or may not have happened (${reason.replace(/\s+/g, ' ')})`,
  );
}

export function writtenByOthers(): ErrorReply {
  return new ErrorReply('TRYAGAIN other clients kept changing these keys first; nothing was done');
}

/** etcd decides, but has too much to do. Each new expiry time alone takes a decision of its own. */
export function tooBusy(waitedMs: number): ErrorReply {
  return new ErrorReply(
    `TRYAGAIN etcd had too much to do to begin with this within ${Math.round(waitedMs)} ms; nothing was done. Send less at a time`,
  );
}

export function notSupported(reason: string): ErrorReply {
  return new ErrorReply(`NOTSUPPORTED ${reason}`);
}

export function tooManyKeys(count: number): ErrorReply {
  return notSupported(
    `etcd changes at most ${OPERATIONS_MAX} keys at once, and this needs ${count}; nothing was done. Use fewer keys at a time`,
  );
}

/** Why the leadership of etcd may not have been transferred to `member`. */
export function transferFailed(member: string, failure: CallFailure): ErrorReply {
  if (failure.type !== 'refused') {
    return new ErrorReply(
      `UNKNOWNOUTCOME etcd did not confirm that ${member} is its leader now; ETCD LEADER shows the leader`,
    );
  }
  return failure.reply.code === 'NOPERM'
    ? new ErrorReply(
        'NOPERM etcd lets only users with the role root transfer its leadership; nothing was done',
      )
    : failure.reply;
}
