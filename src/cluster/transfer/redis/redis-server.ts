/**
 * A connection to one server of Redis, through ioredis. It never reconnects or sends a command twice: a second RPUSH would change
 * a list. The move repeats its pass instead.
 */

import { isIP } from 'node:net';
import { Command, Redis } from 'ioredis';
import { errorMessage, UserError } from '../../../base/errors/user-error.js';
import { replyTimeout } from '../../../base/host/client-host.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { processHost } from '../../../base/system/process-host.js';
import type { Certificates, RedisAddress } from './redis-address.js';
import { explainRedisError } from './redis-errors.js';

/** A side waits while the other one is read, and the `timeout` of Redis may close a connection after one idle second. */
const KEEPALIVE_MS = 300;

export type Send = (command: readonly BinaryString[]) => Promise<Reply>;
export type Place = Pick<RedisAddress, 'host' | 'port'>;
/** Looks a field of INFO up. One that is missing is empty. */
export type Information = (field: string) => string;

export class RedisServer {
  private readonly client: Redis;
  private keepalive: NodeJS.Timeout | undefined;
  /** ioredis reports why a connection has failed only as an event. */
  private cause: unknown = null;
  private unanswered = 0;
  private database = 0;

  /** `address` is the URL of the side, which may have led to another server. */
  constructor(
    private readonly address: RedisAddress,
    readonly place: Place,
    certificates: Certificates,
    private readonly timeoutMs: number,
  ) {
    const { host, isSecure, password, user } = address;
    this.client = new Redis({
      host: place.host,
      port: place.port,
      ...(user === null ? {} : { username: user }),
      ...(password === null ? {} : { password }),
      ...(isSecure ? { tls: { ...certificates, ...(isIP(host) ? {} : { servername: host }) } } : {}),
      // RESP3 gives some replies another shape, and lets a server ask the client to reconnect elsewhere.
      protocol: 2,
      lazyConnect: true,
      retryStrategy: null,
      enableOfflineQueue: false,
      enableReadyCheck: false,
      disableClientInfo: true,
      autoResendUnfulfilledCommands: false,
      maxRetriesPerRequest: 0,
      // Otherwise it rounds a long integer after each digit, so an expiry time would differ from its copy.
      stringNumbers: true,
      connectTimeout: timeoutMs,
      disconnectTimeout: 0,
    });
    this.client.on('error', (error: unknown) => {
      this.cause ??= error;
    });
  }

  get name(): string {
    return `${this.place.host}:${this.place.port}`;
  }

  async open(): Promise<void> {
    this.keepalive = setInterval(() => {
      // A refusal keeps the connection open, too, and the next command finds out about any other failure.
      if (this.unanswered === 0 && this.client.status === 'ready') this.send(['PING']).catch(() => undefined);
    }, KEEPALIVE_MS).unref();
    await this.explained(this.client.connect());
  }

  /** Replies have the shape of RESP2; an integer is a number if that is exact. Rejects with a `UserError` or `ClientError`. */
  readonly send: Send = async ([name = '', ...words]) => {
    // ioredis looks commands up in lower case.
    const command = new Command(name.toLowerCase(), words.map(bytesOf));
    this.unanswered += 1;
    this.client.sendCommand(command);
    try {
      return replyOf(await this.explained(command.promise));
    } finally {
      this.unanswered -= 1;
    }
  };

  /** A user who needs only database 0 need not have the right to select it. */
  async select(database: number): Promise<void> {
    if (database !== this.database) await this.send(['SELECT', String(database)]);
    this.database = database;
  }

  /** Without a section: the default ones. */
  async information(...section: readonly string[]): Promise<Information> {
    const text = String(await this.send(['INFO', ...section]));
    return (field) => new RegExp(`^${field}:(.*)$`, 'm').exec(text)?.[1] ?? '';
  }

  /** Rejects all pending commands. */
  close(): void {
    clearInterval(this.keepalive);
    this.client.disconnect();
  }

  /** `problem` continues a sentence that begins with the URL. */
  unsuitable(problem: string, hint: string): UserError {
    return new UserError('NOT_SUPPORTED', `"${this.address.name}" ${problem}.`, hint);
  }

  private explained<Result>(pending: Promise<Result>): Promise<Result> {
    // The timeout of ioredis would also count the time in which the machine stands still.
    const timed = new Promise<Result>((resolve, reject) => {
      const timeout = replyTimeout(processHost, this.timeoutMs, () => reject(new Error('Command timed out')));
      void pending.then(resolve, reject).then(timeout.cancel);
    });
    return timed.catch((error: unknown) => {
      const isAnswer = error instanceof Error && error.name === 'ReplyError';
      const cause = isAnswer ? error : (this.cause ?? error);
      throw explainRedisError(cause instanceof Error ? cause : new Error(errorMessage(cause)), this.address);
    });
  }
}

/** ioredis sends strings as UTF-8, and is faster with them than with buffers. */
function bytesOf(word: BinaryString): string | Buffer {
  return /[\x80-\xff]/.test(word) ? Buffer.from(word, 'latin1') : word;
}

/** Strings arrive as buffers, and integers as strings. */
function replyOf(received: unknown): Reply {
  if (Buffer.isBuffer(received)) return received.toString('latin1');
  if (typeof received === 'string' && Number.isSafeInteger(Number(received))) return Number(received);
  return Array.isArray(received) ? received.map(replyOf) : (received as Reply);
}
