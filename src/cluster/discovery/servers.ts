/**
 * Tells which variables of a project name different Redis servers. One cluster replaces them all, so each needs databases of its own.
 * Otherwise a FLUSHDB on a cache would delete the jobs of another server. Pub/Sub channels and FLUSHALL span all databases, so they
 * cannot be kept apart.
 */
import { DATABASE_COUNT } from '../../base/resp/limits.js';
import type { VariableTemplates } from '../api/environment.js';
import { isContainerOf } from './compose-hosts.js';
import type { ComposeService } from './compose-projects.js';
import { type Definition, namesLocalRedis, type ProjectSettings } from './project-settings.js';
import { type Address, isSetByDev, isThisMachine, namesDatabaseOf, siblingNames } from './redis-variables.js';
import { databaseIn } from './url-path.js';

/** A variable that is mapped, with the definition that has decided. */
export interface Mapped {
  readonly definition: Definition;
  readonly template: string;
}

/** One use of one database. */
export interface DatabaseUse {
  /** The variable with the address, the host or else the port. */
  readonly name: string;
  /** The same number means the same server. */
  readonly server: number;
  readonly database: number;
  /** The variable that holds the number, which is `name` itself for a URL. Undefined if the project has none. */
  readonly holder: string | undefined;
  readonly isForTests: boolean;
}

/** A use that cannot keep its number, because `rival` has it on another server. */
export interface Move {
  readonly rival: string;
  /** Undefined if it can get no other number. */
  readonly database: number | undefined;
}

export function databaseUses(mapped: readonly Mapped[], settings: ProjectSettings): readonly DatabaseUse[] {
  const names = new Set(mapped.map(({ definition }) => definition.name));
  const addresses = mapped.filter(
    ({ definition: { name, redis } }) =>
      redis?.part !== 'password' &&
      (redis?.part !== 'port' || !siblingNames(name, 'host').some((host) => names.has(host))),
  );
  const serverOf = numberServers(
    addresses.map(({ definition }) => definition),
    settings,
  );
  const numbers = [...settings.definitions.values()].flatMap(
    (definitions) => definitions.find(({ value }) => /^\d{0,2}$/.test(value)) ?? [],
  );
  const numberIn = ({ isComment, value }: Definition): number => (isComment ? 0 : Number(value));
  const uses = addresses.map(({ definition, template }): DatabaseUse => {
    const { name } = definition;
    const isForTests = definition.purpose === 'test';
    const use = { name, server: serverOf.get(name) ?? 0, isForTests };
    const written = databaseIn(template);
    if (written !== undefined) return { ...use, database: written, holder: name };
    const isUrl = /^\$\{REDIS_URL\}|:\/\//.test(template);
    // If there is both a URL and a host, the number beside them belongs to the host.
    const hasTwin = isUrl && siblingNames(name, 'host').some((host) => host !== name && names.has(host));
    const siblings = hasTwin ? [] : siblingNames(name, 'database');
    const beside = numbers.find(
      (one) => siblings.includes(one.name) && isForTests === (one.purpose === 'test'),
    );
    if (beside !== undefined) return { ...use, database: numberIn(beside), holder: beside.name };
    // A path that names a stream has no room for a number.
    return { ...use, database: 0, holder: isUrl && !definition.redis?.names ? name : undefined };
  });
  const further = numbers.flatMap((number) => {
    const isUnused = number.isComment || number.purpose === 'test' || number.value === '';
    if (isUnused || uses.some(({ holder }) => holder === number.name)) return [];
    const [use] = uses
      .filter(({ name }) => namesDatabaseOf(number.name, name))
      .sort((one, other) => other.name.length - one.name.length);
    return use === undefined ? [] : { ...use, database: numberIn(number), holder: number.name };
  });
  return [...uses, ...further];
}

/** Where two servers have the same number, one keeps it, and the other gets the lowest that is free. */
export function movesOf(all: readonly DatabaseUse[]): ReadonlyMap<DatabaseUse, Move> {
  const moves = new Map<DatabaseUse, Move>();
  const owners = new Map<number, DatabaseUse>();
  const claim = (use: DatabaseUse): number =>
    (use.holder === undefined ? 2 : 0) + Number(isSetByDev(use.name));
  // Tests come last, so that their numbers never move those of the application.
  for (const isForTests of [false, true]) {
    const uses = all
      .filter((use) => use.isForTests === isForTests)
      .sort((one, other) => claim(other) - claim(one));
    for (const use of uses) if (!owners.has(use.database)) owners.set(use.database, use);
    for (const use of uses) {
      const owner = owners.get(use.database);
      if (owner === undefined || owner.server === use.server) continue;
      const numbers = Array.from({ length: DATABASE_COUNT - 1 }, (_, below) => below + 1);
      const isAlike = (other?: DatabaseUse): boolean =>
        other?.server === use.server && other.database === use.database;
      const free = numbers.find((one) => isAlike(owners.get(one))) ?? numbers.find((one) => !owners.has(one));
      const database = use.holder === undefined ? undefined : free;
      if (database !== undefined) owners.set(database, use);
      moves.set(use, { rival: owner.name, database });
    }
  }
  return moves;
}

/** The first two servers in each database that has several. `env` has the variables that lead to the cluster, as templates or values. */
export function sharedDatabases(
  uses: readonly DatabaseUse[],
  env: VariableTemplates,
): ReadonlyMap<number, readonly [string, string]> {
  const values = new Map(Object.entries(env));
  const owners = new Map<number, DatabaseUse>();
  const shared = new Map<number, readonly [string, string]>();
  for (const use of uses.filter(({ name }) => values.has(name))) {
    const { holder, name, server } = use;
    const hasOwnHolder = holder !== undefined && holder !== name;
    const number = (hasOwnHolder ? [holder] : siblingNames(name, 'database')).find((one) => values.has(one));
    const database =
      databaseIn(values.get(name) ?? '') ??
      Number(values.get(number ?? '') ?? (hasOwnHolder ? use.database : 0));
    const owner = owners.get(database) ?? use;
    owners.set(database, owner);
    if (owner.server !== server && !shared.has(database)) shared.set(database, [owner.name, name]);
  }
  return shared;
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
function servicesAt({ host, port }: Address, services: readonly ComposeService[]): readonly ComposeService[] {
  if (isThisMachine(host)) return services.filter(({ published }) => published.includes(port));
  const named = services.filter(({ hosts }) => hosts.includes(host));
  return named.length > 0 ? named : services.filter(({ name }) => isContainerOf(name, host));
}

function numberServers(
  chosen: readonly Definition[],
  settings: ProjectSettings,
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
    const [mine, yours] = [bySetup.get(one), bySetup.get(other)];
    const [common] = [...(mine?.values() ?? [])]
      .filter(
        ({ purpose, setup }) =>
          yours?.has(setup) && (purpose !== 'test' || [one, other].some((each) => each.purpose === 'test')),
      )
      .sort((first, second) => first.rank - second.rank);
    return areApart(common ?? one, (common && yours?.get(common.setup)) ?? other, settings);
  };
  const groups: Definition[][] = [];
  for (const definition of chosen.toSorted((one, other) => one.rank - other.rank)) {
    const answers = groups.map((members) => members.map((member) => compare(definition, member)));
    const fitting = answers.map((each, at) => (each.includes(true) ? -1 : at)).filter((at) => at >= 0);
    const same = (at: number): boolean => answers[at]?.includes(false) ?? false;
    const at = fitting.find(same) ?? fitting[0];
    if (at === undefined) groups.push([definition]);
    else groups[at]?.push(definition);
  }
  return new Map(groups.flatMap((members, server) => members.map(({ name }) => [name, server] as const)));
}
