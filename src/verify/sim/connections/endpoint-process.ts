/** The real endpoint in a simulated process, which is stopped or killed from time to time. */

import { Endpoint } from '../../../cluster/endpoint/endpoint.js';
import type { ServedCluster } from '../../../cluster/endpoint/node-check.js';
import { Refusals } from '../../../door/admission/refusals.js';
import { CLUSTER_ID, deployedAddressesOf, ENDPOINT_PORT, type Machine, OWNERS, Program } from './machine.js';
import type { NodeServer } from './node-server.js';

const RESTART_MS = 100;

export class EndpointProcess {
  /** Null from the moment at which it is told to stop until the next one starts. */
  private running: { readonly program: Program; readonly endpoint: Endpoint } | null = null;
  private isRetired = false;

  /** `isRestarting`: whether a node is stopping, or has been stopped, on purpose. */
  constructor(
    private readonly machine: Machine,
    private readonly isRestarting: () => boolean,
    private readonly servers: ReadonlyMap<string, NodeServer>,
  ) {
    this.start();
    for (const { atMs, isKill } of machine.connections.endpointStops)
      if (atMs < machine.plan.durationMs) machine.queue.at(atMs, () => this.stop(isKill));
  }

  get isServing(): boolean {
    return this.running !== null;
  }

  /** What it still holds although all its clients are gone, as a clause; null if nothing. It keeps one link to each node for its checks. */
  get leftover(): string | null {
    const links = this.running?.program.process.links.size ?? 0;
    return links > this.machine.nodes.length ? `the endpoint still had ${links} connections` : null;
  }

  /** As when the manager has changed the files of the cluster. */
  refresh(): void {
    if (this.running === null) return;
    const { endpoint, program } = this.running;
    endpoint.router.update(this.cluster);
    for (const [id, server] of this.servers) {
      const channel = server.meet(program.process);
      if (channel !== undefined) endpoint.router.addSender(id, channel.sender);
    }
  }

  retire(): void {
    this.isRetired = true;
    this.stop(true);
  }

  private start(): void {
    if (this.isRetired) return;
    const program = new Program(this.machine, 'the endpoint');
    const endpoint = new Endpoint(program.host, this.cluster, {
      port: ENDPOINT_PORT,
      standalone: false,
      isLoopback: () => true,
      incidents: { report: () => {}, wakeReader: () => {} },
      log: () => {},
      refresh: () => this.refresh(),
      killScripts: async () => false,
      hasLongScripts: () => false,
      owners: OWNERS,
      refusals: new Refusals(program.host, () => {}),
      tls: () => null,
    });
    this.machine.loopback.listen(ENDPOINT_PORT, program.process, (link) => {
      endpoint.accept(link).catch(program.failed);
    });
    endpoint.start();
    this.running = { program, endpoint };
  }

  private stop(isKill: boolean): void {
    if (this.running === null) return;
    const { endpoint, program } = this.running;
    const exit = (): void => {
      program.end();
      for (const server of this.servers.values()) server.endpointEnded();
      this.machine.queue.after(RESTART_MS, () => this.start());
    };
    this.running = null;
    this.machine.loopback.close(ENDPOINT_PORT, program.process);
    if (isKill) exit();
    else endpoint.stop().then(exit, program.failed);
  }

  private get cluster(): ServedCluster {
    const { generations, plan } = this.machine;
    return {
      clusterId: CLUSTER_ID,
      engine: plan.engine,
      sharding: plan.sharding && { ...plan.sharding, redirects: false },
      nodes: deployedAddressesOf(this.machine),
      proxy: plan.proxy,
      adaptiveHeartbeat: plan.idleHeartbeatMs !== undefined,
      password: null,
      electionTimeoutMs: plan.electionTimeoutTicks * plan.tickMs,
      requestTimeoutMs: plan.requestTimeoutMs,
      progressedAtMs: () => 0,
      isRestarting: this.isRestarting,
      beginGeneration: (id) => {
        const generation = (generations.get(id) ?? 0) + 1;
        generations.set(id, generation);
        return generation;
      },
    };
  }
}
