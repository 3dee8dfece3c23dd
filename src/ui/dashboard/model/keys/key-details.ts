/** The type, size and time to live of a key. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { replyText } from '../../../../base/resp/reply-text.js';
import { formatCount, formatNumber } from '../../../../base/text/count.js';
import { formatUptime } from '../../../../base/text/duration.js';
import { sizeText } from '../../../../base/text/figures.js';
import { type Send, SIZE_COMMANDS } from '../../../../cluster/api/collection-pages.js';
import { type CollectionType, isCollectionType } from '../../../../contracts/archive/elements.js';

export interface KeyDetails {
  /** `none`: the key does not exist. */
  readonly type: CollectionType | 'string' | 'none';
  /** Bytes of a string, elements of a collection. */
  readonly size: number;
  /** Null if it does not expire. */
  readonly ttlMs: number | null;
}

const ELEMENT_NOUNS = { hash: 'field', list: 'item', set: 'member', zset: 'member' } as const;

export async function readDetails(send: Send, key: BinaryString): Promise<KeyDetails> {
  const type = replyText(await send(['TYPE', key]));
  if (type !== 'string' && !isCollectionType(type)) return { type: 'none', size: 0, ttlMs: null };
  const [size, ttl] = await Promise.all([
    send([type === 'string' ? 'STRLEN' : SIZE_COMMANDS[type], key]),
    send(['PTTL', key]),
  ]);
  return { type, size: Number(size), ttlMs: Number(ttl) < 0 ? null : Number(ttl) };
}

export function sizeOf({ size, type }: KeyDetails): string {
  if (type === 'none') return '';
  if (type === 'string') return size === 1 ? '1 byte' : sizeText(size);
  if (type === 'stream') return `${formatNumber(size)} ${size === 1 ? 'entry' : 'entries'}`;
  return formatCount(size, ELEMENT_NOUNS[type]);
}

export function ttlOf({ ttlMs }: KeyDetails): string {
  return ttlMs === null ? '-' : formatUptime(ttlMs);
}
