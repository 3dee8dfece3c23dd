/**
 * What StackExchange.Redis (.NET) and rueidis (Go) send when they connect with their default options, and what they conclude. It
 * follows `ServerEndPoint.HandshakeAsync`, `AutoConfigureAsync` and `ResultProcessor.AutoConfigureProcessor` of the first, and
 * `_newPipe`, `getClusterSlots` and `NewClient` of the second. Both send their handshake as one pipeline.
 */
import { TestClient } from '../../server/redis/harness.js';

type Facts = Readonly<Record<string, unknown>>;

const isError = (reply: unknown): reply is string => typeof reply === 'string' && reply.startsWith('-');

/** A map of RESP3, or its flat list in RESP2. */
function fieldsOf(reply: unknown): Facts {
  if (!Array.isArray(reply)) return isError(reply) ? {} : (reply as Facts);
  return Object.fromEntries(reply.flatMap((name, at) => (at % 2 === 0 ? [[name, reply[at + 1]]] : [])));
}

async function converse(port: number, requests: readonly string[]): Promise<(request: string) => unknown> {
  const client = await TestClient.open(port);
  const replies = await client.ask(...requests).finally(() => client.destroy());
  return (request) => replies[requests.indexOf(request)];
}

/** Patch releases do not change what a client uses. */
const featureVersion = (version: unknown): string => String(version).split('.', 2).join('.');

export async function stackExchangeFacts(port: number, protocol: 2 | 3): Promise<Facts> {
  const hello = 'HELLO 3 SETNAME machine(SE.Redis)';
  const settings = ['timeout', 'replica-read-only', 'slave-read-only', 'databases'];
  const greeting = [
    ...(protocol === 3 ? [hello] : []),
    'CLIENT SETNAME machine(SE.Redis)',
    'CLIENT SETINFO lib-name SE.Redis',
    'CLIENT SETINFO lib-ver 2.8.0',
    'CLIENT ID',
  ];
  const subscribe = 'SUBSCRIBE __Booksleeve_MasterChanged';
  const replyTo = await converse(port, [
    ...greeting,
    ...settings.map((name) => `CONFIG GET ${name}`),
    'SENTINEL MASTERS',
    'INFO replication',
    'INFO server',
    'CLUSTER SLOTS',
    'CLUSTER NODES',
    'GET __Booksleeve_TieBreak',
    'ECHO tracer',
  ]);
  const subscriber = protocol === 2 ? await converse(port, [...greeting, 'ECHO tracer', subscribe]) : null;
  const information = `${replyTo('INFO replication')}\r\n${replyTo('INFO server')}`;
  const field = (name: string): string | undefined =>
    new RegExp(`^${name}:(.*)$`, 'm').exec(information)?.[1];
  const { mode, proto, role } = protocol === 3 ? fieldsOf(replyTo(hello)) : ({} as Facts);
  const nodes = replyTo('CLUSTER NODES');
  return {
    hello: { mode, proto, role },
    serverType: isError(nodes) ? field('redis_mode') : 'cluster',
    isSentinel: !isError(replyTo('SENTINEL MASTERS')),
    role: field('role'),
    version: featureVersion(field('redis_version')),
    hasRunId: /^[0-9a-f]{40}$/.test(field('run_id') ?? ''),
    hasConnectionId: typeof replyTo('CLIENT ID') === 'number',
    settings: settings.map((name) => fieldsOf(replyTo(`CONFIG GET ${name}`))),
    otherServers: [field('master_port'), nodes, replyTo('CLUSTER SLOTS')].filter(
      (one) => one && !isError(one),
    ),
    tieBreaker: replyTo('GET __Booksleeve_TieBreak'),
    tracer: replyTo('ECHO tracer'),
    subscription: subscriber?.(subscribe),
  };
}

export async function rueidisFacts(port: number): Promise<Facts> {
  const required = ['HELLO 3', 'CLIENT TRACKING ON OPTIN', 'SELECT 1'];
  const replyTo = await converse(port, [
    ...required,
    'CLIENT SETINFO LIB-NAME rueidis',
    'CLIENT SETINFO LIB-VER 1.0.47',
    'CLUSTER SLOTS',
  ]);
  const { proto, version } = fieldsOf(replyTo('HELLO 3'));
  const slots = replyTo('CLUSTER SLOTS');
  return {
    failures: required.map(replyTo).filter(isError),
    proto,
    // From version 8 on, it would send CLUSTER SHARDS instead.
    majorVersion: Number.parseInt(String(version), 10),
    isSingleServer: isError(slots) && slots.toUpperCase().includes('CLUSTER'),
  };
}
