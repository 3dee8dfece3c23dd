/** The table in docs/reference/redis-commands.md of which command works on which engine, made from the catalogue. */
import { COMMAND_GROUPS } from '../../../src/base/resp/catalog/catalog.js';
import { keysOf } from '../../../src/base/resp/catalog/command-keys.js';
import type { CommandDescription } from '../../../src/base/resp/catalog/description.js';
import { fixedRange, hasMovableKeys } from '../../../src/base/resp/catalog/key-specification.js';
import { markdownTable } from '../../markdown-table.js';

const COLUMNS = ['all engines', 'all; on Paxos with one key', 'Raft and etcd', 'only Raft'] as const;
type Column = (typeof COLUMNS)[number];

/** They have a section of their own in docs/reference/redis-commands.md. */
const OWN_COMMANDS = [
  'BACKUP',
  'CHANGES',
  'DRAIN',
  'ETCD',
  'EVENTS',
  'FAULT',
  'FENCE',
  'LOCK',
  'PAXOS',
  'RAFT',
  'SHARD',
  'SNAPSHOT',
  'STAGE',
  'TRACE',
];
/** A node refuses them, except for FUNCTION FLUSH, which does nothing. The page names them among the commands that conclave lacks. */
const UNSUPPORTED = ['FUNCTION', 'SAVE', 'SHUTDOWN'];
const BEYOND_ONE_KEY = ['FLUSHALL', 'FLUSHDB', 'MOVE', 'SENTINEL'];

/** As few arguments as the command accepts. Each is 1, which is also a valid number of keys. */
export function shortestCall({ arity, name }: CommandDescription): readonly string[] {
  if (name === 'BLMPOP') return [name, '1', '1', '1', 'LEFT'];
  if (name === 'BZMPOP') return [name, '1', '1', '1', 'MIN'];
  if (name === 'XREAD') return [name, 'STREAMS', '1', '1'];
  if (name === 'XREADGROUP') return [name, 'GROUP', '1', '1', 'STREAMS', '1', '1'];
  return [name, ...Array.from({ length: Math.abs(arity) - 1 }, () => '1')];
}

export function columnOf(command: CommandDescription): Column {
  const { flags, group, keys = [], name } = command;
  if (name === 'SWAPDB') return 'only Raft';
  const alwaysBlocks = flags.includes('blocking') && group !== 'stream' && group !== 'generic';
  const needsLog =
    alwaysBlocks || ['pubsub', 'transactions'].includes(group) || BEYOND_ONE_KEY.includes(name);
  if (needsLog || keysOf(command, shortestCall(command)).length > 1) return 'Raft and etcd';
  return hasMovableKeys(keys) || (fixedRange(keys)?.last ?? 0) < 0
    ? 'all; on Paxos with one key'
    : 'all engines';
}

export function engineTable(): string {
  const rows = [...COMMAND_GROUPS].map(([group, commands]) => {
    const listed = commands.filter(({ name }) => !OWN_COMMANDS.includes(name) && !UNSUPPORTED.includes(name));
    const names = COLUMNS.map((column) =>
      listed.filter((one) => columnOf(one) === column).map(({ name }) => name),
    );
    return [group, ...names.map((some) => (some.length === 0 ? '' : `\`${some.join(' ')}\``))];
  });
  return markdownTable(['group', ...COLUMNS], rows);
}
