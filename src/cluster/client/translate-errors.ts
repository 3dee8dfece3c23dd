/** Turns error replies into errors: a ClientError if it is about the state of the cluster, a UserError if about the command. */

import { UserError } from '../../base/errors/user-error.js';
import { type ErrorCode, TOO_MANY_CLIENTS } from '../../base/resp/error-code.js';
import { ErrorReply, type Reply } from '../../base/resp/reply.js';
import { toReadable } from '../../base/text/printable.js';
import { APPLYING } from '../../contracts/report/applying.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError, type ClientErrorCode } from '../api/client-error.js';
import { failedScript } from '../api/failed-script.js';
import { describeAddress } from './node-address.js';

type Meaning = readonly [code: ClientErrorCode, hint: string];

const MEANINGS: Readonly<Partial<Record<ErrorCode, Meaning>>> = {
  CLUSTERDOWN: ['NO_QUORUM', 'see `conclave status`, and start nodes until a majority is running'],
  UNKNOWNOUTCOME: ['UNKNOWN_OUTCOME', 'read the key to check whether the write was applied before you retry'],
  TRYAGAIN: ['OVERLOADED', 'nothing was done: try again in a moment'],
  OOM: ['OUT_OF_MEMORY', 'delete keys, or raise --max-memory; "conclave doctor" shows how'],
  NOTSUPPORTED: ['NOT_SUPPORTED', 'list the available commands with `conclave exec -- COMMAND LIST`'],
  NOAUTH: ['WRONG_PASSWORD', 'provide the cluster password'],
  DENIED: ['WRONG_PASSWORD', 'connect as the user who owns the cluster, or give it a password'],
  WRONGPASS: ['WRONG_PASSWORD', 'check the cluster password'],
};
const APPLYING_HINT = 'try again once it has finished; `conclave status` shows how far it is';
const NAMED_SHARD = /^shard (\d+) \(/;
const meaningOf: ReadonlyMap<string | null, Meaning> = new Map(Object.entries(MEANINGS));

/** Null if `reply` answers the command itself, even if with an error. */
export function clusterError(reply: Reply, address: NodeAddress): ClientError | null {
  if (!(reply instanceof ErrorReply)) return null;
  const meaning = meaningOf.get(reply.code);
  if (meaning !== undefined) {
    const [code, usualHint] = meaning;
    const hint = code === 'NO_QUORUM' && reply.detail.includes(APPLYING) ? APPLYING_HINT : usualHint;
    const detail = toReadable(reply.detail);
    const [reason, advice] = code === 'NOT_SUPPORTED' ? splitAdvice(detail) : [detail, null];
    const error = new ClientError(code, `${describeAddress(address)} answered: ${reason}`, advice ?? hint);
    const [, shard] = NAMED_SHARD.exec(reason) ?? [];
    if (shard !== undefined) error.shard = Number(shard);
    return error;
  }
  if (reply.message === TOO_MANY_CLIENTS) {
    return new ClientError(
      'OVERLOADED',
      `${describeAddress(address)} has too many clients`,
      'close some of its connections',
    );
  }
  return null;
}

/** A node that does not support something may say what to do instead, in its last sentence. */
function splitAdvice(detail: string): readonly [reason: string, advice: string | null] {
  const end = detail.lastIndexOf('. ');
  return end < 0 ? [detail, null] : [detail.slice(0, end), detail.slice(end + 2)];
}

const HASH_TAGS =
  'With shards, keys that are used together need the same hash tag, as in {user:1}:name and {user:1}:mail.';

/** An error reply of the cluster as a `UserError`, with the first word of the reply as its code. */
export function refusedBy(reply: ErrorReply, name: string): UserError {
  const { detail } = reply;
  const code = reply.code === null || reply.code === 'ERR' ? 'REFUSED' : reply.code;
  const failed = failedScript(reply, name, code);
  if (failed !== null) return failed;
  const hint = code === 'CROSSSLOT' ? HASH_TAGS : null;
  return new UserError(code, `The cluster rejected the command: ${toReadable(detail)}`, hint);
}
