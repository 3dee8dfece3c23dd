/** Faults of single nodes: their disks, clocks and clients. */

import { parseChoice } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { parseDuration } from '../../../base/text/duration.js';
import { numberOf } from '../../../base/text/numbers.js';
import type { ClientRule } from '../client-rule.js';
import { RATE_MAX, RATE_MIN } from '../clock-rule.js';
import type { FaultArgument, FaultKind, FaultScene, FaultWords } from '../fault-kind.js';
import type { NodeFault } from '../node-fault.js';
import { parseDelay } from './links.js';

const NODES: FaultArgument = { name: 'nodes', description: 'Nodes such as n1 or leader.', isRequired: true };
const DELAY: FaultArgument = {
  name: 'time',
  description: 'How much longer each write takes, such as 50ms.',
  isRequired: true,
};

export const slowDisk: FaultKind = {
  name: 'slow-disk',
  summary: 'Slow down the disks of nodes.',
  details: null,
  examples: ['slow-disk leader 50ms'],
  arguments: [NODES, DELAY],
  options: {},
  plan: ({ arguments: [nodes = '', time = ''] }, scene) =>
    at(nodes, scene, 'slow-disk', { of: 'disk', rule: { type: 'slow', delayMs: parseDelay(time) } }),
};

export const fullDisk: FaultKind = {
  name: 'full-disk',
  summary: 'Let the disks of nodes be full.',
  details: 'A node with a full disk keeps answering reads, but soon refuses writes.',
  examples: ['full-disk n2 --for 30s'],
  arguments: [NODES],
  options: {},
  plan: ({ arguments: [nodes = ''] }, scene) =>
    at(nodes, scene, 'full-disk', { of: 'disk', rule: { type: 'full' } }),
};

export const failingDisk: FaultKind = {
  name: 'failing-disk',
  summary: 'Let the disks of nodes fail.',
  details:
    'A node whose disk fails stops, because it cannot know what was written. It can start again once the fault has ended.',
  examples: ['failing-disk leader'],
  arguments: [NODES],
  options: {},
  plan: ({ arguments: [nodes = ''] }, scene) =>
    at(nodes, scene, 'failing-disk', { of: 'disk', rule: { type: 'failing' } }),
};

export const clock: FaultKind = {
  name: 'clock',
  summary: 'Set the clocks of nodes wrong, or let them run too fast or too slow.',
  details: null,
  examples: ['clock n1 +5s', 'clock n1 -1m', 'clock leader --drift 1.05'],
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
  plan: ({ arguments: [nodes = '', shift], options }, scene) => {
    const drift = options.get('drift');
    if ((shift === undefined) === (drift === undefined)) {
      throw usageError(
        'BAD_CLOCK',
        'Give either a shift or a drift.',
        'For example: clock n1 +5s, or --drift 1.05',
      );
    }
    if (drift !== undefined) {
      return at(nodes, scene, 'drift', { of: 'clock', rule: { type: 'drift', rate: parseRate(drift) } });
    }
    const byMs = parseShift(shift ?? '');
    return at(nodes, scene, 'shift', { of: 'clock', rule: { type: 'shift', byMs } });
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

export const client: FaultKind = {
  name: 'client',
  summary: 'Disturb the connections of clients, to test how an application copes.',
  details: Object.entries(CLIENT_EFFECTS)
    .map(([name, effect]) => `${name}: ${effect}`)
    .join('\n'),
  examples: ['client n1 delay 100ms', 'client leader reset', 'client all cut --for 5s'],
  arguments: [
    NODES,
    { name: 'effect', description: 'What happens.', isRequired: true, choices: CLIENT_EFFECT_NAMES },
    { name: 'time', description: 'For delay, such as 100ms.', isRequired: false },
  ],
  options: {},
  plan: (words, scene) => {
    const rule = clientRuleOf(words);
    return at(words.arguments[0] ?? '', scene, `client ${rule.type}`, { of: 'clients', rule });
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
  scene: FaultScene,
  subject: string,
  fault: NodeFault,
): Promise<{ readonly parts: ReadonlyMap<string, readonly NodeFault[]>; readonly slot: string }> {
  const nodes = await scene.resolve(selector);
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
