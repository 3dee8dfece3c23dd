/** Reads a collection of any size page by page. It uses Redis's own commands, so a backup does not depend on the store's layout. */
import { flatReply } from '../../base/resp/flat-reply.js';
import type { BinaryString, Reply } from '../../base/resp/reply.js';
import type { CollectionType, Element } from '../../contracts/archive/elements.js';

export type Send = (command: readonly BinaryString[]) => Promise<Reply>;

export const SIZE_COMMANDS = {
  hash: 'HLEN',
  list: 'LLEN',
  set: 'SCARD',
  zset: 'ZCARD',
  stream: 'XLEN',
} as const;

export interface ElementPage {
  readonly elements: readonly Element[];
  /** Where the next page begins; null after the last one. */
  readonly next: BinaryString | null;
}

/** About `count` elements. `start`: '0', or `next` of the page before; in a list or a sorted set, any index. */
export async function readElements(
  send: Send,
  key: BinaryString,
  type: CollectionType,
  start: BinaryString,
  count: number,
): Promise<ElementPage> {
  const ask = async (name: string, ...words: BinaryString[]): Promise<readonly Reply[]> =>
    flatReply(await send([name, key, ...words])) as Reply[];
  if (type === 'hash' || type === 'set') {
    const [cursor, words] = await ask(type === 'hash' ? 'HSCAN' : 'SSCAN', start, 'COUNT', String(count));
    return {
      elements: grouped(words, type === 'hash' ? 2 : 1),
      next: cursor === '0' ? null : String(cursor),
    };
  }
  if (type === 'stream') {
    const entries = (await ask('XRANGE', start, '+', 'COUNT', String(count))) as [string, string[]][];
    const elements = entries.map(([id, words]) => [id, ...words]);
    return { elements, next: entries.length < count ? null : `(${entries.at(-1)?.[0]}` };
  }
  const end = Number(start) + count;
  const words = await (type === 'list'
    ? ask('LRANGE', start, String(end - 1))
    : ask('ZRANGE', start, String(end - 1), 'WITHSCORES'));
  const elements = grouped(words.flat(), type === 'list' ? 1 : 2);
  return { elements, next: elements.length < count ? null : String(end) };
}

export function grouped(words: unknown, length: number): readonly Element[] {
  const all = words as readonly BinaryString[];
  return Array.from({ length: all.length / length }, (_, at) => all.slice(at * length, (at + 1) * length));
}
