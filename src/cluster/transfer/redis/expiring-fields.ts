/** Finds hashes with fields that expire, which Redis has since 7.4 and conclave lacks. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { unlessChanged } from './redis-errors.js';
import type { RedisServer, Send } from './redis-server.js';
import { scan } from './scan.js';

const FIELDS_AT_ONCE = 100;

/** For a line of INFO keyspace. Redis keeps counting a hash after HPERSIST, so only a count of 0 is certain. */
export function mayHaveExpiringFields(line: string): boolean {
  return /(subexpiry|keys_with_volatile_items)=[1-9]/.test(line);
}

/** The first such hash of the selected database. */
export async function findExpiringFields(
  server: RedisServer,
  isWanted: (key: BinaryString) => boolean,
): Promise<BinaryString | undefined> {
  for await (const keys of scan(server, 'TYPE', 'hash')) {
    const wanted = keys.filter(isWanted);
    const expiring = await Promise.all(
      wanted.map((key) => unlessChanged(hasExpiringField(server.send, key))),
    );
    if (expiring.includes(true)) return wanted[expiring.indexOf(true)];
  }
  return undefined;
}

export async function hasExpiringField(send: Send, key: BinaryString): Promise<boolean> {
  let cursor = '0';
  do {
    const page = await send(['HSCAN', key, cursor, 'COUNT', String(FIELDS_AT_ONCE), 'NOVALUES']);
    const [next, fields] = page as [string, BinaryString[]];
    if (fields.length > 0) {
      const times = await send(['HPEXPIRETIME', key, 'FIELDS', String(fields.length), ...fields]);
      if (Array.isArray(times) && times.some((timeMs) => Number(timeMs) >= 0)) return true;
    }
    cursor = next;
  } while (cursor !== '0');
  return false;
}
