/**
 * Combines Compose files as `docker compose config` does, and tells the Redis servers among their services from the applications. It
 * does not follow `include` or `extends`, so a project may have services that are unknown here.
 */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { formatNumber } from '../../base/text/count.js';
import { composeServices, type Service, type Services } from './compose-file.js';
import { aliasesOf, hostsOf, type Texts } from './compose-hosts.js';
import { type DotenvFiles, givenByDev, type Reader } from './dotenv-files.js';
import { COMPOSE_VALUES_MAX } from './limits.js';
import { REDIS_PORT, saysRedis } from './redis-variables.js';
import { purposeOf } from './settings-files.js';
import {
  completed,
  expandInOrder,
  interpolate,
  type Lookup,
  NOTHING,
  unmarked,
  type Variable,
} from './variables.js';

export interface ComposeService {
  readonly name: string;
  readonly files: Service['files'];
  /** The variables of a server, or of a tool that looks into one, are not those of the application. */
  readonly role: 'server' | 'tool' | 'application';
  /** The names by which other services reach it. */
  readonly hosts: readonly string[];
  /** The names that it has for other hosts. */
  readonly aliases: ReadonlyMap<string, string>;
  /** The ports on this machine that lead to a server. */
  readonly published: readonly number[];
  /** The variables that choose its ports. */
  readonly publishing: readonly string[];
  /** Without its registry and its tag. */
  readonly image: string;
  readonly command: readonly string[];
  /** The files such as `redis.conf` that it mounts. */
  readonly configFiles: readonly string[];
  readonly variables: readonly Variable[];
  readonly envFiles: readonly string[];
  /** A profile that it needs, if none of them is active. */
  readonly inactiveProfile: string | undefined;
}

/** Files that Compose reads together. */
export interface ComposeProject {
  readonly files: readonly string[];
  readonly services: readonly ComposeService[];
  /** It has further services in files that are not read. */
  readonly hasIncludes: boolean;
}

/** Compose takes the first file of each list that exists. */
const BASES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const OVERRIDES = ['compose', 'docker-compose'].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

/** The last part of an image's name. Others that begin alike, such as `redis-worker`, are applications. */
const SERVER_IMAGE =
  /^(redis|valkey|keydb|dragonfly(db)?)([_-]?(\d\w*|c\d+s|alpine|stack|server|bundle|extensions|cluster|sentinel|mod|json|earch))*$/i;
const SERVER_COMMAND = /(^|[\s/"'])(redis|valkey|keydb)(-stack)?-(server|sentinel)(\s|["']|$)/;
const TOOL_IMAGE = /(redis|valkey)[_-]?(commander|insight|exporter|admin|ui|gui)|serverless-redis/i;
/** Redis Stack has a web page there. */
const INSIGHT_PORT = 8001;

export class ComposeProjects {
  constructor(
    private readonly root: string,
    private readonly dotenv: DotenvFiles,
    private readonly read: Reader,
    private readonly problems: Set<string>,
  ) {}

  /** `paths` are the Compose files of one folder. The projects keep their order. */
  inFolder(folder: string, paths: readonly string[]): readonly ComposeProject[] {
    const values = expandInOrder(this.dotenv.plain(folder), NOTHING, givenByDev);
    const lookup: Lookup = (name) => values.get(name)?.value;
    const usual = this.usualFiles(folder, paths, unmarked(lookup('COMPOSE_FILE') ?? ''));
    const base = usual.reduce<Services>(
      (earlier, file) => this.read(file, (text) => composeServices(text, file, earlier)) ?? earlier,
      new Map(),
    );
    const project = (files: readonly string[], services: Services): ComposeProject => ({
      files,
      services: this.resolve(files[0] ?? '', services, lookup),
      hasIncludes: files.some((file) => this.read(file, (text) => /^include:/m.test(text))),
    });
    const others = paths.filter(
      (file) =>
        !usual.includes(file) && (usual.length === 0 || ![...BASES, ...OVERRIDES].includes(basename(file))),
    );
    const position = ({ files }: ComposeProject): number => paths.findIndex((path) => files.includes(path));
    return [
      ...(usual.length === 0 ? [] : [project(usual, base)]),
      ...others.flatMap((file) => {
        const services = this.read(file, (text) => changedBy(text, file, base));
        return services === undefined ? [] : project([file], services);
      }),
    ].sort((one, other) => position(one) - position(other));
  }

  /** Those that Compose reads without `-f`. */
  private usualFiles(folder: string, paths: readonly string[], chosen: string): readonly string[] {
    const named = chosen === '' ? [] : chosen.split(':').map((name) => join(folder, name));
    if (named.length > 0 && named.every((file) => existsSync(join(this.root, file)))) return named;
    const [base = [], override = []] = [BASES, OVERRIDES].map((names) =>
      names
        .map((name) => join(folder, name))
        .filter((path) => paths.includes(path))
        .slice(0, 1),
    );
    return base.length === 0 ? [] : [...base, ...override];
  }

  /** Paths start at the folder of the `first` file. */
  private resolve(first: string, services: Services, lookup: Lookup): readonly ComposeService[] {
    const expand = (text: string): string => interpolate(text, lookup, givenByDev);
    const active = unmarked(lookup('COMPOSE_PROFILES') ?? '').split(/\s*,\s*/);
    let valuesLeft = COMPOSE_VALUES_MAX;
    const textsOf =
      (service: Service): Texts =>
      (...keys) =>
        keys.flatMap((key) => service.texts[key] ?? []).map((text) => unmarked(expand(text)));
    const hosts = hostsOf(new Map([...services].map(([name, service]) => [name, textsOf(service)])));
    return [...services].map(([name, service]): ComposeService => {
      const texts = textsOf(service);
      const envFiles = [...new Set(texts('env_file').map((path) => join(dirname(first), path)))].filter(
        (path) => path !== dirname(first) && existsSync(join(this.root, path)) && purposeOf(path) !== 'test',
      );
      for (const path of envFiles) valuesLeft -= this.dotenv.content(path).assignments.length;
      if (valuesLeft < 0)
        this.problems.add(
          `${first} has more than ${formatNumber(COMPOSE_VALUES_MAX)} values in its env_file. The rest were not read.`,
        );
      const ports = texts('ports').map(portsOf);
      const command = texts('entrypoint', 'command');
      const image = basename(texts('image').join().replace(/@.*/, '')).replace(/:.*/, '');
      const role = roleOf(name, image, command, ports);
      const profiles = texts('profiles');
      const isActive = active.includes('*') || profiles.some((profile) => active.includes(profile));
      return {
        name,
        files: service.files,
        role,
        hosts: hosts.get(name.toLowerCase()) ?? [],
        aliases: aliasesOf(texts),
        published: ports.flatMap(({ published, target }) =>
          role === 'server' && published > 0 && target !== INSIGHT_PORT ? published : [],
        ),
        publishing: service.texts.ports?.join().match(/(?<=\$\{?)\w+/g) ?? [],
        image,
        command,
        configFiles: texts('volumes').flatMap(
          (volume) => /^\.[^:]*\.conf(?=:|$)/.exec(volume)?.map((path) => join(dirname(first), path)) ?? [],
        ),
        variables: this.variablesOf(service, valuesLeft < 0 ? [] : envFiles, lookup),
        envFiles,
        inactiveProfile: isActive ? undefined : profiles[0],
      };
    });
  }

  /** `environment` wins over `env_file`, and there the last file wins. */
  private variablesOf(
    { environment }: Service,
    envFiles: readonly string[],
    lookup: Lookup,
  ): readonly Variable[] {
    const own = new Map(
      [...environment].map(([name, one]) => [
        name,
        { ...one, value: interpolate(one.value, lookup, givenByDev) },
      ]),
    );
    const contents = envFiles.map((path) => this.dotenv.content(path));
    const loaded = expandInOrder(contents, (name) => lookup(name) ?? own.get(name)?.value, givenByDev);
    return [...own.values(), ...[...loaded.values()].filter(({ name }) => !own.has(name))].map((variable) =>
      completed(variable, variable.value),
    );
  }
}

/** The services of a file that needs `-f`. If one of them lacks an image, the file is meant to follow the usual ones. */
function changedBy(text: string, file: string, usual: Services): Services {
  const own = composeServices(text, file, new Map());
  if (usual.size === 0 || [...own.values()].every(({ isWhole }) => isWhole)) return own;
  return new Map([...composeServices(text, file, usual)].filter(([name]) => own.has(name)));
}

/** Of a range, only the first port counts. NaN stands for one that Docker chooses. */
function portsOf(text: string): { readonly published: number; readonly target: number } {
  const [target = Number.NaN, published = Number.NaN] = text
    .split(':')
    .map((part) => Number.parseInt(part, 10))
    .reverse();
  return { published, target };
}

function roleOf(
  name: string,
  program: string,
  command: readonly string[],
  ports: readonly { readonly target: number }[],
): ComposeService['role'] {
  if (TOOL_IMAGE.test(program)) return 'tool';
  const [first = '', flag, script = ''] = command;
  const startsServer = SERVER_COMMAND.test(/sh$/.test(first) && flag === '-c' ? script : first);
  // A team's own image of Redis has any name, but serves its port or takes its flags.
  const actsAsServer =
    ports.some(({ target }) => target === REDIS_PORT) ||
    /^--(appendonly|requirepass|notify-|maxmemory|save)/.test(first);
  const isServer =
    SERVER_IMAGE.test(program) ||
    startsServer ||
    (saysRedis(`${program} ${name}`) && actsAsServer) ||
    (saysRedis(program) && SERVER_IMAGE.test(name));
  return isServer ? 'server' : 'application';
}
