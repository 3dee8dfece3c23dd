/** A client server on a free port with a local engine, and raw sockets to connect to it. */

import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import pino from 'pino';
import { onTestFinished, vi } from 'vitest';
import { EventLoop } from '../../../src/base/host/event-loop.js';
import { encodeRequest } from '../../../src/base/resp/encode-request.js';
import {
  ErrorReply,
  MapReply,
  PushReply,
  type Reply,
  SimpleString,
  VerbatimReply,
} from '../../../src/base/resp/reply.js';
import { ReplyDecoder } from '../../../src/base/resp/reply-decoder.js';
import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import {
  FAULTS_FOLDER,
  type MemberAddress,
  type NodeConfiguration,
  type NodeLimits,
} from '../../../src/contracts/configuration/configuration.js';
import type { DrainTimes } from '../../../src/contracts/draining/draining.js';
import { FORMATS } from '../../../src/contracts/versions/formats.js';
import { ClientPort } from '../../../src/server/node/client-port.js';
import { NodeFaults } from '../../../src/server/node/faults/node-faults.js';
import { frontEndHost, unsupportedIn } from '../../../src/server/node/front-end-host.js';
import { ClientServer } from '../../../src/server/redis/connections/client-server.js';
import type { DrainClock } from '../../../src/server/redis/connections/connection-drain.js';
import type { NodeInformation } from '../../../src/server/redis/context/server-context.js';
import type { Engine } from '../../../src/server/replica/contract/engine.js';
import { Sightings } from '../../../src/server/replica/contract/sightings.js';
import { StepFeed } from '../../../src/server/replica/contract/step-feed.js';
import { SubscriberCounts } from '../../../src/server/replica/contract/subscriber-counts.js';
import { EventFeed } from '../../../src/server/replica/services/feeds/event-feed.js';
import { MessageFeed } from '../../../src/server/replica/services/feeds/message-feed.js';
import { createInterpreter } from '../../../src/server/scripting/interpreter.js';
import { freePort } from '../../cluster/local/free-ports.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { LocalEngine } from './local-engine.js';

const LIMITS: NodeLimits = {
  connectionsMax: 100,
  requestBytesMax: 8 * 1024 * 1024,
  pipelineDepthMax: 1000,
  outputBytesMax: 32 * 1024 * 1024,
  inputBytesTotalMax: 64 * 1024 * 1024,
  outputBytesTotalMax: 64 * 1024 * 1024,
  halfRequestMs: 5000,
  requestTimeoutMs: 3000,
  snapshotLogBytes: 1 << 30,
};

export interface HostOptions {
  /** n1 by default. */
  readonly id?: string;
  readonly expectLongWork?: () => void;
  readonly isFenced?: (generation: number) => boolean;
  readonly limits?: Partial<NodeLimits>;
  readonly configuration?: Partial<NodeConfiguration>;
  readonly password?: string;
  readonly engine?: LocalEngine;
  /** Serves the clients instead of `engine`. */
  readonly realEngine?: Engine;
  readonly sightings?: Sightings;
  readonly information?: Partial<NodeInformation>;
  /** A free port by default. */
  readonly port?: number;
  readonly faultsFolder?: string;
  readonly clusterFolder?: string;
  readonly unsupportedFile?: string;
  readonly drainTimes?: DrainTimes;
  readonly drainClock?: DrainClock;
}

export class Host {
  constructor(
    readonly server: ClientServer,
    readonly engine: LocalEngine,
    readonly events: EventFeed,
    readonly steps: StepFeed,
    readonly messages: MessageFeed,
    readonly faults: NodeFaults,
    readonly port: number,
    /** Log lines of level `warn` and above. */
    readonly warnings: readonly string[],
    readonly clusterFolder: string,
  ) {}

  /** A connection that is closed when the test ends. */
  async connect(): Promise<TestClient> {
    const client = await TestClient.open(this.port);
    onTestFinished(() => client.destroy());
    return client;
  }
}

/** The address of node `n1`, `n2` and so on, if n1 listens at `port`. */
export function memberOf(number: number, port: number): MemberAddress {
  const clientPort = number === 1 ? port : 7400 + number;
  return { id: `n${number}`, host: '127.0.0.1', clientPort, peerPort: 7500 + number };
}

function configuration(port: number, options: HostOptions): NodeConfiguration {
  return {
    version: 1,
    clusterName: 'test',
    clusterId: 'cluster-1',
    clusterSecret: '0'.repeat(64),
    nodeId: options.id ?? 'n1',
    engine: 'raft',
    members: [1, 2, 3].map((number) => memberOf(number, port)),
    founders: ['n1', 'n2', 'n3'],
    dataFolder: '/nowhere',
    heartbeatMs: 50,
    messageDelayMs: 0,
    electionTimeoutMs: 150,
    password: options.password ?? null,
    limits: { ...LIMITS, ...options.limits },
    ...options.configuration,
  };
}

export async function startHost(options: HostOptions = {}): Promise<Host> {
  const port = options.port ?? (await freePort());
  const engine = options.engine ?? new LocalEngine();
  const events = new EventFeed(options.id ?? 'n1', processScheduler);
  const steps = new StepFeed('n1', () => performance.now());
  const messages = new MessageFeed(options.id ?? 'n1', Date.now);
  const lines: string[] = [];
  const log = pino({ level: 'warn' }, { write: (line: string) => void lines.push(line) });
  const clusterFolder = options.clusterFolder ?? temporaryFolder();
  const faultsFolder = options.faultsFolder ?? join(clusterFolder, FAULTS_FOLDER);
  const faults = new NodeFaults({
    node: options.id ?? 'n1',
    folder: faultsFolder,
    log,
    changed: (names) => events.record({ type: 'faultsChanged', term: null, faults: names }),
  });
  const subscribers = new SubscriberCounts();
  const server = new ClientServer(
    {
      configuration: configuration(port, options),
      engine: options.realEngine ?? engine,
      interpreter: createInterpreter(),
      loop: new EventLoop(setImmediate, processScheduler.nowMs),
      events,
      messages,
      steps,
      ...frontEndHost(clusterFolder, '/nowhere', log),
      openJournal: frontEndHost(join(faultsFolder, '..'), '/nowhere', log).openJournal,
      isFenced: options.isFenced ?? (() => false),
      expectLongWork: options.expectLongWork ?? (() => {}),
      faults,
      unsupported: unsupportedIn(options.unsupportedFile ?? '/nowhere'),
      sightings: options.sightings ?? new Sightings(Date.now, () => undefined),
      information: {
        runId: 'a'.repeat(40),
        startedMs: performance.now(),
        version: '1.2.3',
        address: memberOf(1, port),
        members: () => [1, 2, 3].map((number) => memberOf(number, port)),
        peers: () => [
          { id: 'n2', connected: true, sending: 'ok', receiving: 'ok' },
          { id: 'n3', connected: false, sending: 'ok', receiving: 'ok' },
        ],
        links: () => [],
        subscribersOf: () => subscribers,
        traffic: { messagesSent: 3, messagesReceived: 2, bytesSent: 30, bytesReceived: 20, writes: 4 },
        disk: { syncs: 7 },
        clockAheadMs: () => 0,
        clusterVersion: () => FORMATS.clusterVersion.version,
        longestPauseMs: () => 120,
        ...options.information,
      },
    },
    options.drainTimes,
    options.drainClock,
  );
  faults.subscribe((inForce) => server.setFaults(inForce));
  server.setFaults([]);
  await server.listen(new ClientPort({ host: '127.0.0.1', port }, (link) => server.accept(link), log));
  const host = new Host(server, engine, events, steps, messages, faults, port, lines, clusterFolder);
  onTestFinished(async () => {
    engine.answers = 'at once';
    engine.release();
    await server.close();
    faults.close();
    server.setFaults([]);
  });
  return host;
}

export class TestClient {
  /** All replies so far, without pushes. */
  readonly replies: Reply[] = [];
  readonly pushes: (readonly Reply[])[] = [];
  /** The bytes as received. */
  received = '';
  ended = false;
  closed = false;
  private readonly decoder = new ReplyDecoder({ replyBytesMax: 1 << 30, depthMax: 32 });
  private taken = 0;

  private constructor(readonly socket: Socket) {
    socket.on('data', (chunk: Buffer) => {
      if (this.received.length < 1 << 20) this.received += chunk.toString('latin1');
      this.decoder.push(chunk);
      for (let reply = this.decoder.next(); reply !== undefined; reply = this.decoder.next()) {
        if (reply instanceof PushReply) this.pushes.push(reply.items);
        else this.replies.push(reply);
      }
    });
    socket.on('end', () => {
      this.ended = true;
    });
    socket.on('close', () => {
      this.closed = true;
    });
    socket.on('error', () => {});
  }

  static async open(port: number): Promise<TestClient> {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true, allowHalfOpen: true });
    const client = new TestClient(socket);
    await new Promise<void>((resolve, reject) => {
      socket.once('connect', resolve);
      socket.once('error', reject);
    });
    return client;
  }

  destroy(): void {
    this.socket.destroy();
  }

  raw(bytes: string): void {
    this.socket.write(bytes, 'latin1');
  }

  /** Sends requests in one write, each split at spaces, without waiting for replies. */
  send(...requests: readonly (string | readonly string[])[]): void {
    this.socket.write(Buffer.concat(requests.map((request) => encodeRequest(words(request)))));
  }

  /** Sends requests in one write and returns their replies; errors are texts with a leading minus. */
  async ask(...requests: readonly (string | readonly string[])[]): Promise<unknown[]> {
    this.send(...requests);
    return this.next(requests.length);
  }

  async call(request: string | readonly string[]): Promise<unknown> {
    return (await this.ask(request))[0];
  }

  /** The next `count` replies that were not returned yet. */
  async next(count: number): Promise<unknown[]> {
    await until(() => this.replies.length >= this.taken + count || this.ended || this.closed);
    const replies = this.replies.slice(this.taken, this.taken + count);
    this.taken += replies.length;
    return replies.map(plain);
  }
}

function words(request: string | readonly string[]): readonly string[] {
  return typeof request === 'string' ? request.split(' ') : request;
}

/** Converts errors and simple strings to text, also inside other replies. */
function plain(reply: Reply): unknown {
  if (reply instanceof ErrorReply) return `-${reply.message}`;
  if (Array.isArray(reply)) return reply.map(plain);
  if (reply instanceof SimpleString || reply instanceof VerbatimReply) return reply.text;
  if (reply instanceof MapReply) {
    return Object.fromEntries(reply.entries.map(([key, value]) => [String(plain(key)), plain(value)]));
  }
  return reply;
}

export async function until(condition: () => boolean, timeoutMs = 30_000): Promise<void> {
  await vi.waitFor(
    () => {
      if (!condition()) throw new Error('the condition did not become true in time');
    },
    { timeout: timeoutMs, interval: 2 },
  );
}

/** Waits some turns of the event loop, enough for everything that happens without delay. */
export async function turns(count = 20): Promise<void> {
  for (let turn = 0; turn < count; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}
