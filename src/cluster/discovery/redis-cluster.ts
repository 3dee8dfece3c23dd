/** Decides whether a project uses Redis Cluster or Sentinel, whose clients cannot connect to a standalone endpoint. */
import type { ComposeService } from './compose-projects.js';
import type { Definition, ProjectSettings } from './project-settings.js';
import { clientOf, saysRedis } from './redis-variables.js';
import { serverSettings } from './server-settings.js';
import { servicesAt } from './servers.js';

/** What shows it: a variable, or a Compose service. */
export interface ClusterEvidence {
  readonly name: string;
  readonly file: string;
}

export interface ClusterUse {
  /** Null if the project uses an ordinary Redis, or none. */
  readonly evidence: ClusterEvidence | null;
  /** Whether the variable has the address of a cluster, or of one of its nodes. */
  isOfCluster(definition: Definition): boolean;
}

/** As a command line, a variable or a line of `redis.conf` has it. */
const CLUSTER_SETTING = /cluster[_-]enabled[\s="']+(yes|true)|--cluster[\s_]+(create|mode[\s=]+yes)/i;
const SWITCH_NAME = /clusters?(_*(enabled?|mode))?$|(redis|valkey)_+(mode|type|topology)$/i;
const SENTINEL_NAME = /sentinels?(_*(enabled?|mode|nodes|hosts))?$/i;
/** Laravel's `REDIS_CLUSTER=redis` is neither: every project of it may have that line. */
const ON = /^(true|yes|on|1|enabled|cluster(ed)?)$/i;
const OFF = /^(false|no|off|0|disabled|standalone|single|sentinel)$/i;
const MODE = /^(standalone|single|sentinel)$/i;

/** `mapped` has the definition that has decided for each variable that leads to a local Redis. */
export function clusterUseOf(mapped: readonly Definition[], settings: ProjectSettings): ClusterUse {
  const all = serverSettings(settings);
  const nodes = all.filter(
    ({ server, texts }) =>
      /cluster/i.test(server.image) || texts.some(({ text }) => CLUSTER_SETTING.test(text)),
  );
  const isNode = (service: ComposeService): boolean => nodes.some(({ server }) => server === service);
  const isOfCluster = ({ redis }: Definition): boolean =>
    redis !== null &&
    (redis.isOfCluster === true ||
      settings.servers.some((servers) => servicesAt(redis.address, servers).some(isNode)));
  const choice = forDevelopment(settings).find(
    ({ name, value }) => SWITCH_NAME.test(name) && (ON.test(value) || OFF.test(value)),
  );
  if (choice !== undefined) {
    // The switch chooses between a client's list of nodes and its single address, so that address is no second server.
    const isUnused = ({ name, redis }: Definition): boolean =>
      clientOf(name) === clientOf(choice.name) && !redis?.database;
    return {
      evidence: ON.test(choice.value) ? evidenceOf(choice) : null,
      isOfCluster: (definition) => isOfCluster(definition) || isUnused(definition),
    };
  }
  const addresses = mapped.filter(
    ({ isComment, redis }) => !isComment && /address|host/.test(redis?.part ?? ''),
  );
  // A cluster in production or in a profile says nothing if development has a Redis of its own.
  const variable = (addresses.some(isForDevelopment) ? addresses.filter(isForDevelopment) : addresses).find(
    isOfCluster,
  );
  const service = nodes.length === all.length ? nodes[0]?.server : undefined;
  const ofService = service && {
    name: service.name,
    file: service.files.image ?? service.files.command ?? '',
  };
  return { evidence: variable === undefined ? (ofService ?? null) : evidenceOf(variable), isOfCluster };
}

/** The variable that shows it, if the client that reads `name` asks sentinels for its Redis. */
export function sentinelSignFor(name: string, settings: ProjectSettings): string | undefined {
  const own = forDevelopment(settings).filter((one) => one.value && clientOf(one.name) === clientOf(name));
  const mode = own.find((one) => SWITCH_NAME.test(one.name) && (ON.test(one.value) || MODE.test(one.value)));
  if (mode !== undefined) return /^sentinel$/i.test(mode.value) ? mode.name : undefined;
  const signs = own.filter((one) => SENTINEL_NAME.test(one.name));
  return signs.some(({ value }) => OFF.test(value) || value === 'null') ? undefined : signs[0]?.name;
}

/** The deciding definitions of the variables about Redis, from the one with the highest rank. */
function forDevelopment({ definitions }: ProjectSettings): readonly Definition[] {
  return [...definitions]
    .flatMap(([name, all]) => (saysRedis(name) && all.find(isForDevelopment)) || [])
    .sort((one, other) => one.rank - other.rank);
}

function isForDevelopment({ inactiveProfile, isComment, purpose }: Definition): boolean {
  return !isComment && inactiveProfile === undefined && purpose !== 'deployment' && purpose !== 'test';
}

/** It leaves out the value, which may contain a password. */
function evidenceOf({ file, name }: Definition): ClusterEvidence {
  return { name, file };
}
