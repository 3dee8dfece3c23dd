/** How to do what a guided tour asks for: with keys or, if the dashboard is read-only, with commands. */
import { type ClusterState, isDown, votesMissing } from '../../dashboard/model/cluster-state.js';

export interface Instructions {
  readonly write: string;
  readonly heal: string;
  readonly add: string;
  writeToShardOf(key: string): string;
  resume(node: string): string;
  start(node: string): string;
  kill(node: string): string;
  /** One string per line. */
  partition(node: string): readonly string[];
}

/** `arrows`: the keys that select a node. */
export function keysFor(arrows: 'Up/Down' | 'Left/Right'): Instructions {
  return {
    write: 'Press w to write a key.',
    heal: 'Press H to heal it.',
    add: 'Press a, then y, to add a node.',
    writeToShardOf: () => 'Press W to keep writing to every shard.',
    resume: (node) => `Select ${node}, then press p to resume it.`,
    kill: (node) => `Select ${node} with ${arrows}, then press K to kill it.`,
    start: (node) => `Select ${node} with ${arrows}, then press s to start it.`,
    partition: (node) => [`Partition: select ${node}, press P, then Enter. H heals it.`],
  };
}

export function commandsFor(cluster: string): Instructions {
  const inShell = (command: string): string => `In another shell: conclave ${command} -c ${cluster}`;
  return {
    write: inShell('put greeting hello'),
    heal: inShell('fault heal'),
    add: inShell('node add'),
    writeToShardOf: (key) => inShell(`put ${key} Ada`),
    resume: (node) => inShell(`node resume ${node}`),
    kill: (node) => inShell(`node kill ${node}`),
    start: (node) => inShell(`node start ${node}`),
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

/** The last lines of a tour, which recommend that of another engine. */
export function whereNext(engine: string): readonly string[] {
  return [
    `Or press q, then: conclave demo --engine ${engine}`,
    'By hand, one message at a time: conclave play',
  ];
}
