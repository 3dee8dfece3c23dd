/** The shipped gateway in a simulated process, which a test can ask, pause and kill, and whose calls to etcd it can disturb. */
import { flatReply } from '../../../../src/base/resp/flat-reply.js';
import { ErrorReply, type Reply } from '../../../../src/base/resp/reply.js';
import { newConfiguration } from '../../../../src/protocols/consensus/configuration.js';
import type { Transport } from '../../../../src/server/etcd/client/transport.js';
import type { EtcdEngine } from '../../../../src/server/etcd/etcd-engine.js';
import { EtcdReplica } from '../../../../src/server/etcd/etcd-replica.js';
import type { EtcdSettings } from '../../../../src/server/etcd/settings.js';
import type { Host } from '../../../../src/server/replica/contract/host.js';
import { routeOf } from '../../../../src/server/replica/services/dispatch.js';
import { singleCommand } from '../../../../src/server/store/command.js';
import type { HistoryCommand } from '../../../../src/verify/check/history.js';
import { NodeClock } from '../../../../src/verify/sim/world/clock.js';
import type { EventQueue } from '../../../../src/verify/sim/world/event-queue.js';
import { FrontEnd } from '../../../../src/verify/sim/world/front-end.js';
import type { RandomStreams } from '../../../../src/verify/sim/world/random-streams.js';
import { simulatedHost } from '../../../../src/verify/sim/world/simulated-host.js';
import { withSlowScripts } from '../../replica/script-cluster.js';
import { plain } from '../../store/machine.js';
import { type Call, ModelConnection, type ModelMember, Pausable } from './model-connection.js';

const KILLED = new ErrorReply('UNKNOWNOUTCOME the gateway was killed');
const SLOW_SCRIPT_MS = 1000;
export const REQUEST_MS_MAX = 5000;
/** Matches the call that raises the barrier. */
export const BARRIER = /"put":{"key":"[^"]*~receipts\/\w+\/barrier/;

export interface GatewayOptions extends Partial<EtcdSettings> {
  readonly prefix?: string;
  readonly user?: string | undefined;
  /** The members that it calls, with the preferred one first. */
  readonly members?: readonly ModelMember[];
  /** The mean time of a message to or from etcd. */
  readonly latencyMs?: number;
  /** Whether its timeouts leave out stalls and elections, as those of a real process do. */
  readonly hasExcuses?: boolean;
}

interface Surroundings {
  readonly queue: EventQueue;
  readonly random: RandomStreams;
  readonly members: readonly ModelMember[];
}

export class SimulatedGateway extends Pausable {
  readonly replica: EtcdReplica;
  readonly engine: EtcdEngine;
  readonly frontEnd: FrontEnd;
  readonly clock: NodeClock;
  /** It is silent, and all simulated processes share it. */
  readonly log: Host['log'];
  readonly connections: ModelConnection[] = [];
  /** Every call that it has made. */
  readonly calls: Call[] = [];
  intercept: (call: Call) => unknown = (call) => call.send();
  /** Gets each reply, with the time that its request has taken. */
  replied: (reply: Reply, tookMs: number) => void = () => {};
  isKilled = false;
  /** The endpoint has given up its connections of lower generations. */
  generation = 0;
  /** Its clocks move on during slow scripts, while virtual time stands still. */
  private workedMs = 0;
  private readonly pending = new Set<(reply: Reply) => void>();

  constructor(
    readonly id: string,
    world: Surroundings,
    { hasExcuses, latencyMs = 1, members = world.members, prefix = 'p/', user, ...given }: GatewayOptions,
  ) {
    super(world.queue);
    const random = world.random.of(id);
    const trueClock = new NodeClock(() => world.queue.nowMs);
    this.clock = new NodeClock(() => world.queue.nowMs + this.workedMs);
    const after = (delayMs: number, action: () => void) =>
      this.after(delayMs, () => this.isKilled || action());
    const host = simulatedHost({
      id,
      clock: this.clock,
      random,
      plan: after,
      interpreter: withSlowScripts(() => {
        this.workedMs += SLOW_SCRIPT_MS;
      }),
      witness: hasExcuses ? { names: () => [], look: () => null } : undefined,
      // A gateway has no files and no peers.
      fileSystem: undefined as never,
      send: () => false,
      record: () => {},
      failed: (error) => {
        throw error;
      },
    });
    this.log = host.log;
    const caller = {
      after,
      latencyMs: () => latencyMs * random.of('network').between(0.5, 1.5),
      dispatch: (call: Call) => {
        this.calls.push(call);
        this.intercept(call);
      },
    };
    const transport: Transport = {
      connect: (url, connected) => {
        const member = world.members.find((one) => one.url === url)!;
        return this.connections[this.connections.push(new ModelConnection(member, caller, connected)) - 1]!;
      },
      readMetrics: async () => null,
      readTimeMs: async (url) => {
        const { clockAheadMs } = world.members.find((member) => member.url === url)!;
        return clockAheadMs === null ? null : Math.floor((trueClock.wallMs() + clockAheadMs) / 1000) * 1000;
      },
    };
    const settings = {
      id,
      configuration: newConfiguration([id]),
      requestTimeoutMs: REQUEST_MS_MAX,
      access: {
        endpoints: members.map(({ url }) => url),
        prefix,
        user: user ?? null,
        password: null,
        certificates: {},
      },
      pin: { id: '7', save: () => {} },
      identity: { host: id, port: 6379, pid: 1, release: 'simulated' },
      ...given,
    };
    const isFenced = (_: string, generation: number) => generation < this.generation;
    this.replica = new EtcdReplica(settings, { ...host, isFenced }, transport);
    this.engine = this.replica.engine;
    this.frontEnd = new FrontEnd(this.engine, host, settings);
    this.replica.start();
  }

  run(command: HistoryCommand): Promise<Reply> {
    return new Promise((answer) => {
      const startedMs = this.queue.nowMs;
      this.pending.add(answer);
      this.after(0, () => {
        if (this.isKilled) return answer(KILLED);
        this.frontEnd.run(command, (reply) => {
          if (!this.pending.delete(answer)) throw new Error(`${JSON.stringify(command)} was answered twice.`);
          this.replied(reply, this.queue.nowMs - startedMs);
          answer(reply);
        });
      });
    });
  }

  /** Several lines are a transaction. An error becomes its text. */
  async ask(...lines: (string | string[])[]): Promise<unknown> {
    const commands = lines.map((line) => (Array.isArray(line) ? line : line.split(' ')));
    const reply = await this.run(
      commands.length > 1 ? { kind: 'transaction', commands } : { kind: 'single', words: commands[0]! },
    );
    return plain(reply instanceof ErrorReply ? reply : flatReply(reply));
  }

  /** Opens a connection. The returned function sends a command on it, as a session does with the writes of a pipeline and the reads between them. */
  connect(): (line: string | string[]) => Promise<unknown> {
    const { readInOrder, write } = this.engine.pipeline();
    return async (line) => {
      const command = singleCommand(Array.isArray(line) ? line : line.split(' '));
      const reply = await new Promise<Reply>((answer) => {
        if (this.isKilled) return answer(KILLED);
        this.pending.add(answer);
        (routeOf(command.arguments[0]!)!.isWrite ? write : readInOrder!)(command, (given) => {
          this.pending.delete(answer);
          answer(given);
        });
      });
      return plain(reply instanceof ErrorReply ? reply : flatReply(reply));
    };
  }

  /** Resolves with the next such call, which stays in the gateway until the test sends it. */
  hold(pattern: RegExp): Promise<Call> {
    const usual = this.intercept;
    return new Promise((held) => {
      this.intercept = (call) => {
        if (!pattern.test(call.text)) return usual(call);
        this.intercept = usual;
        return held(call);
      };
    });
  }

  /** Resolves when etcd has handled the next such call. */
  async next(pattern: RegExp): Promise<void> {
    await (await this.hold(pattern)).send();
  }

  /** Keeps the outcome of lost calls unknown until the returned function is called. */
  refuseBarriers(text = 'etcdserver: no leader'): () => void {
    let isRefusing = true;
    const usual = this.intercept;
    this.intercept = (call) => (isRefusing && BARRIER.test(call.text) ? call.fail(text) : usual(call));
    return () => {
      isRefusing = false;
    };
  }

  /** The calls that are on their way still arrive. */
  kill(): void {
    this.isKilled = true;
    this.intercept = () => {};
    this.engine.close();
    for (const answer of this.pending) answer(KILLED);
  }
}
