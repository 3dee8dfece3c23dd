/**
 * Who may use a prefix of etcd. A gateway finds that out, and `attach` explains its refusal.
 *
 * In etcd, a key has the prefix, the number of its database and a slash before it, so database 10 of `app` is database 0 of `app1`.
 * Other machines rely on these names, so they cannot change.
 */

import { DATABASE_COUNT } from '../../base/resp/limits.js';
import { ErrorReply } from '../../base/resp/reply.js';

/** The key under a prefix that has the name of the cluster which took it. It is in no database, so no command changes or copies it. */
export const OWNER_NAME = '~owner';

const DATABASES = Array.from({ length: DATABASE_COUNT }, (_, database) => `${database}/`);
const REFUSAL =
  /the prefix ".*" (?:overlaps the prefix "(?<prefix>.*)", which )?belongs to the cluster "(?<name>.*)"; nothing was done/s;

export interface OtherOwner {
  readonly name: string;
  /** Its prefix, if that only overlaps the gateway's. */
  readonly prefix?: string | undefined;
}

/** The other prefixes whose databases contain keys of this one. */
export function enclosingPrefixes(prefix: string): readonly string[] {
  return Array.from({ length: prefix.length }, (_, length) => prefix.slice(0, length)).filter(
    (shorter) => shorter !== '' && DATABASES.some((one) => `${prefix}0/`.startsWith(shorter + one)),
  );
}

/** All prefixes around this one, and the nearest ones inside it. Deeper ones could only be found by reading all keys. */
export function overlappingPrefixes(prefix: string): readonly string[] {
  return [...enclosingPrefixes(prefix), ...['1', ...DATABASES].map((rest) => prefix + rest)];
}

export function prefixRefusal(prefix: string, other: OtherOwner): ErrorReply {
  const overlap = other.prefix === undefined ? '' : `overlaps the prefix "${other.prefix}", which `;
  return new ErrorReply(
    `MISCONF the prefix "${prefix}" ${overlap}belongs to the cluster "${other.name}"; nothing was done. Detach this cluster, and attach it with a --prefix of its own`,
  );
}

/** Null unless the message quotes a `prefixRefusal`. */
export function otherOwnerIn(message: string): OtherOwner | null {
  const { name, prefix } = REFUSAL.exec(message)?.groups ?? {};
  return name === undefined ? null : { name, prefix };
}
