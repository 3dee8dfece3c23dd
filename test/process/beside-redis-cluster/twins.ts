/** A cluster of conclave, and a real Redis Cluster with the same masters, replicas and slots. Both end with the test. */
import { expect } from 'vitest';
import { keySlot } from '../../../src/base/resp/key-slot.js';
import type { Reply } from '../../../src/base/resp/reply.js';
import { freePort } from '../../cluster/local/free-ports.js';
import { HOST, senderTo, startProgram } from '../../cluster/transfer/redis/redis-servers.js';
import { eventually } from '../../eventually.js';
import { Cluster } from '../cluster.js';

const REDIS = process.env.CONCLAVE_CURRENT_REDIS ?? '';
export const hasRedis = REDIS !== '';
export const NEEDS_REDIS = 'needs CONCLAVE_CURRENT_REDIS';

/** Long enough that a busy machine causes no failover on either side. */
const FAILURE_TIMEOUT_MS = '3000';

interface Server {
  readonly port: number;
  readonly busPort: number;
  /** The reply to CLUSTER MYID. */
  readonly hash: string;
  /** Throws if the reply is an error. */
  send(words: readonly string[]): Promise<Reply>;
}

/** The servers of one cluster, by the name of conclave's node. */
export type Side = ReadonlyMap<string, Server>;

interface Place {
  readonly id: string;
  /** Undefined for a master. */
  readonly master: string | undefined;
  readonly slots: readonly (readonly number[])[];
}

export class Twins {
  private readonly dead = new Set<string>();

  private constructor(
    readonly cluster: Cluster,
    readonly conclave: Side,
    readonly redis: Side,
    /** As they were at the start. */
    private readonly places: readonly Place[],
  ) {}

  static async start(nodes: number, flags: readonly string[]): Promise<Twins> {
    const timing = ['--election-timeout', FAILURE_TIMEOUT_MS];
    const cluster = await Cluster.up({ nodes, flags: [...flags, '--redirects', ...timing] });
    await eventually(async () => {
      const { shards } = JSON.parse(await cluster.command('status', '--json'));
      for (const { leader, planned } of shards) expect(leader).toBe(planned[0]);
    });
    const [conclave, redis] = [new Map<string, Server>(), new Map<string, Server>()];
    for (const { clientPort, id, peerPort } of cluster.members) {
      conclave.set(id, await serverAt(clientPort, peerPort));
      redis.set(id, await startRedisNode());
    }
    const places = await agreedPlaces(conclave);
    await arrange(redis, places);
    return new Twins(cluster, conclave, redis, places);
  }

  masterOf(key: string): string {
    const slot = keySlot(key);
    return this.places.find(({ slots }) => slots.some(([from, to]) => from! <= slot && slot <= to!))!.id;
  }

  replicasOf(master: string): string[] {
    return this.places.filter((place) => place.master === master).map(({ id }) => id);
  }

  /** Waits until the replicas of Redis have all writes of `master`. Those of conclave get them through the log. */
  async replicated(master: string): Promise<void> {
    const digestOf = (id: string) => this.redis.get(id)!.send(['DEBUG', 'DIGEST']);
    for (const id of this.replicasOf(master))
      await eventually(async () => expect(await digestOf(id)).toBe(await digestOf(master)));
  }

  /** Waits until conclave has elected a replica of a dead master. */
  successorOf(master: string): Promise<string> {
    return eventually(async () => {
      for (const id of this.replicasOf(master).filter((each) => !this.dead.has(each))) {
        const shards = (await this.conclave.get(id)!.send(['SHARD', 'LIST'])) as Reply[][];
        if (shards.some((fields) => fields[fields.indexOf('leader') + 1] === id)) return id;
      }
      throw new Error(`${master} has no successor`);
    });
  }

  /** Kills a node on both sides, and waits until all others have noticed. Redis promotes the replica that conclave has elected. */
  async kill(id: string): Promise<void> {
    const information = String(await this.redis.get(id)!.send(['INFO', 'server']));
    process.kill(Number(/process_id:(\d+)/.exec(information)![1]), 'SIGKILL');
    await this.cluster.signal(id, 'SIGKILL');
    this.dead.add(id);
    if (this.replicasOf(id).length > 0) {
      const successor = await this.successorOf(id);
      await this.redis.get(successor)!.send(['CLUSTER', 'FAILOVER', 'TAKEOVER']);
    }
    for (const side of [this.conclave, this.redis]) {
      const failed = new RegExp(`^${side.get(id)!.hash} \\S+ \\w+,fail `, 'm');
      for (const other of this.cluster.ids.filter((each) => !this.dead.has(each)))
        await eventually(async () =>
          expect(await side.get(other)!.send(['CLUSTER', 'NODES'])).toMatch(failed),
        );
    }
  }
}

async function serverAt(port: number, busPort: number): Promise<Server> {
  const send = senderTo(port);
  return { port, busPort, send, hash: String(await send(['CLUSTER', 'MYID'])) };
}

async function startRedisNode(): Promise<Server> {
  const busPort = await freePort();
  const options = {
    'cluster-enabled': 'yes',
    'cluster-port': String(busPort),
    'cluster-node-timeout': FAILURE_TIMEOUT_MS,
    'enable-debug-command': 'local',
    'repl-diskless-sync-delay': '0',
    // CLUSTER SLOTS leaves out a replica until its offset is above 0.
    'repl-ping-replica-period': '1',
  };
  const words = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value]);
  return serverAt(await startProgram(REDIS, words), busPort);
}

/** Waits until all servers give the same answer. */
function agreedPlaces(side: Side): Promise<readonly Place[]> {
  const idOf = (hash: string | undefined) => [...side].find(([, server]) => server.hash === hash)?.[0];
  const placesAt = async ({ send }: Server): Promise<Place[]> =>
    String(await send(['CLUSTER', 'NODES']))
      .trim()
      .split('\n')
      .map((line) => line.split(' '))
      .map((fields) => ({
        id: idOf(fields[0]) ?? '',
        master: idOf(fields[3]),
        slots: fields.slice(8).map((range) => range.split('-').map(Number)),
      }))
      .sort((one, other) => one.id.localeCompare(other.id));
  return eventually(async () => {
    const [first = [], ...others] = await Promise.all([...side.values()].map(placesAt));
    expect(first.map(({ id }) => id)).toEqual([...side.keys()].sort());
    for (const other of others) expect(other).toEqual(first);
    return first;
  });
}

async function arrange(redis: Side, places: readonly Place[]): Promise<void> {
  const servers = [...redis.values()];
  for (const [at, { id, slots }] of places.entries()) {
    const { send } = redis.get(id)!;
    await send(['CLUSTER', 'SET-CONFIG-EPOCH', String(at + 1)]);
    if (slots.length > 0) await send(['CLUSTER', 'ADDSLOTSRANGE', ...slots.flat().map(String)]);
  }
  for (const [at, { send }] of servers.entries())
    for (const { busPort, port } of servers.slice(0, at))
      await send(['CLUSTER', 'MEET', HOST, String(port), String(busPort)]);
  await agreedPlaces(redis);
  for (const { id, master } of places)
    if (master !== undefined) await redis.get(id)!.send(['CLUSTER', 'REPLICATE', redis.get(master)!.hash]);
  const listed = places.filter(({ master, slots }) => master !== undefined || slots.length > 0);
  for (const { send } of servers) {
    await eventually(async () => {
      expect(await send(['CLUSTER', 'INFO'])).toContain('cluster_state:ok');
      expect(await send(['INFO', 'replication'])).not.toMatch(/link_status:down|state=(?!online)/);
      const ranges = JSON.stringify(await send(['CLUSTER', 'SLOTS']));
      for (const { id } of listed) expect(ranges).toContain(redis.get(id)!.hash);
    });
  }
}
