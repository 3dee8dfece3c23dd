/** The connections to one side of a move that has a URL: to a server of Redis, to a Redis Cluster, or to a node of conclave. */

import { UserError } from '../../../base/errors/user-error.js';
import { keySlot } from '../../../base/resp/key-slot.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { isBelowFloor } from '../../../contracts/versions/releases.js';
import { ClientError, explainClientError, isOperatingError } from '../../api/client-error.js';
import { type ClockOffsets, measureOffset, offsetsOf } from '../backup/clocks.js';
import type { Certificates, RedisAddress } from './redis-address.js';
import { RedisCluster } from './redis-cluster.js';
import { RedisRefusal } from './redis-errors.js';
import { type Information, type Place, RedisServer, type Send } from './redis-server.js';

/** Earlier ones report neither exact expiry times nor the whole state of a stream. */
const MAJOR_VERSION_MIN = 7;
/** Replicas of replicas. A longer chain is probably a circle. */
const CHAIN_LENGTH_MAX = 8;
/** Where the first key is in those commands of a move that do not begin with it. */
const KEY_POSITIONS: Readonly<Record<string, number>> = { XGROUP: 2, XINFO: 2, EVAL: 3 };

export class RedisConnection {
  private readonly seed: RedisServer;
  private readonly opened: RedisServer[] = [];
  /** The masters that replicas have named, by their places. */
  private readonly upstream = new Map<string, RedisServer>();
  private cluster: RedisCluster | null = null;
  private isClosed = false;
  private runsRaft = false;
  /** The server is a node of conclave, which serves all slots and all databases. */
  isConclave = false;
  /** The server is a node of conclave with shards. */
  hasShards = false;

  constructor(
    readonly address: RedisAddress,
    private readonly certificates: Certificates,
    private readonly timeoutMs: number,
  ) {
    this.seed = this.serverAt(address);
  }

  get isCluster(): boolean {
    return this.cluster !== null;
  }

  /** Each that has keys of its own. */
  get servers(): readonly RedisServer[] {
    return this.cluster?.servers ?? [this.seed];
  }

  /** Call it first. The server says whether it is part of a cluster. */
  async open(): Promise<void> {
    const { address, seed } = this;
    await seed.open();
    const field = await seed.information('server');
    const mode = field('(?:redis|server)_mode');
    if (mode === 'sentinel') throw seed.unsuitable('is a Sentinel', 'Use the address of its master.');
    if (Number.parseInt(field('redis_version'), 10) < MAJOR_VERSION_MIN) {
      throw seed.unsuitable(
        `runs Redis ${field('redis_version')}`,
        `Use Redis ${MAJOR_VERSION_MIN} or later, which can be a replica of it.`,
      );
    }
    this.isConclave = field('conclave_version') !== '';
    // Such a gateway may return the heads of large collections as if they were strings.
    if (this.isConclave && isBelowFloor(field('conclave_version')))
      throw seed.unsuitable(
        `runs conclave ${field('conclave_version')}`,
        'Upgrade it first: conclave upgrade',
      );
    if (this.isConclave) await this.selectAllShards();
    else if (mode === 'cluster') this.cluster = await RedisCluster.open(address.name, seed, this.connect);
    await this.verify();
  }

  /** Sends a command to the server of its first key. */
  readonly send: Send = (command) =>
    this.ownerOf(command[KEY_POSITIONS[command[0] ?? ''] ?? 1] ?? '').send(command);

  ownerOf(key: BinaryString): RedisServer {
    return this.cluster?.ownerOf(key) ?? this.seed;
  }

  /** `number` is that in the move, where the database of a URL stands in for database 0. False if there is no such database. */
  async select(server: RedisServer, number: number): Promise<boolean> {
    const database = this.address.database ?? number;
    try {
      await server.select(database);
      return true;
    } catch (error) {
      if (error instanceof RedisRefusal && /out of range|not allowed/.test(error.reply.message)) return false;
      throw error;
    }
  }

  /** Throws if the servers may lack keys of the side. A node of conclave confirms each read with a majority instead. */
  async verify(): Promise<void> {
    if (this.isConclave) return;
    await Promise.all(this.servers.map((server) => this.masterOf(server)));
    await this.cluster?.verify();
  }

  /**
   * The master whose keys the server copies, directly or through other replicas; null if it is no replica. A replica lags behind,
   * and needs a minute to notice that its link is dead.
   */
  async origin(): Promise<RedisServer | null> {
    if (this.isConclave || this.isCluster) return null;
    let server = this.seed;
    for (let length = 0; length <= CHAIN_LENGTH_MAX; length += 1) {
      const place = await this.masterOf(server);
      if (place === null) return server === this.seed ? null : server;
      const name = `${place.host}:${place.port}`;
      server = this.upstream.get(name) ?? (await this.connectToMaster(place));
      this.upstream.set(name, server);
    }
    throw server.unsuitable('is a replica whose master cannot be found', 'Use the address of its master.');
  }

  async measureClocks(): Promise<ClockOffsets> {
    const leaders = this.runsRaft ? await this.measureLeaders() : undefined;
    if (leaders !== undefined) return leaders;
    const { servers } = this;
    const offsetsMs = await Promise.all(servers.map(offsetOfServer));
    return offsetsOf(offsetsMs, (key) => servers.indexOf(this.ownerOf(key)));
  }

  /** Rejects all pending commands. */
  close(): void {
    this.isClosed = true;
    for (const server of this.opened) server.close();
  }

  /** Under Raft, keys expire by the clocks of their leaders. Undefined if the server hides them, or they cannot be reached from here. */
  private async measureLeaders(): Promise<ClockOffsets | undefined> {
    try {
      const ranges = (await this.seed.send(['CLUSTER', 'SLOTS'])) as [number, number, [string, number]][];
      const leaders = new Map(ranges.map(([, , [host, port]]) => [port, { host, port }]));
      const offsetsMs = new Map<number, number>();
      for (const [port, place] of leaders)
        offsetsMs.set(port, await offsetOfServer(await this.connect(place)));
      return offsetsOf(
        ranges.map(([, , [, port]]) => offsetsMs.get(port) ?? 0),
        (key) => {
          const slot = keySlot(key);
          return ranges.findIndex(([first, last]) => first <= slot && slot <= last);
        },
      );
    } catch (error) {
      if (isOperatingError(error)) return undefined;
      throw error;
    }
  }

  /** Null for a master. Throws if the server is loading its keys, or is a replica that gets no changes. */
  private async masterOf(server: RedisServer): Promise<Place | null> {
    const field = await server.information();
    const which = this.address.name.includes(server.name) ? '' : ` (${server.name})`;
    if (isLoading(field))
      throw new ClientError(
        'OVERLOADED',
        `"${this.address.name}"${which} is loading its keys`,
        'try again later',
      );
    if (field('role') !== 'slave') return null;
    if (field('master_link_status') === 'up')
      return { host: field('master_host'), port: Number(field('master_port')) };
    throw server.unsuitable(
      `is a replica${which} whose link to its master is down, so it may lack keys`,
      'Use the address of its master, or wait until INFO shows master_link_status:up.',
    );
  }

  private async connectToMaster(place: Place): Promise<RedisServer> {
    try {
      const server = await this.connect(place);
      await server.information('server');
      return server;
    } catch (error) {
      if (!isOperatingError(error)) throw error;
      throw new UserError(
        error.code,
        `"${this.address.name}" is a replica, so its master ${place.host}:${place.port} must confirm that a key does not exist before it is deleted. That failed: ${explainClientError(error).message}`,
        'Use the address of its master.',
      );
    }
  }

  /** Otherwise a scan would show only the shards that the node leads. */
  private async selectAllShards(): Promise<void> {
    const { send } = this.seed;
    const status = await send(['RAFT', 'STATUS', 'NODIGEST']).catch((error: unknown) => {
      // Other engines have no such command, and no shards.
      if (error instanceof RedisRefusal || (error instanceof ClientError && error.code === 'NOT_SUPPORTED'))
        return [];
      throw error;
    });
    this.runsRaft = Array.isArray(status) && status.length > 0;
    this.hasShards =
      Array.isArray(status) &&
      status.some((name, at) => name === 'sharding' && Array.isArray(status[at + 1]));
    if (this.hasShards) await send(['SHARD', 'SELECT', 'ALL']);
  }

  private readonly connect = async (place: Place): Promise<RedisServer> => {
    if (this.isClosed) throw new ClientError('UNREACHABLE', 'the connection is closed', 'try again');
    const server = this.serverAt(place);
    await server.open();
    return server;
  };

  private serverAt(place: Place): RedisServer {
    const server = new RedisServer(this.address, place, this.certificates, this.timeoutMs);
    this.opened.push(server);
    return server;
  }
}

/** A move needs no right to use TIME. A server that does not tell its time is taken to have the right one. */
function offsetOfServer(server: RedisServer): Promise<number> {
  return measureOffset(async () => {
    const field = await server.information('server');
    return Number(field('server_time_usec')) / 1000 || Date.now();
  });
}

/** While a replica loads in the background, it still serves its earlier keys. */
function isLoading(field: Information): boolean {
  return field('loading') === '1' || field('async_loading') === '1';
}
