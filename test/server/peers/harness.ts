/** Real transports on the medium of the test, and raw connections that tests drive byte by byte. */

import { onTestFinished } from 'vitest';
import { EventLoop } from '../../../src/base/host/event-loop.js';
import type { Link } from '../../../src/base/host/link.js';
import type { MemberAddress } from '../../../src/contracts/configuration/configuration.js';
import type { NodeId } from '../../../src/protocols/consensus/types.js';
import {
  decodeChallenge,
  handshakeMessage,
  proof,
  takeHandshakeMessage,
} from '../../../src/server/peers/handshake/handshake.js';
import { encodeHello } from '../../../src/server/peers/handshake/hello.js';
import { FLOOR_OFFER, nonceWith, type Offer, OWN_OFFER } from '../../../src/server/peers/handshake/offer.js';
import { LinkFaults } from '../../../src/server/peers/link-faults.js';
import { PeerTransport } from '../../../src/server/peers/peer-transport.js';
import {
  DEFAULT_TRANSPORT_LIMITS,
  type TransportHandlers,
  type TransportLimits,
  type TransportOptions,
} from '../../../src/server/peers/transport-options.js';
import type { GroupRole } from '../../../src/server/replica/contract/node-replica.js';
import type { ReplicaMessage } from '../../../src/server/replica/contract/replica-message.js';
import { medium, nowMs, sleep } from './medium.js';

export const SECRET = 'ab'.repeat(32);
export const CLUSTER_ID = 'cluster-a';

export function freshNonce(offer = FLOOR_OFFER): Buffer {
  return nonceWith(offer, medium.host.randomBytes);
}

export async function members<Ids extends readonly NodeId[]>(
  ...ids: Ids
): Promise<{ [Position in keyof Ids]: MemberAddress }> {
  const list = ids.map(async (id) => ({
    id,
    host: '127.0.0.1',
    clientPort: 1,
    peerPort: await medium.freePort(),
  }));
  return (await Promise.all(list)) as { [Position in keyof Ids]: MemberAddress };
}

export interface TestTransport {
  readonly transport: PeerTransport;
  readonly address: MemberAddress;
  readonly frames: { from: NodeId; frame: ReplicaMessage }[];
  /** The sender of each incomplete frame, once for each chunk that left it incomplete. */
  readonly partialFrames: NodeId[];
  /** The roles in all signs of life. */
  readonly roles: GroupRole[];
  /** `up n2`, `down n2`, and `removed by n2` if n2 reports that this node was removed. */
  readonly changes: string[];
  /** The peers whose connection to this node has ended. */
  readonly disconnected: NodeId[];
  /** The terms whose leaders are proven to have ended. */
  readonly endedTerms: number[];
  /** Each log entry: message and fields. */
  readonly log: string[];
  /** Whether a log entry matches. */
  hasLogged(pattern: RegExp): boolean;
  listen(): Promise<void>;
}

export interface TestTransportOptions {
  readonly clusterId?: string;
  readonly faults?: LinkFaults;
  readonly offer?: Offer;
  readonly clusterVersion?: TransportOptions['clusterVersion'];
  readonly leaderDeaths?: TransportOptions['leaderDeaths'];
  readonly secret?: string;
  readonly messageDelayMs?: number;
  readonly limits?: Partial<TransportLimits>;
  readonly frame?: (from: NodeId, frame: ReplicaMessage) => void;
}

/** A transport that does not listen yet. It is closed when the test ends. */
export function transportOf(
  id: NodeId,
  all: readonly MemberAddress[],
  options: TestTransportOptions = {},
): TestTransport {
  const address = all.find((member) => member.id === id);
  if (address === undefined) throw new Error(`no member ${id}`);
  const frames: TestTransport['frames'] = [];
  const partialFrames: NodeId[] = [];
  const roles: GroupRole[] = [];
  const changes: string[] = [];
  const disconnected: NodeId[] = [];
  const endedTerms: number[] = [];
  const log: string[] = [];
  const note = (fields: unknown, message?: string): void => {
    log.push(`${message} ${JSON.stringify(fields)}`);
  };
  const transport = new PeerTransport({
    host: medium.host,
    port: medium.portAt(address),
    self: address,
    clusterId: options.clusterId ?? CLUSTER_ID,
    secret: options.secret ?? SECRET,
    faults: options.faults ?? new LinkFaults(medium.host.random, options.messageDelayMs),
    offer: options.offer ?? OWN_OFFER,
    // Raw connections offer only the floor, so the version stays there.
    clusterVersion: options.clusterVersion ?? { inForce: FLOOR_OFFER.clusterVersion, raise: () => undefined },
    log: { error: note, warn: note },
    loop: new EventLoop(medium.host.scheduler.defer, nowMs),
    leaderDeaths: options.leaderDeaths,
    limits: { ...DEFAULT_TRANSPORT_LIMITS, ...options.limits },
  });
  const handlers: TransportHandlers = {
    frame: options.frame ?? ((from, frame) => frames.push({ from, frame })),
    partialFrame: (from) => partialFrames.push(from),
    lifeSign: (_, received) => roles.push(...received),
    peerUp: (peer) => changes.push(`up ${peer}`),
    peerConnected: () => undefined,
    peerDisconnected: (peer) => disconnected.push(peer),
    peerDown: (peer) => changes.push(`down ${peer}`),
    removed: (peer) => changes.push(`removed by ${peer}`),
    leaderEnded: (term) => endedTerms.push(term),
  };
  transport.setMembers(all, []);
  onTestFinished(() => transport.close());
  const hasLogged = (pattern: RegExp): boolean => log.some((line) => pattern.test(line));
  const listen = (): Promise<void> => transport.listen(handlers);
  return {
    transport,
    address,
    frames,
    partialFrames,
    roles,
    changes,
    disconnected,
    endedTerms,
    log,
    hasLogged,
    listen,
  };
}

export async function start(
  id: NodeId,
  all: readonly MemberAddress[],
  options: TestTransportOptions = {},
): Promise<TestTransport> {
  const created = transportOf(id, all, options);
  await created.listen();
  return created;
}

/** Waits for `condition`. After 30 seconds, fails with an error that names `what`. */
export async function until(what: string, condition: () => boolean): Promise<void> {
  const deadline = nowMs() + 30_000;
  while (!condition()) {
    if (nowMs() > deadline) throw new Error(`timed out waiting for ${what}`);
    await sleep(2);
  }
}

export function forward(requestId: number, bytes = 1): ReplicaMessage {
  return {
    type: 'forward',
    requestId,
    term: 1,
    order: { incarnation: 0, firstOpen: 1 },
    payload: Buffer.alloc(bytes, requestId),
  };
}

/** A connection to a peer port that sends only what the test sends. */
export interface RawConnection {
  readonly socket: Link;
  received(): Buffer;
  closed(): boolean;
  /** Takes and returns the next handshake message. */
  message(): Promise<Buffer>;
}

export async function connectTo(target: MemberAddress): Promise<RawConnection> {
  const socket = medium.host.connect({ host: target.host, port: target.peerPort });
  onTestFinished(() => {
    socket.destroy();
  });
  let received: Buffer = Buffer.alloc(0);
  let closed = false;
  let isOpen = false;
  socket.on('connect', () => {
    isOpen = true;
  });
  socket.on('data', (chunk) => {
    received = Buffer.concat([received, chunk]);
  });
  socket.on('error', () => {});
  socket.on('close', () => {
    closed = true;
  });
  await until('a connection', () => closed || isOpen);
  const message = async (): Promise<Buffer> => {
    await until('a message of the handshake', () => closed || takeHandshakeMessage(received) !== null);
    const taken = takeHandshakeMessage(received);
    if (taken === null) throw new Error('the connection was closed');
    received = taken.rest;
    return taken.message;
  };
  return { socket, received: () => received, closed: () => closed, message };
}

/** A first message from a node that no one can dial back, unless `from` is its address. */
export function helloOf(from: NodeId | MemberAddress, to: NodeId, offer?: Offer): Buffer {
  const nowhere = { host: '127.0.0.1', clientPort: 1, peerPort: 1 };
  const address = typeof from === 'string' ? { id: from, ...nowhere } : from;
  return encodeHello({ clusterId: CLUSTER_ID, from: address, to, nonce: freshNonce(offer) });
}

export interface ProvenConnection extends RawConnection {
  /** The acceptor's last answer: 0 is the welcome. */
  readonly verdict: number | undefined;
  /** The messages sent in the handshake, for replays. */
  readonly sent: { readonly hello: Buffer; readonly proof: Buffer };
}

/** Performs the dialer's half of the handshake as `from`, which may then be refused. */
export async function knockAs(
  from: NodeId | MemberAddress,
  target: MemberAddress,
  offer?: Offer,
): Promise<ProvenConnection> {
  const connection = await connectTo(target);
  const hello = helloOf(from, target.id, offer);
  connection.socket.write(handshakeMessage(hello));
  const challenge = decodeChallenge(await connection.message());
  const answer = handshakeMessage(proof(SECRET, 'dialer', { hello, acceptorNonce: challenge.nonce }));
  connection.socket.write(answer);
  const [verdict] = await connection.message();
  return { ...connection, verdict, sent: { hello: handshakeMessage(hello), proof: answer } };
}

/** Like `knockAs`, and expects to be welcome. */
export async function proveAs(
  from: NodeId | MemberAddress,
  target: MemberAddress,
): Promise<ProvenConnection> {
  const connection = await knockAs(from, target);
  if (connection.verdict !== 0) throw new Error(`refused with code ${connection.verdict}`);
  return connection;
}

/** Listens at a member's peer port, and passes each connection to the test. */
export async function listenAs(self: MemberAddress, accept: (socket: Link) => void): Promise<void> {
  const sockets = new Set<Link>();
  const port = medium.portAt(self);
  const take = (socket: Link): void => {
    sockets.add(socket);
    accept(socket.on('error', () => {}));
  };
  await port.open(take, () => {});
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    return port.close();
  });
}

/** Performs the acceptor's half of the handshake. `done` is called after the verdict was sent: 0 is the welcome. */
export function welcome(socket: Link, done: () => void, verdict = 0, offer?: Offer): void {
  let received: Buffer = Buffer.alloc(0);
  let messages = 0;
  const listen = (chunk: Buffer): void => {
    received = Buffer.concat([received, chunk]);
    const taken = takeHandshakeMessage(received);
    if (taken === null) return;
    received = taken.rest;
    messages += 1;
    if (messages === 1) {
      const acceptorNonce = freshNonce(offer);
      const transcript = { hello: taken.message, acceptorNonce };
      socket.write(handshakeMessage(acceptorNonce, proof(SECRET, 'acceptor', transcript)));
      return;
    }
    socket.removeAllListeners('data');
    socket.write(handshakeMessage(Uint8Array.of(verdict)));
    done();
  };
  socket.on('data', listen);
}
