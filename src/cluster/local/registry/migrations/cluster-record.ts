/** Gives a record of any version the fields of the present one. */
import type { Operation } from '../../../api/operation.js';
import { addCommand, moveCommand, recoverCommand } from '../../../api/operation-commands.js';

interface StoredRecord {
  readonly name: string;
  readonly members: readonly { readonly id: string }[];
  readonly founders?: readonly string[];
  readonly operations?: readonly Operation[];
  readonly project?: { readonly keys: readonly string[] } | undefined;
  readonly hasProjectPassword?: boolean | undefined;
  readonly joining?: readonly string[];
  readonly isBeingRecovered?: true;
  readonly unfinishedMove?: { readonly from: string; readonly prefix: string };
}

/** Finds a cluster by its ID. */
type NameOf = (clusterId: string) => string | undefined;

export function migrateRecord<T extends StoredRecord>(stored: T, nameOf: NameOf): T {
  return withProjectPassword(withoutMarks(stored, nameOf));
}

/** Release 0.6 noted only the keys of the project's file. */
function withProjectPassword<T extends StoredRecord>(record: T): T {
  return record.project?.keys.includes('password-file') ? { hasProjectPassword: true, ...record } : record;
}

/** Version 1 had a mark of its own for each kind of unfinished work. */
function withoutMarks<T extends StoredRecord>(marked: T, nameOf: NameOf): T {
  const { isBeingRecovered, joining = [], unfinishedMove: move, ...record } = marked;
  const { founders = [], members, name } = marked;
  const operations = [...(marked.operations ?? [])];
  if (joining.length > 0) {
    // The mark does not say whether they were to replace a node, and adding them discards nothing.
    const command = addCommand(record, { count: joining.length, name: null, asLearners: false });
    operations.push({ kind: 'node add', command, joining, nodes: [] });
  }
  if (isBeingRecovered) {
    const survivor = members[0]?.id ?? null;
    const others = founders.filter((id) => id !== survivor);
    operations.push({
      kind: 'recover',
      command: recoverCommand(record, survivor),
      others,
      intact: [],
      isPrepared: false,
    });
  }
  if (move !== undefined) {
    operations.push({
      kind: 'move',
      command: moveCommand(nameOf(move.from) ?? 'SOURCE', name, move.prefix),
      ...move,
    });
  }
  return (operations.length === 0 ? record : { ...record, operations }) as T;
}
