/** Decides by its name, its value and its neighbours whether a variable says where a Redis is. */

import { isLoopback } from '../../base/system/loopback.js';
import { NODE_LISTS, PLACEHOLDERS } from '../api/environment.js';
import { isPlaceholder } from './placeholders.js';
import { type Options, optionsIn } from './url-options.js';
import { isPathOfNames } from './url-path.js';
import { type Lookup, opacityOf } from './variables.js';

export const REDIS_PORT = 6379;

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface RedisVariable {
  readonly part: 'address' | 'host' | 'port' | 'password';
  /** The value for `env` in the project's file. It contains nothing of the variable but a scheme, a database number and `names`. */
  readonly template: string;
  /** The Redis that it belongs to. */
  readonly address: Address;
  readonly database?: number | undefined;
  /** What follows the database: a path that names a stream or a namespace, such as `/orders`, and the options. */
  readonly names?: string | undefined;
  readonly options?: Options | undefined;
  /** Its name says that it is for Redis Cluster, or it lists several nodes. */
  readonly isOfCluster?: boolean;
  /** All addresses, if it has a list. */
  readonly seeds?: readonly Address[];
}

/** What Compose files say about their Redis services. */
export interface Surroundings {
  readonly hosts: ReadonlySet<string>;
  /** Variables that choose the port on which a container is published. */
  readonly publishing: ReadonlySet<string>;
}

const [URL, HOST, PORT, PASSWORD] = ['URL', 'HOST', 'PORT', 'PASSWORD'].map(
  (part) => `\${REDIS_${part}}`,
) as [string, string, string, string];
const [NODES, NODE_URLS] = NODE_LISTS.map((name) => `\${${name}}`) as [string, string];

const SAYS_REDIS = /redis(?!tr)|valkey|keydb|dragonfly/i;
/** These are about a server, a tool beside it, or a protocol that one address cannot serve. */
const NOT_FOR_CLIENTS =
  /sentinel|commander|insight|exporter|rediscli|^conclave_|(^|_)(cluster_(ip|bus)|rest|http|ui|gui|bind|listen|announce|wait|forward|exposed?|publish(ed)?_(ip|port)|published|image|container|version|(check|verify|validate|resolve)_(host(name)?s?|ip|server))(_|$)/i;
const WORDS = {
  host: [
    'HOST',
    'HOSTNAME',
    'HOSTS',
    'SERVER',
    'ADDR',
    'ADDRESS',
    'ENDPOINT',
    'IP',
    'URL',
    'URI',
    'NODES',
    'SEEDS',
  ],
  port: ['PORT', 'PORT_NUMBER'],
  password: ['PASSWORD', 'PASSWD', 'PASS', 'PWD', 'AUTH'],
  user: ['USER', 'USERNAME', 'USER_NAME', 'ACL_USER', 'ACL_USERNAME'],
  database: ['DB', 'DATABASE', 'DBINDEX', 'DB_INDEX', 'DB_NUMBER', 'DB_NUM'],
} as const;
/** The word may also stand before the end, as in `REDIS_HOST_CACHE`. */
const wordIn = (words: readonly string[]): RegExp =>
  new RegExp(
    `^(.+_|.*redis)(${words.join('|')})(\\d*|_+(?:\\d+|cache|queue|sessions?|dev|local|test))$`,
    'i',
  );
const HOST_NAME = wordIn(WORDS.host);
const PORT_NAME = wordIn(WORDS.port);
const PASSWORD_NAME = wordIn(WORDS.password);
const USER_NAME = wordIn(WORDS.user);
const URL_NAME = /(url|uri|dsn)(\d*$|_)|(connection_?string|location)$/i;
const ROLE_NAME = /(^|_)(broker|cache|queue)_(url|uri|dsn)$/i;
const CLUSTER_NAME = /cluster/i;
const LIST_NAME = /(nodes|seeds|hosts|servers|addr(esse)?s|endpoints|ur[li]s)$/i;
/** These list servers that form no cluster. */
const OTHER_LIST = /lock|replica|slave|(^|_)(read\w*|ring)(_|$)/i;
const SENTINEL_PORTS = /:2\d{2}(79|8\d)\b/;
/** A node as ioredis takes it, in JSON. */
const NODE_OBJECT = /\{\s*"host"\s*:\s*"([^"]*)"\s*,\s*"port"\s*:\s*"?(\d+)"?\s*\}/g;

/** The value of a switch or a count. Its name may end like that of a host, as `REDIS_USE_HOSTNAME` does. */
export const NO_HOST = /^(\d+|true|false|yes|no|on|off|(en|dis)abled)($|\s)/i;

const SCHEME = /^((?:async\+)?(?:rediss?|valkeys?|rediscache)|tcp):\/\//i;
const PLACE = /^(\[[\da-f:]+\]|[\w.-]*)(?::(\d{0,5}))?(?:\/(\d{0,5})(?=$|[/?]))?([/?,].*)?$/i;

/** Loopback, or a name without a dot, such as that of a Compose service. */
export function isLocal({ host }: Pick<Address, 'host'>): boolean {
  return isThisMachine(host) || /^[a-z_][\w-]*$/i.test(host);
}

export function isThisMachine(host: string): boolean {
  // Containers know the machine on which they run by these names.
  return isLoopback(host) || /^(0\.0\.0\.0|host\.(docker|containers)\.internal)$/i.test(host);
}

/** Whether the name alone promises the address of a Redis. */
export function namesAddress(name: string): boolean {
  return isForClients(name) && HOST_NAME.test(name);
}

/**
 * The entries of `env` that a variable would need, judged by its name alone; none unless that may be the address of a Redis. A broker or a
 * cache counts only if the project runs a Redis.
 */
export function entriesByName(name: string, runsRedis: boolean): readonly (readonly [string, string])[] {
  if (runsRedis && ROLE_NAME.test(name)) return [[name, URL]];
  if (!isForClients(name)) return [];
  if (CLUSTER_NAME.test(name) && LIST_NAME.test(name))
    return [[name, /ur[li]s$/i.test(name) ? NODE_URLS : NODES]];
  if (URL_NAME.test(name)) return [[name, URL]];
  const words = HOST_NAME.exec(name);
  if (words === null) return [];
  if (!/^(host|hostname|ip)$/i.test(words[2] ?? '')) return [[name, `${HOST}:${PORT}`]];
  return [
    [name, HOST],
    [siblingOf(words, 'PORT'), PORT],
  ];
}

/** Whether the name promises a setting of a Redis client. */
export function isForClients(name: string): boolean {
  return SAYS_REDIS.test(name) && !NOT_FOR_CLIENTS.test(name);
}

export function namesUser(name: string): boolean {
  return USER_NAME.test(name);
}

/** Upstash's clients speak HTTP. Vercel gives them the variables that begin with `KV_REST_API`. */
export function isForHttp(name: string, value: string): boolean {
  return (
    /(REDIS_REST|KV_REST_API)_(\w+_)?(URL|TOKEN)$/i.test(name) ||
    (/UPSTASH_REDIS/i.test(name) && /^https?:/i.test(value))
  );
}

export function isSocket(value: string): boolean {
  return /^(unix(:|$)|\w+[+-](unix|socket):)|\.sock(et)?($|[/?])/i.test(value);
}

/** The hosts in a value that `redisVariable` does not take, such as a list of sentinels or an address for HTTP. */
export function listedHosts(name: string, value: string): readonly string[] {
  const namesServers =
    SAYS_REDIS.test(name) &&
    /(nodes|hosts|servers|addr(esse)?s|urls|sentinels?|(sentinel|cluster)_\w*(host|url|endpoint))$/i.test(
      name,
    );
  const isAddress =
    namesServers ||
    isRedisUrl(value) ||
    /^sentinel:\/\//.test(value) ||
    (isForHttp(name, value) && /^https?:/i.test(value));
  if (!isAddress || isSocket(value) || opacityOf(value) !== null) return [];
  const items = value.replaceAll(/[\w+-]+:\/\/([^/]*@)?/g, '').split(/[\s,;"']+/);
  return items.flatMap((item) => PLACE.exec(item)?.[1]?.replaceAll(/[[\]]/g, '') || []);
}

/** Also true for a socket or a pattern such as `redis://<host>`, which `redisVariable` does not take. */
export function isRedisUrl(value: string): boolean {
  return /^(redis|valkey)[\w+-]*:\/\//i.test(value);
}

/** The names that another part of the same address has by custom, the most usual one first. */
export function siblingNames(name: string, part: keyof typeof WORDS): readonly string[] {
  const words = HOST_NAME.exec(name) ?? PORT_NAME.exec(name) ?? USER_NAME.exec(name);
  return words === null ? [] : WORDS[part].map((word) => siblingOf(words, word));
}

/** `dev` and `run` set these without an entry in the project's file. */
export function isSetByDev(name: string): boolean {
  return PLACEHOLDERS.some((one) => one === name);
}

/** What the variables of one client begin with: `JOBS_REDIS` in `JOBS_REDIS_HOST`, `JOBS_REDIS_CLUSTER_NODES` and `USE_JOBS_REDIS_SENTINEL`. */
export function clientOf(name: string): string {
  return name.replaceAll(/^(USE|ENABLE)_|_+((USE_|ENABLE_)?(CLUSTER|SENTINEL).*|[a-z]+)$/gi, '');
}

export function saysRedis(text: string): boolean {
  return SAYS_REDIS.test(text);
}

/** Null if the variable is about something else. `neighbour` has the other variables of the same program. */
export function redisVariable(
  name: string,
  value: string,
  neighbour: Lookup,
  surroundings: Surroundings,
): RedisVariable | null {
  const found = NOT_FOR_CLIENTS.test(name) ? null : partVariable(name, value, neighbour, surroundings);
  return found !== null && CLUSTER_NAME.test(name) ? { ...found, isOfCluster: true } : found;
}

function partVariable(
  name: string,
  value: string,
  neighbour: Lookup,
  surroundings: Surroundings,
): RedisVariable | null {
  const addressIn = (named: string, text: string): RedisVariable | null =>
    listVariable(named, text, neighbour, surroundings) ??
    addressVariable(named, text, neighbour, surroundings);
  // A password may look like `host:port`, and so does the port on which a container is published.
  const isOtherPart = PASSWORD_NAME.test(name) || PORT_NAME.test(name);
  const whole = isOtherPart && !isRedisUrl(value) ? null : addressIn(name, value);
  if (whole !== null) return whole;
  const port = /^\d{0,5}$/.test(value) || isPlaceholder(value) ? PORT_NAME.exec(name) : null;
  const words = port ?? (/^(true|false|yes|no|on|off|0|1)$/i.test(value) ? null : PASSWORD_NAME.exec(name));
  if (words === null) return null;
  const hostOf = (hostName: string): RedisVariable | null => addressIn(hostName, neighbour(hostName) ?? '');
  const own = WORDS.host.map((word) => hostOf(siblingOf(words, word))).find((host) => host !== null);
  if (own?.part !== 'host' && !saysRedis(name)) return null;
  // Beside a host that stays as it is, the cluster's port or password would break a connection that works.
  const beside = ['HOST', 'HOSTNAME', 'URL', 'PORT'].map((word) => neighbour(siblingOf(words, word)) ?? '');
  if (
    own === undefined &&
    !isSetByDev(siblingOf(words, 'HOST')) &&
    beside.some((one) => opacityOf(one) !== null || isSocket(one))
  )
    return null;
  const address = (own ?? hostOf('REDIS_HOST') ?? hostOf('REDIS_URL'))?.address ?? {
    host: 'localhost',
    port: REDIS_PORT,
  };
  if (port === null) return { part: 'password', template: PASSWORD, address };
  // Without a host beside it, the name may be that of any port that has to do with Redis.
  if (own === undefined && (surroundings.publishing.has(name) || !/^63\d\d$/.test(value))) return null;
  return { part: 'port', template: PORT, address: { ...address, port: Number(value) || REDIS_PORT } };
}

/** The seed nodes of a cluster. A list that has options, or other separators than commas, gets only one node, from which a client learns the rest. */
function listVariable(
  name: string,
  value: string,
  neighbour: Lookup,
  surroundings: Surroundings,
): RedisVariable | null {
  const isJson = /^\[\s*["{].*\]$/s.test(value);
  const list = isJson ? value.replaceAll(NODE_OBJECT, '$1:$2').slice(1, -1).replaceAll('"', '') : value;
  // In a connection string of .NET, options follow the nodes.
  const words = list.split(/[\s,;]+/).filter((word) => word !== '');
  const items = words.filter((word) => !/^\w+=/.test(word));
  const isCertain = CLUSTER_NAME.test(name);
  if (items.length < 2 && !isJson && !(isCertain && LIST_NAME.test(name))) return null;
  if (!isCertain && (OTHER_LIST.test(name) || SENTINEL_PORTS.test(value) || /servicename=/i.test(value)))
    return null;
  const nodes = items.map((item) => addressVariable(name, item, neighbour, surroundings));
  const [first] = nodes;
  // Redis Cluster has only database 0.
  if (!first || nodes.some((node) => node?.part !== 'address' || node.database)) return null;
  const seeds = nodes.flatMap((node) => node?.address ?? []);
  const isUrl = first.template.startsWith(URL);
  const ofAll = optionsIn(['', ...words.filter((word) => !items.includes(word))].join());
  const options = nodes.find((node) => node?.options?.text)?.options ?? (isUrl ? first.options : ofAll);
  const one = (isUrl ? URL : first.template.replace(/(\/0)?(\?.*)?$/, '')) + (options?.text ?? '');
  const isPlain =
    !/;|[^,\s]\s+[^,\s]/.test(list) && items.every((item) => SCHEME.test(item) === isUrl) && !options?.text;
  const inJson = value.includes('{') ? `[{"host":"${HOST}","port":${PORT}}]` : `["${one}"]`;
  return {
    part: 'address',
    template: isJson ? inJson : isPlain ? (isUrl ? NODE_URLS : NODES) : one,
    address: seeds.find((seed) => !isLocal(seed)) ?? first.address,
    options,
    isOfCluster: items.length > 1,
    seeds,
  };
}

/** A URL, `host:port`, or a host. */
function addressVariable(
  name: string,
  value: string,
  neighbour: Lookup,
  { hosts }: Surroundings,
): RedisVariable | null {
  if (isPlaceholder(value) && !hosts.has(value.toLowerCase())) return hostBesidePort(name, neighbour);
  const scheme = SCHEME.exec(value)?.[1]?.toLowerCase();
  // A password may contain anything, so it ends at the last @.
  const place = scheme === undefined ? value : value.replace(SCHEME, '').replace(/^.*@/s, '');
  const [, written, port, path, rest = ''] = (value === '::1' ? [value, value] : PLACE.exec(place)) ?? [];
  // A list of servers is not one address.
  if (written === undefined || value.split('://').length > 2 || /^,[^=]*(,|$)/.test(rest)) return null;
  if (written === '' && !port && (scheme === undefined || rest !== '')) return null;
  const host = written.replace(/^\[|\]$|(?<=^localhost)\.$/gi, '').toLowerCase() || 'localhost';
  const words = HOST_NAME.exec(name);
  const ownPort = words === null ? undefined : neighbour(siblingOf(words, 'PORT'));
  const needsOwnPort = scheme === undefined && !port && !isSetByDev(name);
  const deciding = [place.replace(/[?&,](password|auth)=[^&,]*/i, ''), (needsOwnPort && ownPort) || ''];
  if (deciding.some((text) => opacityOf(text) !== null)) return null;
  const address = { host, port: Number(port || (scheme === undefined && ownPort)) || REDIS_PORT };
  const number = path || /[?&,](?:db|dbindex|database|defaultDatabase)=(\d{1,5})\b/i.exec(rest)?.[1];
  const database = number === undefined ? undefined : Number(number);
  const [, segments = '', query = ''] = /^([^?,]*?)\/?([?,].*)?$/s.exec(rest) ?? [];
  if (!isPathOfNames(segments)) return null;
  const options = optionsIn(query);
  // Every client of such a URL finds the database in its path.
  const isOnlyNumber =
    !path && /^redis/.test(scheme ?? '') && /^\?(db|database)=\d+$/.test(segments + options.text);
  const names = isOnlyNumber ? '' : segments + options.text;
  const suffix = (path || isOnlyNumber ? `/${database}` : '') + names;
  const found = { part: 'address', address, database, names: names || undefined, options } as const;
  if (scheme === 'redis' || scheme === 'rediss') return { ...found, template: URL + suffix };
  const isRedis =
    SAYS_REDIS.test(name) ||
    hosts.has(host) ||
    /^(redis|valkey)\d*$/i.test(host) ||
    (port || ownPort) === String(REDIS_PORT);
  if (scheme !== undefined)
    return scheme === 'tcp' && !isRedis
      ? null
      : { ...found, template: `${scheme.replace(/s$(?<=(valkey|redis)s)/, '')}://${HOST}:${PORT}${suffix}` };
  if (!isRedis || NO_HOST.test(host) || /^(null|none|nil)$/.test(host) || /^[/?]/.test(rest)) return null;
  // .NET names its connection strings after the server, and they need no port.
  const isConnection = /connection_?strings?_|redis_+(connection_?string|configuration)$/i.test(name);
  // With a low number, it is more likely an image or a prefix, such as `redis:7`.
  if (port ? Number(port) >= 1024 && (written !== '' || words !== null) : isConnection)
    return { ...found, template: `${HOST}:${PORT}${suffix}` };
  return words === null || port ? null : { part: 'host', template: HOST, address };
}

/** A placeholder is no address. But the port beside a host leads to the cluster, which is useless unless the host does too. */
function hostBesidePort(name: string, neighbour: Lookup): RedisVariable | null {
  const words = HOST_NAME.exec(name);
  if (words === null || !SAYS_REDIS.test(name) || !/^(host|hostname|ip)$/i.test(words[2] ?? '')) return null;
  const port = neighbour(siblingOf(words, 'PORT')) ?? '';
  if (!/^\d{4,5}$/.test(port)) return null;
  return { part: 'host', template: HOST, address: { host: 'localhost', port: Number(port) } };
}

/** The name with another word in the place of the one that `wordIn` has found, in the same case. */
function siblingOf(
  [, before = '', word = '', after = '']: readonly (string | undefined)[],
  other: string,
): string {
  const rest = word.slice(1) === word.slice(1).toUpperCase() ? other.slice(1) : other.slice(1).toLowerCase();
  return `${before}${/^[a-z]/.test(word) ? other.charAt(0).toLowerCase() : other.charAt(0)}${rest}${after}`;
}
