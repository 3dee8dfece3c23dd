/** Reads the `.env` and Compose files of a project, and lists every definition of a variable with its rank. */
import { basename, dirname } from 'node:path';
import { UserError } from '../../base/errors/user-error.js';
import { formatNumber } from '../../base/text/count.js';
import { type ComposeProject, ComposeProjects, type ComposeService } from './compose-projects.js';
import { DotenvFiles, type Reader } from './dotenv-files.js';
import { FILES_MAX, type Reach } from './limits.js';
import { isLocal, type RedisVariable, redisVariable } from './redis-variables.js';
import {
  findSettingsFiles,
  loadedFiles,
  type Purpose,
  purposeOf,
  readSettingsFile,
} from './settings-files.js';
import { type Lookup, NOTHING, type Variable } from './variables.js';

/** Variables that one program sees together: those of a folder's loaded files, of another file, or of a service. */
interface Scope {
  readonly purpose: Purpose;
  /** Scopes with the same setup describe one installation, as the services of a Compose project do. */
  readonly setup: string;
  readonly variables: readonly Variable[];
  readonly isService?: boolean;
  /** What a name of a host stands for within a service, if it is an alias. */
  readonly hostOf?: Lookup;
  readonly inactiveProfile?: string | undefined;
}

export interface Definition extends Variable, Omit<Scope, 'variables'> {
  /** The lowest one decides. */
  readonly rank: number;
  readonly redis: RedisVariable | null;
}

export interface ProjectSettings {
  /** A real path. */
  readonly root: string;
  readonly dotenv: DotenvFiles;
  /** The paths of the files `package.json`, which are not read yet. */
  readonly manifests: readonly string[];
  /** For each name, from the one that decides. */
  readonly definitions: ReadonlyMap<string, readonly Definition[]>;
  readonly projects: readonly ComposeProject[];
  /** The Redis services of each Compose project. */
  readonly servers: readonly (readonly ComposeService[])[];
  /** A sentence for each file that was not read, and for each limit that was reached. */
  readonly problems: readonly string[];
}

/**
 * If several files set a name, the one that says most about development decides. The ranks are, in this order:
 *
 * - `local`: the files that programs load, such as `.env`. `LOADED` in `settings-files.ts` has their order.
 * - `example`: other files of that format, such as `.env.sample`. A new clone often has only these.
 * - `compose`: the services of Compose files, and files such as `.env.docker`.
 * - `deployment`: files for production or staging.
 * - `inactive`: Compose services whose profile is not active.
 * - `comment`: lines that are commented out.
 * - `test`: files such as `.env.test`. A test's value must never decide what the application uses.
 */
const RANKS = ['local', 'example', 'compose', 'deployment', 'inactive', 'comment', 'test'] as const;

/** `root` is a real path. */
export function readProjectSettings(root: string, reach: Reach): ProjectSettings {
  const found = findSettingsFiles(root, reach);
  const problems = new Set<string>();
  const opened = new Set<string>();
  const read: Reader = (file, parse) => {
    try {
      return opened.add(file).size > FILES_MAX ? undefined : parse(readSettingsFile(root, file));
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      problems.add(`${error.message} Its variables were not read.`);
      return undefined;
    }
  };
  const dotenv = new DotenvFiles(found.dotenv, read);
  const compose = new ComposeProjects(root, dotenv, read, problems);
  const projects = [...new Set(found.compose.map(dirname))].flatMap((folder) =>
    compose.inFolder(
      folder,
      found.compose.filter((path) => dirname(path) === folder),
    ),
  );
  const scopes = [...dotenvScopes(dotenv, projects), ...projects.flatMap(serviceScopes)];
  if (!found.isComplete || opened.size > FILES_MAX)
    problems.add(
      `The search ended at its limit of ${formatNumber(reach.foldersMax)} folders or ${FILES_MAX} files.`,
    );
  return {
    root,
    dotenv,
    manifests: found.manifests,
    definitions: definitionsOf(
      scopes,
      projects.flatMap(({ services }) => services),
    ),
    projects,
    servers: projects.map(({ services }) => services.filter(({ role }) => role === 'server')),
    problems: [...problems],
  };
}

export function namesLocalRedis(definition: Definition): definition is Definition & { redis: RedisVariable } {
  return definition.redis !== null && isLocal(definition.redis.address);
}

function dotenvScopes(dotenv: DotenvFiles, projects: readonly ComposeProject[]): readonly Scope[] {
  const { folders, paths } = dotenv;
  const loaded = new Set(
    folders.flatMap((folder) => [
      ...loadedFiles(paths, folder, 'dev'),
      ...loadedFiles(paths, folder, 'tests'),
    ]),
  );
  const applications = projects.flatMap(({ services }) =>
    services.filter(({ role }) => role === 'application'),
  );
  const envFiles = new Set(applications.flatMap((service) => service.envFiles));
  // What an `env_file` sets counts only where Compose lets it win.
  const isOnlyForCompose = (path: string): boolean =>
    envFiles.has(path) && !/example|sample|template|dist/i.test(basename(path));
  const scopes = [
    ...folders.flatMap((folder): Scope[] => [
      { purpose: 'local', setup: folder, variables: dotenv.loaded(folder, 'dev', NOTHING) },
      {
        purpose: 'test',
        setup: `${folder} in tests`,
        variables: dotenv.loaded(folder, 'tests', NOTHING).filter(({ file }) => purposeOf(file) === 'test'),
      },
    ]),
    ...[...new Set([...paths, ...envFiles])]
      .filter((path) => !loaded.has(path))
      .map((path) => ({
        purpose: purposeOf(path),
        setup: path,
        variables: dotenv.alone(path).filter(({ isComment }) => isComment || !isOnlyForCompose(path)),
      })),
  ];
  return scopes.map((scope) => ({
    ...scope,
    variables: scope.variables.filter(
      ({ file, isComment }) =>
        // `conclave env` has written such a file.
        !dotenv.content(file).values.has('CONCLAVE_NODES') && !(isComment && scope.purpose === 'test'),
    ),
  }));
}

function serviceScopes({ files: [first = ''], services }: ComposeProject): readonly Scope[] {
  const purpose = purposeOf(first) === 'deployment' ? 'deployment' : 'compose';
  // Outside of Compose, an alias with a dot would be another machine.
  const dotted = new Map(
    services.flatMap(({ hosts, name, role }) =>
      hosts
        .filter((host) => role === 'server' && /[.:]/.test(host))
        .map((host) => [host, name.toLowerCase()] as const),
    ),
  );
  return services
    .filter(({ role }) => role === 'application')
    .map(({ aliases, inactiveProfile, variables }) => ({
      purpose,
      setup: first,
      variables,
      inactiveProfile,
      isService: true,
      hostOf: (host) => aliases.get(host) ?? dotted.get(host),
    }));
}

function definitionsOf(
  unsorted: readonly Scope[],
  services: readonly ComposeService[],
): ProjectSettings['definitions'] {
  const scopes = unsorted.toSorted((one, other) => rankOf(one) - rankOf(other));
  const surroundings = {
    hosts: new Set(services.flatMap(({ hosts, role }) => (role === 'server' ? hosts : []))),
    publishing: new Set(services.flatMap(({ publishing }) => publishing)),
  };
  const anywhere = lookupIn(
    scopes.flatMap(({ purpose, variables }) => (purpose === 'test' ? [] : variables)),
  );
  const byName = new Map<string, Definition[]>();
  for (const { variables, ...scope } of scopes) {
    const own = lookupIn(variables);
    for (const variable of variables) {
      const { isComment, name, value } = variable;
      const written = redisVariable(name, value, (other) => own(other) || anywhere(other), surroundings);
      const host = written && scope.hostOf?.(written.address.host);
      const redis = host ? { ...written, address: { ...written.address, host } } : written;
      // Among comments, those of a file with a higher rank come first.
      const rank = isComment ? RANKS.indexOf('comment') + rankOf(scope) / RANKS.length : rankOf(scope);
      if (!byName.has(name)) byName.set(name, []);
      byName.get(name)?.push({ ...variable, ...scope, redis, rank });
    }
  }
  for (const definitions of byName.values()) definitions.sort((one, other) => one.rank - other.rank);
  return byName;
}

function rankOf({ inactiveProfile, purpose }: Omit<Scope, 'variables'>): number {
  return RANKS.indexOf(inactiveProfile === undefined ? purpose : 'inactive');
}

/** The first value of each name. Comments count only for names that nothing else sets. */
function lookupIn(variables: readonly Variable[]): Lookup {
  const ordered = variables.toSorted((one, other) => Number(!other.isComment) - Number(!one.isComment));
  const values = new Map(
    ordered.flatMap(({ name, value }) => (value ? [[name, value] as const] : [])).reverse(),
  );
  return (name) => values.get(name);
}
