/** The settings of a node under the names of Redis, and those that a client can really change. */

import { VALUE_BYTES_MAX } from '../../../base/resp/limits.js';
import { LISTED_BYTES_MAX, SMALL_SIZE_MAX } from '../../store/commands/elements/dictionary.js';
import { SPARSE_BYTES_MAX } from '../../store/commands/hyperloglog/counter.js';
import type { ServerContext, UsesServer, Viewer } from '../context/server-context.js';
import { isStandalone, portOf } from '../endpoint/identity.js';
import { NOTIFICATIONS } from '../pubsub/keyspace-notifications.js';
import { ALIASES, IGNORED_SETTINGS } from './redis-settings.js';
import { integer, LONG_MAX, type Parser } from './values.js';

type Server = Pick<ServerContext, 'idleTimeout' | 'keepalive' | 'slowLog' | 'tracking'>;
export type SettingsViewer = Viewer & UsesServer<keyof Server | 'ignoredSettings' | 'notifications'>;

interface NumberSetting {
  readonly parse: Parser;
  get(server: Server): number;
  set(server: Server, value: number): void;
}

/** Each node has values of its own, until it restarts. */
export const NUMBERS: ReadonlyMap<string, NumberSetting> = new Map<string, NumberSetting>([
  [
    'slowlog-log-slower-than',
    {
      parse: integer(-1, LONG_MAX),
      get: ({ slowLog }) => slowLog.thresholdMicroseconds,
      set: ({ slowLog }, value) => {
        slowLog.thresholdMicroseconds = value;
      },
    },
  ],
  [
    'slowlog-max-len',
    {
      parse: integer(0, LONG_MAX),
      get: ({ slowLog }) => slowLog.capacity,
      set: ({ slowLog }, value) => {
        slowLog.capacity = value;
      },
    },
  ],
  [
    'tcp-keepalive',
    {
      parse: integer(0),
      get: ({ keepalive }) => keepalive.seconds,
      set: ({ keepalive }, value) => keepalive.set(value),
    },
  ],
  [
    'timeout',
    {
      parse: integer(0),
      get: ({ idleTimeout }) => idleTimeout.seconds,
      set: ({ idleTimeout }, value) => {
        idleTimeout.seconds = value;
      },
    },
  ],
  [
    'tracking-table-max-keys',
    {
      parse: integer(0, LONG_MAX),
      get: ({ tracking }) => tracking.table.keysMax,
      set: ({ tracking }, value) => {
        tracking.table.keysMax = value;
      },
    },
  ],
]);

/** These are the same in every cluster. */
const CONSTANTS = {
  appendonly: 'yes',
  'busy-reply-threshold': 5000,
  daemonize: 'no',
  databases: 16,
  'hash-max-listpack-entries': SMALL_SIZE_MAX,
  'hash-max-listpack-value': LISTED_BYTES_MAX,
  'hll-sparse-max-bytes': SPARSE_BYTES_MAX,
  'latency-monitor-threshold': 0,
  'latency-tracking': 'no',
  'list-compress-depth': 0,
  'list-max-listpack-size': -2,
  'locale-collate': '',
  'lua-time-limit': 5000,
  masterauth: '',
  'maxmemory-policy': 'noeviction',
  'min-replicas-to-write': 0,
  'protected-mode': 'yes',
  'proto-max-bulk-len': VALUE_BYTES_MAX,
  save: '',
  'set-max-intset-entries': SMALL_SIZE_MAX,
  'set-max-listpack-entries': 128,
  'set-max-listpack-value': 64,
  'stream-node-max-bytes': 4096,
  'stream-node-max-entries': 100,
  'zset-max-listpack-entries': 128,
  'zset-max-listpack-value': 64,
};

/** Clients of a single Redis ask whether it is a replica, and whether it would accept writes as one. */
const NO_REPLICATION = { replicaof: '', 'replica-read-only': 'yes' };

/** All that CONFIG GET shows, in the order of the names. */
export function shownSettings(client: SettingsViewer): ReadonlyMap<string, string> {
  const { server } = client;
  const shown = new Map(Object.entries(inForce(client)).map(([name, value]) => [name, String(value)]));
  for (const [name, { get }] of NUMBERS) shown.set(name, String(get(server)));
  for (const [name, { initial }] of IGNORED_SETTINGS)
    if (initial !== null) shown.set(name, server.ignoredSettings.get(name) ?? initial);
  for (const [alias, name] of ALIASES) {
    const value = shown.get(name);
    if (value !== undefined) shown.set(alias, value);
  }
  return new Map([...shown].sort(([one], [other]) => (one < other ? -1 : 1)));
}

function inForce(client: SettingsViewer): Readonly<Record<string, string | number>> {
  const { configuration, engine, information, notifications } = client.server;
  const { connectionsMax, outputBytesMax, requestBytesMax } = configuration.limits;
  return {
    ...CONSTANTS,
    ...(isStandalone(client) && NO_REPLICATION),
    appendfsync: configuration.skipsSync ? 'no' : configuration.sync === false ? 'everysec' : 'always',
    ...(information.address.zone !== undefined && { 'availability-zone': information.address.zone }),
    bind: information.address.host,
    'client-output-buffer-limit': `normal 0 0 0 slave 0 0 0 pubsub ${outputBytesMax} 0 0`,
    'client-query-buffer-limit': requestBytesMax,
    'cluster-enabled': isStandalone(client) ? 'no' : 'yes',
    dir: configuration.dataFolder,
    maxclients: connectionsMax,
    maxmemory: engine.memory?.dataBytesMax ?? 0,
    [NOTIFICATIONS]: notifications.setting,
    port: configuration.tls ? 0 : portOf(client),
    requirepass: configuration.password === null ? '' : '(set)',
    'tls-port': configuration.tls ? portOf(client) : 0,
  };
}
