/** How to do what a guided tour asks for: with keys or, if the dashboard is read-only, with commands. */
import { type ClusterState, isDown, votesMissing } from '../../dashboard/model/cluster-state.js';

/** How to undo what keeps a step from succeeding. */
export interface Remedies {
  readonly heal: string;
  resume(node: string): string;
  start(node: string): string;
}

export interface Instructions extends Remedies {
  readonly write: string;
  kill(node: string): string;
  /** One string per line. */
  partition(node: string): readonly string[];
}

export const KEYS: Instructions = {
  write: 'Press w to write a key.',
  heal: 'Press H to heal it.',
  resume: (node) => `Select ${node}, then press p to resume it.`,
  kill: (node) => `Select ${node} with Up/Down, then press K to kill it.`,
  start: (node) => `Select ${node} with Up/Down, then press s to start it.`,
  partition: (node) => [`Partition: select ${node}, press P, then Enter. H heals it.`],
};

/** The same for the tour of a cluster with shards, whose grid has a column for each node. */
export interface ShardInstructions extends Remedies, Pick<Instructions, 'kill'> {
  readonly add: string;
  write(key: string): string;
}

export const SHARD_KEYS: ShardInstructions = {
  ...KEYS,
  add: 'Press a to add a node.',
  write: () => 'Press W to keep writing to every shard.',
  kill: (node) => `Select ${node} with Left/Right, then press K to kill it.`,
  start: (node) => `Select ${node} with Left/Right, then press s to start it.`,
};

export function shardCommandsFor(cluster: string): ShardInstructions {
  return {
    ...commandsFor(cluster),
    add: inShell('node add', cluster),
    write: (key) => inShell(`put ${key} Ada`, cluster),
  };
}

function inShell(command: string, cluster: string): string {
  return `In another shell: conclave ${command} -c ${cluster}`;
}

export function commandsFor(cluster: string): Instructions {
  return {
    write: inShell('put greeting hello', cluster),
    heal: inShell('fault heal', cluster),
    resume: (node) => inShell(`node resume ${node}`, cluster),
    kill: (node) => inShell(`node kill ${node}`, cluster),
    start: (node) => inShell(`node start ${node}`, cluster),
    partition: (node) => [
      'Try a partition. In another shell:',
      `  conclave fault partition ${node} --for 30s -c ${cluster}`,
    ],
  };
}

/** Says how to regain the quorum. Null while there is a quorum, and before the first report. */
export function majorityMissing(state: ClusterState, instructions: Instructions): string | null {
  const first = state.nodes.find(isDown);
  return votesMissing(state) === 0 || first === undefined
    ? null
    : `No quorum. ${instructions.start(first.id)}`;
}
