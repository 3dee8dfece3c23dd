/** Finds the variables with which the command of `dev` or `run` would not use the cluster as its project expects. */

import { join } from 'node:path';
import { PROJECT_FILE } from '../api/settings.js';
import type { Reach } from './limits.js';
import { type ProjectSettings, readProjectSettings } from './project-settings.js';
import { isLocal, isThisMachine, listedHosts, type RedisVariable, redisVariable } from './redis-variables.js';
import { mergedServers } from './servers.js';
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

/** A variable, and the absolute path of the file that sets it. The path is null for the environment. */
export interface Source {
  readonly name: string;
  readonly path: string | null;
}

export interface OtherRedis {
  /** The command gets these as they are. */
  readonly remaining: readonly Source[];
  /** `dev` sets these, but a program that prefers its `.env` would not notice. */
  readonly overridden: readonly Source[];
  /** The command gets these, and they lead to another machine. */
  readonly remote: readonly Source[];
  readonly replaced: readonly Replaced[];
  /** A variable of each server, if the cluster stands in for several. */
  readonly merged: readonly string[];
  /** The local ports, other than the cluster's, that the settings call a Redis. */
  readonly ports: ReadonlySet<number>;
}

/** It gets an address without its database number, or without the names of its stream. */
type Replaced = Source & ({ readonly database: number } | { readonly names: string });

type Located = Pick<Variable, 'file' | 'name' | 'value'> & { readonly redis: RedisVariable | null };

export function findOtherRedis(situation: Situation): OtherRedis {
  const { folder, inherited, leftOut = [], reach, variables } = situation;
  // `init` explains why a file cannot be read.
  const settings = readProjectSettings(folder, reach);
  const loaded = loadedVariables(situation, settings);
  const found = { remaining: [] as Source[], overridden: [] as Source[], replaced: [] as Replaced[] };
  for (const variable of loaded) {
    const { file, name, redis } = variable;
    if (redis === null || leftOut.includes(name)) continue;
    const source = sourceOf(variable, folder);
    if (!Object.hasOwn(variables, name)) {
      // Loaders leave a variable alone that the environment already has.
      if (isElsewhere(redis, situation) && (file === '' || inherited[name] === undefined))
        found.remaining.push(source);
      continue;
    }
    if (file !== '' && isElsewhere(redis, situation)) found.overridden.push(source);
    // A number in the project's file is a choice, and that of a test does not belong there.
    if (redis.database && purposeOf(file) !== 'test' && givenAs(name, situation)?.database === undefined)
      found.replaced.push({ ...source, database: redis.database });
    else if (redis.names && purposeOf(file) !== 'test' && givenAs(name, situation)?.names === undefined)
      found.replaced.push({ ...source, names: redis.names });
  }
  return {
    ...found,
    remote: remoteVariables(situation, loaded).map((variable) => sourceOf(variable, folder)),
    merged: mergedIn(situation, settings),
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

function remoteVariables(situation: Situation, loaded: readonly Located[]): readonly Located[] {
  const { inherited, ports, variables } = situation;
  // A trusted entry of the project's file may have any value.
  const given = Object.entries(variables)
    .map(([name, value]) => ({ name, value, file: PROJECT_FILE, redis: givenAs(name, situation) }))
    .filter(({ redis }) => redis !== null && !ports.includes(redis.address.port));
  const kept = loaded.filter(
    ({ file, name }) => !Object.hasOwn(variables, name) && (file === '' || inherited[name] === undefined),
  );
  return [...given, ...kept].filter(({ name, redis, value }) => {
    if (redis?.part === 'port' || redis?.part === 'password') return false;
    const hosts = redis === null ? listedHosts(name, value) : [redis.address.host];
    return hosts.some(
      (host) => !isLocal({ host }) && host !== variables.REDIS_HOST && !/^\d+$|\.localhost$/.test(host),
    );
  });
}

function mergedIn(situation: Situation, settings: ProjectSettings): OtherRedis['merged'] {
  const uses = surveyOf(settings).uses.filter(({ isForTests }) => situation.use === 'tests' || !isForTests);
  const ours = Object.entries(situation.variables).filter(([name]) => {
    const redis = givenAs(name, situation);
    return redis?.part !== 'address' || situation.ports.includes(redis.address.port);
  });
  return mergedServers(uses, Object.fromEntries(ours));
}

function redisPorts(
  situation: Situation,
  { definitions, servers }: ProjectSettings,
  loaded: readonly Located[],
): OtherRedis['ports'] {
  const written = [...definitions.values()].flat().filter(({ isComment }) => !isComment);
  // The variable for the port says more than the one for its host.
  const named = [...loaded, ...written].flatMap(({ redis }) =>
    redis !== null && redis.part !== 'host' && isElsewhere(redis, situation) ? redis.address.port : [],
  );
  const published = servers.flat().flatMap((service) => service.published);
  return new Set([...named, ...published].filter((port) => !situation.ports.includes(port)));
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

function sourceOf({ file, name }: Located, folder: string): Source {
  return { name, path: file === '' ? null : join(folder, file) };
}
