/** The commands that write copied strings or delete keys, as few as the engine allows. */

import type { BinaryString } from '../../../base/resp/reply.js';
import type { ArchivedKey } from '../../../contracts/archive/record.js';
import type { EngineTraits } from '../../../contracts/report/engines.js';
import { KEYS_TOGETHER_MAX } from '../../api/keys.js';

/** Enough to make the cost of a command small beside that of its keys, and few enough for a short turn of each node. */
export const COMMAND_BYTES = 16 * 1024;
/** The latest time that a command accepts. A later one was rounded up from it. */
const EXPIRY_MS_MAX = 2n ** 63n - 1n;

/** `keys` must all be in the same database. */
export function loadCommands(
  keys: readonly ArchivedKey[],
  { hasTransactions }: Pick<EngineTraits, 'hasTransactions'>,
): readonly (readonly BinaryString[])[] {
  const commands: BinaryString[][] = [];
  let together: BinaryString[] = [];
  let [bytes, count] = [0, KEYS_TOGETHER_MAX];
  for (const { expiresAtMs, key, value } of keys) {
    if (expiresAtMs !== null) commands.push(['SET', key, value, 'PXAT', expiryText(expiresAtMs)]);
    else if (!hasTransactions) commands.push(['SET', key, value]);
    else {
      if (bytes >= COMMAND_BYTES || count >= KEYS_TOGETHER_MAX) {
        together = ['MSET'];
        commands.push(together);
        [bytes, count] = [0, 0];
      }
      together.push(key, value);
      bytes += key.length + value.length;
      count += 1;
    }
  }
  return commands;
}

/** Like `loadCommands`, but leaves existing keys as they are. */
export function fillCommands(keys: readonly ArchivedKey[]): readonly (readonly BinaryString[])[] {
  return loadCommands(keys, { hasTransactions: false }).map((command) => [...command, 'NX']);
}

/** `keys` must all be in the same database. */
export function deleteCommands(
  keys: readonly ArchivedKey[],
  { hasTransactions }: Pick<EngineTraits, 'hasTransactions'>,
): readonly (readonly BinaryString[])[] {
  const together = hasTransactions ? KEYS_TOGETHER_MAX : 1;
  const commands: BinaryString[][] = [];
  for (let start = 0; start < keys.length; start += together) {
    commands.push(['DEL', ...keys.slice(start, start + together).map(({ key }) => key)]);
  }
  return commands;
}

export function expiryText(expiresAtMs: number): string {
  const exact = BigInt(expiresAtMs);
  return String(exact < EXPIRY_MS_MAX ? exact : EXPIRY_MS_MAX);
}
