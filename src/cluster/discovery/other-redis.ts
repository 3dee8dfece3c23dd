/** Finds the variables with which the command of `dev` or `run` would not use the cluster as its project expects. */
import { join, relative } from 'node:path';
import { listed } from '../../base/text/count.js';
import { toPrintableText } from '../../base/text/printable.js';
import { PROJECT_FILE } from '../api/settings.js';
import { ENTRIES_MAX, type Reach } from './limits.js';
import { type ProjectSettings, readProjectSettings } from './project-settings.js';
import { isLocal, isThisMachine, type RedisVariable, redisVariable } from './redis-variables.js';
import { sharedDatabases } from './servers.js';
import { purposeOf, type Use } from './settings-files.js';
import { surveyOf } from './survey.js';
import type { Lookup, Variable } from './variables.js';

const NO_COMPOSE = { hosts: new Set<string>(), publishing: new Set<string>() };

export interface Situation {
  /** A real path. */
  readonly folder: string;
  readonly reach: Reach;
  readonly use: Use;
  /** The environment of `dev` itself, and the variables that it lays over that. */
  readonly inherited: NodeJS.ProcessEnv;
  readonly variables: Readonly<Record<string, string>>;
  /** Those of the endpoint and the nodes. */
  readonly ports: readonly number[];
  /** These need trust, and not another entry in `env`. */
  readonly leftOut?: readonly string[];
}

/** Each item names a variable and where it is set. */
export interface OtherRedis {
  /** The command gets these as they are. */
  readonly remaining: readonly string[];
  /** `dev` sets these, but a program that prefers its `.env` would not notice. */
  readonly overridden: readonly string[];
  /** Clauses about database numbers and streams. */
  readonly replaced: readonly string[];
  /** Clauses about servers that share a database of the cluster. */
  readonly merged: readonly string[];
  /** The local ports, other than the cluster's, that the settings call a Redis, each with the place that says so. */
  readonly ports: ReadonlyMap<number, string>;
}

type Located = Pick<Variable, 'file' | 'name' | 'value'> & { readonly redis: RedisVariable | null };

export function findOtherRedis(situation: Situation): OtherRedis {
  const { folder, inherited, leftOut = [], reach, variables } = situation;
  // `init` explains why a file cannot be read.
  const settings = readProjectSettings(folder, reach);
  const loaded = loadedVariables(situation, settings);
  const found = { remaining: [] as string[], overridden: [] as string[], replaced: [] as string[] };
  for (const variable of loaded) {
    const { file, name, redis } = variable;
    if (redis === null || leftOut.includes(name)) continue;
    const place = placeOf(variable, folder);
    if (!Object.hasOwn(variables, name)) {
      // Loaders leave a variable alone that the environment already has.
      if (isElsewhere(redis, situation) && (file === '' || inherited[name] === undefined))
        found.remaining.push(place);
      continue;
    }
    if (file !== '' && isElsewhere(redis, situation)) found.overridden.push(place);
    // A number in the project's file is a choice, and that of a test does not belong there.
    if (redis.database && purposeOf(file) !== 'test' && givenAs(name, situation)?.database === undefined)
      found.replaced.push(`${place} has database ${redis.database}, but gets database 0`);
    else if (redis.names && purposeOf(file) !== 'test' && givenAs(name, situation)?.names === undefined)
      found.replaced.push(`${place} has ${redis.names}, but gets an address without it`);
  }
  return {
    ...found,
    merged: mergedServers(situation, settings),
    ports: redisPorts(situation, settings, loaded),
  };
}

/** Those of the environment and of the files that programs load. An example or a Compose file says nothing about what this run gets. */
function loadedVariables(
  { inherited, use, variables }: Situation,
  { dotenv }: ProjectSettings,
): readonly Located[] {
  const environment = new Map(Object.entries({ ...inherited, ...variables }));
  const ofShell = Object.entries(inherited).map(([name, value = '']) => ({ name, value, file: '' }));
  const ofFiles = dotenv.folders.map((folder) =>
    dotenv.loaded(folder, use, (name) => environment.get(name)).filter(({ isComment }) => !isComment),
  );
  return [ofShell, ...ofFiles].flatMap((scope) => {
    const values = new Map(scope.map(({ name, value }) => [name, value]));
    const neighbour: Lookup = (name) => environment.get(name) ?? values.get(name);
    return scope.map((one) => ({ ...one, redis: redisVariable(one.name, one.value, neighbour, NO_COMPOSE) }));
  });
}

function mergedServers(situation: Situation, settings: ProjectSettings): readonly string[] {
  const uses = surveyOf(settings).uses.filter(({ isForTests }) => situation.use === 'tests' || !isForTests);
  const ours = Object.entries(situation.variables).filter(([name]) => {
    const redis = givenAs(name, situation);
    return redis?.part !== 'address' || situation.ports.includes(redis.address.port);
  });
  return [...sharedDatabases(uses, Object.fromEntries(ours))].map(
    ([database, names]) => `${listed(names)} name two Redis servers, but both get database ${database}`,
  );
}

function redisPorts(
  situation: Situation,
  { definitions, servers }: ProjectSettings,
  loaded: readonly Located[],
): OtherRedis['ports'] {
  const { folder, ports } = situation;
  const written = [...definitions.values()].flat().filter(({ isComment }) => !isComment);
  const named = [...loaded, ...written].flatMap((variable) => {
    const { redis } = variable;
    // The variable for the port says more than the one for its host.
    const counts = redis !== null && redis.part !== 'host' && isElsewhere(redis, situation);
    return counts ? [[redis.address.port, placeOf(variable, folder)] as const] : [];
  });
  const published = servers
    .flat()
    .flatMap(({ files, name, published }) =>
      published.map(
        (port) => [port, placeOf({ name: `the service ${name}`, file: files.ports ?? '' }, folder)] as const,
      ),
    );
  return new Map([...named, ...published].filter(([port]) => !ports.includes(port)).reverse());
}

/** What conclave sets the variable to. */
function givenAs(name: string, { variables }: Situation): RedisVariable | null {
  return redisVariable(name, variables[name] ?? '', (other) => variables[other], NO_COMPOSE);
}

function isElsewhere({ address, part }: RedisVariable, { ports }: Situation): boolean {
  return (
    part !== 'password' && isLocal(address) && !(isThisMachine(address.host) && ports.includes(address.port))
  );
}

function placeOf({ file, name }: Pick<Variable, 'file' | 'name'>, folder: string): string {
  return toPrintableText(file === '' ? name : `${name} in ${relative('.', join(folder, file))}`);
}

/** One line, or null. */
export function describeOtherRedis({ merged, remaining, replaced }: OtherRedis): string | null {
  const verb = remaining.length === 1 ? 'points' : 'point';
  const clauses = [
    ...(remaining.length === 0 ? [] : [`${listedWithin(remaining)} still ${verb} to another local Redis`]),
    ...replaced.slice(0, ENTRIES_MAX),
    ...merged,
  ];
  if (clauses.length === 0) return null;
  return `${clauses.join('; ')}. To change that, use "env" in ${PROJECT_FILE}. See: conclave init`;
}

export function listedWithin(names: readonly string[]): string {
  const rest = names.length - ENTRIES_MAX;
  return listed([...names.slice(0, ENTRIES_MAX), ...(rest > 0 ? [`${rest} more`] : [])]);
}
