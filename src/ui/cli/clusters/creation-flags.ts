/** The flags that shape a new cluster, for every command that creates one. */

import { boolean, custom, option } from '@oclif/core/flags';
import { parseBindAddress } from '../../../base/system/bind-address.js';
import { durationOf, parseWhole } from '../../../base/text/duration.js';
import type { UpRequest } from '../../../cluster/api/clusters.js';
import { NODES_MAX, PORT_MAX, PORT_MIN, TIMING_MS_MAX } from '../../../cluster/api/clusters.js';
import { checkEndpointChoice, type EndpointChoice } from '../../../cluster/api/endpoint.js';
import { isAddressList } from '../../../cluster/api/environment.js';
import { parseMemoryLimit } from '../../../cluster/api/memory-limit.js';
import { TEMPOS, type Tempo } from '../../../cluster/api/settings.js';
import { type ShardingChoice, shardingOf } from '../../../cluster/api/sharding.js';
import type { EngineName } from '../../../contracts/report/engines.js';
import type { CommandContext } from '../command-context.js';
import { flagSource } from '../flags/flag-source.js';
import { fileFlag, reading, type ValueKind, wholeFlag } from '../flags/value-flags.js';
import { engineFlag } from './engine-flag.js';
import { readGivenPassword, warnOfSpace } from './given-password.js';
import { shardFlags } from './shard-flags.js';

const millisecondsOf = (text: string): number => durationOf(text, 1);
const readNodes = reading((text) => parseWhole(text, 1, NODES_MAX));

export const nodesFlag = custom<number | undefined>({
  ...({ range: { minimum: 1, maximum: NODES_MAX } } satisfies ValueKind),
  parse: async (text, context, flag) => {
    const isFromEnvironment = flagSource(flag, context.argv) === flag.env;
    return isFromEnvironment && isAddressList(text) ? undefined : readNodes(text, context, flag);
  },
})({
  env: 'CONCLAVE_NODES',
  description: `Number of nodes in a new cluster, 1 to ${NODES_MAX} (default: 3).`,
  helpValue: 'COUNT',
});

export const maxMemoryFlag = custom<number>({
  ...({ hasUnit: true } satisfies ValueKind),
  parse: reading(parseMemoryLimit),
})({
  description:
    'Memory for the keys and values of each node, such as 512mb; beyond it, writes that add data are rejected (default: a share of the memory of this machine or container).',
  helpValue: 'SIZE',
});

export const listenFlags = {
  port: wholeFlag(
    PORT_MIN,
    PORT_MAX,
  )({
    description:
      'Add the endpoint, on this port of localhost, such as 6379. It is an error if the port is taken (default: a free port).',
    helpValue: 'PORT',
  }),
  bind: custom<string>({ parse: reading(parseBindAddress) })({
    description:
      'Add the endpoint, and let it also listen on this IP address, such as 0.0.0.0 for applications in containers. Beyond loopback, it needs a password.',
    helpValue: 'ADDRESS',
  }),
};

export const creationFlags = {
  nodes: nodesFlag,
  engine: engineFlag(
    'Consensus engine of a new cluster: raft has a leader and one log; paxos decides each key separately; etcd runs an etcd cluster behind the nodes.',
  ),
  ...shardFlags,
  standalone: boolean({
    allowNo: true,
    description:
      'Add the endpoint, and let it answer as one ordinary Redis, for clients that are not written for a cluster. It stays until --no-standalone. Not with --shards.',
  }),
  endpoint: boolean({
    allowNo: true,
    description:
      'Add one port for the whole cluster, which passes each connection to a node that can serve. It stays until --no-endpoint.',
  }),
  ...listenFlags,
  ephemeral: boolean({
    description: 'Delete the cluster and its data at "conclave down"; both survive a reboot.',
  }),
  'base-port': wholeFlag(
    PORT_MIN,
    PORT_MAX,
  )({
    description:
      'First client port of a new cluster; peer ports start 100 higher, those of etcd 200 (default: the first free ports from the base-port setting, 7401).',
    helpValue: 'PORT',
  }),
  heartbeat: wholeFlag(
    1,
    TIMING_MS_MAX,
    millisecondsOf,
  )({ description: 'Heartbeat interval in milliseconds, or with a unit.', helpValue: 'MS' }),
  'election-timeout': wholeFlag(
    2,
    TIMING_MS_MAX,
    millisecondsOf,
  )({
    description: 'Minimum election timeout in milliseconds; each timeout is random, up to twice this.',
    helpValue: 'MS',
  }),
  'max-memory': maxMemoryFlag,
  'etcd-binary': fileFlag({
    description: 'The etcd program, for --engine etcd (default: the one on the path).',
    helpValue: 'FILE',
  }),
  tempo: option({
    options: TEMPOS,
    env: 'CONCLAVE_TEMPO',
    description: 'Speed of heartbeats and elections; slow makes them easy to follow.',
  })(),
  'password-file': fileFlag({
    env: 'CONCLAVE_PASSWORD_FILE',
    description:
      'File with the password that clients must send; "-" reads standard input. Warns if other users can read the file. Replaces the password of a stopped cluster.',
    helpValue: 'FILE',
  }),
};

export interface CreationFlags extends ShardingChoice, EndpointChoice {
  readonly nodes?: number | undefined;
  readonly engine?: EngineName | undefined;
  readonly ephemeral?: boolean | undefined;
  readonly 'base-port'?: number | undefined;
  readonly heartbeat?: number | undefined;
  readonly 'election-timeout'?: number | undefined;
  readonly 'max-memory'?: number | undefined;
  readonly tempo?: Tempo | undefined;
  readonly 'password-file'?: string | undefined;
  readonly 'etcd-binary'?: string | undefined;
}

/** `given`: the flags on the command line. Values from the environment or the settings apply only to new clusters. */
export async function creationRequest(
  flags: CreationFlags,
  given: Partial<CreationFlags>,
  context: CommandContext,
): Promise<Omit<UpRequest, 'name' | 'wait' | 'rollback'>> {
  const { settings } = context.clusters;
  const { redirects, replicas, shards } = flags;
  const hasShards = shardingOf(flags, given) !== undefined;
  checkEndpointChoice(flags, hasShards);
  const passwordFile = given['password-file'];
  const defaultFile = (flags['password-file'] ?? settings.value('password-file')) || undefined;
  if (passwordFile === undefined && defaultFile !== undefined) await warnOfSpace(defaultFile, context);
  return {
    nodes: given.nodes,
    engine: given.engine,
    sharding: hasShards ? { shards, replicas, redirects } : undefined,
    ephemeral: flags.ephemeral,
    endpoint: flags.endpoint,
    standalone: flags.standalone,
    port: flags.port,
    bind: flags.bind,
    basePort: flags['base-port'],
    heartbeatMs: flags.heartbeat,
    electionTimeoutMs: flags['election-timeout'],
    dataBytesMax: flags['max-memory'],
    tempo: given.tempo,
    etcdProgram: flags['etcd-binary'],
    password: passwordFile === undefined ? undefined : await readGivenPassword(passwordFile, context),
    defaults: {
      nodes: flags.nodes ?? settings.value('nodes'),
      engine: flags.engine ?? settings.value('engine'),
      tempo: flags.tempo ?? settings.value('tempo'),
      passwordFile: defaultFile,
    },
  };
}
