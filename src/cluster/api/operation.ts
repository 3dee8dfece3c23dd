/**
 * Operations of several steps. Each is saved with its cluster before the first step and removed after the last, so whoever comes
 * next knows about one that was interrupted, and the same command finishes it.
 */

import { UserError } from '../../base/errors/user-error.js';
import type { BinaryString } from '../../base/resp/reply.js';
import type { EndpointChoice } from './endpoint.js';

interface Intent {
  /** The command line that finishes it. */
  readonly command: string;
}

interface Restore extends Intent {
  readonly kind: 'restore';
  /** Identifies the backup, whatever its file is called. */
  readonly backup: string;
}

/** Saved with the target. */
interface Move extends Intent {
  readonly kind: 'move';
  /** The `clusterId` of the source. */
  readonly from: string;
  readonly prefix: BinaryString;
}

/** `up` fills a new cluster with its `data`. */
interface Load extends Intent {
  readonly kind: 'load';
  /** The endpoint that starts afterwards. */
  readonly endpoint: EndpointChoice;
}

interface DataChange extends Intent {
  readonly kind: 'import' | 'reset';
}

/** A rewind that went key by key, which only stored records have. A rewind to the same point finishes what it has left. */
interface Rewind extends Intent {
  readonly kind: 'rewind';
  /** Left out if it is about all keys. */
  readonly pattern?: BinaryString | undefined;
  /** The revision before its first write. */
  readonly undoRevision: number;
}

interface Recovery extends Intent {
  readonly kind: 'recover';
  /** The nodes that were given up, and those of them whose newer values the survivor takes. */
  readonly others: readonly string[];
  readonly intact: readonly string[];
  /** The data folder belongs to the new cluster, so its node only has to start. */
  readonly isPrepared: boolean;
}

interface Upgrade extends Intent {
  readonly kind: 'upgrade';
}

export interface MemberChange extends Intent {
  readonly kind: 'node add' | 'node replace' | 'node remove' | 'node promote' | 'node demote';
  /** New nodes. They may not be members yet, so no client is sent to them. */
  readonly joining: readonly string[];
  /** The members that it replaces, removes, promotes or demotes. Of `node add`: new voters that shards are still moving to. */
  readonly nodes: readonly string[];
  /** The words that chose `nodes`. `leader` means another node by the time the command runs again. */
  readonly selector?: string;
  /** The new node replaces a learner, so it gets no vote. */
  readonly asLearners?: boolean;
  /** It adds or removes the proxy, so `up` finishes it. */
  readonly isOfProxy?: true;
}

export type Operation = Restore | Move | Load | DataChange | Rewind | Recovery | Upgrade | MemberChange;

/** `stopped`: unfinished, and no one is working on it. */
export type OperationState = 'running' | 'stopped' | 'ended';

export interface OperationEnd {
  /** The files that the operation has loaded. */
  readonly loaded?: readonly string[];
}

/** As `status --json` prints it. */
export interface UnfinishedOperation extends Intent {
  readonly kind: Operation['kind'];
  /** The process that is working on it; null if it was interrupted or has failed. */
  readonly pid: number | null;
}

export function operationOf<Kind extends Operation['kind']>(
  { operations = [] }: { readonly operations?: readonly Operation[] },
  kind: Kind,
): (Operation & { readonly kind: Kind }) | undefined {
  return operations.find((one): one is Operation & { readonly kind: Kind } => one.kind === kind);
}

/** Whether one continues or supersedes the other. Different operations may be unfinished at the same time. */
export function isSameOperation(one: Operation, other: Operation): boolean {
  if (one.kind === 'move' && other.kind === 'move') return one.prefix === other.prefix;
  if (one.kind === 'rewind' && other.kind === 'rewind') return one.pattern === other.pattern;
  return 'joining' in one || one.kind === 'import' ? one.command === other.command : one.kind === other.kind;
}

export function copiesKeys({ kind }: Pick<Operation, 'kind'>): boolean {
  return kind === 'restore' || kind === 'move' || changesKeysInUse({ kind });
}

/** Applications may use the cluster meanwhile, and see only a part of the result. */
export function changesKeysInUse({ kind }: Pick<Operation, 'kind'>): boolean {
  return kind === 'rewind' || loadsFiles({ kind });
}

function loadsFiles({ kind }: Pick<Operation, 'kind'>): boolean {
  return kind === 'load' || kind === 'import' || kind === 'reset';
}

/** Finds an unfinished operation that gives the cluster all its keys, or replaces them. */
export function fillingOf({
  operations = [],
}: {
  readonly operations?: readonly Operation[];
}): Operation | undefined {
  return operations.find(
    ({ kind }) => kind === 'restore' || kind === 'load' || kind === 'reset' || kind === 'rewind',
  );
}

/** One sentence. */
export function describeUnfinished(cluster: string, { kind, pid }: UnfinishedOperation): string {
  const state = pid === null ? 'did not finish' : `is in progress (process ${pid})`;
  const effect = copiesKeys({ kind }) ? ', so keys may be missing' : '';
  const subject = kind === 'load' ? 'The load of the initial data' : `"${kind}"`;
  return `${subject} ${state} in "${cluster}"${effect}.`;
}

/** Says what finishing costs, if the operation cannot continue where it stopped. */
export function finishingStep({ kind }: Pick<Operation, 'kind'>): string {
  if (kind === 'import') return 'Run the whole file again, including what has already run';
  return loadsFiles({ kind }) ? 'Delete all keys and start it over' : 'Finish it';
}

export function finishingAdvice(operation: Pick<Operation, 'command' | 'kind'>): string {
  return `To ${finishingStep(operation).toLowerCase()}: ${operation.command}`;
}

/** A copy of a cluster that has only some keys of its backup or its data would pass for a whole one. */
export function requireRestored(cluster: {
  readonly name: string;
  readonly operations: readonly Operation[];
}): void {
  const filling = fillingOf(cluster);
  if (filling === undefined) return;
  throw new UserError(
    'UNFINISHED_OPERATION',
    `The ${filling.kind} of "${cluster.name}" is not finished, so keys may be missing. Nothing was done.`,
    finishingAdvice(filling),
  );
}
