/** Lists the keys of one server of Redis. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { RecentNames } from '../../../contracts/archive/recent-names.js';
import type { RedisServer } from './redis-server.js';

/** Read at the same time, but only the beginning of each. */
const KEYS_AT_ONCE = 250;

/** Of the selected database. `options` are those of SCAN. */
export async function* scan(
  { send }: RedisServer,
  ...options: readonly string[]
): AsyncGenerator<readonly BinaryString[], void> {
  const recent = new RecentNames();
  let cursor = '0';
  do {
    const [next, keys] = (await send(['SCAN', cursor, 'COUNT', String(KEYS_AT_ONCE), ...options])) as [
      string,
      BinaryString[],
    ];
    yield keys.filter((key) => recent.isNew(key));
    cursor = next;
  } while (cursor !== '0');
}
