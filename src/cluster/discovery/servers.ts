/**
 * Tells which variables of a project name different Redis servers. The cluster replaces only one of them. Different databases would not
 * keep two apart: FLUSHALL on a cache would delete the jobs of the other server, and they would share their Pub/Sub channels.
 */
import type { VariableTemplates } from '../api/environment.js';
import { isContainerOf } from './compose-hosts.js';
import type { ComposeService } from './compose-projects.js';
import { type Definition, namesLocalRedis, type ProjectSettings } from './project-settings.js';
import { type Address, isSetByDev, isThisMachine, siblingNames } from './redis-variables.js';

/** A variable with the address, the host or else the port of a server. */
export interface ServerUse {
  readonly name: string;
  /** The same number means the same server. */
  readonly server: number;
  readonly isForTests: boolean;
}

/** `mapped` has the definition that has decided for each variable. The first use is of the server that the cluster replaces. */
export function serverUses(
  mapped: readonly Definition[],
  settings: ProjectSettings,
  isOfCluster: (definition: Definition) => boolean,
): readonly ServerUse[] {
  const names = new Set(mapped.map(({ name }) => name));
  const addresses = mapped.filter(
    ({ name, redis }) =>
      redis?.part !== 'password' &&
      (redis?.part !== 'port' || !siblingNames(name, 'host').some((host) => names.has(host))),
  );
  const serverOf = numberServers(addresses, settings, isOfCluster);
  const ofCluster = new Set(addresses.filter(isOfCluster).map(({ name }) => name));
  // A cluster comes first, since it decides the layout. `dev` sets some variables in any case, and the application matters more than its tests.
  const claim = ({ isForTests, name }: ServerUse): number =>
    4 * Number(ofCluster.has(name)) + 2 * Number(isSetByDev(name)) + Number(!isForTests);
  return addresses
    .map(({ name, purpose }) => ({ name, server: serverOf.get(name) ?? 0, isForTests: purpose === 'test' }))
    .sort((one, other) => claim(other) - claim(one) || one.server - other.server);
}

/** A variable of each server, if `env` leads several to the cluster; otherwise empty. It has values. */
export function mergedServers(uses: readonly ServerUse[], env: VariableTemplates): readonly string[] {
  const names = new Map<number, string>();
  for (const { name, server } of uses)
    if (Object.hasOwn(env, name) && !names.has(server)) names.set(server, name);
  return names.size > 1 ? [...names.values()] : [];
}

/**
 * Undefined where the settings do not say. The same server is `localhost` in one file and a service in another, and it would break an
 * application to part the variables that its producer and its consumer read.
 */
export function areApart(
  one: Definition,
  other: Definition,
  { projects, servers }: ProjectSettings,
): boolean | undefined {
  if (one.redis === null || other.redis === null) return undefined;
  const [first, second] = [one.redis.address, other.redis.address];
  const isSeed = (of: Definition, { host, port }: Address): boolean =>
    of.redis?.seeds?.some(
      (seed) => seed.port === port && (seed.host === host || [seed.host, host].every(isThisMachine)),
    ) === true;
  if (isSeed(one, second) || isSeed(other, first)) return false;
  const pairs = projects.map(
    ({ services }) => [servicesAt(first, services), servicesAt(second, services)] as const,
  );
  const known = pairs.filter((pair) => pair.every((services) => services.length > 0));
  const here = [first, second].filter(({ host }) => isThisMachine(host)).length;
  if (known.length > 0)
    return known.every(([mine, yours]) => {
      const common = mine.filter((service) => yours.includes(service));
      const isOneServer = common.length === 1 && common[0]?.role === 'server';
      return common.length === 0 || (!isOneServer && first.port !== second.port);
    });
  if (here === 2) return first.port !== second.port;
  if (first.host === second.host && first.port === second.port) return false;
  // A comment may show any host as an example.
  if (one.setup !== other.setup || one.isComment || other.isComment) return undefined;
  const isPublished = ({ host, port }: Address): boolean =>
    isThisMachine(host) && servers.flat().some(({ published }) => published.includes(port));
  if (first.port !== second.port) return [first, second].some(isPublished) ? undefined : true;
  // Where Compose runs the Redis, an unknown name may be an alias from a file that was not read.
  const mayBeAlias =
    [...servers, ...pairs.flat()].some((services) => services.length > 0) ||
    projects.some(({ hasIncludes }) => hasIncludes);
  return here === 0 && !mayBeAlias ? true : undefined;
}

/** Several services can have the same alias. One that a Redis URL names counts even if its image is unknown. */
export function servicesAt(
  { host, port }: Address,
  services: readonly ComposeService[],
): readonly ComposeService[] {
  if (isThisMachine(host)) return services.filter(({ published }) => published.includes(port));
  const named = services.filter(({ hosts }) => hosts.includes(host));
  return named.length > 0 ? named : services.filter(({ name }) => isContainerOf(name, host));
}

function numberServers(
  chosen: readonly Definition[],
  settings: ProjectSettings,
  isOfCluster: (definition: Definition) => boolean,
): ReadonlyMap<string, number> {
  const localOnes = ({ name }: Definition): readonly Definition[] =>
    settings.definitions.get(name)?.filter((one) => !one.isComment && namesLocalRedis(one)) ?? [];
  const bySetup = new Map(
    chosen.map((one) => [
      one,
      new Map(
        localOnes(one)
          .toReversed()
          .map((each) => [each.setup, each]),
      ),
    ]),
  );
  // A file that has both variables shows best how they relate: one of them may have a personal port in `.env`.
  const compare = (one: Definition, other: Definition): boolean | undefined => {
    // Each node of a cluster may have a variable of its own, and only two lists can show that there are two clusters.
    if ([one, other].every(isOfCluster) && ![one, other].every(({ redis }) => redis?.seeds)) return false;
    const [mine, yours] = [bySetup.get(one), bySetup.get(other)];
    const [common] = [...(mine?.values() ?? [])]
      .filter(
        ({ purpose, setup }) =>
          yours?.has(setup) && (purpose !== 'test' || [one, other].some((each) => each.purpose === 'test')),
      )
      .sort((first, second) => first.rank - second.rank);
    return areApart(common ?? one, (common && yours?.get(common.setup)) ?? other, settings);
  };
  const ordered = chosen.toSorted(
    (one, other) => Number(isOfCluster(other)) - Number(isOfCluster(one)) || one.rank - other.rank,
  );
  const groups: Definition[][] = [];
  for (const definition of ordered) {
    const answers = groups.map((members) => members.map((member) => compare(definition, member)));
    const fitting = answers.map((each, at) => (each.includes(true) ? -1 : at)).filter((at) => at >= 0);
    const same = (at: number): boolean => answers[at]?.includes(false) ?? false;
    const at = fitting.find(same) ?? fitting[0];
    if (at === undefined) groups.push([definition]);
    else groups[at]?.push(definition);
  }
  return new Map(groups.flatMap((members, server) => members.map(({ name }) => [name, server] as const)));
}
