/** Asks how long the fields of a hash have left, also where fields cannot expire. */
import type { BinaryString } from '../../base/resp/reply.js';
import type { Element } from '../../contracts/archive/elements.js';
import { isOperatingError } from './client-error.js';
import type { Send } from './collection-pages.js';

/** The milliseconds that each expiring field has left. */
export type FieldTtls = ReadonlyMap<BinaryString, number>;

/** Whether a command has failed because its server is too old for it, or is a cluster that has not been upgraded. */
export function isServerTooOld(error: unknown): boolean {
  return (
    isOperatingError(error) &&
    /unknown command|needs cluster version|does not allow hash fields/.test(error.message)
  );
}

/** Each element begins with its field. Null if no field can expire in this cluster. */
export async function readFieldTtls(
  send: Send,
  key: BinaryString,
  elements: readonly Element[],
): Promise<FieldTtls | null> {
  const fields = elements.map(([field = '']) => field);
  if (fields.length === 0) return new Map();
  try {
    const ttlsMs = (await send(['HPTTL', key, 'FIELDS', String(fields.length), ...fields])) as number[];
    // A field that has gone since it was read has no time left.
    return new Map(
      fields.flatMap((field, at) => (ttlsMs[at] === -1 ? [] : [[field, Math.max(Number(ttlsMs[at]), 0)]])),
    );
  } catch (error) {
    if (isServerTooOld(error)) return null;
    throw error;
  }
}
