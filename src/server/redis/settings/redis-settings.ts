/** The settings that Redis 8 and Valkey 9 share, and that change nothing in conclave. */
import {
  anyText,
  bufferLimits,
  choice,
  frequency,
  integer,
  LONG_MAX,
  matching,
  memory,
  memoryOrPercent,
  type Parser,
  percentiles,
  yesOrNo,
} from './values.js';

interface IgnoredSetting {
  readonly parse: Parser;
  /** What CONFIG GET shows until a client sets it. It is null if CONFIG GET only ever shows what is in force. */
  readonly initial: string | null;
  /** A sentence for the note, which fits into one line. */
  readonly instead: string;
}

type Group = readonly [parse: Parser, initialValues: Readonly<Record<string, string | null>>];

function because(instead: string, groups: readonly Group[]): readonly (readonly [string, IgnoredSetting])[] {
  return groups.flatMap(([parse, values]) =>
    Object.entries(values).map(([name, initial]) => [name, { parse, initial, instead }] as const),
  );
}

/** These settings have no effect, so any number is accepted for them. */
function hint(parse: Parser): Parser {
  return (text) => (/^-?\d+([kmg]b?)?$/i.test(text) ? text : parse(text));
}

export const IGNORED_SETTINGS: ReadonlyMap<string, IgnoredSetting> = new Map([
  ...because('conclave never evicts keys. When its memory is full, writes fail.', [
    [
      choice(
        'volatile-lru volatile-lfu volatile-random volatile-ttl volatile-lrm allkeys-lru allkeys-lfu allkeys-random allkeys-lrm noeviction',
      ),
      { 'maxmemory-policy': null },
    ],
    [integer(1, 64), { 'maxmemory-samples': '5' }],
    [integer(0, 100), { 'maxmemory-eviction-tenacity': '10' }],
    [integer(0), { 'lfu-decay-time': '1', 'lfu-log-factor': '10' }],
  ]),
  ...because('The limit comes from --max-memory. At the limit, writes fail.', [
    [memory(), { maxmemory: null }],
  ]),
  ...because('conclave logs every write, and takes snapshots as the log grows.', [
    [matching(/^([1-9]\d* \d+( [1-9]\d* \d+)*)?$/, 'Invalid save parameters'), { save: null }],
    [
      yesOrNo,
      {
        appendonly: null,
        'aof-load-truncated': 'yes',
        'aof-rewrite-incremental-fsync': 'yes',
        'aof-timestamp-enabled': 'no',
        'aof-use-rdb-preamble': 'yes',
        'no-appendfsync-on-rewrite': 'no',
        'rdb-del-sync-files': 'no',
        'rdb-save-incremental-fsync': 'yes',
        rdbcompression: 'yes',
        'stop-writes-on-bgsave-error': 'yes',
      },
    ],
    [memory(), { 'auto-aof-rewrite-min-size': '67108864' }],
    [integer(0), { 'auto-aof-rewrite-percentage': '100', 'shutdown-timeout': '10' }],
    [
      choice('default save nosave now force', true),
      { 'shutdown-on-sigint': 'default', 'shutdown-on-sigterm': 'default' },
    ],
  ]),
  ...because('Whether writes wait for the disk depends on --sync or --no-sync.', [
    [choice('everysec always no'), { appendfsync: null }],
  ]),
  ...because('conclave has its own limits for clients and their requests.', [
    [integer(1, 2 ** 32 - 1), { maxclients: null }],
    [memory(1024 * 1024, LONG_MAX), { 'proto-max-bulk-len': null, 'client-query-buffer-limit': null }],
    [memoryOrPercent, { 'maxmemory-clients': '0' }],
    [bufferLimits, { 'client-output-buffer-limit': null }],
    [integer(1, 1000), { 'max-new-connections-per-cycle': '10', 'max-new-tls-connections-per-cycle': '1' }],
  ]),
  ...because('conclave stops a script at a fixed limit of time, and undoes its writes.', [
    [hint(integer(0, LONG_MAX)), { 'lua-time-limit': null }],
    [integer(0, LONG_MAX), { 'busy-reply-threshold': null }],
  ]),
  ...because('conclave chooses the encodings of values by fixed sizes.', [
    [
      hint(integer(0, LONG_MAX)),
      {
        'hash-max-listpack-entries': null,
        'set-max-intset-entries': null,
        'stream-node-max-entries': null,
        'zset-max-listpack-entries': null,
      },
    ],
    [
      hint(memory()),
      {
        'hash-max-listpack-value': null,
        'hll-sparse-max-bytes': null,
        'stream-node-max-bytes': null,
        'zset-max-listpack-value': null,
      },
    ],
    [hint(integer(0)), { 'list-compress-depth': null, 'list-max-listpack-size': null }],
    [integer(0, LONG_MAX), { 'set-max-listpack-entries': null, 'set-max-listpack-value': null }],
  ]),
  ...because('conclave frees memory and expires keys on a schedule of its own.', [
    [frequency, { hz: '10' }],
    [
      yesOrNo,
      {
        activedefrag: 'no',
        activerehashing: 'yes',
        'dynamic-hz': 'yes',
        'jemalloc-bg-thread': 'yes',
        'lazyfree-lazy-eviction': 'no',
        'lazyfree-lazy-expire': 'no',
        'lazyfree-lazy-server-del': 'no',
        'lazyfree-lazy-user-del': 'no',
        'lazyfree-lazy-user-flush': 'no',
      },
    ],
    [integer(1, 10), { 'active-expire-effort': '1' }],
    [integer(1, 99), { 'active-defrag-cycle-max': '25', 'active-defrag-cycle-min': '1' }],
    [memory(1, LONG_MAX), { 'active-defrag-ignore-bytes': '104857600' }],
    [integer(1, LONG_MAX), { 'active-defrag-max-scan-fields': '1000' }],
    [integer(0, 1000), { 'active-defrag-threshold-lower': '10', 'active-defrag-threshold-upper': '100' }],
  ]),
  ...because('LATENCY stays empty. SLOWLOG lists the slow commands.', [
    [integer(0, LONG_MAX), { 'latency-monitor-threshold': null }],
    [yesOrNo, { 'latency-tracking': null }],
    [percentiles, { 'latency-tracking-info-percentiles': '50 99 99.9' }],
  ]),
  ...because('conclave replicates each write to a majority before it answers.', [
    [
      yesOrNo,
      {
        'repl-disable-tcp-nodelay': 'no',
        'repl-diskless-sync': 'yes',
        'replica-announced': 'yes',
        'replica-ignore-disk-write-errors': 'no',
        'replica-ignore-maxmemory': 'yes',
        'replica-lazy-flush': 'no',
        'replica-read-only': null,
        'replica-serve-stale-data': 'yes',
      },
    ],
    [
      integer(0),
      {
        'min-replicas-max-lag': '10',
        'min-replicas-to-write': null,
        'repl-diskless-sync-delay': '5',
        'repl-diskless-sync-max-replicas': '0',
        'replica-priority': '100',
      },
    ],
    [integer(1), { 'repl-ping-replica-period': '10', 'repl-timeout': '60' }],
    [integer(0, LONG_MAX), { 'repl-backlog-ttl': '3600' }],
    [memory(1, LONG_MAX), { 'repl-backlog-size': '1048576' }],
    [choice('disabled on-empty-db swapdb flushdb'), { 'repl-diskless-load': 'disabled' }],
    [choice('ignore panic panic-on-replicas'), { 'propagation-error-behavior': 'ignore' }],
    [anyText, { masterauth: null, masteruser: '' }],
  ]),
  ...because('The nodes elect their leaders and announce their addresses by themselves.', [
    [
      yesOrNo,
      {
        'cluster-allow-pubsubshard-when-down': 'no',
        'cluster-allow-reads-when-down': 'no',
        'cluster-allow-replica-migration': 'yes',
        'cluster-replica-no-failover': 'no',
        'cluster-require-full-coverage': 'no',
        'cluster-slot-stats-enabled': 'no',
      },
    ],
    [integer(0, LONG_MAX), { 'cluster-node-timeout': '15000' }],
    [memory(), { 'cluster-link-sendbuf-limit': '0' }],
    [integer(0), { 'cluster-migration-barrier': '1', 'cluster-replica-validity-factor': '10' }],
    [
      integer(0, 65_535),
      {
        'cluster-announce-bus-port': '0',
        'cluster-announce-port': '0',
        'cluster-announce-tls-port': '0',
        'replica-announce-port': '0',
      },
    ],
    [
      anyText,
      {
        'cluster-announce-hostname': '',
        'cluster-announce-human-nodename': '',
        'cluster-announce-ip': '',
        'replica-announce-ip': '',
      },
    ],
    [choice('ip hostname unknown-endpoint'), { 'cluster-preferred-endpoint-type': 'ip' }],
  ]),
  ...because('conclave has one user, and needs a password to listen beyond loopback.', [
    [yesOrNo, { 'protected-mode': null }],
    [choice('allchannels resetchannels'), { 'acl-pubsub-default': 'resetchannels' }],
    [integer(0, LONG_MAX), { 'acllog-max-len': '128' }],
  ]),
  ...because('conclave always sorts by bytes.', [[anyText, { 'locale-collate': null }]]),
  ...because('It is for the process of Redis, and conclave has nothing like it.', [
    [choice('debug verbose notice warning nothing'), { loglevel: 'notice' }],
    [
      yesOrNo,
      { 'crash-log-enabled': 'yes', 'crash-memcheck-enabled': 'yes', 'hide-user-data-from-log': 'no' },
    ],
    [anyText, { 'ignore-warnings': '', 'proc-title-template': '' }],
    [choice('no yes relative absolute'), { 'oom-score-adj': 'no' }],
    [matching(/^-?\d+ -?\d+ -?\d+$/, 'wrong number of arguments'), { 'oom-score-adj-values': '0 200 800' }],
    [integer(0, 128), { 'prefetch-batch-max-size': '16' }],
    [choice('no yes clients'), { 'sanitize-dump-payload': 'no' }],
  ]),
]);

/** The present name for each former one. */
export const ALIASES: ReadonlyMap<string, string> = new Map(
  `hash-max-ziplist-entries hash-max-ziplist-value list-max-ziplist-size zset-max-ziplist-entries zset-max-ziplist-value
  cluster-slave-no-failover cluster-slave-validity-factor min-slaves-max-lag min-slaves-to-write repl-ping-slave-period
  slave-announce-ip slave-announce-port slave-ignore-maxmemory slave-lazy-flush slave-priority slave-read-only
  slave-serve-stale-data slaveof`
    .split(/\s+/)
    .map((name) => [name, name.replace('ziplist', 'listpack').replace('slave', 'replica')]),
);

function withReason(reason: string, names: string): readonly (readonly [string, string])[] {
  return names.split(/\s+/).map((name) => [name, reason]);
}

/** If these were ignored, a client would rely on a protection that it does not have. */
export const REFUSED_SETTINGS: ReadonlyMap<string, string> = new Map([
  ...withReason('conclave takes its password from --password-file', 'requirepass'),
  ...withReason('conclave takes its address from --bind and --port', 'bind bind-source-addr port'),
  ...withReason(
    'conclave takes its settings for TLS from --tls and the flags that begin with it',
    `tls-auth-clients tls-auth-clients-user tls-ca-cert-dir tls-ca-cert-file tls-cert-file tls-ciphers tls-ciphersuites
    tls-client-cert-file tls-client-key-file tls-client-key-file-pass tls-cluster tls-dh-params-file tls-key-file
    tls-key-file-pass tls-port tls-prefer-server-ciphers tls-protocols tls-replication tls-session-cache-size
    tls-session-cache-timeout tls-session-caching`,
  ),
]);

/** Redis lets no client change these either. */
export const FIXED_SETTINGS: ReadonlyMap<string, string> = new Map([
  ...withReason("can't set protected config", 'dbfilename dir'),
  ...withReason(
    "can't set immutable config",
    `aclfile always-show-logo aof-rewrite-cpulist appenddirname appendfilename bgsave-cpulist bio-cpulist cluster-config-file
    cluster-enabled cluster-port daemonize databases disable-thp enable-debug-command enable-module-command
    enable-protected-configs io-threads logfile pidfile rdbchecksum replicaof server-cpulist set-proc-title socket-mark-id
    supervised syslog-enabled syslog-facility syslog-ident tcp-backlog unixsocket unixsocketperm`,
  ),
]);
