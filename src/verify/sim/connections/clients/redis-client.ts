/** An application's client of Redis. Like ioredis, it connects again when its connection ends, and sends the unanswered requests again. */

import type { Link } from '../../../../base/host/link.js';
import type { Random } from '../../../../base/random/random.js';
import { encodeRequest } from '../../../../base/resp/encode-request.js';
import { ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { ReplyDecoder } from '../../../../base/resp/reply-decoder.js';
import { REPLY_LIMITS } from '../../../../cluster/client/node-connection.js';
import { slowdownOf } from '../../plan.js';
import { ViolationError } from '../../violation.js';
import type { Way } from '../ledger.js';
import { deployedAddressesOf, ENDPOINT_PORT, Program } from '../machine.js';
import { FEW_DEAF_CLIENTS } from '../promises.js';
import { type Client, type ClientWorld, noteSent, takeReply } from './client.js';
import type { Command, Request } from './requests.js';

const RECONNECT_MS = 50;
/** Links may stall, and a starved node is slow. */
const REPLY_MS_MAX = 2000;
/** A drain may keep a client waiting for this long, and so may clients that read nothing once they have used up a node's reserve. */
const DELAY_MS_MAX = 3000;
const LOOK_MS = 500;
/** The program `pauses` holds the clients of a node for up to this long, which is longer than the endpoint waits for one that fails. */
export const LONG_PAUSE_MS = 2500;

interface Pending {
  readonly request: Request;
  readonly done: () => void;
  /** Those of its present sending that have no reply yet. */
  commands: Command[];
}

interface Connection {
  readonly link: Link;
  readonly way: Way;
  /** The node or the endpoint. */
  readonly place: string;
  readonly openedMs: number;
  isOpen: boolean;
}

export class RedisClient implements Client {
  readonly program: Program;
  readonly random: Random;
  /** It runs once a connection has sent what was pending. */
  afterSending = (_link: Link): void => {};
  private pending: Pending[] = [];
  private connection: Connection | null = null;
  private connections = 0;
  /** Since when it has waited without a reply or the end of its connection. */
  private waitingSinceMs = 0;

  constructor(
    private readonly world: ClientWorld,
    readonly name: string,
    /** `any node`: it draws one for each connection. */
    private readonly target: 'endpoint' | 'any node' | 'first node',
  ) {
    this.program = new Program(world, name);
    this.random = world.random.of(name);
    // On a starved machine, a client that reads nothing may only be starved too, so it keeps a node's reserve for up to two minutes.
    const isStarved = world.plan.faults.some(({ name }) => name === 'slow-node');
    const mayLackReserve = isStarved && world.connections.deafClients > FEW_DEAF_CLIENTS;
    if (world.failsNoRequest && !mayLackReserve) this.watchReplies();
  }

  get isIdle(): boolean {
    return this.pending.length === 0;
  }

  get pendingCount(): number {
    return this.pending.length;
  }

  /** Sends the requests in one write. `done` is called once all are answered. */
  send(requests: readonly Request[], done: () => void = () => {}): void {
    const added = requests.map((request, at) => ({
      request,
      done: at === requests.length - 1 ? done : () => {},
      commands: [],
    }));
    if (this.isIdle) this.waitingSinceMs = this.world.queue.nowMs;
    this.pending.push(...added);
    if (this.connection === null) this.connect();
    else if (this.connection.isOpen) this.write(this.connection, added);
  }

  /** Gives up its requests and closes its connection, with a reset if asked to. */
  leave(resets = false): void {
    const { connection } = this;
    this.pending = [];
    this.connection = null;
    if (connection === null) return;
    connection.way.end = 'left';
    if (resets) connection.link.resetAndDestroy();
    else connection.link.destroy();
  }

  end(): void {
    this.leave();
    this.program.end();
  }

  private connect(): void {
    const { queue } = this.world;
    const nodes = deployedAddressesOf(this.world).slice(0, this.target === 'first node' ? 1 : undefined);
    const node = this.target === 'endpoint' ? null : this.random.pick(nodes);
    const link = this.program.host.connect({ host: '127.0.0.1', port: node?.clientPort ?? ENDPOINT_PORT });
    this.connections += 1;
    const way: Way = {
      name: `${this.name}.${this.connections}`,
      kind: node ? 'direct' : 'endpoint',
      end: null,
    };
    const connection = { link, way, place: node?.id ?? 'endpoint', openedMs: queue.nowMs, isOpen: false };
    const decoder = new ReplyDecoder(REPLY_LIMITS);
    this.connection = connection;
    link.on('connect', () => {
      connection.isOpen = true;
      this.write(connection, this.pending);
    });
    link.on('data', (chunk) => {
      decoder.push(chunk);
      for (let reply = decoder.next(); reply !== undefined && !link.destroyed; reply = decoder.next())
        this.receive(way, reply);
    });
    link.on('error', () => {}).on('close', () => this.closed(connection));
  }

  private write({ link, place, way }: Connection, added: readonly Pending[]): void {
    // What is not written stays pending, and goes out on the next connection.
    if (link.writableEnded || link.destroyed || added.length === 0) return;
    for (const each of added) each.commands = [...each.request(way)];
    const commands = added.flatMap((each) => each.commands);
    for (const command of commands) noteSent(this.world, way.name, place, command);
    link.write(Buffer.concat(commands.map(({ words }) => encodeRequest(words))));
    this.afterSending(link);
    if (link.writableEnded) way.end = 'left';
  }

  private receive(way: Way, reply: Reply): void {
    const [first] = this.pending;
    const command = first?.commands.shift();
    this.waitingSinceMs = this.world.queue.nowMs;
    if (first === undefined || command === undefined) {
      // The endpoint refuses a connection with an error.
      if (reply instanceof ErrorReply) return;
      throw new ViolationError('replies are true', `${way.name} got a reply without a request`);
    }
    takeReply(this.world, way.name, command, reply);
    if (first.commands.length === 0) this.pending.shift()?.done();
  }

  private closed(connection: Connection): void {
    if (connection !== this.connection) return;
    const { openedMs, way } = connection;
    const { hasStoppedSince, losesNoReply, queue } = this.world;
    const isUnanswered = this.pending.some(({ commands }) => commands.length > 0);
    if (losesNoReply && (isUnanswered || way.end === null) && connection.isOpen && !hasStoppedSince(openedMs))
      throw new ViolationError(
        'connections stay open',
        `${way.name} was closed, although nothing had stopped`,
      );
    if (losesNoReply) way.end = 'drained';
    else way.end ??= 'dropped';
    for (const each of this.pending) each.commands = [];
    this.connection = null;
    this.waitingSinceMs = queue.nowMs;
    this.program.host.after(RECONNECT_MS, () => {
      if (this.connection === null && !this.isIdle) this.connect();
    });
  }

  private watchReplies(): void {
    this.program.host.after(LOOK_MS, () => {
      const { connection, pending, world } = this;
      if (!world.failsNoRequest) return;
      const mayWait =
        world.hasStoppedSince(this.waitingSinceMs) || world.connections.deafClients > FEW_DEAF_CLIENTS;
      const pauseMs = world.connections.programs?.includes('pauses') ? LONG_PAUSE_MS : 0;
      const waitMs = pending[0]?.commands[0]?.waitMs ?? 0;
      const allowedMs =
        Math.round((REPLY_MS_MAX + (mayWait ? DELAY_MS_MAX : 0)) * slowdownOf(world.plan)) + pauseMs + waitMs;
      if (
        connection !== null &&
        !this.isIdle &&
        world.queue.nowMs - Math.max(this.waitingSinceMs, this.program.computedMs) > allowedMs
      ) {
        const message = `${connection.way.name} got neither a reply nor the end of its connection for ${allowedMs} ms`;
        throw new ViolationError('replies leave soon', message);
      }
      this.watchReplies();
    });
  }
}
