/** A key of the dashboard with its action, help text and hint. */
import type { Controller } from './controller.js';
import type { ShardPlace } from './shard-choice.js';

/** A key of one view. */
export interface ViewBinding {
  readonly keys: readonly string[];
  /** The keys as shown in the help. */
  readonly label: string;
  readonly help: string;
  /** Shown in the bottom line; null: only in the help. */
  readonly hint: string | null;
  readonly run: (controller: Controller, key: string) => void;
  /** What the key will do, such as `pause n1`. A letter whose effect cannot be taken back must have one, since it may begin a command. */
  readonly intent?: (controller: Controller, key: string) => string;
  /** Takes back what the key has changed outside of the `ViewState`, if it turns out to begin a command. */
  readonly undo?: (controller: Controller, key: string) => void;
}

/** A key that works in most views. */
export interface Binding extends ViewBinding {
  readonly group: 'look' | 'time' | 'replay' | 'act' | 'command' | 'other';
  /** Replaces `help` and `hint` for engines without a leader. */
  readonly leaderless?: Pick<Binding, 'help' | 'hint'>;
  /** Replaces `help` and `hint` for a cluster with shards, depending on where the user is. */
  readonly withShards?: Partial<Record<ShardPlace, Partial<Pick<Binding, 'help' | 'hint'>>>>;
  /** What differs if the nodes are someone else's program; null if the key cannot work then. */
  readonly inferred?: Partial<Pick<Binding, 'help' | 'keys' | 'label'>> | null;
  /** Only where the nodes have the data themselves, and so a network and members of their own. */
  readonly needsOwnData?: true;
  /** Only where there are other clusters to switch to. */
  readonly needsClusters?: true;
  /** Only where conclave started the nodes. */
  readonly needsProcesses?: true;
}

/** The keys that remain in a view with rows of its own. No node is in sight there, and D next to d must not remove one. */
export function besideRows(general: readonly Binding[]): readonly Binding[] {
  return general.filter(({ group, keys: [key] }) => group !== 'act' && key !== 'return' && key !== '/');
}
