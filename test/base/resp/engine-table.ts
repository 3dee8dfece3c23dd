/** The table in docs/reference/redis-commands.md of which command works on which engine, made from the catalogue. */
import { COMMAND_GROUPS } from '../../../src/base/resp/catalog/catalog.js';
import { scopeOf } from '../../../src/base/resp/catalog/command-scope.js';
import type { CommandDescription } from '../../../src/base/resp/catalog/description.js';
import { markdownTable } from '../../markdown-table.js';

const COLUMNS = ['all engines', 'all; on Paxos with one key', 'Raft and etcd', 'only Raft'] as const;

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

export function columnOf(command: CommandDescription): (typeof COLUMNS)[number] {
  return COLUMNS[['one key', 'any keys', 'shared log', 'own log'].indexOf(scopeOf(command))]!;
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
