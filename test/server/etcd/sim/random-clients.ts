/** The clients of a random run. Those of the history are judged at its end, and the others throw at a wrong reply. */

import type { Random } from '../../../../src/base/random/random.js';
import { ErrorReply, type Reply } from '../../../../src/base/resp/reply.js';
import { ConnectionOrderChecker } from '../../../../src/verify/check/connection-order.js';
import { FencingTokens } from '../../../../src/verify/check/fencing-tokens.js';
import type { CommandWords, HistoryCommand } from '../../../../src/verify/check/history.js';
import { APPLICATION_KINDS } from '../../../../src/verify/workload/application-source.js';
import { plainReply } from '../../../../src/verify/workload/plain-reply.js';
import { drawWorkload, OperationSource } from '../../../../src/verify/workload/workload.js';
import { overtakingIn } from './ordered-writes.js';
import type { SimulatedGateway } from './simulated-gateway.js';
import type { ListStep, Theme } from './themes.js';
import { isRefusal, isUnknown, type Timelines } from './timelines.js';
import type { World } from './world.js';

type Source = Pick<OperationSource, 'next' | 'noteUnknown' | 'reads'>;

const UNKNOWN_WRITES_MAX = 4;
/** By then, the late copy of a call has arrived. */
const LATE_MS_MAX = 2600;
/** Like Redis, a gateway counts a time to live from the beginning of the present millisecond. */
const EARLY_MS_MAX = 1;
/** It takes a gateway a second or two to notice that etcd has started its leases again. */
const TAKEOVER_MS_MAX = 2500;
/** How long a silent watch may delay a waiting client. */
export const WAKING_MS_MAX = 8000;

/** Lists that need parts and drafts, and that change their names. All elements are equally long, so that only a digest tells two logs apart. */
class LargeLists implements Source {
  private elements = 0;
  private unknownWrites = 0;
  private readonly width: number;

  constructor(
    private readonly random: Random,
    private readonly steps: readonly ListStep[],
  ) {
    this.width = random.pick([4, 20, 20, 20, 20]);
  }

  /** Each unknown outcome multiplies the work of the checker, so new keys replace those that have had a few. */
  private get keys(): string[] {
    return ['a', 'b'].map((letter) => letter + Math.floor(this.unknownWrites / UNKNOWN_WRITES_MAX));
  }

  get reads(): CommandWords[] {
    return this.keys.map((key) => ['LRANGE', key, '0', '-1']);
  }

  next(): HistoryCommand {
    const { keys, random, width } = this;
    const [key, other] = (random.chance(0.15) ? keys.toReversed() : keys) as [string, string];
    const push = (count: number) => [
      random.pick(['LPUSH', 'RPUSH']),
      key,
      ...Array.from({ length: count }, () => String(++this.elements).padStart(width, 'e')),
    ];
    const commands: Record<ListStep, CommandWords> = {
      push: push(1),
      'long push': push(140 / width),
      read: ['LRANGE', key, '0', '-1'],
      rename: ['RENAME', key, other],
      delete: ['DEL', other],
      pop: ['LPOP', key],
      trim: ['LTRIM', key, '3', '-4'],
    };
    return { kind: 'single', words: commands[random.pick(this.steps)] };
  }

  noteUnknown(): void {
    this.unknownWrites += 1;
  }
}

export class RandomClients {
  private readonly random: Random;
  private readonly sources: readonly Source[];
  private readonly tokens = new FencingTokens<{ token: number }>();
  private names = 0;

  constructor(
    private readonly world: World,
    private readonly theme: Theme,
    private readonly gateways: readonly SimulatedGateway[],
    private readonly timelines: Timelines,
  ) {
    const random = world.random.of('clients');
    this.random = random;
    const { keys, weights } = drawWorkload(random);
    const applications = random.sample(APPLICATION_KINDS, 2).map((kind) => [kind, 12] as const);
    this.sources = [
      new LargeLists(random, theme.listSteps),
      new OperationSource(
        { keys, weights: [...weights, ...applications], elementBytes: random.pick([0, 30]) },
        random,
      ),
    ];
  }

  async work(): Promise<void> {
    const clients = {
      lists: () => this.session(this.sources[0]!),
      commands: () => this.session(this.sources[1]!),
      overwrite: () => Promise.all([1, 2, 3].map(() => this.repeat(1, () => this.overwrite()))),
      pipeline: () => this.repeat(3, () => this.pipeline()),
      order: () => this.repeat(3, () => this.order()),
      flush: () => this.repeat(4, () => this.flush()),
      lock: () => this.repeat(5, () => this.contend()),
      mutex: () => this.mutex(),
      deadline: () => this.deadline(),
      probe: () => this.probe(),
    };
    await Promise.all(this.theme.clients.map((kind) => clients[kind]()));
  }

  /** Once the faults are over, a gateway must serve every key. */
  async readAll(gateway: SimulatedGateway): Promise<void> {
    const commands = [['INCR', 'c1'], ...this.sources.flatMap(({ reads }) => reads)];
    const replies = await Promise.all(
      commands.map((words) => this.record(this.newName(), gateway, { kind: 'single', words })),
    );
    const failure = replies.find((reply) => isRefusal(reply) || isUnknown(reply));
    if (failure) throw new Error(`${gateway.id} does not recover: ${JSON.stringify(failure)}`);
  }

  /** Once the faults are over, a blocked client must get what another gateway pushes, whatever has become of its own gateway's watch. */
  async wake(gateway: SimulatedGateway, pusher: SimulatedGateway): Promise<void> {
    const key = this.newName();
    const popped = gateway.ask(`BLPOP ${key} ${WAKING_MS_MAX / 1000}`);
    await this.world.sleep(50);
    await pusher.ask(`RPUSH ${key} job`);
    const reply = await popped;
    if (!Array.isArray(reply)) throw new Error(`A blocked client of ${gateway.id} does not wake: ${reply}`);
  }

  private session(source: Source): Promise<void> {
    let [client, gateway] = [this.newName(), this.random.pick(this.gateways)];
    let restoresSeen = 0;
    return this.repeat(20, async () => {
      if (gateway.isKilled || this.random.chance(0.6)) gateway = this.random.pick(this.gateways);
      const [command, restores] = [source.next(), this.restores];
      if (isUnknown(await this.record(client, gateway, command)) || restores !== this.restores) {
        source.noteUnknown(command);
        client = this.newName();
      } else if (restores > restoresSeen) {
        // The first write after a restore reuses a revision, and any gateway may still have the lost one in its cache.
        restoresSeen = restores;
        const read = { kind: 'single', words: source.reads[0]! } as const;
        await Promise.all(this.gateways.map((each) => this.record(this.newName(), each, read)));
      }
    });
  }

  /** Linearizability lets a write of unknown outcome happen at any later time. The write barrier does not, once its gateway has written again. */
  private async overwrite(): Promise<void> {
    const [gateway, key, restores] = [this.random.pick(this.gateways), this.newName(), this.restores];
    const replies = [];
    for (const value of [1, 2, 3, 4]) replies.push(await gateway.ask(`SET ${key} ${value}`));
    if (replies.some((reply) => reply !== 'OK')) await this.world.sleep(500);
    const value = Number(await gateway.ask(`GET ${key}`));
    if (value <= replies.lastIndexOf('OK') && restores === this.restores)
      throw new Error(`A late call has undone a later write of ${key}.`);
  }

  private async pipeline(): Promise<void> {
    const [gateway, checker, restores] = [
      this.random.pick(this.gateways),
      new ConnectionOrderChecker(this.newName()),
      this.restores,
    ];
    const write = async (delayMs: number) => {
      await this.world.sleep(delayMs);
      const { command, end } = checker.next();
      const reply = await gateway.run(command);
      const failure = isUnknown(reply) ? 'unknown' : isRefusal(reply) && 'refused';
      const problem = end(failure || { replaced: plainReply(reply) });
      if (problem !== null && restores === this.restores)
        throw new Error(`A pipeline lost its order: ${problem}.`);
    };
    await Promise.all([0, 0, 3, 6, 9].map(write));
  }

  private async order(): Promise<void> {
    const { restores } = this;
    const problem = await overtakingIn(this.world, this.gateways, this.random, this.newName());
    if (problem !== null && restores === this.restores) throw new Error(problem);
  }

  /** Frees a full etcd, and writes again. It deletes the keys of all other clients, so it must be the only one. */
  private async flush(): Promise<void> {
    const { gateways, random, world } = this;
    await Promise.all(gateways.map((gateway) => gateway.ask('SET flushed old')));
    world.etcd.isFull = true;
    const reply = await random
      .pick(gateways)
      .ask(random.pick(['FLUSHALL', 'FLUSHDB', 'SUNIONSTORE flushed none']));
    if (!String(reply).startsWith('UNKNOWN') && world.etcd.names(/flushed/).length > 0)
      throw new Error(`A full etcd cannot be freed: ${reply}`);
    world.etcd.isFull = false;
    world.etcd.put('p/0/flushed', 'new');
    await world.sleep(LATE_MS_MAX);
    if (world.etcd.names(/flushed/).length === 0) throw new Error('A late call has deleted a newer key.');
  }

  private async contend(): Promise<void> {
    const [owner, sentMs] = [this.newName(), this.world.nowMs];
    const token = await this.random.pick(this.gateways).ask(`LOCK ACQUIRE lock ${owner} 1000 WAIT 200`);
    if (typeof token !== 'number') return;
    if (this.tokens.first.has(token) || this.tokens.newerThan(token, sentMs))
      throw new Error(`The fencing token ${token} does not rise.`);
    this.tokens.add({ token }, this.world.nowMs);
    await this.random.pick(this.gateways).ask(`LOCK RELEASE lock ${owner}`);
  }

  /** Takes a lock with `SET NX` whenever it can, and never releases it. */
  private async mutex(): Promise<void> {
    let [heldUntilMs, freeMs] = [0, 0];
    for (let left = 60; left > 0; left -= 1) {
      // An attempt just before the end is the one that a small error of a clock lets through.
      const untilEndMs = heldUntilMs - this.world.nowMs - this.random.pick([5, 50, 500]);
      await this.world.sleep(Math.min(untilEndMs > 0 ? untilEndMs : 1000, this.random.between(0, 1000)));
      const [ttlMs, sentMs] = [this.random.pick([300, 3000, 4001, 8000]), this.world.nowMs];
      if ((await this.random.pick(this.gateways).ask(`SET mutex 1 NX PX ${ttlMs}`)) !== 'OK') continue;
      const earlyMs = heldUntilMs - this.world.nowMs;
      if (earlyMs > EARLY_MS_MAX)
        throw new Error(`A lock was taken ${Math.round(earlyMs)} ms before its end.`);
      // With right clocks, no gateway is killed, so the one that has set the lock ends it however etcd prolongs its lease.
      if (!this.theme.hasWrongClocks && this.world.nowMs - Math.max(freeMs, sentMs) > TAKEOVER_MS_MAX)
        throw new Error('A lock was free only long after its end.');
      [heldUntilMs, freeMs] = [sentMs + ttlMs, this.world.nowMs + ttlMs];
    }
  }

  /** Writes and deletes a key that always expires at the same time, so that the ids of its revoked leases would fit again. */
  private async deadline(): Promise<void> {
    const timeMs = this.gateways[0]!.clock.wallMs() + 3_600_123;
    for (let left = 12; left > 0; left -= 1) {
      const gateway = this.random.pick(this.gateways);
      await gateway.ask(`SET token 1 PXAT ${timeMs}`);
      await this.world.sleep(100);
      if ((await gateway.ask('DEL token')) === 0) throw new Error('A late call has deleted a newer key.');
      await this.world.sleep(6000);
    }
  }

  /** Keeps asking all gateways, as a health check does. */
  private async probe(): Promise<void> {
    for (let left = 20; left > 0; left -= 1) {
      await this.world.sleep(1000);
      await Promise.all(this.gateways.map((gateway) => gateway.ask('SET probe 1 EX 600')));
    }
  }

  /** Once the faults are over, a gateway must have a watch that works, and not only poll. */
  async watch({ engine: { changes }, id }: SimulatedGateway): Promise<void> {
    const end = changes.subscribe({ changed: () => {}, missed: () => {} });
    await this.world
      .until(() => changes.isLive, 5 * WAKING_MS_MAX)
      .catch(() => Promise.reject(new Error(`The watch of ${id} stays dead.`)));
    end();
  }

  private async record(client: string, gateway: SimulatedGateway, command: HistoryCommand): Promise<Reply> {
    const end = this.timelines.invoke(client, command);
    const reply = await gateway.run(command);
    if (reply instanceof ErrorReply && /parts/.test(reply.message)) throw new Error(reply.message);
    end(reply);
    return reply;
  }

  private async repeat(times: number, step: () => Promise<void>): Promise<void> {
    const pauseMsMax = this.random.pick([50, 500]) / times;
    for (let left = times; left > 0; left -= 1) {
      await this.world.sleep(this.random.between(0, pauseMsMax));
      await step();
    }
  }

  private get restores(): number {
    return this.timelines.ended.length;
  }

  private newName(): string {
    return `n${++this.names}`;
  }
}
