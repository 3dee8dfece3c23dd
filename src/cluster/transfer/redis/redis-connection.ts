/**
 * A connection to a server of Redis or to a Redis Cluster, through ioredis. It never reconnects or sends a command twice: a
 * second RPUSH would change a list. The move repeats its pass instead.
 */

import { isIP } from 'node:net';
import { Cluster, Command, Redis, type RedisOptions } from 'ioredis';
import { errorMessage, UserError } from '../../../base/errors/user-error.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { ClientError } from '../../api/client-error.js';
import type { Certificates, RedisAddress } from './redis-address.js';
import { explainRedisError, RedisRefusal } from './redis-errors.js';

/** Earlier ones report neither exact expiry times nor the whole state of a stream. */
const MAJOR_VERSION_MIN = 7;

export type Send = (command: readonly BinaryString[]) => Promise<Reply>;

/** ioredis misses the key behind a subcommand. It would ask any node of a cluster first, and later commands would overtake. */
class RoutedCommand extends Command {
  override getKeys(): (string | Buffer)[] {
    const [, key] = this.args as (string | Buffer)[];
    return key !== undefined && ['xgroup', 'xinfo'].includes(this.name) ? [key] : super.getKeys();
  }
}

export class RedisConnection {
  private client: Redis | Cluster;
  /** ioredis reports why a connection has failed only as an event. */
  private cause: unknown = null;
  private isClosed = false;
  /** The server is a node of conclave with shards. */
  hasShards = false;

  constructor(
    readonly address: RedisAddress,
    private readonly certificates: Certificates,
    private readonly timeoutMs: number,
  ) {
    const { host, port } = address;
    this.client = this.watched(
      new Redis({ ...this.options, host, port, retryStrategy: null, enableOfflineQueue: false }),
    );
  }

  get isCluster(): boolean {
    return this.client instanceof Cluster;
  }

  /** One for each server that has keys of its own. */
  get masters(): readonly Send[] {
    const { client } = this;
    const nodes = client instanceof Cluster ? client.nodes('master') : [client];
    return nodes.map((node) => (command) => this.sendTo(node, command));
  }

  /** Call it first. The server says whether it is part of a cluster. */
  async open(): Promise<void> {
    await this.explained(this.client.connect());
    const information = String(await this.send(['INFO', 'server']));
    const field = (name: string): string => new RegExp(`^${name}:(.*)$`, 'm').exec(information)?.[1] ?? '';
    const mode = field('(?:redis|server)_mode');
    if (mode === 'sentinel') throw this.unsuitable('is a Sentinel', 'Use the address of its master.');
    if (Number.parseInt(field('redis_version'), 10) < MAJOR_VERSION_MIN) {
      throw this.unsuitable(
        `runs Redis ${field('redis_version')}`,
        `Use Redis ${MAJOR_VERSION_MIN} or later, which can be a replica of it.`,
      );
    }
    // Every node of conclave serves all slots, and all databases.
    if (field('conclave_version') !== '') await this.selectAllShards();
    else if (mode === 'cluster') await this.openCluster();
  }

  /** Replies have the shape of RESP2, with integers as numbers. Rejects with a `UserError` or `ClientError`. */
  readonly send: Send = (command) => this.sendTo(this.client, command);

  /** Rejects all pending commands. */
  close(): void {
    this.isClosed = true;
    this.client.disconnect();
  }

  /** Otherwise a scan would show only the shards that the node leads. */
  private async selectAllShards(): Promise<void> {
    const status = await this.send(['RAFT', 'STATUS', 'NODIGEST']).catch((error: unknown) => {
      // Other engines have no such command, and no shards.
      if (error instanceof RedisRefusal || (error instanceof ClientError && error.code === 'NOT_SUPPORTED'))
        return [];
      throw error;
    });
    this.hasShards =
      Array.isArray(status) &&
      status.some((name, at) => name === 'sharding' && Array.isArray(status[at + 1]));
    if (this.hasShards) await this.send(['SHARD', 'SELECT', 'ALL']);
  }

  private async openCluster(): Promise<void> {
    const { host, port } = this.address;
    // Slots without a master would hide their keys.
    if (!String(await this.send(['CLUSTER', 'INFO'])).includes('cluster_slots_ok:16384')) {
      throw this.unsuitable(
        'is a Redis Cluster that does not serve all its slots',
        'Check it with: redis-cli --cluster check',
      );
    }
    this.client.disconnect();
    if (this.isClosed) return;
    this.client = this.watched(
      new Cluster([{ host, port }], {
        redisOptions: this.options,
        lazyConnect: true,
        clusterRetryStrategy: () => null,
        retryDelayOnFailover: 0,
        retryDelayOnClusterDown: 0,
        slotsRefreshTimeout: this.timeoutMs,
      }),
    );
    await this.explained(this.client.connect());
  }

  private get options(): RedisOptions {
    const { host, isSecure, password, user } = this.address;
    return {
      ...(user === null ? {} : { username: user }),
      ...(password === null ? {} : { password }),
      ...(isSecure ? { tls: { ...this.certificates, ...(isIP(host) ? {} : { servername: host }) } } : {}),
      lazyConnect: true,
      enableReadyCheck: false,
      disableClientInfo: true,
      autoResendUnfulfilledCommands: false,
      maxRetriesPerRequest: 0,
      connectTimeout: this.timeoutMs,
      commandTimeout: this.timeoutMs,
      disconnectTimeout: 0,
    };
  }

  private watched<Client extends Redis | Cluster>(client: Client): Client {
    const note = (error: unknown): void => {
      this.cause ??= error;
    };
    client.on('node error', note);
    client.on('error', note);
    return client;
  }

  private async sendTo(
    client: Redis | Cluster,
    [name = '', ...words]: readonly BinaryString[],
  ): Promise<Reply> {
    // ioredis looks commands up in lower case.
    const command = new RoutedCommand(name.toLowerCase(), words.map(bytesOf));
    client.sendCommand(command);
    return replyOf(await this.explained(command.promise));
  }

  private explained<Result>(pending: Promise<Result>): Promise<Result> {
    return pending.catch((error: unknown) => {
      const isAnswer = error instanceof Error && error.name === 'ReplyError';
      const cause = isAnswer ? error : (this.cause ?? error);
      throw explainRedisError(cause instanceof Error ? cause : new Error(errorMessage(cause)), this.address);
    });
  }

  private unsuitable(problem: string, hint: string): UserError {
    return new UserError('NOT_SUPPORTED', `"${this.address.name}" ${problem}.`, hint);
  }
}

/** ioredis sends strings as UTF-8, and is faster with them than with buffers. */
function bytesOf(word: BinaryString): string | Buffer {
  return /[\x80-\xff]/.test(word) ? Buffer.from(word, 'latin1') : word;
}

function replyOf(received: unknown): Reply {
  if (Buffer.isBuffer(received)) return received.toString('latin1');
  return Array.isArray(received) ? received.map(replyOf) : (received as Reply);
}
