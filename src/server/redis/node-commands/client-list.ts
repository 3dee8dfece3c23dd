/** CLIENT LIST [TYPE type | ID id…] and CLIENT INFO. */

import { type BinaryString, ErrorReply, type Reply, VerbatimReply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { parseInteger } from '../../store/commands/integers.js';
import { SYNTAX_ERROR, upToZero } from '../../store/errors.js';
import type { ClientData } from '../context/client-data.js';
import type { Client, Uses } from '../context/server-context.js';
import type { Receiver } from '../pubsub/subscriptions.js';
import { redirection } from './client-tracking.js';

type Traffic = Uses<'input' | 'inputBytes' | 'output' | 'totals'>;
type Activity = Uses<'blocked' | 'cache' | 'interpreter', 'catalog' | 'monitors' | 'subscriptions'>;
type Origin = Uses<'address' | 'connectedMs' | 'id' | 'localAddress', 'clients' | 'scheduler'>;
export type ListedClient = Readonly<ClientData> & Receiver & Origin & Activity & Traffic;

/** Types that Redis knows. Clients here are normal, or have subscriptions. */
const CLIENT_TYPES: ReadonlySet<string> = new Set(['normal', 'master', 'replica', 'slave', 'pubsub']);

export function clientInformation(client: ListedClient): Reply {
  return listed([client]);
}

export function clientList(client: ListedClient, [option, ...values]: readonly BinaryString[]): Reply {
  const all = [...client.server.clients()];
  if (option === undefined) return listed(all);
  const name = upperCase(option);
  if (name === 'TYPE' && values.length === 1) {
    const type = clientType(values[0] ?? '');
    return type instanceof ErrorReply ? type : listed(all.filter((each) => typeOf(each) === type));
  }
  if (name !== 'ID' || values.length === 0) return SYNTAX_ERROR;
  const ids = values.map(parseInteger);
  if (ids.includes(null)) return new ErrorReply('ERR Invalid client ID');
  return listed(ids.flatMap((id) => all.filter((each) => each.id === id)));
}

/** In lower case, or the error if the type is unknown. */
export function clientType(text: BinaryString): string | ErrorReply {
  const type = text.toLowerCase();
  return CLIENT_TYPES.has(type) ? type : new ErrorReply(`ERR Unknown client type '${upToZero(text)}'`);
}

export function typeOf(client: Receiver & Activity): string {
  return client.server.subscriptions.has(client) ? 'pubsub' : 'normal';
}

/** A key counts once, however often it is watched. */
export function countWatched(clients: readonly Pick<Client, 'interpreter'>[]): number {
  const watched = clients.flatMap(({ interpreter }) => interpreter.watched);
  return new Set(watched.map(({ database, key }) => `${database} ${key}`)).size;
}

function listed(clients: readonly ListedClient[]): Reply {
  return new VerbatimReply(clients.map((client) => `${describeClient(client)}\n`).join(''));
}

/** One line of CLIENT LIST, without its break, with the fields that Redis and Valkey share. `fd` is -1, since the runtime does not expose the descriptors of sockets. */
function describeClient(client: ListedClient): string {
  const { inputBytes } = client;
  const { queuedBytes, queuedCommands } = client.interpreter;
  const { scheduler, subscriptions } = client.server;
  const nowMs = scheduler.nowMs();
  const outputBytes = client.output.totalBytes;
  const freeBytes = Math.max(0, client.input.roomBytesAt(nowMs) - inputBytes);
  const [name = '', subcommand] = client.lastCommand.split('|');
  const command = client.server.catalog.find(name);
  const called = subcommand === undefined ? command : command?.subcommands?.get(subcommand);
  const seconds = (sinceMs: number): number => Math.floor((nowMs - sinceMs) / 1000);
  const fields: readonly (readonly [string, string | number])[] = [
    ['id', client.id],
    ['addr', client.address],
    ['laddr', client.localAddress],
    ['fd', -1],
    ['name', client.name],
    ['age', seconds(client.connectedMs)],
    ['idle', seconds(client.input.receivedMs)],
    ['flags', flagsOf(client)],
    ['db', client.database],
    ['sub', subscriptions.namesOf(client, 'channel').size],
    ['psub', subscriptions.namesOf(client, 'pattern').size],
    ['ssub', subscriptions.namesOf(client, 'sharded').size],
    ['multi', queuedCommands],
    ['watch', countWatched([client])],
    ['qbuf', inputBytes],
    ['qbuf-free', freeBytes],
    ['argv-mem', 0],
    ['multi-mem', queuedBytes],
    // Replies have no buffer of their own besides the bytes waiting to be sent.
    ['rbs', 0],
    ['rbp', 0],
    ['obl', 0],
    ['oll', outputBytes > 0 ? 1 : 0],
    ['omem', outputBytes],
    ['tot-mem', inputBytes + freeBytes + queuedBytes + outputBytes],
    ['events', outputBytes > 0 ? 'rw' : 'r'],
    ['cmd', called?.name.toLowerCase() ?? 'NULL'],
    ['user', 'default'],
    ['redir', redirection(client)],
    ['resp', client.protocol],
    ['lib-name', client.libraryName],
    ['lib-ver', client.libraryVersion],
    ['tot-net-in', client.totals.bytesIn],
    ['tot-net-out', client.totals.bytesOut],
    ['tot-cmds', client.totals.commands],
  ];
  return fields.map(([name, value]) => `${name}=${value}`).join(' ');
}

function flagsOf(client: ListedClient): string {
  const flags = [
    client.server.monitors.clients.has(client) ? 'O' : '',
    client.server.subscriptions.has(client) ? 'P' : '',
    client.interpreter.queuedCommands >= 0 ? 'x' : '',
    client.blocked === null ? '' : 'b',
    client.cache.options === null ? '' : 't',
    client.cache.isRedirectBroken ? 'R' : '',
    (client.cache.options?.prefixes.length ?? 0) > 0 ? 'B' : '',
    client.stale ? 'r' : '',
    client.isNoEvict ? 'e' : '',
    client.isNoTouch ? 'T' : '',
  ].join('');
  return flags === '' ? 'N' : flags;
}
