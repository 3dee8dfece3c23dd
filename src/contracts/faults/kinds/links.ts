/** Faults of the messages on some or all links. Only the sender applies them, so none applies twice. */

import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { durationOf, parseDuration } from '../../../base/text/duration.js';
import { splitList } from '../../../base/text/list.js';
import { fractionOf, sizeOf } from '../../../base/text/numbers.js';
import { looksLikeNode } from '../../zones/zones.js';
import type {
  FaultArgument,
  FaultCluster,
  FaultKind,
  FaultOption,
  FaultWords,
  Rules,
} from '../fault-kind.js';
import type { LinkRule } from '../link-rule.js';
import { ALL_PEERS } from '../node-fault.js';

/** Longer than every timeout of a cluster. */
const DELAY_MS_MAX = 60_000;

const NODES = { name: 'NODES', parse: checkNodes };
const ENDS = {
  from: { description: 'Only messages that these nodes send.', value: NODES },
  to: { description: 'Only messages to these nodes.', value: NODES },
};

const PROBABILITY: FaultOption = {
  description: 'From 0 (none) to 1 (all).',
  isRequired: true,
  value: { name: 'NUMBER', parse: parseProbability },
};

interface LinkKind extends Omit<FaultKind, 'arguments' | 'plan'> {
  readonly argument?: FaultArgument;
  readonly read: (words: FaultWords) => LinkRule;
}

export const delay = linkKind({
  name: 'delay',
  summary: 'Delay messages between nodes.',
  details: 'Messages keep their order. A write needs a message and its answer, so it takes twice the delay.',
  examples: ['delay 100ms', 'delay 100ms --jitter 20ms --from leader --for 30s'],
  draw: ({ random }) => [`${random.pick([5, 50, 200])}ms`, '--jitter', `${random.pick([5, 100])}ms`],
  argument: { name: 'time', description: 'Delay of each message, such as 100ms.', isRequired: true },
  options: {
    jitter: { description: 'Add a random delay of up to this.', value: { name: 'TIME', parse: parseDelay } },
  },
  read: ({ arguments: [text = ''], options }) => ({
    type: 'delay',
    delayMs: parseDelay(text),
    jitterMs: parseDelay(options.get('jitter') ?? '0'),
  }),
});

export const drop = linkKind({
  name: 'drop',
  summary: 'Lose some of the messages between nodes.',
  examples: ['drop --probability 0.1', 'drop --probability 0.5 --to n2'],
  aliases: { loss: [] },
  draw: ({ random }) => ['--probability', String(random.pick([0.01, 0.1, 0.3]))],
  options: { probability: PROBABILITY },
  read: (words) => ({ type: 'drop', probability: probabilityIn(words) }),
});

export const duplicate = linkKind({
  name: 'duplicate',
  summary: 'Deliver some of the messages between nodes twice.',
  examples: ['duplicate --probability 0.2'],
  aliases: { duplication: [] },
  draw: ({ random }) => ['--probability', String(random.pick([0.1, 0.5]))],
  options: { probability: PROBABILITY },
  read: (words) => ({ type: 'duplicate', probability: probabilityIn(words) }),
});

export const reorder = linkKind({
  name: 'reorder',
  summary: 'Let messages between nodes overtake each other.',
  examples: ['reorder 20ms'],
  draw: ({ random }) => [`${random.pick([5, 50])}ms`],
  argument: {
    name: 'time',
    description: 'Delay each message by a random time of up to this, such as 20ms.',
    isRequired: true,
  },
  read: ({ arguments: [text = ''] }) => ({ type: 'reorder', withinMs: parseDelay(text) }),
});

export const throttle = linkKind({
  name: 'throttle',
  summary: 'Limit how much data a link between two nodes can carry.',
  details: 'A link that is full for more than a second loses messages.',
  examples: ['throttle 1MB/s', 'throttle 200KB/s --from leader'],
  draw: ({ random }) => [random.pick(['20KB/s', '1MB/s'])],
  argument: { name: 'speed', description: 'Limit of each link, such as 1MB/s or 200KB/s.', isRequired: true },
  read: ({ arguments: [text = ''] }) => ({ type: 'throttle', bytesPerSecond: parseSpeed(text) }),
});

function linkKind({ argument, options, read, ...kind }: LinkKind): FaultKind<Rules> {
  return {
    ...kind,
    arguments: argument === undefined ? [] : [argument],
    options: { ...options, ...ENDS },
    async plan(words, cluster) {
      const rule = read(words);
      const [from, to] = [words.options.get('from'), words.options.get('to')];
      const senders = from === undefined ? cluster.members : await cluster.resolve(from);
      const receivers = to === undefined ? null : await cluster.resolve(to);
      checkLinks(senders, receivers, cluster);
      const peers = receivers === null ? ALL_PEERS : ({ type: 'only', nodes: receivers } as const);
      return {
        parts: new Map(senders.map((node) => [node, [{ of: 'links', peers, directions: 'out', rule }]])),
        slot: `${kind.name} ${from === undefined ? '' : senders.join()}>${receivers?.join() ?? ''}`,
      };
    },
  };
}

/** Throws a usage error if the only sender is the only receiver, too. */
function checkLinks(
  [sender = '', ...others]: readonly string[],
  receivers: readonly string[] | null,
  { members }: FaultCluster,
): void {
  if (others.length > 0 || receivers?.join() !== sender || !members.includes(sender)) return;
  throw usageError(
    'NO_LINK',
    `${sender} sends no messages to itself, so nothing would happen.`,
    'Name different nodes with --from and --to.',
  );
}

function probabilityIn({ options }: FaultWords): number {
  return parseProbability(options.get('probability') ?? '');
}

export function parseProbability(text: string): number {
  const probability = fractionOf(text);
  if (probability >= 0 && probability <= 1) return probability;
  throw usageError('BAD_PROBABILITY', `${quoted(text)} is not a number from 0 to 1.`, 'Examples: 0.1, 10%.');
}

/** Checks only the syntax; the cluster checks whether the nodes exist. */
export function checkNodes(text: string): void {
  if (splitList(text).every(looksLikeNode)) return;
  throw usageError('UNKNOWN_NODE', `${quoted(text)} does not name nodes.`, 'Examples: n1,n3, leader.');
}

/** In milliseconds. Unlike other durations, a delay may be 0. */
export function parseDelay(text: string): number {
  const delayMs = durationOf(text) === 0 ? 0 : parseDuration(text);
  if (delayMs <= DELAY_MS_MAX) return delayMs;
  throw usageError(
    'DELAY_TOO_LONG',
    `${quoted(text)} is too long.`,
    /^\d+$/.test(text)
      ? `Without a unit, it means seconds. For milliseconds: ${text}ms`
      : `The longest delay is ${DELAY_MS_MAX / 1000}s.`,
  );
}

/** Parses `1MB/s` or `8 Mbit/s` to bytes per second. */
function parseSpeed(text: string): number {
  const size = text.trim().replace(/bps$/, 'bit').replace(/\/s$/i, '');
  const speed = Math.round(sizeOf(size.replace(/bit$/i, 'b'), 1000) / (/bit$/i.test(size) ? 8 : 1));
  if (speed >= 1 && /b/i.test(size)) return speed;
  throw usageError('BAD_SPEED', `${quoted(text)} is not a speed.`, 'Examples: 1MB/s, 200KB/s.');
}
