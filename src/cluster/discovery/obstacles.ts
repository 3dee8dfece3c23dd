import type { ClientPackage } from './client-packages.js';
import { ENTRIES_MAX } from './limits.js';
import { type Definition, namesLocalRedis, type ProjectSettings } from './project-settings.js';
import {
  isForClients,
  isForHttp,
  isRedisUrl,
  isSetByDev,
  isSocket,
  namesUser,
  saysRedis,
  siblingNames,
} from './redis-variables.js';
import { serverSettings } from './server-settings.js';
import { opacityOf } from './variables.js';

export type ObstacleKind = 'modules' | 'eviction' | 'http' | 'socket' | 'user' | 'encrypted' | 'computed';

/** It contains no value, since that may be a secret. */
export type Obstacle = { readonly kind: ObstacleKind; readonly file: string } & (
  | { readonly service: string }
  | { readonly package: string }
  | { readonly variable: string; readonly line: number }
);

/** The plain image of Redis 8 has modules too, but choosing it is no sign that they are used. */
const MODULE_IMAGE =
  /^(redis[_-]?(stack|mod|json|s?earch|timeseries|bloom|graph|ai|gears|cell)|re(json|bloom)|falkordb|valkey-(bundle|extensions))(-server)?$/i;

/** As a command line, a variable or a line of `redis.conf` has them. */
const SERVER_SETTINGS: readonly (readonly [ObstacleKind, RegExp])[] = [
  ['modules', /\bloadmodule\b|redis-stack-server/i],
  ['eviction', /maxmemory[_-]policy[\s="']+(allkeys|volatile)-|--cache_mode(?!=false)/i],
  ['socket', /\bunixsocket\b/i],
];

/** Such variables often hold a Redis, although their names do not say so. */
const MAY_BE_REDIS = /(^|_)(broker|cache|queue|celery|sidekiq|kv)_(\w+_)?(url|uri|dsn|backend)$/i;

/** `mapped` has the variables that lead to the cluster, whatever their values are. */
export function obstaclesOf(
  settings: ProjectSettings,
  mapped: ReadonlySet<string>,
  clients: readonly ClientPackage[],
): readonly Obstacle[] {
  const ofVariables = [...settings.definitions].flatMap(([variable, all]) => {
    const set = all.filter(({ isComment }) => !isComment);
    // A value for production says nothing if development has its own.
    const deciding = set.filter(({ purpose, rank }) => rank === set[0]?.rank || purpose === 'test');
    const found = deciding.flatMap((one) => {
      const kind = variableObstacle(one, settings, mapped);
      return kind === null ? [] : { kind, variable, file: one.file, line: one.line };
    });
    return found.slice(0, 1);
  });
  const ofPackages = clients.flatMap(({ file, name, speaksHttp }) =>
    speaksHttp ? ({ kind: 'http', package: name, file } as const) : [],
  );
  return [...serviceObstacles(settings), ...ofVariables, ...ofPackages].slice(0, ENTRIES_MAX);
}

function variableObstacle(
  definition: Definition,
  { definitions }: ProjectSettings,
  mapped: ReadonlySet<string>,
): ObstacleKind | null {
  const { name, redis, value } = definition;
  if (isForHttp(name, value)) return 'http';
  if (redis !== null)
    return redis.part === 'address' && namesLocalRedis(definition) && hasUser(value) ? 'user' : null;
  if (namesUser(name)) {
    const hosts = siblingNames(name, 'host');
    const isForCluster =
      hosts.some((host) => mapped.has(host) || isSetByDev(host)) ||
      (isForClients(name) && !hosts.some((host) => definitions.has(host)));
    return isForCluster && !/^(default|null|none|nil|false|)$/i.test(value) ? 'user' : null;
  }
  if (mapped.has(name)) return null;
  const isAboutRedis =
    isForClients(name) || isRedisUrl(value) || definitions.get(name)?.some((one) => one.redis !== null);
  if (isSocket(value) || (/sock(et)?(_path)?$/i.test(name) && value.includes('/')))
    return isAboutRedis || saysRedis(value) ? 'socket' : null;
  return isAboutRedis || MAY_BE_REDIS.test(name) ? opacityOf(value) : null;
}

/** Without a colon, many clients take what precedes the @ for the password. */
function hasUser(address: string): boolean {
  return /:\/\/(?!default:)[^:@/]+:.*@|[?&,]user(name)?=(?!default\b)\w/is.test(address);
}

function serviceObstacles(settings: ProjectSettings): readonly Obstacle[] {
  const servers = serverSettings(
    settings,
    ({ image, role }) => role === 'server' || MODULE_IMAGE.test(image),
  );
  const found = servers.flatMap(({ server: { files, image, name: service }, texts }) => [
    ...(MODULE_IMAGE.test(image) ? [{ kind: 'modules', service, file: files.image ?? '' } as const] : []),
    ...texts.flatMap(({ file, text }) =>
      SERVER_SETTINGS.flatMap(([kind, pattern]) => (pattern.test(text) ? { kind, service, file } : [])),
    ),
  ]);
  // Several files can describe one service.
  return [...new Map(found.map((one) => [`${one.kind} ${one.service}`, one])).values()];
}
