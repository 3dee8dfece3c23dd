/**
 * The flags that commands accept but ignore, always or in some combinations. Scripts may pass them, so they cause a warning and no
 * error. A flag that asks for what happens anyway, such as --text in a pipe, is not ignored.
 */

import { UserError } from '../../../base/errors/user-error.js';
import type { Backend } from '../../../cluster/api/backend.js';
import type { Clusters } from '../../../cluster/api/clusters.js';

/** A parsed command line, with defaults and values from the environment. */
interface Invocation {
  readonly flags: Readonly<Record<string, unknown>>;
  readonly args: Readonly<Record<string, unknown>>;
  readonly clusters: () => Clusters;
}

type Condition = (invocation: Invocation) => boolean | Promise<boolean>;

/** Commands and flags are separated by spaces. A rule without a condition always applies. */
type Rule = readonly [commands: string, flags: string, reason: string, condition?: Condition];

function withAny(...names: readonly string[]): (invocation: Invocation) => boolean {
  return ({ args, flags }) => names.some((name) => (flags[name] ?? args[name] ?? false) !== false);
}

function without(...names: readonly string[]): Condition {
  return (invocation) => !withAny(...names)(invocation);
}

/** Null if it is missing or cannot be read, which the command itself reports. */
function clusterOf({ clusters, flags }: Invocation): Backend | null {
  try {
    return clusters().find(String(flags.cluster ?? clusters().settings.value('cluster')));
  } catch (error) {
    if (error instanceof UserError) return null;
    throw error;
  }
}

const hasNoShards = (invocation: Invocation): boolean => clusterOf(invocation)?.sharding === null;
const awaitsData = (invocation: Invocation): boolean =>
  clusterOf(invocation)?.operations.some(({ kind }) => kind === 'load') ?? true;
const readsInput = ({ args }: Invocation): boolean => [args.keys].flat().includes('-');
const choosesEtcd = ({ clusters, flags }: Invocation): boolean =>
  (flags.engine ?? clusters().settings.value('engine')) === 'etcd';
const mayUseProjectEngine = ({ clusters, flags }: Invocation): boolean =>
  flags.engine === undefined && clusters().settings.project !== null;

async function sendsWrite({ args }: Invocation): Promise<boolean> {
  const { describedWrite } = await import('../../../base/resp/catalog/catalog.js');
  return describedWrite(String([args.command].flat()[0]).toUpperCase()) !== undefined;
}

const CONFIG = 'config:get config:list config:path config:reset config:set';
const SIM = 'sim sim:replay sim:shrink';
const RING = 'ring:diff ring:lookup ring:show ring:simulate';

/** For each flag, the first rule that applies gives the reason. */
export const IGNORED_FLAGS: readonly Rule[] = [
  [
    'run',
    'cluster',
    '"run" starts a temporary cluster, and deletes it with all writes afterwards. To use a cluster that stays, see: conclave dev --help',
  ],
  [
    'explore compare demo',
    'cluster',
    'this command uses only temporary clusters, and deletes them with all writes afterwards.',
  ],
  ['torture', 'cluster', 'without --existing, "torture" starts a temporary cluster.', without('existing')],
  ['move', 'cluster', '--from and --to name the clusters.'],
  ['ls', 'cluster', '"ls" lists all clusters. For one, use "status".'],
  ['doctor', 'cluster', '"doctor" examines all clusters, and --fix repairs all of them.', without('abandon')],
  ['config:path config:reset config:set', 'cluster', 'all clusters share the settings.'],
  [
    'config:get config:list',
    'cluster',
    'all clusters share the settings.',
    ({ clusters }) => clusters().settings.project === null,
  ],
  [CONFIG, 'timeout', 'this command uses none of your clusters.'],

  [
    'run',
    'timeout',
    'it limits only the wait for a --fault, and not how long your command runs.',
    without('fault', 'explore'),
  ],
  ['check', 'timeout', 'the limit of a check is --time-limit.'],
  [`${SIM} torture fault:chaos`, 'timeout', 'the length of a run is --time.'],
  ['compare', 'timeout', 'the length of a run is --duration.'],
  ['demo ls fault:list fault:schedule', 'timeout', 'this command has time limits of its own.'],
  ['doctor', 'timeout', 'each examination has a time limit of its own.', without('abandon')],
  ['env ring:simulate', 'timeout', 'this command does not wait for the cluster.'],
  [
    'logs fault:heal',
    'timeout',
    'it limits only the search for a node, such as the leader.',
    without('nodes', 'faults'),
  ],
  [
    'events',
    'timeout',
    '--follow continues until Ctrl-C.',
    ({ args, flags }) => flags.follow === true && args.nodes === undefined,
  ],
  [
    'dash',
    'timeout',
    'it limits only the actions that you start in the dashboard.',
    withAny('readonly', 'json'),
  ],

  [
    `${SIM} sim:bugs init play check ring:compare torture:open torture:recheck autocomplete:script`,
    'cluster timeout',
    'this command uses none of your clusters.',
  ],
  [RING, 'cluster timeout', 'with --nodes, no cluster is used.', withAny('nodes')],
  [
    RING,
    'timeout',
    'this ring is computed without asking the nodes.',
    (line) => withAny('hash', 'virtual-nodes', 'to')(line) || hasNoShards(line),
  ],

  ['demo events play sim:replay', 'text', '--json chooses the format.', withAny('json')],
  ['env', 'shell', '--json chooses the format.', withAny('json')],
  ['explore', 'errors', '--json chooses the format.', withAny('json')],
  ['trace', 'list', '--json chooses the format.', withAny('json')],
  [
    'demo',
    'readonly',
    'only the guided tour of a cluster has keys to disable.',
    withAny('ring', 'text', 'json'),
  ],
  ['down', 'yes', 'without --wipe, there is nothing to confirm.', without('wipe', 'all')],
  ['del', 'yes', 'without --match, there is nothing to confirm.', without('match')],
  ['move', 'yes', 'without --wipe, there is nothing to confirm.', without('wipe')],
  ['node:start', 'yes', 'without --accept-loss, there is nothing to confirm.', without('accept-loss')],
  ['fault:command', 'seed', 'without --probability, nothing is random.', without('probability')],
  ['explore', 'exhaustive', '--repeat names the only fault to try.', withAny('repeat')],
  [
    'sim',
    'jobs',
    'there is only one run. Use --runs for more.',
    ({ flags }) =>
      flags.jobs !== 1 && (flags.runs === undefined ? flags.seed !== undefined : flags.runs === 1),
  ],
  [
    'attach',
    'cacert cert key',
    'no URL in --etcd starts with https://, so nothing is encrypted.',
    ({ flags }) => !String(flags.etcd).includes('https://'),
  ],
  ['exec', 'consistency', 'it applies only to reads.', sendsWrite],
  ['ring:lookup', 'raw', 'it applies only to keys from standard input.', (line) => !readsInput(line)],
  [
    'ring:lookup',
    'replicas',
    'the table shows all replicas that a shard has.',
    (line) =>
      !withAny('nodes', 'hash', 'virtual-nodes', 'json')(line) &&
      !readsInput(line) &&
      Boolean(clusterOf(line)?.sharding),
  ],

  [
    'events leader:show leader:step-down leader:transfer',
    'shard',
    'this cluster has no shards.',
    hasNoShards,
  ],
  [
    'bench',
    'at',
    'this cluster has no leader, so the clients use all nodes.',
    (line) =>
      line.flags.at === 'leader' &&
      line.flags.against === undefined &&
      clusterOf(line)?.traits.hasLeader === false,
  ],
  [
    'up dev restore',
    'etcd-binary',
    'it needs --engine etcd.',
    (line) => clusterOf(line) === null && !choosesEtcd(line) && !mayUseProjectEngine(line),
  ],
  [
    'up dev',
    'data',
    'it fills only a new cluster. To add to this one, use "import"; to start over, use "reset".',
    (line) => !awaitsData(line),
  ],
  [
    'up',
    'wait',
    'loading --data needs a cluster that is ready.',
    (line) => line.flags.wait === false && withAny('data')(line) && awaitsData(line),
  ],
  ['run explore', 'sync', 'etcd always syncs its writes.', choosesEtcd],
];

/** A sentence for each flag in `typed` that the command ignores. */
export async function ignoredFlagWarnings(
  command: string,
  typed: readonly string[],
  invocation: Invocation,
): Promise<readonly string[]> {
  const warnings: string[] = [];
  for (const flag of typed) {
    for (const [commands, flags, reason, condition = () => true] of IGNORED_FLAGS) {
      const isNamed = commands.split(' ').includes(command) && flags.split(' ').includes(flag);
      if (!isNamed || !(await condition(invocation))) continue;
      warnings.push(`--${flag} is ignored: ${reason}`);
      break;
    }
  }
  return warnings;
}
