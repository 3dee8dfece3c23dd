/** Small sets of numbers as sorted, immutable arrays. */

export type SortedNumbers = readonly number[];

/** Adds a number, even if it is already included. */
export function inserted(numbers: SortedNumbers, number: number): SortedNumbers {
  const last = numbers[numbers.length - 1];
  if (last === undefined || last <= number) return [...numbers, number];
  const at = numbers.findIndex((each) => each > number);
  return [...numbers.slice(0, at), number, ...numbers.slice(at)];
}

/** Removes one occurrence. Returns the same array if `number` is not in it. */
export function removed(numbers: SortedNumbers, number: number): SortedNumbers {
  const at = numbers.indexOf(number);
  return at === -1 ? numbers : [...numbers.slice(0, at), ...numbers.slice(at + 1)];
}

/** Whether `whole` contains every number in `part` at least as often as `part` does. */
export function isContained(part: SortedNumbers, whole: SortedNumbers): boolean {
  if (part === whole) return true;
  if (part.length > whole.length) return false;
  let at = 0;
  for (const number of part) {
    while (at < whole.length && (whole[at] ?? 0) < number) at += 1;
    if (whole[at] !== number) return false;
    at += 1;
  }
  return true;
}
