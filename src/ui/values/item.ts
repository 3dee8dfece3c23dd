/** What the readers of all formats return. It can contain cycles, and the same group many times. */
import type { BinaryString } from '../../base/resp/reply.js';

export type Item = BinaryString | Literal | Group;

/** A number, a constant or a name, which is shown without quotes. */
export interface Literal {
  readonly literal: BinaryString;
}

/** A list, a map or an object. */
export interface Group {
  /** The class of an object; otherwise empty. */
  readonly name: BinaryString;
  readonly brackets: '[]' | '{}' | '()';
  /** The key is null in a list. */
  readonly entries: (readonly [key: Item | null, value: Item])[];
}

export function literal(value: string | number | bigint | boolean | null): Literal {
  return { literal: String(value) };
}

export function group(brackets: Group['brackets'], values: readonly Item[] = [], name = ''): Group {
  return { name, brackets, entries: values.map((value) => [null, value]) };
}

export function isGroup(item: Item | undefined): item is Group {
  return typeof item === 'object' && 'entries' in item;
}

/** The readers go no deeper, which protects the stack. */
export const NESTING_MAX = 200;
