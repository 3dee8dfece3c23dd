/** The tests that are skipped by name. The format is that of `runtest --skipfile`: a name or a `/regex` on each line. */
import { readdirSync, readFileSync } from 'node:fs';

const entriesOf = (file: string): string[] =>
  readFileSync(new URL(file, import.meta.url), 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));

export const DENIED = readdirSync(new URL('denied', import.meta.url)).flatMap((name) =>
  entriesOf(`denied/${name}`),
);
export const DENIED_ON_ETCD = entriesOf('denied-on-etcd.txt');
export const DENIED_SLOW = entriesOf('denied-slow.txt');
export const SLOW = entriesOf('slow.txt');

export function matches(entry: string, test: string): boolean {
  return entry.startsWith('/') ? new RegExp(entry.slice(1)).test(test) : entry === test;
}
