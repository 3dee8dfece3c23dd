/** What the commands of all collections share: ranges, pairs and arguments. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { CommandWords } from '../../history.js';

export type Pair = readonly [BinaryString, BinaryString];

/** Short enough to be exact as a double. */
const INTEGER = /^(?:0|-?[1-9]\d{0,14})$/;

/** An objection to the first of `words` that is not an integer, or null. */
export function needsIntegers(words: CommandWords): string | null {
  const other = words.find((word) => !INTEGER.test(word));
  return other === undefined ? null : `has ${JSON.stringify(other)} instead of an integer of up to 15 digits`;
}

/** Both ends are included, and negative positions count from the end. */
export function range<Item>(items: readonly Item[], start: string, stop: string): readonly Item[] {
  const position = (text: string): number => Number(text) + (text.startsWith('-') ? items.length : 0);
  return items.slice(Math.max(0, position(start)), Math.max(0, position(stop) + 1));
}

export function pairsOf(items: readonly BinaryString[]): readonly Pair[] {
  return items.flatMap((item, at): Pair[] => (at % 2 === 0 ? [[item, items[at + 1] ?? '']] : []));
}

export function byBytes(one: BinaryString, other: BinaryString): number {
  if (one === other) return 0;
  return one < other ? -1 : 1;
}

/** A key, then at least one pair. */
export const takesPairs = (wordCount: number): boolean => wordCount >= 4 && wordCount % 2 === 0;

/** The keys in `BLPOP key … timeout`. */
export const keysBeforeTimeout = (words: CommandWords): CommandWords => words.slice(1, -1);

export function needsTimeout(words: CommandWords): string | null {
  return /^\d+(?:\.\d+)?$/.test(words.at(-1) ?? '') ? null : 'does not end with a timeout in seconds';
}
