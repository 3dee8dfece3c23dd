/** Errors of a gateway. Those that etcd itself reports are in `client/call-failure.ts`. */
import { ErrorReply } from '../../base/resp/reply.js';
import { toPrintable } from '../../base/text/printable.js';
import { OPERATIONS_ADVISED } from '../../contracts/etcd/messages.js';
import type { GatewayReport } from '../../contracts/report/etcd-report.js';
import { FLOOR } from '../../contracts/versions/releases.js';
import type { CallFailure } from './client/call-failure.js';

export function noMajority(waitedMs: number): ErrorReply {
  return new ErrorReply(
    `CLUSTERDOWN no member of etcd with a leader answered within ${Math.round(waitedMs)} ms; a majority must be up. Nothing was done`,
  );
}

/** Names the real cause if a gateway that cannot connect has found no majority. The code stays, so that clients try again. */
export function withObstacle(error: ErrorReply, obstacle: string | null): ErrorReply {
  return error.code === 'CLUSTERDOWN' && obstacle !== null
    ? new ErrorReply(`CLUSTERDOWN the gateway ${obstacle}. Nothing was done`)
    : error;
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

/** etcd serves again, but the write has used up its time. */
export function interrupted(waitedMs: number): ErrorReply {
  return new ErrorReply(
    `CLUSTERDOWN etcd lost its leader or a member, and could not begin with this within ${Math.round(waitedMs)} ms. Nothing was done`,
  );
}

/** etcd serves, but every call with the write has failed on the way. `reason` is the text of gRPC for the last one. */
export function keepsFailing(count: number, reason: string): ErrorReply {
  return new ErrorReply(
    `CLUSTERDOWN etcd answers other calls, but all ${count} calls with this write have failed (${reason.replace(/\s+/g, ' ')}). Nothing was done. If a proxy is in between, see its log`,
  );
}

export function skewText(aheadMs: number): string {
  return `${Math.round(Math.abs(aheadMs) / 1000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
}

export function wrongClock(aheadMs: number, other = 'those of the other gateways'): ErrorReply {
  return new ErrorReply(
    `MISCONF the clock of this gateway is about ${skewText(aheadMs)} ${other}, so it cannot tell which keys have expired; nothing was done. Synchronize the clocks of the gateways and of etcd, for example with NTP`,
  );
}

export function expiryUnproven(leftMs: number): ErrorReply {
  return new ErrorReply(
    `TRYAGAIN a key of this command seems to have expired, but etcd has prolonged its lease, as it does after an election; nothing was done. Try again: the key ends within ${Math.ceil(leftMs / 1000)} s, and usually sooner`,
  );
}

export const TIME_UNPROVEN = new ErrorReply(
  "TRYAGAIN a hash's field or a stream's pending entry seems to be due, but the clock of another gateway may not have reached its time; nothing was done. Try again, and synchronize the clocks of the gateways, for example with NTP",
);

export function notSupported(reason: string): ErrorReply {
  return new ErrorReply(`NOTSUPPORTED ${reason}`);
}

/** The entry of a gateway that was killed outlasts it, so the error may end by itself. */
export function gatewayTooOld({ host, pid, port, release }: GatewayReport): ErrorReply {
  return new ErrorReply(
    `MISCONF the gateway at ${host}:${port} (pid ${pid}) uses this prefix with conclave ${release}, but all gateways need ${FLOOR.release} or later; nothing was done. Stop that gateway, and try again. One that was killed still counts for about 15 seconds`,
  );
}

export function tooManyKeys(keyCount: number, operations: number): ErrorReply {
  const advised = Math.max(OPERATIONS_ADVISED, 2 ** Math.ceil(Math.log2(operations + 1)));
  return notSupported(
    `etcd is configured to use fewer keys at once, and this needs ${keyCount}; nothing was done. Use fewer keys at a time, or start every member with --max-txn-ops ${advised}`,
  );
}

export function tooManyUnknownKeys(keysMax: number): ErrorReply {
  return notSupported(
    `the script reads more than ${keysMax} keys, which is too many for etcd; nothing was done. Use fewer keys at a time`,
  );
}

export const NEEDS_PARTS = new ErrorReply(
  'ERR the value is too large for etcd; nothing was done. A collection is one value, which --max-request-bytes of etcd limits, until the gateway can write parts/enabled under its prefix. Grant its etcd user the whole prefix: "etcdctl role grant-permission"',
);

export function collectionTooLarge(bytesMax: number): ErrorReply {
  return new ErrorReply(
    `ERR on etcd, a collection can hold at most ${bytesMax / 2 ** 20} MiB; nothing was done. Remove elements, or spread them over several keys`,
  );
}

export const DRAFT_LOST = new ErrorReply(
  'TRYAGAIN this gateway paused for too long, or etcd was restored, while a large collection was being stored; nothing was done',
);

/** `name` is that of the key in etcd. */
export function partsMissing(name: string): ErrorReply {
  return new ErrorReply(
    `ERR parts of the collection ${toPrintable(name)} are missing from etcd, or another program has changed them; nothing was done. Restore the key from a backup`,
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
