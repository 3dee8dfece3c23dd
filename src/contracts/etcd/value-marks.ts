/** How the value of a collection begins in etcd. `server/etcd/keys` has the rest of the layouts. No text in UTF-8 begins like this. */
import type { BinaryString } from '../../base/resp/reply.js';

/** The value has the whole collection. */
export const WHOLE_MARK = '\xffconclave2';
/** The value is only the head of a collection whose content is in parts. */
export const HEAD_MARK = '\xffconclave3';
export const HEAD_ID_LENGTH = 24;

/** The id is followed by a digest of 16 bytes, six counts, and a seal of 32 bytes. */
const HEAD_SHAPE = new RegExp(`^${HEAD_MARK}[0-9a-f]{${HEAD_ID_LENGTH}}.{54}`, 's');

/** For tools, which cannot check the seal because they do not know under which prefix the value was stored. */
export function looksLikeHead(value: BinaryString): boolean {
  return HEAD_SHAPE.test(value);
}
