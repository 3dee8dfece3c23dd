/** A key of the dashboard with its action, help text and hint. */
import type { Controller } from './controller.js';
import type { ShardPlace } from './shard-choice.js';

export interface Binding {
  readonly keys: readonly string[];
  /** The keys as shown in the help. */
  readonly label: string;
  readonly help: string;
  /** Shown in the bottom line; null: only in the help. */
  readonly hint: string | null;
  readonly group:
    | 'look'
    | 'log'
    | 'keys'
    | 'application'
    | 'time'
    | 'replay'
    | 'ring'
    | 'act'
    | 'command'
    | 'other';
  /** Replaces `help` and `hint` for engines without a leader. */
  readonly leaderless?: Pick<Binding, 'help' | 'hint'>;
  /** Replaces `help` and `hint` for a cluster with shards, depending on where the user is. */
  readonly withShards?: Partial<Record<ShardPlace, Partial<Pick<Binding, 'help' | 'hint'>>>>;
  /** Only where the nodes have the data themselves, and so a network and members of their own. */
  readonly needsOwnData?: true;
  /** Only where conclave started the nodes. */
  readonly needsProcesses?: true;
  readonly run: (controller: Controller, key: string) => void;
}
