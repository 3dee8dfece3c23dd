/**
 * INFO [section…]: the fields that monitoring tools read, and a section for the engine, `# Raft`, `# Paxos`
 * or `# Etcd`.
 */

import { REDIS_VERSION } from '../../../base/resp/redis-version.js';
import { type BinaryString, VerbatimReply } from '../../../base/resp/reply.js';
import { ETCD_FIELDS } from '../../../contracts/report/etcd-report.js';
import { infoFields } from '../../../contracts/report/fields.js';
import { isProxyIn } from '../../../contracts/report/membership.js';
import { PAXOS_FIELDS, roundsPerOperation } from '../../../contracts/report/paxos-report.js';
import { RAFT_FIELDS } from '../../../contracts/report/raft-report.js';
import { clusterHash } from '../cluster/node-hash.js';
import type { WritingClient } from '../context/catch-up.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { Uses, UsesServer, Viewer } from '../context/server-context.js';
import { isStandalone, modeOf, portOf } from '../endpoint/identity.js';
import type { ScopedClient } from '../shards/shard-scope.js';
import { countWatched } from './client-list.js';
import { keyspaceFields } from './info-keyspace.js';
import { memoryFields } from './memory.js';
import { type Reporter, shownStatus } from './process-report.js';
import { replicationFields } from './role.js';
import { wallMicroseconds } from './time.js';

type Counters = UsesServer<'commandStatistics' | 'lookups' | 'memory' | 'statistics'>;
type Connections = UsesServer<'clients' | 'connectionCount' | 'subscriptions' | 'tracking'>;
/** What the sections use, apart from the one about keys. */
export type InfoViewer = Viewer & Reporter & Counters & Connections & Uses<'interceptor'>;

const EVERYTHING = ['all', 'everything'];
/** As in Redis, it is long and shown only on request. */
const COMMANDS_TITLE = 'Commandstats';

type Field = readonly [name: string, value: string | number];

interface Section {
  readonly title: string;
  fields(client: InfoViewer): readonly Field[];
}

export const info: NodeBehaviour<InfoViewer & ScopedClient & WritingClient> = {
  inTransaction: true,
  run: (client, words, answer) => {
    const isWanted = sectionFilter(words);
    const text = renderSections(client, isWanted);
    if (!isWanted('Keyspace')) answer(new VerbatimReply(text.join('\r\n')));
    else {
      keyspaceFields(client, (fields) => {
        answer(new VerbatimReply([...text, renderFields('Keyspace', fields)].join('\r\n')));
      });
    }
  },
};

/** A script cannot wait until the keys are counted. Undefined if it asks for that section by name. */
export function infoWithoutKeys(
  viewer: InfoViewer,
  words: readonly BinaryString[],
): VerbatimReply | undefined {
  if (words.some((word) => word.toLowerCase() === 'keyspace')) return undefined;
  return new VerbatimReply(renderSections(viewer, sectionFilter(words)).join('\r\n'));
}

function sectionFilter([, ...names]: readonly BinaryString[]): (title: string) => boolean {
  const wanted = new Set(names.map((name) => name.toLowerCase()));
  return (title) =>
    wanted.has(title.toLowerCase()) ||
    EVERYTHING.some((name) => wanted.has(name)) ||
    (title !== COMMANDS_TITLE && (wanted.size === 0 || wanted.has('default')));
}

function renderSections(viewer: InfoViewer, isWanted: (title: string) => boolean): readonly string[] {
  return [...SECTIONS, engineSection(viewer)]
    .filter(({ title }) => isWanted(title))
    .map(({ fields, title }) => renderFields(title, fields(viewer)));
}

const SECTIONS: readonly Section[] = [
  { title: 'Server', fields: serverFields },
  { title: 'Clients', fields: clientFields },
  { title: 'Memory', fields: memoryFields },
  {
    title: 'Persistence',
    fields: (client) => [
      ...loadingFields(client),
      ['aof_enabled', 1],
      ['async_loading', 0],
      ['aof_rewrite_in_progress', 0],
      ['aof_rewrite_scheduled', 0],
      ['rdb_bgsave_in_progress', 0],
      ['fsyncs', client.server.information.disk.syncs],
    ],
  },
  { title: 'Stats', fields: statisticsFields },
  { title: 'Replication', fields: replicationFields },
  { title: 'Peers', fields: peerFields },
  { title: 'CPU', fields: processorFields },
  { title: COMMANDS_TITLE, fields: ({ server }) => server.commandStatistics.commandFields() },
  { title: 'Errorstats', fields: ({ server }) => server.commandStatistics.errorFields() },
  { title: 'Cluster', fields: (client) => [['cluster_enabled', isStandalone(client) ? 0 : 1]] },
];

function engineSection({ isTool, server }: InfoViewer): Section {
  const status = shownStatus(server.engine.status(), { isTool });
  switch (status.engine) {
    case 'raft':
      return { title: 'Raft', fields: () => infoFields(RAFT_FIELDS, status) };
    case 'etcd':
      return { title: 'Etcd', fields: () => infoFields(ETCD_FIELDS, status) };
    case 'paxos':
      return {
        title: 'Paxos',
        fields: () => [
          ...infoFields(PAXOS_FIELDS, status),
          ['paxos_rounds_per_operation', roundsPerOperation(status) ?? 0],
        ],
      };
  }
}

function renderFields(title: string, fields: readonly Field[]): string {
  return `# ${title}\r\n${fields.map(([name, value]) => `${name}:${value}\r\n`).join('')}`;
}

function serverFields(client: InfoViewer): readonly Field[] {
  const { server } = client;
  const { information } = server;
  const { zone } = information.address;
  const uptimeSeconds = Math.floor((server.scheduler.nowMs() - information.startedMs) / 1000);
  return [
    ['redis_version', REDIS_VERSION],
    ['redis_mode', modeOf(client)],
    ['conclave_version', information.version],
    ['conclave_id', clusterHash(client)],
    ['os', server.system.os],
    ['arch_bits', 64],
    ['process_id', server.system.pid],
    ['run_id', information.runId],
    ['process_supervised', 'no'],
    ['tcp_port', portOf(client)],
    ['server_time_usec', wallMicroseconds(server)],
    ['uptime_in_seconds', uptimeSeconds],
    ['uptime_in_days', Math.floor(uptimeSeconds / 86_400)],
    ['executable', server.system.executable],
    ['config_file', ''],
    ...(zone === undefined ? [] : [['availability_zone', zone] as const]),
    ['injected_faults', server.faults.names.join('; ')],
  ];
}

function clientFields(asking: InfoViewer): readonly Field[] {
  const { server } = asking;
  const clients = [...server.clients()];
  const blocking = clients.flatMap(
    ({ awaited, database }) => awaited?.keys.map((key) => `${database} ${key}`) ?? [],
  );
  return [
    ['connected_clients', clients.length],
    ['conclave_connections', server.connectionCount() - clients.length],
    ['cluster_connections', isStandalone(asking) ? 0 : countPeers(asking)],
    ['maxclients', server.configuration.limits.connectionsMax],
    ['client_recent_max_input_buffer', Math.max(0, ...clients.map((client) => client.inputBytes))],
    ['client_recent_max_output_buffer', Math.max(0, ...clients.map(({ output }) => output.totalBytes))],
    ['blocked_clients', clients.filter((client) => client.blocked !== null).length],
    ['tracking_clients', server.tracking.clientCount],
    ['pubsub_clients', clients.filter((client) => server.subscriptions.has(client)).length],
    ['watching_clients', clients.filter((client) => client.interpreter.watched.length > 0).length],
    ['total_watched_keys', countWatched(clients)],
    ['total_blocking_keys', new Set(blocking).size],
  ];
}

/** ioredis waits for `loading_eta_seconds` before it asks again. */
function loadingFields(client: InfoViewer): readonly Field[] {
  const loading = client.interceptor?.failures.loading ?? null;
  if (loading === null) return [['loading', 0]];
  const { sinceMs, untilMs } = loading;
  const leftMs = Math.max(0, untilMs - client.server.scheduler.wallMs());
  return [
    ['loading', 1],
    ['loading_start_time', Math.floor(sinceMs / 1000)],
    ['loading_loaded_perc', (100 - (100 * leftMs) / (untilMs - sinceMs)).toFixed(2)],
    ['loading_eta_seconds', Math.ceil(leftMs / 1000)],
  ];
}

function statisticsFields({ server }: InfoViewer): readonly Field[] {
  const { statistics, subscriptions } = server;
  return [
    ['total_connections_received', statistics.connectionsReceived],
    ['rejected_connections', statistics.connectionsRejected],
    ['total_commands_processed', statistics.commandsProcessed],
    ['total_net_input_bytes', statistics.bytesReceived],
    ['total_net_output_bytes', statistics.bytesSent],
    ['total_writes_processed', statistics.writes],
    ['total_error_replies', server.commandStatistics.errorReplies],
    ['instantaneous_ops_per_sec', statistics.commandsPerSecond],
    // A shard that moves away takes its count along.
    ['expired_keys', Math.max(0, server.engine.expiredKeys - statistics.expiredKeysBefore)],
    ['evicted_keys', statistics.evictedKeys],
    ['keyspace_hits', server.lookups.hits],
    ['keyspace_misses', server.lookups.misses],
    ['pubsub_channels', subscriptions.byName('channel').size],
    ['pubsub_patterns', subscriptions.byName('pattern').size],
    ['pubsubshard_channels', subscriptions.byName('sharded').size],
    ['tracking_total_keys', server.tracking.table.keyCount],
    ['tracking_total_items', server.tracking.table.itemCount],
    ['tracking_total_prefixes', server.tracking.prefixCount],
    ['evicted_clients', server.memory.evictions],
    ['eventloop_longest_pause_ms', server.information.longestPauseMs()],
  ];
}

/**
 * Counted since the node started, like `fsyncs`: subtract two readings to get the cost of replication between
 * them.
 */
function peerFields(viewer: InfoViewer): readonly Field[] {
  const { traffic } = viewer.server.information;
  return [
    ['peers_connected', countPeers(viewer)],
    ['peer_messages_sent', traffic.messagesSent],
    ['peer_messages_received', traffic.messagesReceived],
    ['peer_bytes_sent', traffic.bytesSent],
    ['peer_writes', traffic.writes],
    ['peer_bytes_received', traffic.bytesReceived],
  ];
}

function countPeers({ server: { engine, information } }: InfoViewer): number {
  return information.peers().filter(({ connected, id }) => connected && !isProxyIn(engine.configuration, id))
    .length;
}

function processorFields({ server }: InfoViewer): readonly Field[] {
  const { user, system } = server.system.processorMicroseconds();
  return [
    ['used_cpu_sys', (system / 1_000_000).toFixed(6)],
    ['used_cpu_user', (user / 1_000_000).toFixed(6)],
  ];
}
