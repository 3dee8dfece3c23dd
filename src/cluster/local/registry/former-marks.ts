/** Reads the marks that version 1 of the cluster record had for unfinished work as operations. */
import type { Operation } from '../../api/operation.js';
import { addCommand, moveCommand, recoverCommand } from '../../api/operation-commands.js';

interface Marked {
  readonly name: string;
  readonly members: readonly { readonly id: string }[];
  readonly founders?: readonly string[];
  readonly operations?: readonly Operation[];
  readonly joining?: readonly string[];
  readonly isBeingRecovered?: true;
  readonly unfinishedMove?: { readonly from: string; readonly prefix: string };
}

/** `nameOf` finds a cluster by its ID. */
export function withoutMarks<T extends Marked>(
  marked: T,
  nameOf: (clusterId: string) => string | undefined,
): T {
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
