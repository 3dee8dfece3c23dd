/**
 * The masters of a Redis Cluster, and which slots each serves. It follows no redirection: a scan misses keys that move between
 * nodes, so the layout must stay as it was found.
 */
import { keySlot, SLOT_COUNT } from '../../../base/resp/key-slot.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { ClientError } from '../../api/client-error.js';
import type { Place, RedisServer } from './redis-server.js';

export const CHECK_CLUSTER = 'Check it with: redis-cli --cluster check';

/** A line of CLUSTER NODES. */
interface ClusterNode extends Place {
  readonly id: string;
  readonly flags: readonly string[];
  /** Such as `7` or `0-5460`; on the node's own line also `[7->-ID]` and `[7-<-ID]` for a slot that it migrates or imports. */
  readonly slots: readonly string[];
}

interface Master {
  readonly node: ClusterNode;
  readonly server: RedisServer;
}

type Connect = (place: Place) => Promise<RedisServer>;

export class RedisCluster {
  private readonly owners = new Array<RedisServer | undefined>(SLOT_COUNT);

  private constructor(
    private readonly name: string,
    private readonly masters: readonly Master[],
  ) {
    for (const { node, server } of masters) {
      for (const [first = 0, last = first] of node.slots.map((range) => range.split('-').map(Number)))
        this.owners.fill(server, first, last + 1);
    }
  }

  /** `name` is the URL of `seed`, which may be any node. */
  static async open(name: string, seed: RedisServer, connect: Connect): Promise<RedisCluster> {
    const nodes = await settledNodes(seed);
    const endpoints = endpointsOf(await seed.send(['CLUSTER', 'SLOTS']), seed);
    const masters = nodes.filter(mayHaveKeys).map(async (node) => {
      const announced = { host: node.host || seed.place.host, port: node.port };
      const preferred = endpoints.get(node.id) ?? announced;
      const server = await connectTo(node, preferred, connect).catch((error: unknown) => {
        if (preferred.host === announced.host) throw error;
        return connectTo(node, announced, connect);
      });
      return { node, server };
    });
    return new RedisCluster(name, await Promise.all(masters));
  }

  get servers(): readonly RedisServer[] {
    return this.masters.map(({ server }) => server);
  }

  ownerOf(key: BinaryString): RedisServer | undefined {
    return this.owners[keySlot(key)];
  }

  /** Throws unless each master serves the slots that it did at first, and all of their keys. */
  async verify(): Promise<void> {
    const verifyOne = async ({ node, server }: Master): Promise<void> => {
      const own = (await settledNodes(server)).find(isMyself);
      if (own?.flags.includes('master') && own.slots.join() === node.slots.join()) return;
      throw new ClientError(
        'OVERLOADED',
        `the slots of ${server.name} in "${this.name}" have changed`,
        'try again later',
      );
    };
    await Promise.all(this.masters.map(verifyOne));
  }
}

/** A master without slots may have imported keys. Only one that the cluster has given up is left out. */
function mayHaveKeys({ flags, slots }: ClusterNode): boolean {
  return (
    flags.includes('master') &&
    (slots.length > 0 || !flags.some((flag) => /^(fail|noaddr|handshake)$/.test(flag)))
  );
}

function isMyself({ flags }: ClusterNode): boolean {
  return flags.includes('myself');
}

/** All nodes that this one knows. Throws if it sees a slot without a master, is cut off, or has a slot on its way. */
async function settledNodes(server: RedisServer): Promise<readonly ClusterNode[]> {
  const state = String(await server.send(['CLUSTER', 'INFO']));
  if (!state.includes(`cluster_slots_ok:${SLOT_COUNT}`) || !state.includes('cluster_state:ok'))
    throw server.unsuitable('is a Redis Cluster that does not serve all its slots', CHECK_CLUSTER);
  const nodes = await nodesOf(server);
  const [, slot] = /\[(\d+)/.exec(nodes.flatMap(({ slots }) => slots).join()) ?? [];
  if (slot === undefined) return nodes;
  throw server.unsuitable(
    `is a Redis Cluster whose slot ${slot} is being moved from or to ${server.name}`,
    'Wait until the resharding has ended, or finish it with: redis-cli --cluster fix',
  );
}

async function nodesOf(server: RedisServer): Promise<readonly ClusterNode[]> {
  const lines = String(await server.send(['CLUSTER', 'NODES'])).trim();
  return lines.split('\n').map((line) => {
    const [id = '', address = '', flags = '', ...rest] = line.trim().split(' ');
    const [, host = '', port] = /^([^@]*):(\d+)/.exec(address) ?? [];
    return { id, host, port: Number(port), flags: flags.split(','), slots: rest.slice(5) };
  });
}

/** By the id of each master in CLUSTER SLOTS. An empty or null host means that of the seed, and `?` an unknown one. */
function endpointsOf(ranges: Reply, seed: RedisServer): ReadonlyMap<string, Place> {
  const masters = (ranges as [number, number, [string | null, number, string]][]).map((range) => range[2]);
  return new Map(
    masters
      .filter(([host]) => host !== '?')
      .map(([host, port, id]) => [id, { host: host || seed.place.host, port }]),
  );
}

/** Another node at that place would hide the keys of this one. */
async function connectTo({ id }: ClusterNode, place: Place, connect: Connect): Promise<RedisServer> {
  const server = await connect(place);
  if ((await nodesOf(server)).find(isMyself)?.id === id) return server;
  throw server.unsuitable(
    `is a Redis Cluster whose node ${id} does not answer at ${server.name}`,
    CHECK_CLUSTER,
  );
}
