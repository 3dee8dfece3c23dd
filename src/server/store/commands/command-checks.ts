/** Checks that commands of clients and scripts must pass before they reach the store or the log. */
import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import type { CommandSpecification } from '../../../base/resp/catalog/specification.js';
import { KEY_BYTES_MAX } from '../../../base/resp/limits.js';
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';

/** Null, or the error if some member might not understand the command. */
export function checkVersion(
  { description, name }: CommandSpecification,
  inForce: number,
): ErrorReply | null {
  const { clusterVersion = 1 } = description;
  if (clusterVersion <= inForce) return null;
  return new ErrorReply(
    `NOTSUPPORTED ${name} needs cluster version ${clusterVersion}, but this cluster has ${inForce}; nothing was done. Start all its nodes, then run: conclave upgrade`,
  );
}

/** Null, or the error if a key is too long. */
export function checkSizes(
  specification: CommandSpecification,
  commandArguments: readonly BinaryString[],
): ErrorReply | null {
  let longest = 0;
  for (const argument of commandArguments) longest = Math.max(longest, argument.length);
  if (longest <= KEY_BYTES_MAX) return null;
  const tooLong = keysOf(specification.description, commandArguments).find(
    (key) => key.length > KEY_BYTES_MAX,
  );
  if (tooLong === undefined) return null;
  return new ErrorReply(`ERR a key of ${tooLong.length} bytes is too long; the limit is ${KEY_BYTES_MAX}`);
}
