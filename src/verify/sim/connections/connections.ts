/**
 * The part of a run above the replicas: the real front end of each node, the real endpoint and conclave's own client, with simulated
 * applications, all over simulated links. `ledger.ts` and `limits.ts` have most of what is checked.
 */

import { ErrorReply } from '../../../base/resp/reply.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import { plainReply } from '../../workload/plain-reply.js';
import type { ConnectionPlan, Plan, PlannedFault } from '../plan.js';
import { ViolationError } from '../violation.js';
import type { ClientPorts } from '../workload/clients.js';
import { keyPrefixesOf } from '../workload/key-prefixes.js';
import type { Network } from '../world/network.js';
import { after } from '../world/simulated-host.js';
import type { NodePorts } from '../world/simulated-node.js';
import { startApplication } from './clients/applications.js';
import type { Client, ClientWorld } from './clients/client.js';
import { startDeafClients } from './clients/deaf-clients.js';
import { Tool } from './clients/tools.js';
import { EndpointProcess } from './endpoint-process.js';
import { KeptConnections } from './kept-connections.js';
import { Ledger } from './ledger.js';
import { checkLimits, leftoverOf } from './limits.js';
import { Loopback } from './links/loopback.js';
import type { Machine } from './machine.js';
import { NodeServer } from './node-server.js';
import { startOperations } from './operations/operations.js';
import { PeerNetwork } from './peers/peer-network.js';
import { startPrograms } from './programs/programs.js';
import { promisesOf } from './promises.js';

const START_MS = 100;
const LOOK_MS = 20;
/** For each step at the end of a run. It is longer than any timeout of a client. */
const ENDING_MS_MAX = 30_000;

type RunUntil = (isOver: () => boolean) => Promise<void>;

export class Connections {
  private readonly machine: Machine;
  private readonly servers = new Map<NodeId, NodeServer>();
  private readonly ledgers: Ledger[] = [];
  private readonly endpoint: EndpointProcess;
  private readonly kept: KeptConnections | null;
  private hasLostPower = false;
  private readonly peers: PeerNetwork | undefined;
  private clients: readonly Client[] = [];
  private isEnding = false;
  /** When a node or the endpoint was last seen not to serve. */
  private stoppedMs = 0;

  constructor(
    plan: Plan,
    connections: ConnectionPlan,
    ports: ClientPorts,
    network: Network,
    allowManyListeners: Machine['allowManyListeners'],
  ) {
    const { queue, random } = ports;
    const loopback = new Loopback(queue, random.of('links'), connections.links);
    this.machine = {
      ...ports,
      plan,
      connections,
      loopback,
      generations: new Map(),
      programs: new Set(),
      allowManyListeners,
    };
    this.peers = connections.peers && new PeerNetwork(this.machine, connections.peers, network);
    const promises = promisesOf(plan);
    this.kept = plan.proxy === undefined ? null : new KeptConnections(this.machine);
    this.endpoint = new EndpointProcess(
      this.machine,
      () => promises.losesNoReply && !this.areNodesServing,
      this.servers,
    );
    const world: ClientWorld = {
      ...this.machine,
      ...promises,
      isEnding: () => this.isEnding,
      hasStoppedSince: (sinceMs) => !this.isAllServing || this.stoppedMs + LOOK_MS >= sinceMs,
      ledgerOf: (client) => {
        const ledger = new Ledger(`${random.of('keys').pick(keyPrefixesOf(plan))}ledger:${client}`);
        this.ledgers.push(ledger);
        return ledger;
      },
    };
    // Before that, the nodes are still reading their disks.
    queue.after(START_MS, () => this.startClients(world));
    this.look();
  }

  private startClients(world: ClientWorld): void {
    const { connections, queue } = world;
    if (this.hasLostPower) return;
    // `up` returns only once the proxy has caught up.
    if (this.kept?.hasProxyJoined() === false && !this.isEnding) {
      queue.after(LOOK_MS, () => this.startClients(world));
      return;
    }
    if (this.kept !== null) this.endpoint.refresh();
    const behindEndpoint = this.kept?.promise(world) ?? world;
    this.clients = [
      ...connections.applications.map((each, at) =>
        startApplication(each.usesEndpoint ? behindEndpoint : world, `a${at + 1}`, each),
      ),
      ...connections.tools.map((each, at) => new Tool(world, `t${at + 1}`, each)),
      ...(connections.deafClients > 0 ? startDeafClients(world, connections.deafClients) : []),
      ...startPrograms(world),
      ...startOperations(world),
    ];
  }

  openServer(...[node, process, host]: Parameters<NonNullable<NodePorts['openServer']>>): NodeServer {
    const server = new NodeServer(this.machine, this.servers, node, process, host, this.peers);
    this.servers.set(node.id, server);
    return server;
  }

  faultChanged(phase: 'begins' | 'ends', fault: PlannedFault, struck: readonly NodeId[]): void {
    this.kept?.faultChanged(phase, fault, struck);
  }

  /** The clients are on the same machine, so they end too. */
  losePower(): void {
    this.isEnding = true;
    this.hasLostPower = true;
    for (const client of this.clients) client.end();
    this.clients = [];
    this.endpoint.retire();
    for (const program of this.machine.programs) program.end();
  }

  /** The clients finish what they have begun. */
  stop(): void {
    this.isEnding = true;
  }

  /** Call it once the cluster has recovered. Throws `ViolationError`. */
  async finish(runUntil: RunUntil): Promise<void> {
    const { clients, ledgers } = this;
    await this.expect(runUntil, 'liveness', () => {
      const waiting = clients.find(({ isIdle }) => !isIdle);
      return waiting === undefined ? null : `${waiting.name} still waited for a reply`;
    });
    const judging = new Set(clients.filter((client) => client.judge !== undefined));
    // Nodes that stop together still answer each other, so they can seem to have recovered.
    await this.expect(runUntil, 'liveness', () =>
      judging.size === 0 || this.areNodesServing ? null : 'a node did not serve',
    );
    for (const client of judging) void client.judge?.().finally(() => judging.delete(client));
    await this.expect(runUntil, 'liveness', () => {
      const [first] = judging;
      return first === undefined ? null : `${first.name} did not finish its last checks`;
    });
    for (const client of clients) client.end();
    await this.expect(runUntil, 'limits hold', () => this.endpoint.leftover);
    this.endpoint.retire();
    const running = (): NodeServer[] => [...this.servers.values()].filter(({ stage }) => stage !== 'ended');
    await this.expect(runUntil, 'limits hold', () => running().map(leftoverOf).find(Boolean) ?? null);
    const values = new Map<Ledger, string>();
    for (const ledger of ledgers) this.readFinal(ledger, (value) => values.set(ledger, value));
    await this.expect(runUntil, 'liveness', () =>
      values.size < ledgers.length ? 'a key could not be read' : null,
    );
    for (const [ledger, value] of values) ledger.judge(value, this.hasLostPower);
  }

  private get areNodesServing(): boolean {
    return this.machine.nodes.every(
      ({ id, isDeployed }) => !isDeployed || this.servers.get(id)?.stage === 'serving',
    );
  }

  private get isAllServing(): boolean {
    return this.endpoint.isServing && this.areNodesServing;
  }

  private look(): void {
    const { connections, queue, violated } = this.machine;
    queue.after(LOOK_MS, () => this.look());
    if (!this.isAllServing) this.stoppedMs = queue.nowMs;
    try {
      for (const server of this.servers.values())
        if (server.stage !== 'ended') checkLimits(server, connections.memoryBytesMax);
    } catch (error) {
      if (!(error instanceof ViolationError)) throw error;
      violated(error);
    }
  }

  /** Runs until `problem` returns null. */
  private async expect(runUntil: RunUntil, invariant: string, problem: () => string | null): Promise<void> {
    const { queue } = this.machine;
    const deadlineMs = queue.nowMs + ENDING_MS_MAX;
    await runUntil(() => problem() === null || queue.nowMs > deadlineMs);
    const left = problem();
    if (left !== null) throw new ViolationError(invariant, `${left}, ${ENDING_MS_MAX} ms after all was over`);
  }

  /** Asks one node after another, directly at its engine. */
  private readFinal(ledger: Ledger, found: (value: string) => void): void {
    const { nodes, queue, random } = this.machine;
    const node = random.of('final reads').pick(nodes);
    const again = (): void => queue.after(LOOK_MS, () => this.readFinal(ledger, found));
    if (node.frontEnd === null) {
      again();
      return;
    }
    // A node that is draining may end without an answer.
    const cancel = after((delayMs, action) => queue.after(delayMs, action), ENDING_MS_MAX / 4, again);
    node.plan(0, () =>
      node.frontEnd?.run({ kind: 'single', words: ['GET', ledger.key] }, (reply) => {
        cancel();
        const value = plainReply(reply);
        if (value instanceof ErrorReply) again();
        else found(typeof value === 'string' ? value : '');
      }),
    );
  }
}
