/** TRACE CLIENTS: the applications' connections to this node, with what each waits for or subscribes to. */
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { CLIENTS_FIELDS, type ClientReport } from '../../../contracts/report/client-report.js';
import { writeFields } from '../../../contracts/report/fields.js';
import type { Client, ServerContext, UsesServer } from '../context/server-context.js';

/** A new connection that has sent nothing yet may still turn out to be conclave's own. */
const GREETING_MS = 1000;
/** A dashboard asks every second, so the reply stays small. */
const CLIENTS_MAX = 500;
const NAMES_MAX = 8;
const NAME_BYTES_MAX = 512;

export function applicationClients(server: Pick<ServerContext, 'clients' | 'scheduler'>): readonly Client[] {
  const nowMs = server.scheduler.nowMs();
  return [...server.clients()].filter(
    ({ connectedMs, isTool, lastCommand }) =>
      !isTool && (lastCommand !== 'NULL' || nowMs - connectedMs > GREETING_MS),
  );
}

export function clientsReply({ server }: UsesServer<'clients' | 'scheduler' | 'subscriptions'>): Reply {
  const all = applicationClients(server);
  const rank = (client: Client): number =>
    client.blocked === null ? Number(server.subscriptions.has(client)) : 2;
  const listed = all.toSorted((one, other) => rank(other) - rank(one)).slice(0, CLIENTS_MAX);
  return writeFields(CLIENTS_FIELDS, { count: all.length, clients: listed.map(reportOf) });
}

function reportOf(client: Client): ClientReport {
  const { address, awaited, blocked, database, id, lastCommand, name, server } = client;
  const nowMs = server.scheduler.nowMs();
  const channels = server.subscriptions.namesOf(client, 'channel');
  const sharded = server.subscriptions.namesOf(client, 'sharded');
  const patterns = server.subscriptions.namesOf(client, 'pattern');
  return {
    id,
    address,
    name,
    library: client.libraryName === '' ? null : `${client.libraryName} ${client.libraryVersion}`.trimEnd(),
    database,
    command: awaited?.command ?? (lastCommand === 'NULL' ? '' : lastCommand.toUpperCase().replace('|', ' ')),
    idleMs: Math.floor(nowMs - client.input.receivedMs),
    blockedMs: blocked === null ? -1 : Math.floor(nowMs - client.blockedAtMs),
    keys: firstOf(awaited?.keys ?? []),
    keyCount: awaited?.keys.length ?? 0,
    channels: firstOf([...firstOf(channels), ...firstOf(sharded)]),
    patterns: firstOf(patterns),
    subscriptionCount: channels.size + sharded.size + patterns.size,
  };
}

function firstOf(names: Iterable<BinaryString>): readonly BinaryString[] {
  const first: BinaryString[] = [];
  for (const name of names) if (first.push(name.slice(0, NAME_BYTES_MAX)) === NAMES_MAX) break;
  return first;
}
