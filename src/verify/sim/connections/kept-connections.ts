/**
 * What `keep-connections` promises: while a majority lives, the clients of the endpoint see no error and no closed connection. It follows
 * the faults as they strike, so it also holds for a schedule. Once the faults have been too much, the promise is over for the run.
 */

import { findKind } from '../../../contracts/faults/catalogue.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { PlannedFault } from '../plan.js';
import type { ClientWorld } from './clients/client.js';
import type { Machine } from './machine.js';
import { recoveryMsOf } from './promises.js';

/** These keep only the nodes that they strike from serving. */
const OF_NODES: readonly string[] = ['kill', 'stop', 'restart', 'pause', 'partition', 'lost-connection'];
/** These take no node away. */
const HARMLESS: readonly string[] = ['start', 'resume', 'heal'];

export class KeptConnections {
  private isPromised: boolean;
  /** Until when each struck node counts as away. */
  private readonly awayUntilMs = new Map<NodeId, number>();

  constructor(private readonly machine: Machine) {
    // A node may close connections to get back the memory of clients that read nothing.
    this.isPromised = machine.connections.deafClients === 0;
  }

  hasProxyJoined(): boolean {
    const { nodes, plan } = this.machine;
    return nodes.some(({ hasJoined, id }) => id === plan.proxy && hasJoined);
  }

  faultChanged(phase: 'begins' | 'ends', { name, untilMs }: PlannedFault, struck: readonly NodeId[]): void {
    const { plan, queue } = this.machine;
    const kind = findKind(name)?.name ?? name;
    if (phase === 'ends' || HARMLESS.includes(kind)) return;
    for (const node of struck)
      this.awayUntilMs.set(node, Math.max(this.awayUntilMs.get(node) ?? 0, untilMs + recoveryMsOf(plan)));
    const away = [...this.awayUntilMs].filter(([, atMs]) => atMs > queue.nowMs);
    const voters = Math.min(plan.founders, plan.sharding?.replicas ?? plan.founders);
    const isSurvivable = (OF_NODES.includes(kind) || kind === 'transfer') && 2 * away.length < voters;
    if (!isSurvivable || struck.includes(plan.proxy ?? '')) this.isPromised = false;
  }

  /** The cluster as the clients of the endpoint experience it. */
  promise(world: ClientWorld): ClientWorld {
    const { connections, queue } = this.machine;
    const isKept = (): boolean =>
      this.isPromised && connections.endpointStops.every(({ atMs }) => atMs > queue.nowMs);
    return {
      ...world,
      get losesNoReply(): boolean {
        return isKept() || world.losesNoReply;
      },
      get failsNoRequest(): boolean {
        return isKept() || world.failsNoRequest;
      },
      hasStoppedSince: (sinceMs) => !isKept() && world.hasStoppedSince(sinceMs),
    };
  }
}
