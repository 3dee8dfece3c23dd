/** One line of CLIENT LIST, with the fields of Redis 7. */

import type { Client } from '../context/server-context.js';
import { redirection } from './client-tracking.js';

/** Without a line break. `fd` is -1, since the runtime does not expose the descriptors of sockets. */
export function describeClient(client: Client): string {
  const { inputBytes, outputBytes, queuedBytes } = client;
  const { subscriptions } = client.server;
  const freeBytes = Math.max(0, client.inputRoomBytes - inputBytes);
  const [name = '', subcommand] = client.lastCommand.split('|');
  const command = client.server.catalog.find(name);
  const called = subcommand === undefined ? command : command?.subcommands?.get(subcommand);
  const nowMs = performance.now();
  const seconds = (sinceMs: number): number => Math.floor((nowMs - sinceMs) / 1000);
  const fields: readonly (readonly [string, string | number])[] = [
    ['id', client.id],
    ['addr', client.address],
    ['laddr', client.localAddress],
    ['fd', -1],
    ['name', client.name],
    ['age', seconds(client.connectedMs)],
    ['idle', seconds(client.lastRequestMs)],
    ['flags', flagsOf(client)],
    ['db', client.database],
    ['sub', subscriptions.namesOf(client, 'channel').size],
    ['psub', subscriptions.namesOf(client, 'pattern').size],
    ['ssub', subscriptions.namesOf(client, 'sharded').size],
    ['multi', client.queuedCommands],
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
  ];
  return fields.map(([name, value]) => `${name}=${value}`).join(' ');
}

function flagsOf(client: Client): string {
  const flags = [
    client.server.monitors.has(client) ? 'O' : '',
    client.server.subscriptions.has(client) ? 'P' : '',
    client.queuedCommands >= 0 ? 'x' : '',
    client.blocked === null ? '' : 'b',
    client.cache.options === null ? '' : 't',
    client.cache.isRedirectBroken ? 'R' : '',
    (client.cache.options?.prefixes.length ?? 0) > 0 ? 'B' : '',
    client.stale ? 'r' : '',
  ].join('');
  return flags === '' ? 'N' : flags;
}
