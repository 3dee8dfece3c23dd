/** The ACL categories of a command, as Redis derives them from its flags and its group. */
import type { CommandSpecification } from '../../../base/resp/catalog/specification.js';

const BY_GROUP: Readonly<Record<string, string>> = {
  string: 'string',
  bitmap: 'bitmap',
  hash: 'hash',
  list: 'list',
  set: 'set',
  'sorted-set': 'sortedset',
  stream: 'stream',
  generic: 'keyspace',
  hyperloglog: 'hyperloglog',
  geo: 'geo',
  connection: 'connection',
  transactions: 'transaction',
  scripting: 'scripting',
};

/** In the order of Redis, without the categories that no command here has. */
const ORDER: readonly string[] = [
  'keyspace',
  'read',
  'write',
  'set',
  'sortedset',
  'list',
  'hash',
  'string',
  'bitmap',
  'hyperloglog',
  'geo',
  'stream',
  'pubsub',
  'admin',
  'fast',
  'slow',
  'blocking',
  'dangerous',
  'connection',
  'transaction',
  'scripting',
];

/** Without the `@`, in the order of Redis. */
export function categoriesOf({ description, flags, subcommands }: CommandSpecification): readonly string[] {
  // A command that only groups subcommands leaves the category of its group to them.
  const group = subcommands === null ? BY_GROUP[description.group] : undefined;
  const found = new Set(description.categories ?? (group === undefined ? [] : [group]));
  if (flags.includes('write')) found.add('write');
  if (flags.includes('readonly') && !found.has('scripting')) found.add('read');
  if (flags.includes('pubsub')) found.add('pubsub');
  if (flags.includes('admin')) found.add('admin').add('dangerous');
  if (flags.includes('blocking')) found.add('blocking');
  found.add(flags.includes('fast') ? 'fast' : 'slow');
  return ORDER.filter((category) => found.has(category));
}
