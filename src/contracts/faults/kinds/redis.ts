/** The failures of a Redis server, which conclave does not have by itself. */

import { parseChoice } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { DATABASE_COUNT } from '../../../base/resp/limits.js';
import { parseDuration, parseWhole } from '../../../base/text/duration.js';
import { prefixPattern } from '../command-rule.js';
import type { Eviction, FaultCluster, FaultKind, Rules } from '../fault-kind.js';
import type { RedisRule } from '../redis-rule.js';
import { parseKeyPattern, parseKeyPrefix } from './command.js';

export const failover: FaultKind<Rules> = {
  name: 'failover',
  summary: 'Show clients a failover of Redis.',
  details:
    'Open connections are left with a read-only replica for as long as they live, even if the fault is healed. Blocked ones get UNBLOCKED and are closed. New connections reach the master, which knows no scripts until they are loaded again.',
  examples: ['failover', 'failover --close'],
  arguments: [],
  options: { close: { description: 'Close the open connections instead, as Sentinel does.', value: null } },
  plan: async ({ options }, cluster) =>
    everywhere(cluster, { type: 'failover', closes: options.has('close') }),
};

export const loading: FaultKind<Rules> = {
  name: 'loading',
  summary: 'Answer LOADING for some time, as a Redis that reads its data does.',
  details: 'INFO shows loading:1. Commands that Redis allows while it loads, such as SUBSCRIBE, still work.',
  examples: ['loading 2s', 'loading 5s --close'],
  arguments: [{ name: 'time', description: 'How long it lasts, such as 2s.', isRequired: true }],
  options: { close: { description: 'Close the open connections first, as a restart does.', value: null } },
  hasOwnTime: true,
  async plan({ arguments: [time = ''], options }, cluster) {
    const forMs = parseDuration(time);
    return {
      ...everywhere(cluster, { type: 'loading', forMs, closes: options.has('close') }),
      lastsMs: forMs,
    };
  },
};

export const evict: FaultKind<Rules> = {
  name: 'evict',
  summary: 'Delete the keys that have a time to live, as a Redis that is short of memory does.',
  details: 'The keys are gone for good: healing does not bring them back.',
  examples: ['evict', "evict --all --match 'cache:*'"],
  arguments: [],
  options: {
    all: { description: 'Also delete keys without a time to live.', value: null },
    match: {
      description: 'Only keys that match this pattern.',
      value: { name: 'GLOB', parse: parseKeyPattern },
    },
    key: { description: 'The same as --match.', value: { name: 'GLOB', parse: parseKeyPattern } },
    prefix: {
      description: 'Only keys that start with this text.',
      value: { name: 'TEXT', parse: parseKeyPrefix },
    },
    db: {
      description: 'Only this database (default: all).',
      value: { name: 'DATABASE', parse: parseDatabase },
    },
  },
  isInstant: true,
  isDestructive: true,
  plan: async ({ options }) => ({
    parts: new Map(),
    slot: 'evict',
    lastsMs: 0,
    eviction: evictionOf(options),
  }),
};

function parseDatabase(text: string): number {
  return parseWhole(text, 0, DATABASE_COUNT - 1);
}

function evictionOf(options: ReadonlyMap<string, string>): Eviction {
  const [first, second] = ['match', 'key', 'prefix'].filter((name) => options.has(name));
  if (second !== undefined)
    throw usageError('USAGE', `--${first} and --${second} cannot be combined.`, 'Leave out one of them.');
  const database = options.get('db');
  return {
    takesAll: options.has('all'),
    pattern: options.get('match') ?? options.get('key') ?? prefixPattern(options.get('prefix') ?? ''),
    ...(database !== undefined && { database: parseDatabase(database) }),
  };
}

export const IMITATED_SYSTEMS = ['redis'] as const;

export const like: FaultKind<Rules> = {
  name: 'like',
  summary: 'Show an unknown outcome as Redis does, by a closed connection.',
  details:
    'Otherwise a write whose outcome is unknown gets UNKNOWNOUTCOME, and a request that the cluster cannot serve gets CLUSTERDOWN or TRYAGAIN.',
  examples: ['like redis'],
  arguments: [
    { name: 'system', description: 'What to imitate.', isRequired: true, choices: IMITATED_SYSTEMS },
  ],
  isSetting: true,
  async plan({ arguments: [system = ''] }, cluster) {
    parseChoice(system, IMITATED_SYSTEMS);
    return everywhere(cluster, { type: 'close-unknown' });
  },
};

function everywhere({ members }: FaultCluster, rule: RedisRule): Rules {
  return { parts: new Map(members.map((node) => [node, [{ of: 'redis', rule }]])), slot: rule.type };
}
