/** What can be done to nodes that conclave started. */

import { UserError } from '../../base/errors/user-error.js';
import type { RecordingChoice } from '../../contracts/recording/recording.js';
import type { Relocation, ShardMove } from '../../contracts/shards/moves.js';
import type { ShardId } from '../../contracts/shards/slots.js';
import type { FaultControl } from './faults/fault-control.js';
import type { Recorder } from './recorder.js';
import type { WantedCluster } from './settings.js';
import type { ClusterStatus, Leadership, ShardTransfer } from './status.js';
import type { OnUpgradeStep, UpgradeResult } from './upgrade.js';

export const NODE_ACTIONS = ['start', 'stop', 'restart', 'kill', 'pause', 'resume'] as const;
export type NodeAction = (typeof NODE_ACTIONS)[number];

/** Changes of members that exist already. */
export type MemberAction = 'remove' | 'promote' | 'demote';

export interface AddRequest {
  readonly count: number;
  /** Null: the next free name. Otherwise `count` is 1. */
  readonly name: string | null;
  /** They receive all data, but do not vote. */
  readonly asLearners: boolean;
  /** Their share of the replicas of shards, compared with the 1 of other nodes. */
  readonly weight?: number | undefined;
  /** By default, each goes to the zone that has the fewest nodes. */
  readonly zone?: string | undefined;
}

/** How much of the data a new node has. With shards: how many replicas have moved since the nodes `id` changed. */
export interface CatchingUp {
  readonly id: string;
  readonly done: number;
  readonly all: number;
  readonly unit: 'bytes' | 'entries' | 'keys' | 'replicas';
  /** All that moves, if the unit is `replicas`. */
  readonly moves?: readonly ShardMove[];
  /** The change that causes `moves`. */
  readonly relocation?: Relocation;
}

export type OnCatchingUp = (progress: readonly CatchingUp[]) => void;

export type OnTransferring = (done: number, total: number) => void;

export type OnRebuilding = (held: number, all: number, unit: 'entries' | 'shards') => void;

/** A node that did not start although others did, as `--json` prints it. */
export interface NodeFailure {
  readonly id: string;
  /** An error code, such as `DAMAGED_LOG`, `PORT_TAKEN` or `DATA_LOST`. */
  readonly code: string;
  readonly message: string;
  readonly hint: string | null;
}

/** Too few nodes started for the cluster to serve; those that did keep running. */
export class NodesFailedError extends UserError {
  constructor(
    code: string,
    message: string,
    hint: string | null,
    readonly failed: readonly NodeFailure[],
  ) {
    super(code, message, hint);
  }
}

export interface NodeActionResult {
  readonly id: string;
  /** For example `stopped` or `already running`. */
  readonly outcome: string;
  readonly pid: number | null;
  /** Why it did not start although others did. */
  readonly failure?: NodeFailure;
  /** Where its former data is kept. */
  readonly setAside?: string;
}

/** Follows a restart of one node after the other. */
export interface RollingListener {
  /** Receives a sentence before nodes are stopped or started. */
  onStep?(text: string): void;
  /** Called again and again with what is missing, such as `n2 has applied 10 of 900 entries`. */
  onWait?(missing: string): void;
  onCaughtUp?(node: NodeActionResult): void;
}

/** How far a rolling restart came. Every selected node is in one of the lists. */
export interface RollingProgress {
  /** These have caught up, too. */
  readonly restarted: readonly string[];
  /** Their restart has begun, but they were not seen to catch up. They may be down. */
  readonly notBack: readonly string[];
  readonly notRestarted: readonly string[];
}

/** A rolling restart ended early. It has the code of the reason, which is `INTERRUPTED` after Ctrl-C. */
export class RollingStoppedError extends UserError {
  constructor(
    code: string,
    message: string,
    hint: string | null,
    readonly rolling: RollingProgress,
    /** Present if nodes did not start. */
    readonly failed?: readonly NodeFailure[],
  ) {
    super(code, message, hint);
  }
}

/** The shards whose majority is lost for good. All others keep every acknowledged write. */
export interface LostShards {
  /** No copy of these is left. */
  readonly empty: readonly ShardId[];
  /** These have a copy, which may lack their last writes. */
  readonly withoutMajority: readonly ShardId[];
}

/** What one node still has after a majority was lost for good. */
export interface Survivor {
  readonly id: string;
  /** The nodes that would be given up. */
  readonly others: readonly string[];
  /** Its last entry; null if its engine has no common log. */
  readonly last: { readonly index: number; readonly term: number } | null;
  /** Milliseconds since the epoch; null if unknown. */
  readonly lastWriteMs: number | null;
  /** The node with the newest data, if that is another one. */
  readonly better: string | null;
  /** Without a common log: the other intact nodes, whose newer values it takes. */
  readonly merged: readonly string[];
  /** Present if the cluster has shards. */
  readonly shards?: LostShards;
  /** An interrupted command has given up the others already, so there is nothing left to ask. */
  readonly isConfirmed: boolean;
}

/** A node that is down and may have lost acknowledged writes. */
export interface NodeLoss {
  readonly id: string;
  readonly reason: string;
}

/** `killed`: it did not exit in time and was force-killed. */
export type StopOutcome = 'stopped' | 'killed' | 'was not running';

export interface DownResult {
  readonly cluster: string;
  readonly nodes: ReadonlyArray<{ readonly id: string; readonly outcome: StopOutcome }>;
  /** The data was deleted. */
  readonly wiped: boolean;
  /** Where the files are, if they were kept. */
  readonly setAside?: string;
}

export interface Patience {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

export interface WaitPatience extends Patience {
  /** The time limit holds even while nodes make progress. */
  readonly isStrict?: boolean;
}

export interface StartPatience extends Patience {
  /** Called again and again while nodes start or apply their logs. */
  readonly onProgress?: ((status: ClusterStatus) => void) | undefined;
}

export interface ActionPatience extends StartPatience {
  /** Nodes that were started must also have applied their logs, so that reads work. By default they only have to answer. */
  readonly untilApplied?: boolean;
  /** Strikes in the middle of another operation, as a crash would, instead of waiting for its end. Only for `kill`. */
  readonly ignoresLock?: boolean;
}

/** Every method rejects with a `UserError` that says what was not done and why. */
export interface Control {
  /** Whether conclave started the nodes. If not, only their leadership can be transferred. */
  readonly ownsProcesses: boolean;
  /** Throws for an unknown node or selector, and if too few nodes start. */
  act(action: NodeAction, selector: string, patience: ActionPatience): Promise<readonly NodeActionResult[]>;
  /**
   * Restarts one node at a time, leaders last, and returns them in that order once the last has caught up. `timeoutMs` applies to each
   * wait. Throws `RollingStoppedError` if a step would cost a group its majority, if a node does not return, and if it is aborted.
   */
  restartRolling(
    selector: string,
    patience: Patience,
    listener: RollingListener,
  ): Promise<readonly NodeActionResult[]>;
  readonly faults: FaultControl;
  /** For a temporary cluster, before a run of a command or a test: the nodes record what applications send from now on. */
  record(choice: RecordingChoice, patience: Patience): Promise<Recorder>;
  /**
   * Starts new nodes and returns once they are members. After a failure, they are removed again, unless shards are moving to them.
   * For this and the next two, `timeoutMs` counts only while there is no progress, and replicas have moved when they resolve.
   */
  add(
    request: AddRequest,
    patience: Patience,
    onProgress: OnCatchingUp,
  ): Promise<readonly NodeActionResult[]>;
  /** Removes nodes with their data, gives them a vote, or takes it away. */
  change(
    action: MemberAction,
    selector: string,
    patience: Patience,
    onProgress: OnCatchingUp,
  ): Promise<readonly NodeActionResult[]>;
  /** Puts a new node in the place of `node`, whose data may be lost. `name`: see `AddRequest`. */
  replace(
    node: string,
    name: string | null,
    patience: Patience,
    onProgress: OnCatchingUp,
  ): Promise<readonly NodeActionResult[]>;
  /** Resolves once one of the nodes that `selector` matches leads. `shard`: left out for the metadata group. */
  transfer(selector: string, patience: Patience, shard?: ShardId): Promise<Leadership>;
  /** Does so for every shard at once. A shard that fails does not stop the others. */
  transferShards(
    selector: string,
    patience: Patience,
    onProgress?: OnTransferring,
  ): Promise<readonly ShardTransfer[]>;
  /** Starts the node if it is down; null: the one with the newest data. Throws `HAS_MAJORITY` if nothing has to be lost. */
  examineSurvivor(node: string | null, patience: Patience): Promise<Survivor>;
  /** Gives up all other nodes, and resolves once the survivor is a cluster of its own, under the same name. */
  recover(survivor: Survivor, patience: Patience, wanted?: WantedCluster): Promise<ClusterStatus>;
  /** The leader transfers its leadership to the follower that is most up to date. Resolves once that one leads. */
  stepDown(patience: Patience, shard?: ShardId): Promise<Leadership>;
  /** Throws if `rebuild` would refuse the node, before the user is asked whether to delete its data. */
  checkRebuild(node: string): Promise<void>;
  /**
   * Sets aside the remaining data of a node that is down, and resolves once the node has recovered everything
   * from the others. `onProgress`: how many log entries the node and the leader have; then how many of its shards it has.
   */
  rebuild(node: string, patience: Patience, onProgress: OnRebuilding): Promise<NodeActionResult>;
  /** A fault: damages the last write of a node that is down, if the others can restore it, and resolves once they have. */
  damageTail(node: string, patience: Patience): Promise<void>;
  /**
   * Those of the named nodes that are down and may have lost writes. `names`: node names separated by commas,
   * or `all`.
   */
  losses(names: string): Promise<readonly NodeLoss[]>;
  /** Lets the node count toward majorities again from its next start, without the writes it may have lost. */
  acceptLoss(loss: NodeLoss, patience: Patience): Promise<void>;
  /** Restarts the processes that do not run the installed version of conclave. `timeoutMs` applies to each step. */
  upgrade(patience: Patience, onStep: OnUpgradeStep): Promise<UpgradeResult>;
  /** Stops every node. Keeps the data unless `wipe` is true or the cluster is ephemeral. */
  takeDown(wipe: boolean | 'keep files', patience: Patience): Promise<DownResult>;
}
