/** Formats numbers of things. */

/** Such as `1 operation` or `12,345 operations`. */
export function formatCount(count: number, noun: string): string {
  return `${formatNumber(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** Rounded, such as `1,234,567`. */
export function formatNumber(number: number): string {
  // toLocaleString would load its tables, which stalls a node that logs an event.
  return String(Math.round(number)).replace(/\B(?=(\d{3})+$)/g, ',');
}

/** Such as `raft, paxos or etcd`. */
export function alternatives(words: readonly string[]): string {
  return listed(words, 'or');
}

/** Such as `n1, n2 and n3`. */
export function listed(words: readonly string[], conjunction = 'and'): string {
  // Intl.ListFormat would load its tables at the start of every command.
  return words.length < 2
    ? words.join('')
    : `${words.slice(0, -1).join(', ')} ${conjunction} ${words.at(-1)}`;
}

/** As in `61 MB`, rounded up: a small file is not empty. */
export function megabytes(bytes: number): string {
  return `${Math.ceil(bytes / 1e6)} MB`;
}
