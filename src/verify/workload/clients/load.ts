/** Runs clients against a real cluster and records their operations. Each tool only decides what they send, and when. */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { pause } from '../../../base/system/poll.js';
import { isOperatingError } from '../../../cluster/api/client-error.js';
import type { HistoryCommand } from '../../check/history.js';
import type { Answer, OperationLog, Request } from '../operation-log.js';
import { type ClientOptions, RoamingClient, type Target } from './roaming-client.js';

/** Avoids a tight loop after a refusal, or while no node is reachable. */
const RETRY_MS = 10;

export interface ClientPlan extends ClientOptions {
  readonly name: string;
  /** The requests to send now; several single commands are pipelined. None: the client is done. */
  next(): readonly Request[];
  /** The time between those requests. Default: they are sent together. */
  readonly gapMs?: number;
  /** Called for each new connection. */
  connected?(): void;
  /** How long to wait before the next requests. */
  pauseMs?(): number;
  /** Whether to send the next requests to another node, although this one works. */
  switchesNode?(): boolean;
  /** Called whenever no node could be reached. */
  unreachable?(error: Error): void;
}

/** A request that a node has just failed. */
export interface Failure {
  readonly node: string;
  readonly command: HistoryCommand;
  readonly cause: NonNullable<Answer['failure']>;
}

export type OnFailure = (failure: Failure, tookMs: number) => void;

export class Load {
  failed: OnFailure | null = null;
  private readonly clients: readonly (readonly [RoamingClient, ClientPlan])[];
  private stopping = new AbortController();
  private runs: Promise<unknown> = Promise.resolve();

  constructor(
    target: Target,
    plans: readonly ClientPlan[],
    /** Null if the whole history would take too much memory. Each request still gets its answer. */
    private readonly log: OperationLog | null,
  ) {
    this.clients = plans.map((plan) => [new RoamingClient(target, plan), plan]);
  }

  /** The positions of the clients that are connected to `node` now. */
  clientsOf(node: string): readonly number[] {
    return this.clients.flatMap(([client], position) => (client.node === node ? [position] : []));
  }

  /** Runs all clients, or the one at position `only`, until they are done or stopped. Rejects only for a bug. */
  start(only?: number): Promise<unknown> {
    this.stopping = new AbortController();
    // Node.js warns of more than ten listeners, but every client has one.
    setMaxListeners(this.clients.length, this.stopping.signal);
    const chosen = only === undefined ? this.clients : this.clients.slice(only, only + 1);
    this.runs = Promise.all(chosen.map(([client, plan]) => this.run(client, plan)));
    // `stop` reports the error to a caller that does not wait here.
    this.runs.catch(() => undefined);
    return this.runs;
  }

  /** Returns once every current operation has ended. Connections stay open for another start. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await this.runs;
  }

  /** Abandons current operations; their outcome is then unknown. */
  close(): void {
    this.stopping.abort();
    for (const [client] of this.clients) client.close();
  }

  private async run(client: RoamingClient, plan: ClientPlan): Promise<void> {
    const { signal } = this.stopping;
    for (let hasFailed = false; !signal.aborted;) {
      const pauseMs = Math.max(plan.pauseMs?.() ?? 0, hasFailed ? RETRY_MS : 0);
      if (pauseMs > 0) await pause(pauseMs, signal);
      const node = await this.connect(client, plan);
      hasFailed = node === null;
      if (node === null || signal.aborted) continue;
      const sent: Promise<boolean>[] = [];
      for (const request of plan.next()) {
        if (plan.gapMs !== undefined && sent.length > 0) {
          await sleep(plan.gapMs);
          if (client.node === null) break;
        }
        sent.push(this.perform(client, plan, node, request));
      }
      if (sent.length === 0) return;
      hasFailed = (await Promise.all(sent)).includes(false);
    }
  }

  private async connect(client: RoamingClient, plan: ClientPlan): Promise<string | null> {
    if (plan.switchesNode?.() === true) client.leave();
    try {
      const isNew = client.node === null;
      const node = await client.connect();
      if (isNew) plan.connected?.();
      return node;
    } catch (error) {
      if (!isOperatingError(error)) throw error;
      plan.unreachable?.(error);
      return null;
    }
  }

  /** Returns false if the request was refused. */
  private async perform(
    client: RoamingClient,
    plan: ClientPlan,
    node: string,
    request: Request,
  ): Promise<boolean> {
    const { command } = request;
    const sentMs = performance.now();
    const operation = this.log?.begin(plan.name, node, command);
    const answer = await client.send(command);
    if (operation !== undefined) this.log?.end(operation, answer);
    if (answer.failure !== undefined)
      this.failed?.({ node, command, cause: answer.failure }, performance.now() - sentMs);
    request.ended?.(answer, node);
    return answer.outcome !== 'refused';
  }
}
