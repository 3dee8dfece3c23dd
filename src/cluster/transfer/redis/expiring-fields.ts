/** Finds hashes with fields that expire, which Redis has since 7.4 and conclave lacks. */
import type { BinaryString } from '../../../base/resp/reply.js';
import type { Refusal } from '../backup/refused-keys.js';
import type { Send } from './redis-server.js';

const FIELDS_AT_ONCE = 100;

export const EXPIRING_FIELDS: Refusal = {
  code: 'NOT_SUPPORTED',
  message: 'A move cannot copy a hash with fields that expire.',
  hint: 'Store expiring fields as keys of their own, or make them permanent in the source: HPERSIST KEY FIELDS 1 FIELD',
};

/** For a line of INFO keyspace. Redis keeps counting a hash after HPERSIST, so only a count of 0 is certain. */
export function mayHaveExpiringFields(line: string): boolean {
  return /(subexpiry|keys_with_volatile_items)=[1-9]/.test(line);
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
