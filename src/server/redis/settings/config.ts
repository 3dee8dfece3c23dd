/**
 * CONFIG, with the names of Redis. CONFIG SET honours `notify-keyspace-events` and `NUMBERS`. It checks the other settings as Redis
 * does, and reports for a note what conclave does instead.
 */

import { KEEPALIVE_SECONDS } from '../../../base/host/keepalive.js';
import { compileGlob } from '../../../base/resp/glob.js';
import { type BinaryString, ErrorReply, MapReply, OK, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { Unsupported } from '../../../contracts/report/unsupported.js';
import type { Answer } from '../../replica/contract/engine.js';
import { SYNTAX_ERROR, upToZero } from '../../store/errors.js';
import { afterOwnWrites, type WritingClient } from '../context/catch-up.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { ServerContext, UsesServer } from '../context/server-context.js';
import { ServerStatistics } from '../context/server-statistics.js';
import { BAD_EVENT_CLASS, NOTIFICATIONS } from '../pubsub/keyspace-notifications.js';
import { ALIASES, FIXED_SETTINGS, IGNORED_SETTINGS, REFUSED_SETTINGS } from './redis-settings.js';
import { NUMBERS, type SettingsViewer, shownSettings } from './shown-settings.js';
import type { Parser } from './values.js';

type Caller = SettingsViewer & WritingClient & UsesServer<keyof Server | 'unsupported'>;
type Server = Pick<ServerContext, 'commandStatistics' | 'engine' | 'lookups' | 'scheduler' | 'statistics'>;

const NO_FILE = new ErrorReply('ERR The server is running without a config file');
const NOT_SHARED = 'On this engine, it holds only until the endpoint moves to another node.';

export const configCommand: NodeBehaviour<Caller> = {
  inTransaction: true,
  run: (client, [, subcommand = '', ...rest], answer) => {
    switch (upperCase(subcommand)) {
      case 'GET':
        return answer(get(client, rest));
      case 'SET':
        return afterOwnWrites(client, () => setAndShare(client, rest, answer));
      case 'REWRITE':
        return answer(NO_FILE);
      default:
        resetStatistics(client.server);
        return answer(OK);
    }
  },
};

/** As in Redis, a name without wildcards is returned exactly as it was first requested. */
function get(client: Caller, patterns: readonly BinaryString[]): Reply {
  const found = new Map<string, readonly [string, string]>();
  const all = shownSettings(client);
  for (const pattern of patterns) {
    const matches = compileGlob(pattern.toLowerCase());
    const isPattern = /[[*?]/.test(pattern);
    for (const [name, value] of all) {
      if (found.has(name) || !matches(name)) continue;
      found.set(name, [isPattern ? name : pattern, value]);
    }
  }
  return new MapReply([...found.values()]);
}

/** The next connection of a client of the endpoint may reach another node, so the reply waits until all of them can know. */
function setAndShare(client: Caller, pairs: readonly BinaryString[], answer: Answer): void {
  const values = parsePairs(client, pairs);
  if (values instanceof ErrorReply) {
    answer(values);
    return;
  }
  const { engine, idleTimeout, keepalive, notifications } = client.server;
  for (const [name, value] of values) change(client, name, value);
  const shared = [
    engine.hasOwnLog && values.has('timeout') && idleTimeout,
    engine.hasOwnLog && values.has('tcp-keepalive') && keepalive,
    values.has(NOTIFICATIONS) && notifications,
  ].flatMap((setting) => (client.endpoint !== null && setting) || []);
  const shareNext = (): void => {
    const setting = shared.shift();
    if (setting === undefined) answer(OK);
    else setting.share(shareNext);
  };
  shareNext();
}

/** The new values by their present names. As in Redis, all names are checked before any value. */
function parsePairs(
  client: Caller,
  pairs: readonly BinaryString[],
): ReadonlyMap<string, BinaryString> | ErrorReply {
  if (pairs.length % 2 !== 0) return SYNTAX_ERROR;
  const shown = shownSettings(client);
  const texts = new Map<string, BinaryString>();
  for (let at = 0; at < pairs.length; at += 2) {
    const [given = '', text = ''] = pairs.slice(at, at + 2);
    const spelling = given.toLowerCase();
    const name = presentName(spelling);
    if (![shown, IGNORED_SETTINGS, REFUSED_SETTINGS, FIXED_SETTINGS].some((known) => known.has(name)))
      return new ErrorReply(
        `ERR Unknown option or number of arguments for CONFIG SET - '${upToZero(given)}'`,
      );
    const fixed = FIXED_SETTINGS.get(name);
    if (fixed !== undefined && text !== shown.get(name)) return refused(given, fixed);
    if (texts.has(spelling)) return refused(given, 'duplicate parameter');
    texts.set(spelling, text);
  }
  const values = new Map<string, BinaryString>();
  for (const [spelling, text] of texts) {
    const name = presentName(spelling);
    const value = text === shown.get(name) ? text : parseValue(client, name, text);
    if (typeof value !== 'string') return refused(spelling, value.problem);
    values.set(name, value);
  }
  return values;
}

function presentName(name: string): string {
  return ALIASES.get(name) ?? name;
}

function parseValue(client: Caller, name: string, text: BinaryString): ReturnType<Parser> {
  const parse = (NUMBERS.get(name) ?? IGNORED_SETTINGS.get(name))?.parse;
  if (parse !== undefined) return parse(text);
  const problem = REFUSED_SETTINGS.get(name) ?? client.server.notifications.refusalOf(text);
  if (problem === null) return text;
  if (problem !== BAD_EVENT_CLASS) note(client, 'refused', name, problem);
  return { problem };
}

function change(client: Caller, name: string, value: BinaryString): void {
  const { server } = client;
  if (name === NOTIFICATIONS) server.notifications.change(value);
  NUMBERS.get(name)?.set(server, Number(value));
  const isDefault = value === (name === 'timeout' ? '0' : String(KEEPALIVE_SECONDS));
  if (
    (name === 'timeout' || name === 'tcp-keepalive') &&
    !isDefault &&
    client.endpoint !== null &&
    !server.engine.hasOwnLog
  )
    note(client, 'differs', name, NOT_SHARED);
  const ignored = IGNORED_SETTINGS.get(name);
  // Programs reset the limit with 0, which holds as long as the user has chosen none.
  const isReset = name === 'maxmemory' && value === String(server.configuration.dataBytesMax ?? 0);
  if (ignored === undefined || isReset) return;
  if (ignored.initial !== null) server.ignoredSettings.set(name, value);
  else if (value === shownSettings(client).get(name)) return;
  note(client, 'ignored', name, ignored.instead);
}

function note({ isTool, server }: Caller, kind: Unsupported['kind'], name: string, reason: string): void {
  if (!isTool) server.unsupported.report({ kind, command: `CONFIG SET ${name}`, reason });
}

function refused(name: string, reason: string): ErrorReply {
  return new ErrorReply(`ERR CONFIG SET failed (possibly related to argument '${name}') - ${reason}`);
}

export function resetStatistics({ commandStatistics, engine, lookups, scheduler, statistics }: Server): void {
  commandStatistics.reset();
  Object.assign(statistics, new ServerStatistics(scheduler.nowMs()), {
    expiredKeysBefore: engine.expiredKeys,
  });
  lookups.hits = 0;
  lookups.misses = 0;
}
