/** Decides whether the Redis that the cluster replaces has TLS. */
import { type Definition, namesLocalRedis, type ProjectSettings } from './project-settings.js';
import { clientOf, isForClients, isRedisUrl } from './redis-variables.js';
import { serverSettings } from './server-settings.js';

/** A variable or an option that has TLS. */
export interface TlsUse {
  readonly name: string;
  readonly file: string;
  /** False if development seems to do without it. The user is then only told. */
  readonly isKept: boolean;
}

/** .NET has TLS among the options of an address. */
const SECURE_URL = /^\W*(\w+\+)?(rediss|valkeys):|[?&,]\s*(ssl|tls)=true/i;
const SWITCH = /_+((USE|ENABLE)_?)?(TLS|SSL)(_?ENABLED?)?$/i;
const AUTHORITY = /_+((TLS|SSL)_+)?(ROOT_?)?CA(_?(CERTS?|CERTIFICATE|BUNDLE))?(_?(FILE|PATH))?$/i;
const ON = /^(true|yes|on|1)$/i;

/** Whether the name asks for the authority of a Redis. */
export function namesAuthority(name: string): boolean {
  return isForClients(name) && AUTHORITY.test(name);
}

/** Such a line shows how to use TLS, and must not turn it on for the plain addresses that are in use. */
export function isUnusedTlsExample({ isComment, value }: Definition, mapped: readonly Definition[]): boolean {
  return (
    isComment === true && SECURE_URL.test(value) && mapped.some((one) => !one.isComment && isPlainUrl(one))
  );
}

function isPlainUrl({ value }: Definition): boolean {
  return isRedisUrl(value) && !SECURE_URL.test(value);
}

/** `replaced` has the definition that has decided for each variable that will lead to the cluster, and `others` for those of other local servers. */
export function tlsUseOf(
  replaced: readonly Definition[],
  others: readonly Definition[],
  settings: ProjectSettings,
): TlsUse | null {
  const local = replaced.filter(namesLocalRedis);
  const switches = besides(SWITCH, replaced, settings);
  const isPlain = local.some(isPlainUrl) || switches.some(({ value }) => !ON.test(value));
  const [server] = secureServers(settings);
  const [authority] = authorityVariables(replaced, settings);
  const isServerUsed =
    server && (server.isOnly || local.every(({ redis }) => redis.address.port === server.port));
  const kept =
    local.find(({ value }) => SECURE_URL.test(value)) ??
    // The application will speak TLS, whatever its address is.
    switches.find(({ value }) => ON.test(value)) ??
    (isPlain ? undefined : isServerUsed ? server : authority);
  const sign =
    kept ??
    replaced
      .flatMap(({ name }) => settings.definitions.get(name) ?? [])
      .find(({ isComment, value }) => !isComment && SECURE_URL.test(value)) ??
    besides(SWITCH, others, settings).find(({ value }) => ON.test(value)) ??
    server;
  return sign === undefined ? null : { name: sign.name, file: sign.file, isKept: kept !== undefined };
}

/** Those that have the path of an authority. Others take the certificate itself. */
export function authorityVariables(
  replaced: readonly Definition[],
  settings: ProjectSettings,
): readonly Definition[] {
  return besides(AUTHORITY, replaced, settings).filter(({ value }) => /\.(pem|crt|cert?)$/i.test(value));
}

/** What development has in the variables that end in this way and begin like a replaced one, as `QUEUE_REDIS_TLS` beside `QUEUE_REDIS_HOST`. */
function besides(
  ending: RegExp,
  replaced: readonly Definition[],
  { definitions }: ProjectSettings,
): readonly Definition[] {
  const stems = replaced.flatMap(({ name }) => [name.replace(/_+[a-z]+$/i, ''), clientOf(name)]);
  // `dev` sets REDIS_HOST even if no file does.
  if (!definitions.has('REDIS_HOST') && !definitions.has('REDIS_URL')) stems.push('REDIS');
  return [...definitions].flatMap(([name, all]) => {
    const deciding = all.find(({ isComment, purpose }) => !isComment && !/deployment|test/.test(purpose));
    return deciding && ending.test(name) && stems.includes(name.replace(ending, '')) ? deciding : [];
  });
}

/** `isOnly`: it has no port for plain text. The images of Bitnami then have none either. */
function secureServers(settings: ProjectSettings) {
  return serverSettings(settings).flatMap(({ server, texts }) =>
    texts.flatMap(({ file, text }) => {
      const [found, port] = /\btls-port[\s="']+([1-9]\d*|\$)|^\w+_TLS_ENABLED=yes/.exec(text) ?? [];
      const isOnly = port === undefined || texts.some((one) => /(^|\s|--)port[\s="']+0\b/.test(one.text));
      return found ? { name: `The service ${server.name}`, file, port: Number(port), isOnly } : [];
    }),
  );
}
