/** CLIENT TRACKING, TRACKINGINFO, CACHING and GETREDIR: the options of client-side caching. */
import {
  type BinaryString,
  ErrorReply,
  MapReply,
  OK,
  type Reply,
  SetReply,
} from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { Answer } from '../../replica/contract/engine.js';
import { parseInteger } from '../../store/commands/integers.js';
import { NOT_AN_INTEGER, SYNTAX_ERROR, upToZero } from '../../store/errors.js';
import type { CacheOptions } from '../context/client-cache.js';
import { portInClientId } from '../context/client-ids.js';
import type { Client, Uses } from '../context/server-context.js';

export type TrackingCaller = Uses<
  'cache' | 'isClosed',
  'clients' | 'configuration' | 'engine' | 'information'
>;

/** Each change of a key is compared with every prefix. */
const PREFIXES_MAX = 256;
const PREFIX_BYTES_MAX = 1024;
const FLAGS: ReadonlySet<string> = new Set(['BCAST', 'OPTIN', 'OPTOUT', 'NOLOOP']);

const NO_FEED = new ErrorReply(
  'NOTSUPPORTED under Paxos a node does not learn of all changes, so it cannot invalidate a cache. Read without CLIENT TRACKING',
);
const NOT_TRACKING = new ErrorReply(
  'ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled',
);
const TOO_MANY_PREFIXES = new ErrorReply(
  `ERR a client may track at most ${PREFIXES_MAX} prefixes, each of at most ${PREFIX_BYTES_MAX} bytes; use fewer and shorter ones`,
);
const NO_SUCH_CLIENT = 'ERR The client ID you want redirect to does not exist';
const TURN_OFF_FIRST =
  'before disabling tracking for this client, and then re-enabling it with a different mode.';

interface GivenOptions {
  readonly flags: Set<string>;
  readonly prefixes: BinaryString[];
  redirect: Client | null;
}

/** `answer` may be called later, unless a transaction is running. */
export function tracking(
  client: TrackingCaller,
  [state = '', ...words]: readonly BinaryString[],
  answer: Answer,
): void {
  const given = parseOptions(client, words);
  const name = upperCase(state);
  if (given instanceof ErrorReply) answer(given);
  else if (name === 'OFF') {
    client.cache.stop();
    answer(OK);
  } else if (name === 'ON') {
    const options = client.server.engine.changes === null ? NO_FEED : combine(client.cache.options, given);
    if (options instanceof ErrorReply) answer(options);
    else if (client.isClosed) answer(OK);
    else client.cache.start(options, () => answer(OK));
  } else answer(SYNTAX_ERROR);
}

export function trackingInformation(client: Uses<'cache'>): Reply {
  const { isExcepted, isRedirectBroken, options } = client.cache;
  const { mode = 'all', prefixes = [], skipsOwn = false } = options ?? {};
  const flags = [
    options === null ? 'off' : 'on',
    prefixes.length > 0 ? 'bcast' : '',
    mode === 'all' ? '' : mode,
    isExcepted && mode !== 'all' ? `caching-${mode === 'optin' ? 'yes' : 'no'}` : '',
    skipsOwn ? 'noloop' : '',
    isRedirectBroken ? 'broken_redirect' : '',
  ];
  return new MapReply([
    ['flags', new SetReply(flags.filter((flag) => flag !== ''))],
    ['redirect', redirection(client)],
    ['prefixes', prefixes.toSorted()],
  ]);
}

export function caching({ cache }: Uses<'cache'>, [choice = '']: readonly BinaryString[]): Reply {
  if (cache.options === null) return NOT_TRACKING;
  const name = upperCase(choice);
  if (name !== 'YES' && name !== 'NO') return SYNTAX_ERROR;
  const mode = name === 'YES' ? 'optin' : 'optout';
  if (cache.options.mode !== mode) {
    return new ErrorReply(
      `ERR CLIENT CACHING ${name} is only valid when tracking is enabled in ${upperCase(mode)} mode.`,
    );
  }
  cache.isExcepted = true;
  return OK;
}

/** The ID of the client that gets the invalidations; 0 without REDIRECT, and -1 without tracking. */
export function redirection({ cache: { options } }: Uses<'cache'>): number {
  return options === null ? -1 : (options.redirect?.id ?? 0);
}

function parseOptions(client: TrackingCaller, words: readonly BinaryString[]): GivenOptions | ErrorReply {
  const given: GivenOptions = { flags: new Set(), prefixes: [], redirect: null };
  for (let at = 0; at < words.length; at += 1) {
    const option = upperCase(words[at] ?? '');
    if (FLAGS.has(option)) {
      given.flags.add(option);
      continue;
    }
    at += 1;
    const value = words[at];
    if (value === undefined || (option !== 'REDIRECT' && option !== 'PREFIX')) return SYNTAX_ERROR;
    if (option === 'PREFIX') {
      given.prefixes.push(value);
      continue;
    }
    if (given.redirect !== null)
      return new ErrorReply('ERR A client can only redirect to a single other client');
    const receiver = findReceiver(client, value);
    if (receiver instanceof ErrorReply) return receiver;
    given.redirect = receiver;
  }
  return given;
}

function findReceiver({ server }: TrackingCaller, text: BinaryString): Client | ErrorReply {
  const id = parseInteger(text);
  if (id === null) return NOT_AN_INTEGER;
  for (const each of server.clients()) if (each.id === id && !each.isClosing) return each;
  const port = portInClientId(Number(id));
  const other = server.information.members().find(({ clientPort }) => clientPort === port)?.id;
  const self = server.configuration.nodeId;
  if (other === undefined || other === self) return new ErrorReply(NO_SUCH_CLIENT);
  return new ErrorReply(
    `${NO_SUCH_CLIENT} on ${self}: it belongs to ${other}. Open that connection again, or use RESP3 without REDIRECT`,
  );
}

/** The options after CLIENT TRACKING ON. Prefixes add to those that the client has. */
function combine(
  old: CacheOptions | null,
  { flags, prefixes, redirect }: GivenOptions,
): CacheOptions | ErrorReply {
  const isBroadcast = flags.has('BCAST');
  const mode = flags.has('OPTIN') ? 'optin' : flags.has('OPTOUT') ? 'optout' : 'all';
  if (!isBroadcast && prefixes.length > 0)
    return new ErrorReply('ERR PREFIX option requires BCAST mode to be enabled');
  if (old !== null && old.prefixes.length > 0 !== isBroadcast)
    return new ErrorReply(`ERR You can't switch BCAST mode on/off ${TURN_OFF_FIRST}`);
  if (isBroadcast && mode !== 'all')
    return new ErrorReply('ERR OPTIN and OPTOUT are not compatible with BCAST');
  if (flags.has('OPTIN') && flags.has('OPTOUT'))
    return new ErrorReply("ERR You can't specify both OPTIN mode and OPTOUT mode");
  if (old !== null && old.mode !== 'all' && mode !== 'all' && mode !== old.mode)
    return new ErrorReply(`ERR You can't switch OPTIN/OPTOUT mode ${TURN_OFF_FIRST}`);
  const existing = old?.prefixes ?? [];
  const added = isBroadcast && prefixes.length === 0 ? [''] : prefixes;
  return (
    refusalOfPrefixes(existing, prefixes) ?? {
      mode,
      prefixes: [...new Set([...existing, ...added])],
      skipsOwn: flags.has('NOLOOP'),
      redirect,
    }
  );
}

function refusalOfPrefixes(
  existing: readonly BinaryString[],
  added: readonly BinaryString[],
): ErrorReply | null {
  if (existing.length + added.length > PREFIXES_MAX || added.some(({ length }) => length > PREFIX_BYTES_MAX))
    return TOO_MANY_PREFIXES;
  for (const [at, prefix] of added.entries()) {
    const overlaps = (other: BinaryString): boolean => other.startsWith(prefix) || prefix.startsWith(other);
    const old = existing.toSorted().find(overlaps);
    const other = old ?? added.slice(at + 1).find(overlaps);
    if (other === undefined) continue;
    const which = old === undefined ? 'another provided' : 'an existing';
    return new ErrorReply(
      `ERR Prefix '${upToZero(prefix)}' overlaps with ${which} prefix '${upToZero(other)}'. Prefixes for a single client must not overlap.`,
    );
  }
  return null;
}
