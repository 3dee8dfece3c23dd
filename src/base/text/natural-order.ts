/** The order in which people expect names with numbers: `job9` before `job10`. */

/** Runs of digits compare by their value, however long they are, and all else by its code. Only equal texts tie. */
export function compareNaturally(one: string, other: string): number {
  const length = Math.min(one.length, other.length);
  let at = 0;
  while (at < length && one.charCodeAt(at) === other.charCodeAt(at)) at += 1;
  if (at === length) return one.length - other.length;
  const difference = one.charCodeAt(at) - other.charCodeAt(at);
  let start = at;
  while (start > 0 && isDigit(one, start - 1)) start -= 1;
  const end = digitsEnd(one, at);
  const otherEnd = digitsEnd(other, at);
  if (end === start || otherEnd === start) return difference;
  if (end !== otherEnd && (one[start] === '0' || other[start] === '0')) {
    const width = Math.max(end, otherEnd) - start;
    const digits = one.slice(start, end).padStart(width, '0');
    const otherDigits = other.slice(start, otherEnd).padStart(width, '0');
    if (digits !== otherDigits) return digits < otherDigits ? -1 : 1;
  }
  return end - otherEnd || difference;
}

function digitsEnd(text: string, from: number): number {
  let end = from;
  while (end < text.length && isDigit(text, end)) end += 1;
  return end;
}

function isDigit(text: string, at: number): boolean {
  const code = text.charCodeAt(at);
  return code >= 0x30 && code <= 0x39;
}
