/** Programs that use conclave's own client, as the library, the REPL and the commands do. */

import type { ClientHost } from '../../../../base/host/client-host.js';
import type { Random } from '../../../../base/random/random.js';
import { ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { ClientError, unanswered } from '../../../../cluster/api/client-error.js';
import { ConnectionSettings } from '../../../../cluster/api/connection-commands.js';
import type { CallOptions } from '../../../../cluster/api/keys.js';
import { ClusterClient } from '../../../../cluster/client/cluster-client.js';
import type { ClusterClientOptions } from '../../../../cluster/client/failover.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import type { ToolPlan } from '../../plan.js';
import { ViolationError } from '../../violation.js';
import type { Ledger, Way } from '../ledger.js';
import { CLUSTER_ID, deployedAddressesOf, Program } from '../machine.js';
import { type Client, type ClientWorld, noteSent, takeReply } from './client.js';
import { type Command, reading, transaction, writing } from './requests.js';

const TIMEOUT_MS = 10_000;
const PAUSE_MS_MAX = 400;
const BURST_MAX = 12;
const GAP_MS_MAX = 60;
/** The chance that the program ends after a round, and a new one takes over its key. */
const ENDING_CHANCE = 0.2;
/** Its receipt outlasts its client. */
const LONG_REPLY_SCRIPT = "redis.call('INCR', KEYS[1]) return string.rep('x', 40000)";

/** The client tries the nodes in an order of its own. */
export function ownClientOptions(world: ClientWorld, host: ClientHost, random: Random): ClusterClientOptions {
  const { plan } = world;
  const members = random.sample(deployedAddressesOf(world), plan.nodes.length);
  return {
    host,
    members: () => members,
    password: null,
    cluster: () => ({ clusterId: CLUSTER_ID, engine: plan.engine }),
    sharding: plan.sharding && { ...plan.sharding, redirects: false },
    consistency: 'linearizable',
    timeoutMs: TIMEOUT_MS,
  };
}

export class Tool implements Client {
  isIdle = true;
  private readonly program: Program;
  private readonly random: Random;
  private readonly ledger: Ledger;
  /** With shards, its bursts also go to further keys, so that the client uses several lanes. */
  private readonly otherLedgers: readonly Ledger[];
  private runs = 0;

  constructor(
    private readonly world: ClientWorld,
    readonly name: string,
    private readonly plan: ToolPlan,
  ) {
    this.program = new Program(world, name);
    this.program.clock.jump(plan.clockAheadMs);
    this.random = world.random.of(name);
    this.ledger = world.ledgerOf(name);
    this.otherLedgers = world.plan.sharding ? ['b', 'c'].map((suffix) => world.ledgerOf(name + suffix)) : [];
    this.work().catch(this.program.failed);
  }

  end(): void {
    this.program.end();
  }

  private async work(): Promise<void> {
    const { random, world } = this;
    const { hasTransactions } = ENGINES[world.plan.engine];
    while (!world.isEnding()) {
      const client = new ClusterClient({
        ...ownClientOptions(world, this.program.host, random),
        ...(world.plan.sharding && { settings: new ConnectionSettings() }),
      });
      this.runs += 1;
      const way: Way = { name: `${this.name}.${this.runs}`, kind: 'own client', end: null };
      do {
        await this.sleep(PAUSE_MS_MAX);
        this.isIdle = false;
        await (hasTransactions && random.chance(0.3) ? this.transact(client, way) : this.burst(client, way));
        this.isIdle = true;
      } while (!world.isEnding() && !random.chance(ENDING_CHANCE));
      const words = ['EVAL', LONG_REPLY_SCRIPT, '1', `${this.ledger.key}:runs`];
      if (this.plan.hasLongReplies) await this.call(client, way, { words, answered: () => {} });
      client.close();
    }
  }

  /** Calls that do not wait for each other. */
  private async burst(client: ClusterClient, way: Way): Promise<void> {
    const { otherLedgers, random } = this;
    const calls: Promise<unknown>[] = [];
    for (let left = random.integer(1, BURST_MAX); left > 0; left -= 1) {
      const ledger = otherLedgers.length > 0 ? random.pick([this.ledger, ...otherLedgers]) : this.ledger;
      const request = random.chance(0.8) ? writing(ledger, random.chance(0.1)) : reading(ledger);
      for (const command of request(way))
        calls.push(this.call(client, way, command).catch(this.program.failed));
      if (random.chance(0.5)) await this.sleep(GAP_MS_MAX);
    }
    await Promise.all(calls);
  }

  /** Each step waits for its reply. After a failure the program starts again, since its connection may still be in the transaction. */
  private async transact(client: ClusterClient, way: Way): Promise<void> {
    const commands = transaction(this.ledger)(way);
    const queued = commands.slice(0, -1).map(({ words }) => words);
    for (const [at, command] of commands.entries()) {
      const options = { isBound: at > 0, transaction: at === queued.length ? queued : undefined };
      if (await this.call(client, way, command, options)) continue;
      if (at < queued.length) commands.at(-1)?.answered(new ErrorReply('EXECABORT it was never sent'));
      if (at > 0) await client.call(['DISCARD'], { isBound: true }).catch(unanswered);
      return;
    }
  }

  /** Resolves with whether it has succeeded. */
  private async call(
    client: ClusterClient,
    way: Way,
    command: Command,
    options?: CallOptions,
  ): Promise<boolean> {
    const isBeforeExec = options !== undefined && options.transaction === undefined;
    let isExcused = false;
    noteSent(this.world, way.name, client.connectedTo?.id ?? 'any node', command);
    const reply: Reply = await client.call(command.words, options).catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error;
      // What comes before EXEC has no id, and no effect either.
      if (error.code === 'UNKNOWN_OUTCOME' && this.world.knowsOutcomes && !isBeforeExec)
        throw new ViolationError('own clients learn outcomes', `${way.name} was told: ${error.message}`);
      // A transaction cannot move to another node by itself. The REPL queues it again after these.
      isExcused = options?.isBound === true && ['UNREACHABLE', 'NO_QUORUM'].includes(error.code);
      return new ErrorReply(
        `${error.code === 'UNKNOWN_OUTCOME' ? 'UNKNOWNOUTCOME' : 'ERR'} ${error.message}`,
      );
    });
    takeReply(this.world, way.name, command, reply, isExcused);
    return !(reply instanceof ErrorReply);
  }

  private sleep(msMax: number): Promise<void> {
    return new Promise((resolve) => this.program.host.after(this.random.between(0, msMax), resolve));
  }
}
