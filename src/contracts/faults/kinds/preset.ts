/** Partitions and bad networks that are known to reveal bugs. */

import { parseChoice } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import type { FaultCluster, FaultKind, Rules } from '../fault-kind.js';
import type { NodeFault } from '../node-fault.js';
import { cut, PARTITION_SLOT } from './partition.js';

type AreConnected = (one: number, other: number) => boolean;

interface Preset {
  readonly summary: string;
  readonly nodesMin: number;
  /** Which nodes can still reach each other, by position. */
  readonly connect: (nodes: number) => AreConnected;
  /** The node that comes first. */
  readonly first?: 'leader';
}

const PRESETS = {
  'split-brain': {
    summary: 'two halves that cannot reach each other',
    nodesMin: 2,
    connect: (nodes) => sameSide(Math.floor(nodes / 2)),
  },
  bridge: {
    summary: 'two halves that only one node connects',
    nodesMin: 3,
    connect: (nodes) => {
      const bridge = Math.floor(nodes / 2);
      const isSameSide = sameSide(bridge);
      return (one, other) => one === bridge || other === bridge || isSameSide(one, other);
    },
  },
  'majorities-ring': {
    summary: 'every node reaches a majority, but each a different one',
    nodesMin: 4,
    connect: (nodes) => {
      // Each node reaches this many neighbours on both sides.
      const neighbours = Math.ceil(Math.floor(nodes / 2) / 2);
      return (one, other) => {
        const distance = Math.abs(one - other);
        return Math.min(distance, nodes - distance) <= neighbours;
      };
    },
  },
  'minority-leader': {
    summary: 'the leader is left with a minority',
    nodesMin: 3,
    connect: (nodes) => sameSide(Math.floor((nodes - 1) / 2)),
    first: 'leader',
  },
} as const satisfies Record<string, Preset>;

const FLAKY = 'flaky';
const FLAKY_RULES: readonly NodeFault[] = (
  [
    { type: 'drop', probability: 0.05 },
    { type: 'duplicate', probability: 0.05 },
    { type: 'delay', delayMs: 2, jitterMs: 30 },
  ] as const
).map((rule) => ({ of: 'links', peers: { type: 'except', nodes: [] }, directions: 'out', rule }));

const PRESET_NAMES = [...Object.keys(PRESETS), FLAKY] as readonly (keyof typeof PRESETS | typeof FLAKY)[];

export const preset: FaultKind<Rules> = {
  name: 'preset',
  summary: 'Apply a partition or a bad network that is known to reveal bugs.',
  details: [
    ...Object.entries(PRESETS).map(([name, { summary }]) => `${name}: ${summary}`),
    `${FLAKY}: every link loses, repeats and delays some messages`,
  ].join('\n'),
  examples: ['preset bridge', 'preset minority-leader --for 10s'],
  arguments: [{ name: 'name', description: 'The preset.', isRequired: true, choices: PRESET_NAMES }],
  async plan({ arguments: [text = ''] }, cluster) {
    const name = parseChoice(text, PRESET_NAMES);
    if (name === FLAKY) {
      return { parts: new Map(cluster.members.map((member) => [member, FLAKY_RULES])), slot: FLAKY };
    }
    return { parts: await presetParts(name, PRESETS[name], cluster), slot: PARTITION_SLOT };
  },
};

async function presetParts(
  name: string,
  { connect, first, nodesMin }: Preset,
  cluster: FaultCluster,
): Promise<ReadonlyMap<string, readonly NodeFault[]>> {
  const { members } = cluster;
  if (members.length < nodesMin) {
    throw usageError(
      'TOO_FEW_NODES',
      `The preset ${name} needs at least ${nodesMin} nodes, and the cluster has ${members.length}.`,
      'Add nodes: conclave node add 2',
    );
  }
  const leaders = first === undefined ? [] : await cluster.resolve(first);
  const nodes = [...leaders, ...members.filter((member) => !leaders.includes(member))];
  const areConnected = connect(nodes.length);
  return new Map(
    nodes.map((node, place) => {
      const unreachable = nodes.filter((_, other) => other !== place && !areConnected(place, other));
      return [node, unreachable.length === 0 ? [] : [cut({ type: 'only', nodes: unreachable }, 'both')]];
    }),
  );
}

/** Connects the nodes before `border`, and those from there on. */
function sameSide(border: number): AreConnected {
  return (one, other) => one < border === other < border;
}
