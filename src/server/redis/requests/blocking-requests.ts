/** The blocking commands of one connection, and its reads that follow a push to which other clients have a claim. */
import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import type { CommandSpecification } from '../../../base/resp/catalog/specification.js';
import type { BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import type { Answer } from '../../replica/contract/engine.js';
import { WITHDRAWN } from '../../replica/contract/error-replies.js';
import { isNothing, type Wait } from '../../replica/services/blocking/wait.js';
import type { EndWait } from '../../replica/services/blocking/waiting-room.js';
import type { ReadRequest } from '../../replica/services/dispatch.js';
import type { ConsumerRequests } from '../consumers/consumer-requests.js';
import { NO_REPLY, type Request } from '../context/request.js';
import type { Client } from '../context/server-context.js';

const PUSHED_KEYS_MAX = 16;

export class BlockingRequests {
  /** Null unless a blocking command is running. */
  private end: EndWait | null = null;
  private hasLeft = false;
  /** Keys with blocked clients that the connection has written since its last read. */
  private pushed: (readonly [database: number, key: BinaryString])[] = [];

  constructor(
    private readonly client: Client,
    private readonly consumers: ConsumerRequests,
  ) {}

  get isRunning(): boolean {
    return this.end !== null;
  }

  /** Whether a blocking command has found nothing and waits. */
  get isWaiting(): boolean {
    return this.end !== null && this.client.blocked !== null;
  }

  request(wait: Wait): Request {
    return {
      type: 'alone',
      subject: wait.command,
      isBlocking: true,
      run: (answer) => this.run(wait, answer),
    };
  }

  /** The client sends nothing more, and may be gone. As in Redis, a blocking command then ends the connection without a reply. */
  leave(): void {
    if (this.hasLeft) return;
    this.hasLeft = true;
    if (this.end === null) return;
    this.client.closeWhenAnswered();
    this.end('LEFT');
  }

  /** Ends the blocking command, if there is one, with the error. */
  fail(error: ErrorReply): void {
    this.end?.(error);
  }

  /** Call it for each command of the machine, also for one that MULTI queues. */
  note({ description }: CommandSpecification, commandArguments: readonly BinaryString[]): void {
    const { database, server } = this.client;
    if (server.blockedClients.isEmpty) return;
    if (description.kind !== 'write' || description.group === 'string') return;
    for (const key of keysOf(description, commandArguments)) {
      if (this.pushed.length === PUSHED_KEYS_MAX) return;
      if (server.blockedClients.isAwaited(database, key)) this.pushed.push([database, key]);
    }
  }

  /** In Redis, whoever pushes finds the element taken by a blocked client. So such a read lets those of this node go first. */
  afterWaiters(read: ReadRequest): Request {
    return this.pushed.length === 0 || read.consistency === 'stale' ? read : this.afterServing(read);
  }

  private afterServing(read: ReadRequest): Request {
    const { pushed } = this;
    this.pushed = [];
    const { blockedClients, engine } = this.client.server;
    const run = (answer: Answer): void =>
      blockedClients.afterServing(pushed, (error) => {
        if (error !== null) answer(error);
        else engine.read(read.command, read.consistency, answer);
      });
    return { type: 'alone', subject: read.command, run };
  }

  private run(wait: Wait, answer: Answer): void {
    const { client } = this;
    if (this.hasLeft) {
      client.closeWhenAnswered();
      answer(NO_REPLY);
      return;
    }
    let isAnswered = false;
    let endSighting: (() => void) | null = null;
    const end = client.server.blockedClients.add(wait, {
      blocked: () => {
        endSighting = this.consumers.blocked(wait.command);
        client.blocked = end;
        client.awaited = {
          command: wait.command.arguments[0] ?? '',
          keys: wait.keys,
        };
        client.interceptor?.failures.blocked();
        client.resume();
      },
      answer: (reply) => {
        isAnswered = true;
        this.end = null;
        client.blocked = null;
        client.awaited = null;
        endSighting?.();
        if (reply === WITHDRAWN || (this.hasLeft && isNothing(reply))) answer(NO_REPLY);
        // As in Redis, a consumer is seen when it asks, and not when its time is up.
        else if (endSighting === null && wait.command.isQuiet)
          this.consumers.follow(wait.command, answer)(reply);
        else answer(reply);
      },
    });
    if (!isAnswered) this.end = end;
  }
}
