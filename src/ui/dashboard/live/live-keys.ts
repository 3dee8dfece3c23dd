/** Reads the keys of a running cluster for the view of keys. It connects with the first read. */
import { UserError } from '../../../base/errors/user-error.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import type { Backend } from '../../../cluster/api/backend.js';
import type { Keys } from '../../../cluster/api/keys.js';
import type { ShardId } from '../../../contracts/shards/slots.js';

/** How long a key of Paxos is read from one node's copy after a majority was asked for it. */
const CONFIRMED_MS = 30_000;
/** Finding the cluster reads files, which is too slow for each of many commands. */
const REOPEN_MS = 500;

type Cluster = Pick<Backend, 'answerTimeoutMs' | 'connectionKey' | 'keys' | 'patienceMs' | 'traits'>;

export class LiveKeys {
  private found: { readonly cluster: Cluster; readonly timeMs: number } | null = null;
  /** The cluster and database of the clients. */
  private scope = '';
  /** By the node whose copy they read, or by the only shard that they cover; null: through a majority. */
  private readonly clients = new Map<string | ShardId | null, Promise<Keys>>();
  private readonly confirmed = new Set<BinaryString>();
  private confirmedSinceMs = 0;
  private isClosed = false;

  /** `open` finds the cluster that has the name at the moment. It throws if there is none. */
  constructor(private readonly open: () => Cluster) {}

  async read(database: number, command: readonly BinaryString[], shard?: ShardId): Promise<Reply> {
    const cluster = this.enter(database);
    const { scope } = this;
    const keys = await this.client(cluster, database, null, shard);
    const [name, key] = command;
    if (cluster.traits.hasSharedLog || name === 'SCAN' || key === undefined) return keys.send(command);
    // A read of Paxos asks a majority. While the key is being written, it takes a round, which competes with the application's writes.
    if (performance.now() - this.confirmedSinceMs > CONFIRMED_MS) {
      this.confirmed.clear();
      this.confirmedSinceMs = performance.now();
    }
    if (this.confirmed.has(key) && keys.connectedTo !== null && scope === this.scope)
      return (await this.client(cluster, database, keys.connectedTo)).send(command);
    const reply = await keys.send(command);
    this.confirmed.add(key);
    return reply;
  }

  /** Reads the copy of one node, since a majority would cost messages for each key of Paxos. */
  async sizes(database: number, names: readonly BinaryString[]): Promise<readonly number[]> {
    const cluster = this.enter(database);
    const { scope } = this;
    const keys = await this.client(cluster, database, null);
    if (keys.connectedTo === null) await keys.send(['PING']);
    if (scope !== this.scope) throw new UserError('CLOSED', 'Another database was chosen.');
    const sizes = await memoryOf(await this.client(cluster, database, keys.connectedTo), names);
    // That copy may lack keys, for example after its node was down.
    const lacking = await memoryOf(
      keys,
      names.filter((_, at) => sizes[at] === 0),
    );
    return sizes.map((size) => size || (lacking.shift() ?? 0));
  }

  close(): void {
    this.isClosed = true;
    this.disconnect();
  }

  /** Closes the connections to any other cluster or database. */
  private enter(database: number): Cluster {
    const cluster = this.cluster();
    const scope = `${database} ${cluster.connectionKey}`;
    if (scope !== this.scope) this.disconnect();
    this.scope = scope;
    return cluster;
  }

  private cluster(): Cluster {
    if (this.found === null || performance.now() - this.found.timeMs > REOPEN_MS)
      this.found = { cluster: this.open(), timeMs: performance.now() };
    return this.found.cluster;
  }

  private client(cluster: Cluster, database: number, node: string | null, shard?: ShardId): Promise<Keys> {
    if (this.isClosed) throw new UserError('CLOSED', 'The dashboard is closed.');
    const client =
      this.clients.get(shard ?? node) ??
      cluster.keys({
        nodes: node === null ? null : [node],
        consistency: node === null ? 'linearizable' : 'stale',
        // Long enough for a node to say that it has no quorum.
        timeoutMs: cluster.patienceMs + cluster.answerTimeoutMs,
        database,
        shards: shard === undefined ? undefined : [shard],
        isProbe: true,
      });
    this.clients.set(shard ?? node, client);
    client.catch(() => this.clients.delete(shard ?? node));
    return client;
  }

  private disconnect(): void {
    for (const client of this.clients.values())
      client.then(
        (keys) => keys.close(),
        () => undefined,
      );
    this.clients.clear();
    this.confirmed.clear();
  }
}

async function memoryOf(keys: Keys, names: readonly BinaryString[]): Promise<number[]> {
  const [first, ...others] = names.map((name) => ['MEMORY', 'USAGE', name]);
  if (first === undefined) return [];
  // A pipeline needs the connection of an earlier call.
  const outcomes = [await keys.send(first), ...(others.length === 0 ? [] : await keys.pipeline(others))];
  return outcomes.map((outcome) => {
    if (outcome instanceof Error) throw outcome;
    return Number(outcome);
  });
}
