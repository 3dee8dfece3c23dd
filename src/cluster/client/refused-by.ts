/** Words the error reply to a command for the user. */

import { UserError } from '../../base/errors/user-error.js';
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import type { ErrorReply } from '../../base/resp/reply.js';
import { toReadable } from '../../base/text/printable.js';

const HASH_TAGS =
  'With shards, keys that are used together need the same hash tag, as in {user:1}:name and {user:1}:mail.';

/** An error reply of the cluster as a `UserError`, with the first word of the reply as its code. */
export function refusedBy({ code, detail }: ErrorReply, name: string): UserError {
  const isTooNew = detail.startsWith('unknown command') && describedCommand(name) !== undefined;
  const hint = code === 'CROSSSLOT' ? HASH_TAGS : null;
  return new UserError(
    code === null || code === 'ERR' ? 'REFUSED' : code,
    `The cluster rejected the command: ${toReadable(detail)}`,
    isTooNew ? 'Its nodes run an earlier version of conclave. See: conclave upgrade --help' : hint,
  );
}
