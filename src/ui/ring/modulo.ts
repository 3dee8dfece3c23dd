/** The rule that consistent hashing improves on: a key belongs to the node with the number `hash mod N`. It has no weights. */
import type { Ring } from '../../protocols/ring/index.js';

/** The nodes in the order of their numbers, before and after a change. */
export interface Numbering {
  readonly before: readonly string[];
  readonly after: readonly string[];
}

/** To be fair to the rule, a new node gets the number of a removed one if there is any, and else the next number. */
export function numberingOf(first: Ring, second: Ring): Numbering {
  const before = first.nodes.map(({ name }) => name);
  const [known, kept] = [new Set(before), new Set(second.nodes.map(({ name }) => name))];
  const added = [...kept].filter((name) => !known.has(name)).reverse();
  const numbered = before.flatMap((name) => (kept.has(name) ? name : (added.pop() ?? [])));
  return { before, after: [...numbered, ...added.reverse()] };
}

export function moduloOwner(nodes: readonly string[], hash: number): string {
  return nodes[hash % nodes.length] ?? '';
}

/**
 * The fraction of all keys that get another owner. By the Chinese remainder theorem, a pair of remainders occurs once in every
 * least common multiple of the two counts if they agree modulo the greatest common divisor, and otherwise never.
 */
export function movedByModulo({ before, after }: Numbering): number {
  const divisor = greatestCommonDivisor(before.length, after.length);
  const remainders = new Map(before.map((name, number) => [name, number % divisor]));
  const staying = after.filter((name, number) => remainders.get(name) === number % divisor).length;
  return 1 - (staying * divisor) / (before.length * after.length);
}

function greatestCommonDivisor(one: number, other: number): number {
  return other === 0 ? one : greatestCommonDivisor(other, one % other);
}
