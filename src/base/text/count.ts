/** Formats numbers of things. */

/** Such as `1 operation` or `12,345 operations`. */
export function formatCount(count: number, noun: string): string {
  return `${formatNumber(count)} ${noun}${count === 1 ? '' : 's'}`;
}

export function formatNumber(number: number): string {
  return number.toLocaleString('en');
}

/** Such as `raft, paxos or etcd`. */
export function alternatives(words: readonly string[]): string {
  // Intl.ListFormat would load its tables at the start of every command.
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} or ${words.at(-1)}`;
}

/** As in `61 MB`, rounded up: a small file is not empty. */
export function megabytes(bytes: number): string {
  return `${Math.ceil(bytes / 1e6)} MB`;
}
