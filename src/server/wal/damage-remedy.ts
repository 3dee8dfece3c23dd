/** Advice for a node whose data on disk is damaged. */
import { ENGINES, type EngineName } from '../../contracts/report/engines.js';

/** For nodes whose log is replicated by their peers, as under Raft. */
export const REBUILD_REMEDY =
  'Do not wipe the data folder: the node would forget its votes and acknowledged writes. To rebuild the ' +
  'node from its peers, run "conclave node rebuild".';

/**
 * Under Paxos, each acceptor's promises exist only on its own disk. Without them, or with an older copy, it
 * would accept ballots that it has ruled out, and a chosen value could be lost.
 */
const REPLACE_REMEDY =
  'Do not wipe the data folder or restore an older copy: a node that forgets its promises can undo ' +
  'chosen values. To put a new node in its place, run "conclave node replace".';

/** For clusters where the remaining nodes, if any, are not a majority. */
const RESTORE_REMEDY =
  'Restore the data folder as the node left it: without this node there is no majority to recover the ' +
  'data from. To start over without the data, run "conclave down --wipe --keep-files".';

/** The other one of two nodes has every acknowledged write. */
const RECOVER_REMEDY =
  'Restore the data folder as the node left it: without this node there is no majority. To continue with ' +
  'the data of the other node, run "conclave recover".';

/**
 * The subcommand of `conclave node` that restores one of `nodes` nodes from the others; null if the others are not a
 * majority. Only a common log can give a node back everything that it has acknowledged.
 */
export function repairOf(engine: EngineName, nodes: number): 'rebuild' | 'replace' | null {
  if (nodes - 1 <= nodes / 2) return null;
  return ENGINES[engine].hasSharedLog ? 'rebuild' : 'replace';
}

/**
 * Whether one of `nodes` nodes must not start after such a loss. Under Paxos, the others can only make up for
 * the last batch: an earlier batch may contain the deletion of a key whose tombstone they have since removed
 * (`src/protocols/paxos/recovery.ts`). A node without peers needs a decision by its operator.
 */
export function hasToStayDown(engine: EngineName, nodes: number, { of }: { readonly of: string }): boolean {
  const { hasSharedLog } = ENGINES[engine];
  if (of === 'disk') return !hasSharedLog || nodes === 1;
  return of === 'segment' && !hasSharedLog && nodes > 1;
}

/** Whole sentences, for one of `nodes` nodes. */
export function damageRemedy(engine: EngineName, nodes: number): string {
  const repair = repairOf(engine, nodes);
  if (repair === null) return nodes === 1 ? RESTORE_REMEDY : RECOVER_REMEDY;
  return repair === 'rebuild' ? REBUILD_REMEDY : REPLACE_REMEDY;
}
