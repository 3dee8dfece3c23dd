/** Asks how long the fields of a hash have left. */
import type { BinaryString } from '../../base/resp/reply.js';
import type { Element } from '../../contracts/archive/elements.js';
import type { Send } from './collection-pages.js';

/** The milliseconds that each expiring field has left. */
export type FieldTtls = ReadonlyMap<BinaryString, number>;

/** Each element begins with its field. */
export async function readFieldTtls(
  send: Send,
  key: BinaryString,
  elements: readonly Element[],
): Promise<FieldTtls> {
  const fields = elements.map(([field = '']) => field);
  if (fields.length === 0) return new Map();
  const ttlsMs = (await send(['HPTTL', key, 'FIELDS', String(fields.length), ...fields])) as number[];
  // A field that has gone since it was read has no time left.
  return new Map(
    fields.flatMap((field, at) => (ttlsMs[at] === -1 ? [] : [[field, Math.max(Number(ttlsMs[at]), 0)]])),
  );
}
