/** The flags that shape the temporary cluster of a command. */
import { boolean, custom } from '@oclif/core/flags';
import { checkProtected } from '../../../base/system/bind-address.js';
import type { EphemeralRequest } from '../../../cluster/api/clusters.js';
import { asksForEndpoint, checkEndpointChoice, type EndpointChoice } from '../../../cluster/api/endpoint.js';
import { type ShardingChoice, shardingOf } from '../../../cluster/api/sharding.js';
import { faultWordsOf } from '../../../contracts/faults/fault-words.js';
import { readFault } from '../../../contracts/faults/plan-fault.js';
import type { EngineName } from '../../../contracts/report/engines.js';
import { listenFlags, maxMemoryFlag, nodesFlag } from '../clusters/creation-flags.js';
import { engineFlag } from '../clusters/engine-flag.js';
import { readGivenPassword, warnOfReaders } from '../clusters/given-password.js';
import { shardFlags } from '../clusters/shard-flags.js';
import type { CommandContext } from '../command-context.js';
import { dataFlag, fileFlag, reading } from '../flags/value-flags.js';

/** Checked before the cluster starts, as far as possible without one. */
const faultFlag = custom<readonly string[]>({
  parse: reading((text) => {
    const words = faultWordsOf(text);
    readFault(words);
    return words;
  }),
});

export const clusterFlags = {
  nodes: nodesFlag,
  'max-memory': maxMemoryFlag,
  engine: engineFlag(
    'Consensus engine: raft has a leader and one log; paxos decides each key separately; etcd runs an etcd cluster behind the nodes.',
  ),
  ...shardFlags,
  standalone: boolean({
    description:
      'Give the command the endpoint, and let it answer as one ordinary Redis, for clients that are not written for a cluster. Not with --shards.',
  }),
  endpoint: boolean({
    allowNo: true,
    description:
      'Give the command one address that survives the loss of a node (default: only with --chaos or --schedule, and for exploring).',
  }),
  ...listenFlags,
  'password-file': fileFlag({
    description:
      'File with the password that clients must send; "-" reads standard input. The command finds it in REDIS_URL and REDIS_PASSWORD.',
    helpValue: 'FILE',
  }),
  data: dataFlag,
  sync: boolean({
    description: 'Sync each write to disk before acknowledging it, as a cluster of "conclave up" does.',
  }),
  fault: faultFlag({
    multiple: true,
    multipleNonGreedy: true,
    description: 'Fault that is in force from the start, as typed after "conclave fault". Can be repeated.',
    helpValue: 'FAULT',
  }),
};

interface ClusterFlags extends ShardingChoice, EndpointChoice {
  readonly nodes?: number | undefined;
  readonly engine?: EngineName | undefined;
  readonly data?: readonly string[] | undefined;
  readonly sync?: boolean | undefined;
  readonly 'max-memory'?: number | undefined;
  readonly 'password-file'?: string | undefined;
}

interface ClusterDefaults {
  /** Without it, the `nodes` setting applies. */
  readonly nodes?: number;
  readonly endpoint: boolean;
  /** It applies unless there are shards, or `--endpoint` or `--no-endpoint` is given. */
  readonly standalone: boolean;
}

/** Throws usage errors. */
export async function clusterRequestOf(
  flags: ClusterFlags,
  context: CommandContext,
  defaults: ClusterDefaults,
): Promise<EphemeralRequest> {
  const { settings } = context.clusters;
  const { engine = settings.value('engine'), nodes = defaults.nodes ?? settings.value('nodes') } = flags;
  const { bind, 'password-file': passwordFile, port } = flags;
  const sharding = shardingOf(flags, { engine, nodes });
  checkEndpointChoice(flags, sharding !== undefined);
  checkProtected(bind, passwordFile !== undefined);
  const password = passwordFile === undefined ? undefined : await readGivenPassword(passwordFile, context);
  const warning = warnOfReaders(passwordFile);
  if (warning !== '') context.writeMessage(warning);
  const standalone =
    flags.standalone || (defaults.standalone && flags.endpoint === undefined && sharding === undefined);
  return {
    nodes,
    engine,
    sharding,
    endpoint: flags.endpoint ?? (standalone || defaults.endpoint || asksForEndpoint(flags)),
    standalone,
    port,
    bind,
    password,
    passwordFile,
    data: flags.data,
    dataBytesMax: flags['max-memory'],
    skipsSync: !flags.sync,
    tempo: 'normal',
    wait: true,
  };
}
