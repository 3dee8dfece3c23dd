/** Writes through one node, or through any other node while that one is unreachable. */
import { ClientError } from '../../../cluster/api/client-error.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import type { Keys } from '../../../cluster/api/keys.js';

/** A write that a node rejects for want of a quorum is rejected within the patience of the cluster. */
const MARGIN_MS = 2000;

/** Separate connections, so that a write sent through one is never repeated through the other. */
interface Routes {
  readonly connectionKey: string;
  readonly direct: Promise<Keys>;
  /** Through the other nodes; null in a cluster of one node. */
  readonly others: Promise<Keys> | null;
}

export class NodeWriter {
  private routes: Routes | null = null;
  private usesOthers = false;

  constructor(
    private readonly clusters: Clusters,
    private readonly cluster: string,
    readonly node: string,
  ) {}

  /**
   * Resolves with the node that acknowledged the write; rejects if it was rejected or not acknowledged.
   * `keepsRoute`: after a fallback to the other nodes, keeps using them.
   */
  async write(key: string, value: string, keepsRoute = false): Promise<string> {
    const { direct, others } = this.currentRoutes();
    if (!(keepsRoute && this.usesOthers)) {
      try {
        return await this.writeBy(direct, key, value);
      } catch (error) {
        // Only an unreachable node has certainly not received the write.
        if (!isUnreachable(error) || others === null) throw error;
      }
    }
    this.usesOthers = others !== null;
    return this.writeBy(others ?? direct, key, value);
  }

  /**
   * For a node whose process has ended: its connection may not have noticed yet, and it would be unclear
   * whether a write sent through it was received.
   */
  reconnect(): void {
    const { routes } = this;
    if (routes === null) return;
    void routes.direct.then((keys) => keys.close());
    this.routes = { ...routes, direct: this.open([this.node]) };
  }

  close(): void {
    for (const route of [this.routes?.direct, this.routes?.others]) void route?.then((keys) => keys.close());
    this.routes = null;
  }

  /** Reconnects if the cluster was replaced or has new ports. */
  private currentRoutes(): Routes {
    const backend = this.clusters.open(this.cluster);
    const { connectionKey } = backend;
    if (this.routes?.connectionKey === connectionKey) return this.routes;
    this.close();
    const otherNodes = backend.nodes.map(({ id }) => id).filter((id) => id !== this.node);
    this.usesOthers = false;
    this.routes = {
      connectionKey,
      direct: this.open([this.node]),
      others: otherNodes.length === 0 ? null : this.open(otherNodes),
    };
    return this.routes;
  }

  private open(nodes: readonly string[]): Promise<Keys> {
    const backend = this.clusters.open(this.cluster);
    return backend.keys({ nodes, consistency: 'linearizable', timeoutMs: backend.patienceMs + MARGIN_MS });
  }

  private async writeBy(route: Promise<Keys>, key: string, value: string): Promise<string> {
    const keys = await route;
    await keys.put(key, value);
    return keys.connectedTo ?? this.node;
  }
}

function isUnreachable(error: unknown): boolean {
  return error instanceof ClientError && error.code === 'UNREACHABLE';
}
