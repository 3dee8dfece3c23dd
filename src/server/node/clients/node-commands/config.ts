/**
 * CONFIG GET pattern…, with the names of Redis, for monitoring tools. The settings of a node are those of its
 * cluster and cannot be changed: CONFIG SET accepts only values that already apply, and ignores hints. The
 * exceptions are `notify-keyspace-events` and the numbers in `NUMBERS`.
 */

import { compileGlob } from '../../../../base/resp/glob.js';
import { VALUE_BYTES_MAX } from '../../../../base/resp/limits.js';
import { type BinaryString, ErrorReply, MapReply, OK, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import type { Answer } from '../../../replica/contract/engine.js';
import { ITEMS_MAX } from '../../../replica/services/tracking/tracked-keys.js';
import { LISTED_BYTES_MAX, SMALL_SIZE_MAX } from '../../../store/commands/elements/dictionary.js';
import { SPARSE_BYTES_MAX } from '../../../store/commands/hyperloglog/counter.js';
import { parseInteger } from '../../../store/commands/integers.js';
import { SYNTAX_ERROR, upToZero } from '../../../store/errors.js';
import { afterOwnWrites } from '../context/catch-up.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { Client, ServerContext } from '../context/server-context.js';
import { ServerStatistics } from '../context/server-statistics.js';
import { isStandalone, portOf } from '../endpoint/identity.js';
import { NOTIFICATIONS } from '../pubsub/keyspace-notifications.js';

const IMMUTABLE = "can't set immutable config";
/** Redis rejects these before it checks the other arguments. */
const FIXED_IN_REDIS: ReadonlySet<string> = new Set(['cluster-enabled', 'daemonize', 'databases']);
const INTEGER_MAX = 2n ** 63n - 1n;

interface NumberSetting {
  readonly minimum: number;
  readonly maximum: number | bigint;
  get(server: ServerContext): number;
  set(server: ServerContext, value: number): void;
}

/** Each node has values of its own, until it restarts. */
const NUMBERS: ReadonlyMap<string, NumberSetting> = new Map<string, NumberSetting>([
  [
    'slowlog-log-slower-than',
    {
      minimum: -1,
      maximum: INTEGER_MAX,
      get: ({ slowLog }) => slowLog.thresholdMicroseconds,
      set: ({ slowLog }, value) => {
        slowLog.thresholdMicroseconds = value;
      },
    },
  ],
  [
    'slowlog-max-len',
    {
      minimum: 0,
      maximum: INTEGER_MAX,
      get: ({ slowLog }) => slowLog.capacity,
      set: ({ slowLog }, value) => {
        slowLog.capacity = value;
      },
    },
  ],
  [
    'tracking-table-max-keys',
    {
      minimum: 0,
      maximum: ITEMS_MAX,
      get: ({ tracking }) => tracking.table.keysMax,
      set: ({ tracking }, value) => {
        tracking.table.keysMax = value;
      },
    },
  ],
]);
const NO_FILE = new ErrorReply('ERR The server is running without a config file');

/**
 * These only tune how Redis arranges collections in memory, and when it calls a script busy. Programs may set them, which
 * has no effect here.
 */
const HINTS: ReadonlyMap<string, string> = new Map([
  ...['listpack', 'ziplist'].flatMap((form): [string, string][] => [
    [`hash-max-${form}-entries`, String(SMALL_SIZE_MAX)],
    [`hash-max-${form}-value`, String(LISTED_BYTES_MAX)],
    [`list-max-${form}-size`, '-2'],
    [`zset-max-${form}-entries`, '128'],
    [`zset-max-${form}-value`, '64'],
  ]),
  ['hll-sparse-max-bytes', String(SPARSE_BYTES_MAX)],
  ['list-compress-depth', '0'],
  ['lua-time-limit', '5000'],
  ['set-max-intset-entries', String(SMALL_SIZE_MAX)],
  ['stream-node-max-bytes', '4096'],
  ['stream-node-max-entries', '100'],
]);

/** Clients of a single Redis ask whether it is a replica, and whether it would accept writes as one. */
const NO_REPLICATION: readonly (readonly [string, string])[] = [
  ['replicaof', ''],
  ['slaveof', ''],
  ['replica-read-only', 'yes'],
  ['slave-read-only', 'yes'],
];

export const configCommand: NodeBehaviour = {
  inTransaction: true,
  run: (client, [, subcommand = '', ...rest], answer) => {
    switch (upperCase(subcommand)) {
      case 'GET':
        return answer(get(client, rest));
      case 'SET':
        return afterOwnWrites(client, () => setAndShare(client, rest, answer));
      case 'REWRITE':
        return answer(NO_FILE);
      default:
        resetStatistics(client.server);
        return answer(OK);
    }
  },
};

function settings(client: Client): readonly (readonly [string, string])[] {
  const { configuration, engine, information } = client.server;
  return [
    ['appendfsync', configuration.skipsSync ? 'no' : configuration.sync === false ? 'everysec' : 'always'],
    ['appendonly', 'yes'],
    ['bind', information.address.host],
    ['cluster-enabled', isStandalone(client) ? 'no' : 'yes'],
    ['daemonize', 'no'],
    ['databases', '16'],
    ['dir', configuration.dataFolder],
    ['latency-monitor-threshold', '0'],
    ['latency-tracking', 'no'],
    ['maxclients', String(configuration.limits.connectionsMax)],
    ['maxmemory', String(engine.memory?.dataBytesMax ?? 0)],
    ['maxmemory-policy', 'noeviction'],
    [NOTIFICATIONS, client.server.notifications.setting],
    ['port', String(portOf(client))],
    ['proto-max-bulk-len', String(VALUE_BYTES_MAX)],
    ['requirepass', configuration.password === null ? '' : '(set)'],
    ['save', ''],
    ['timeout', '0'],
    ...[...NUMBERS].map(([name, { get }]): [string, string] => [name, String(get(client.server))]),
    ...(isStandalone(client) ? NO_REPLICATION : []),
    ...HINTS,
  ];
}

/** As in Redis, a name without wildcards is returned exactly as it was first requested. */
function get(client: Client, patterns: readonly BinaryString[]): Reply {
  const found = new Map<string, readonly [string, string]>();
  const all = [...settings(client)];
  for (const pattern of patterns) {
    const matches = compileGlob(pattern.toLowerCase());
    const isPattern = /[[*?]/.test(pattern);
    for (const [name, value] of all) {
      if (found.has(name) || !matches(name)) continue;
      found.set(name, [isPattern ? name : pattern, value]);
    }
  }
  return new MapReply([...found.values()]);
}

/** The next connection of a client of the endpoint may reach another node, so the reply waits until all of them can know. */
function setAndShare(client: Client, pairs: readonly BinaryString[], answer: Answer): void {
  const reply = set(client, pairs);
  const isShared = pairs.some((name, at) => at % 2 === 0 && name.toLowerCase() === NOTIFICATIONS);
  if (reply === OK && isShared && client.endpoint !== null)
    client.server.notifications.share(() => answer(OK));
  else answer(reply);
}

function set(client: Client, pairs: readonly BinaryString[]): Reply {
  if (pairs.length % 2 !== 0) return SYNTAX_ERROR;
  const known = new Map(settings(client));
  const given = pairs.filter((_, at) => at % 2 === 0);
  const names = given.map((name) => name.toLowerCase());
  // Programs reset the limit with 0, which holds as long as the user has chosen none.
  const chosenLimit = String(client.server.configuration.dataBytesMax ?? 0);
  const isChanged = (name: string, at: number): boolean => {
    const value = pairs[2 * at + 1];
    if (name === NOTIFICATIONS || NUMBERS.has(name)) return false;
    if (HINTS.has(name)) return !/^-?\d+([kmg]b?)?$/i.test(value ?? '');
    return value !== known.get(name) && !(name === 'maxmemory' && value === chosenLimit);
  };
  for (const [at, name] of names.entries()) {
    const shown = given[at] ?? '';
    if (!known.has(name)) {
      return new ErrorReply(
        `ERR Unknown option or number of arguments for CONFIG SET - '${upToZero(shown)}'`,
      );
    }
    if (FIXED_IN_REDIS.has(name) && isChanged(name, at)) return refused(shown, IMMUTABLE);
    if (names.indexOf(name) < at) return refused(shown, 'duplicate parameter');
  }
  const changed = given.find((_, at) => isChanged(names[at] ?? '', at));
  if (changed !== undefined) return refused(changed, IMMUTABLE);
  return change(client, new Map(names.map((name, at) => [name, pairs[2 * at + 1] ?? ''])));
}

/** Changes all settings, or none. */
function change({ server }: Client, values: ReadonlyMap<string, BinaryString>): Reply {
  const { notifications } = server;
  const events = values.get(NOTIFICATIONS);
  const reason = events === undefined ? null : notifications.refusalOf(events);
  if (reason !== null) return refused(NOTIFICATIONS, reason);
  for (const [name, { maximum, minimum }] of NUMBERS) {
    const value = parseInteger(values.get(name) ?? '0');
    if (value === null) return refused(name, "argument couldn't be parsed into an integer");
    if (value < minimum || value > maximum)
      return refused(name, `argument must be between ${minimum} and ${maximum} inclusive`);
  }
  if (events !== undefined) notifications.change(events);
  for (const [name, value] of values) NUMBERS.get(name)?.set(server, Number(value));
  return OK;
}

function refused(name: string, reason: string): ErrorReply {
  return new ErrorReply(`ERR CONFIG SET failed (possibly related to argument '${name}') - ${reason}`);
}

export function resetStatistics({ commandStatistics, engine, lookups, statistics }: ServerContext): void {
  commandStatistics.reset();
  Object.assign(statistics, new ServerStatistics(), { expiredKeysBefore: engine.expiredKeys });
  lookups.hits = 0;
  lookups.misses = 0;
}
