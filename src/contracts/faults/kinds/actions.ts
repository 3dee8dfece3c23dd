/** Faults that act on processes and members, and the steps that repair them. */
import { parseChoice } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { checkShardsChoice, chooseShard, meansAllShards } from '../../shards/shard-choice.js';
import type { Action, ActionName, FaultCluster, FaultDraw, FaultKind } from '../fault-kind.js';
import { parseDelay } from './links.js';
import { NODES } from './nodes.js';

const draw = ({ target }: FaultDraw): readonly string[] => [target()];
const CHANGES = ['add', 'remove', 'replace'] as const;

const members: FaultKind<Action> = {
  name: 'members',
  summary: 'Add, remove or replace a member. With --for, an added node is removed again.',
  examples: ['members replace leader', 'members add --for 5s', 'members remove n2'],
  arguments: [
    { name: 'change', description: 'One of add, remove and replace.', isRequired: true },
    { ...NODES, isRequired: false },
  ],
  process: 'ends',
  isDestructive: true,
  draw: ({ random, target }) => (random.chance(0.5) ? ['add'] : ['replace', target()]),
  async plan({ arguments: [change = '', nodes] }, cluster) {
    const action = parseChoice(change, CHANGES);
    if ((action === 'add') === (nodes === undefined)) {
      return { action, nodes: nodes === undefined ? [] : await cluster.resolve(nodes) };
    }
    throw action === 'add'
      ? usageError(
          'UNEXPECTED_ARGUMENT',
          'members add takes no nodes.',
          'The new node gets the next free name.',
        )
      : usageError('MISSING_ARGUMENT', `members ${action} needs nodes.`, `For example: members ${action} n2`);
  },
};

export const ACTION_KINDS: readonly FaultKind<Action>[] = [
  onNodes('kill', 'Kill processes. Unsynced writes survive.', {
    aliases: { crash: [], 'kill-leader': ['leader'] },
    process: 'ends',
    draw,
  }),
  onNodes('stop', 'Stop processes.', { process: 'ends' }),
  onNodes('pause', 'Pause processes, as a sleeping machine would.', { process: 'freezes', draw }),
  onNodes('start', 'Start processes.', { isInstant: true, isRepair: true }),
  onNodes('resume', 'Resume paused processes.', { isInstant: true, isRepair: true }),
  onNodes('restart', 'Stop and start processes.', {
    options: { rolling: { description: 'Restart one node at a time.', value: null } },
    isInstant: true,
    process: 'ends',
  }),
  onNodes('heal', 'End all faults of links, disks, clocks and clients.', {
    examples: ['heal'],
    arguments: [],
    isInstant: true,
    isRepair: true,
  }),
  onNodes('lost-disk', 'Kill a node, and rebuild its data from the others.', {
    process: 'ends',
    isDestructive: true,
    draw,
  }),
  members,
  onNodes('transfer', 'Transfer leadership to a node, or to one of several.', {
    options: {
      shard: {
        description: 'Shard, by its number or as key=KEY, or all.',
        value: { name: 'SHARD', parse: checkShardsChoice },
      },
    },
    isInstant: true,
  }),
  onNodes('power-loss', 'Cut the power. Unsynced data is kept, lost or torn.'),
  onNodes('damaged-tail', 'Kill a node and damage the last batch of its log.', {
    process: 'ends',
    isDestructive: true,
    draw,
  }),
  onNodes('read-error', 'Make disk reads fail.'),
  onNodes('clogged-link', 'Hold back the messages of nodes, and deliver them later.'),
  onNodes('lost-connection', 'Break the connections to peers, which reconnect.', { isInstant: true }),
  onNodes('slow-node', 'Delay every action, as on an overloaded machine.', {
    examples: ['slow-node leader 30ms'],
    arguments: [NODES, { name: 'time', description: 'The delay, such as 30ms.', isRequired: true }],
  }),
  onNodes('machine-pause', 'Pause all nodes and clients together, as in a paused container.', {
    examples: ['machine-pause'],
    arguments: [],
    draw: () => [],
  }),
];

function onNodes(
  name: ActionName,
  summary: string,
  more: Partial<FaultKind<Action>> = {},
): FaultKind<Action> {
  return {
    name,
    summary,
    examples: [`${name} leader`],
    arguments: [NODES],
    plan: async ({ arguments: [nodes, time = '0'], options }, cluster) => ({
      action: name,
      nodes: nodes === undefined ? [] : await cluster.resolve(nodes),
      delayMs: parseDelay(time),
      ...(options.has('rolling') && { isRolling: true }),
      ...shardOption(options.get('shard'), cluster),
    }),
    ...more,
  };
}

/** A shard that does not exist is refused before the schedule begins. */
function shardOption(shard: string | undefined, { shards }: FaultCluster): Pick<Action, 'shard'> {
  if (shard === undefined) return {};
  if (shards !== undefined && !meansAllShards(shard)) chooseShard(shard, shards);
  return { shard };
}
