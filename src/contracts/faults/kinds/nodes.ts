/** Faults of single nodes: their disks, clocks and clients. */

import { parseChoice } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { parseDuration } from '../../../base/text/duration.js';
import { numberOf } from '../../../base/text/numbers.js';
import type { ClientRule } from '../client-rule.js';
import { RATE_MAX, RATE_MIN } from '../clock-rule.js';
import type { FaultArgument, FaultCluster, FaultKind, FaultWords, Rules } from '../fault-kind.js';
import type { NodeFault } from '../node-fault.js';
import { parseDelay } from './links.js';

export const NODES: FaultArgument = {
  name: 'nodes',
  description: 'Nodes such as n1, zone:b or leader.',
  isRequired: true,
};
const DELAY: FaultArgument = {
  name: 'time',
  description: 'How much longer each write takes, such as 50ms.',
  isRequired: true,
};

export const slowDisk: FaultKind<Rules> = {
  name: 'slow-disk',
  summary: 'Slow down the disks of nodes.',
  examples: ['slow-disk leader 50ms'],
  draw: ({ random, target }) => [target(), `${random.pick([5, 50, 500])}ms`],
  arguments: [NODES, DELAY],
  plan: ({ arguments: [nodes = '', time = ''] }, cluster) =>
    at(nodes, cluster, 'slow-disk', { of: 'disk', rule: { type: 'slow', delayMs: parseDelay(time) } }),
};

export const fullDisk: FaultKind<Rules> = {
  name: 'full-disk',
  summary: 'Let the disks of nodes be full.',
  details:
    'A node with a full disk keeps answering reads, but soon refuses writes. If it is the leader, writes fail on every node, until you heal the fault or run "conclave leader step-down".',
  examples: ['full-disk n2 --for 30s'],
  draw: ({ target }) => [target()],
  arguments: [NODES],
  plan: ({ arguments: [nodes = ''] }, cluster) =>
    at(nodes, cluster, 'full-disk', { of: 'disk', rule: { type: 'full' } }),
};

export const failingDisk: FaultKind<Rules> = {
  name: 'failing-disk',
  summary: 'Let the disks of nodes fail.',
  details:
    'A node whose disk fails stops, because it cannot know what was written. It can start again once the fault has ended.',
  examples: ['failing-disk leader'],
  process: 'ends',
  draw: ({ target }) => [target()],
  arguments: [NODES],
  plan: ({ arguments: [nodes = ''] }, cluster) =>
    at(nodes, cluster, 'failing-disk', { of: 'disk', rule: { type: 'failing' } }),
};

export const clock: FaultKind<Rules> = {
  name: 'clock',
  summary: 'Set the clocks of nodes wrong, or let them run too fast or too slow.',
  examples: ['clock n1 +5s', 'clock n1 -1m', 'clock leader --drift 1.05'],
  aliases: { 'clock-drift': [], 'clock-jump': [] },
  draw: ({ random, target }) =>
    random.chance(0.5)
      ? [target(), random.pick(['+1m', '+1s', '-1s', '-1m'])]
      : [target(), '--drift', random.pick(['0.8', '1.2', '2'])],
  arguments: [
    NODES,
    { name: 'shift', description: 'How far the clock is ahead (+5s) or behind (-5s).', isRequired: false },
  ],
  options: {
    drift: {
      description: 'Speed of the clock: 1.05 is 5 % too fast.',
      value: { name: 'RATE', parse: parseRate },
    },
  },
  plan: ({ arguments: [nodes = '', shift], options }, cluster) => {
    const drift = options.get('drift');
    if ((shift === undefined) === (drift === undefined)) {
      throw usageError(
        'BAD_CLOCK',
        'Give either a shift or a drift.',
        'For example: clock n1 +5s, or --drift 1.05',
      );
    }
    if (drift !== undefined) {
      return at(nodes, cluster, 'drift', { of: 'clock', rule: { type: 'drift', rate: parseRate(drift) } });
    }
    const byMs = parseShift(shift ?? '');
    return at(nodes, cluster, 'shift', { of: 'clock', rule: { type: 'shift', byMs } });
  },
};

const CLIENT_EFFECTS = {
  delay: 'replies arrive later, by the given time',
  cut: 'no requests and replies get through, on open and on new connections',
  reset: 'open connections are reset at once, new ones with their first request',
  refuse: 'new connections are refused; open ones continue',
  'half-open': 'open connections get no more replies; new ones are served',
} as const satisfies Record<ClientRule['type'], string>;
const CLIENT_EFFECT_NAMES = Object.keys(CLIENT_EFFECTS) as readonly ClientRule['type'][];

export const client: FaultKind<Rules> = {
  name: 'client',
  summary: 'Disturb the connections of clients, to test how an application copes.',
  details: Object.entries(CLIENT_EFFECTS)
    .map(([name, effect]) => `${name}: ${effect}`)
    .join('\n'),
  examples: ['client n1 delay 100ms', 'client leader reset', 'client all cut --for 5s'],
  draw: ({ random, target }) => [target(), random.pick(['cut', 'reset', 'refuse', 'half-open'])],
  arguments: [
    NODES,
    { name: 'effect', description: 'What happens.', isRequired: true, choices: CLIENT_EFFECT_NAMES },
    { name: 'time', description: 'For delay, such as 100ms.', isRequired: false },
  ],
  plan: (words, cluster) => {
    const rule = clientRuleOf(words);
    return at(words.arguments[0] ?? '', cluster, `client ${rule.type}`, { of: 'clients', rule });
  },
};

function clientRuleOf({ arguments: [, effect = '', time] }: FaultWords): ClientRule {
  const type = parseChoice(effect, CLIENT_EFFECT_NAMES);
  if ((type === 'delay') === (time !== undefined)) {
    return type === 'delay' ? { type, delayMs: parseDelay(time ?? '') } : { type };
  }
  throw type === 'delay'
    ? usageError('NO_DELAY', 'The delay is missing.', 'For example: client n1 delay 100ms')
    : usageError('TOO_MANY_WORDS', `${type} takes no time.`, 'To end the fault by itself, use --for 10s.');
}

async function at(
  selector: string,
  cluster: FaultCluster,
  subject: string,
  fault: NodeFault,
): Promise<Rules> {
  const nodes = await cluster.resolve(selector);
  return { parts: new Map(nodes.map((node) => [node, [fault]])), slot: `${subject} ${nodes.join()}` };
}

function parseRate(text: string): number {
  const rate = numberOf(text);
  if (rate >= RATE_MIN && rate <= RATE_MAX) return rate;
  throw usageError(
    'BAD_RATE',
    `${quoted(text)} is not a number from ${RATE_MIN} to ${RATE_MAX}.`,
    '1.05 is 5 % too fast, 0.95 is 5 % too slow.',
  );
}

/** In milliseconds, negative for a clock that is behind. */
function parseShift(text: string): number {
  const isBehind = text.trim().startsWith('-');
  const byMs = parseDuration(text.trim().replace(/^[+-]/, ''));
  return isBehind ? -byMs : byMs;
}
