/**
 * Where the keys of a command are, and what it does to them. Nodes route requests by these key specifications, and show
 * them in COMMAND, so that cluster clients can do the same. Positions count from the name of the command, which is at 0.
 */

import type { Words } from '../reply.js';
import { upperCase } from '../upper-case.js';

/**
 * The flags of a key in Redis's terms. The command reads it (RO), changes it (RW), overwrites it (OW) or removes it (RM).
 * With `access`, it returns or copies data of the key. `not_key` marks a name that only has a hash slot.
 */
export type KeyUse =
  `${'RO' | 'RW' | 'OW' | 'RM'}${'' | ' access'}${'' | ' update' | ' insert' | ' delete'}` | 'not_key';

export interface KeyRange {
  readonly first: number;
  /** Negative: counted from the end. */
  readonly last: number;
  /** From one key to the next. */
  readonly step: number;
}

type KeyPlace =
  | ({ readonly type: 'range' } & KeyRange)
  | { readonly type: 'counted'; readonly position: number; readonly step: number }
  | {
      readonly type: 'keyword';
      readonly keyword: string;
      readonly earliest: number;
      readonly find: (words: Words) => Words;
    }
  | { readonly type: 'streams'; readonly earliest: number }
  | { readonly type: 'unknown'; readonly find: (words: Words) => Words };

export type KeySpecification = KeyPlace & {
  /** The most that the command may do. */
  readonly use: KeyUse;
  /** What one call does, if its options decide that. */
  readonly useIn?: (words: Words) => KeyUse;
};

export function keyAt(position: number, use: KeyUse): KeySpecification {
  return keysFrom(position, use, { last: position });
}

/** By default, all remaining arguments are keys. */
export function keysFrom(
  first: number,
  use: KeyUse,
  { last = -1, step = 1 }: Partial<Omit<KeyRange, 'first'>> = {},
): KeySpecification {
  return { type: 'range', first, last, step, use };
}

/** Keys that follow their number, which is at `position`. */
export function countedKeys(position: number, use: KeyUse, step = 1): KeySpecification {
  return { type: 'counted', position, step, use };
}

/** An optional key after `keyword`, which is at `earliest` or later. `find` tells the keyword from a value that is spelled like it. */
export function keyAfter(
  keyword: string,
  earliest: number,
  use: KeyUse,
  find: (words: Words) => Words,
): KeySpecification {
  return { type: 'keyword', keyword, earliest, find, use };
}

/** The first half of the arguments after STREAMS, which is at `earliest` or later. */
export function streamKeys(earliest: number, use: KeyUse): KeySpecification {
  return { type: 'streams', earliest, use };
}

/** Optional keys whose place Redis's notation cannot describe. Clients ask COMMAND GETKEYS for them. */
export function searchedKeys(use: KeyUse, find: (words: Words) => Words = () => []): KeySpecification {
  return { type: 'unknown', find, use };
}

/** Empty if the arguments are too malformed to tell. */
export function findKeys(specification: KeySpecification, words: Words): Words {
  switch (specification.type) {
    case 'range':
      return wordsIn(words, specification);
    case 'counted': {
      const first = specification.position + 1;
      const { step } = specification;
      const last = first + step * (Number.parseInt(words[first - 1] ?? '', 10) - 1);
      return last >= first && last < words.length ? wordsIn(words, { first, last, step }) : [];
    }
    case 'streams':
      return findStreams(words);
    case 'keyword':
    case 'unknown':
      return specification.find(words);
  }
}

function wordsIn(words: Words, { first, last, step }: KeyRange): Words {
  const range = words.slice(first, last < 0 ? words.length + last + 1 : last + 1);
  return step === 1 ? range : range.filter((_, at) => at % step === 0);
}

/** A group or a consumer may be named STREAMS too. */
function findStreams(words: Words): Words {
  for (let at = 1; at < words.length; at += 1) {
    const option = upperCase(words[at] ?? '');
    if (option === 'GROUP') at += 2;
    else if (option === 'STREAMS')
      return words.slice(at + 1, at + 1 + Math.floor((words.length - at - 1) / 2));
  }
  return [];
}

/** All keys with fixed positions as one range, which is how clients older than Redis 7 find them. Null if there are none. */
export function fixedRange(specifications: readonly KeySpecification[]): KeyRange | null {
  const ranges = specifications.filter((each) => each.type === 'range');
  const [start] = ranges;
  return start === undefined
    ? null
    : { first: start.first, last: (ranges.at(-1) ?? start).last, step: start.step };
}

/** Whether some keys have no fixed position. */
export function hasMovableKeys(specifications: readonly KeySpecification[]): boolean {
  return specifications.some(({ type }) => type !== 'range');
}
