/** Keeps the gateways of a random run going, and aims faults at their calls. */

import type { Random } from '../../../../src/base/random/random.js';
import type { Call } from './model-connection.js';
import type { GatewayOptions, SimulatedGateway } from './simulated-gateway.js';
import type { Fault, Theme } from './themes.js';
import type { Timelines } from './timelines.js';
import type { World } from './world.js';

const FAULTS_MAX = 16;
/** Within this time, gateways have told each other of a step, or have read the base of their clocks. */
export const SETTLING_MS = 4000;
const REPLAY_MS_MAX = 15_000;
const SLEEP_MS = 20_000;

export class Nemesis {
  readonly gateways: SimulatedGateway[];
  /** The names of the faults that have struck. */
  readonly struck: string[] = [];
  /** When all clocks have last stepped together. */
  sleptMs = Number.NEGATIVE_INFINITY;
  private readonly random: Random;
  private readonly hasOneAddress: boolean;
  private clockErrors = 0;
  private readonly lasting: unknown[] = [];
  private snapshot: { readonly takenMs: number; readonly restore: (downMs: number) => Promise<void> } | null =
    null;
  private isOver = false;

  constructor(
    private readonly world: World,
    private readonly theme: Theme,
    private readonly timelines: Timelines,
    private readonly options: GatewayOptions,
    /** Gets each new gateway. */
    private readonly started: (gateway: SimulatedGateway) => void,
  ) {
    const random = world.random.of('nemesis');
    this.random = random;
    this.hasOneAddress = theme.hasWrongClocks === true && random.chance(0.5);
    this.gateways = Array.from({ length: random.integer(theme.hasWrongClocks ? 1 : 2, 4) }, () =>
      this.start(),
    );
    world.etcd.observers.add((events) => {
      // A snapshot that follows a new part has something to lose.
      const hasPart = events.some(({ keyValue: { key, value } }) => key.includes('~parts') && value !== '');
      if (random.chance(hasPart ? 0.7 : 0.05))
        this.snapshot ??= { takenMs: world.nowMs, restore: world.snapshot() };
    });
  }

  /** Resolves when every fault has ended. */
  async heal(): Promise<void> {
    this.isOver = true;
    await Promise.all(this.lasting);
    if (this.theme.hasWrongClocks) for (const { clock } of this.gateways) clock.correct();
    if (this.clockErrors > 0) await this.world.sleep(3 * SETTLING_MS);
  }

  private readonly faults: Record<Fault, (call: Call, gateway: SimulatedGateway) => unknown> = {
    'lost answer': (call: Call) => call.loseAnswer(),
    'late answer': (call: Call) => call.send(this.durationMs()),
    'lost call': (call: Call) => call.fail(),
    'slow call': (call: Call) => this.later(call.send),
    'late call': (call: Call) => Promise.all([call.fail(), this.later(call.send)]),
    'dropped call': () => undefined,
    'repeated call': (call: Call) => call.copy().then(() => call.send()),
    'late copy': (call: Call) => Promise.all([call.send(), this.later(call.copy)]),
    'refused copy': (call: Call) => call.copy().then(() => call.fail('etcdserver: no leader')),
    'refused stream': (call: Call) => call.copy().then(() => call.refuse()),
    election: async (call: Call) => {
      if (this.random.chance(0.3)) await call.send(60_000);
      await this.world.sleep(this.random.between(0, 200));
      this.world.etcd.term += 1;
    },
    'paused gateway': (call: Call, gateway: SimulatedGateway) =>
      Promise.all([call.send(), this.later(gateway.pause())]),
    'killed gateway': async (call: Call, gateway: SimulatedGateway) => {
      if (this.random.chance(0.5)) await call.send();
      if (gateway.isKilled) return;
      gateway.kill();
      this.gateways[this.gateways.indexOf(gateway)] = this.start();
    },
    'paused member': (call: Call) => Promise.all([call.send(), this.later(call.member.pause())]),
    'stopped member': (call: Call) => call.send().then(() => this.later(call.member.stop())),
    'dropped watchers': (call: Call) => {
      for (const connection of call.member.connections) connection.dropWatchers();
      return call.send();
    },
    'hung streams': (call: Call) => {
      for (const connection of call.member.connections) connection.hangStreams();
      return call.send();
    },
    compaction: (call: Call) => Promise.all([call.send(), this.world.etcd.compact()]),
    'clock step': (call: Call, { clock }: SimulatedGateway) => {
      clock.correct();
      if (this.random.chance(0.7)) clock.jump(this.clockErrorMs());
      return call.send();
    },
    'new machine': async (call: Call, gateway: SimulatedGateway) => {
      await call.send();
      if (gateway.isKilled) return;
      gateway.kill();
      this.gateways[this.gateways.indexOf(gateway)] = this.start();
    },
    'prolonged leases': (call: Call) => call.send().then(() => this.world.etcd.elect()),
    'empty entry': (call: Call) => call.send().then(() => this.world.etcd.applyEmptyEntry()),
    'late revocations': async (call: Call) => {
      await call.send();
      const calls = this.gateways.flatMap((gateway) => gateway.calls);
      await Promise.all(calls.filter(({ method }) => method === 'leaseRevoke').map((one) => one.copy()));
    },
    sleep: (call: Call) => {
      this.sleptMs = this.world.nowMs;
      this.clockErrors += 1;
      return Promise.all([call.send(), this.world.stepClocks(this.gateways, SLEEP_MS)]);
    },
    /** A proxy delivers once more any of the calls that it has passed on, of whatever kind and gateway. */
    replay: async (call: Call) => {
      await call.send();
      const calls = this.gateways.flatMap((gateway) => gateway.calls);
      await this.world.sleep(this.random.between(0, REPLAY_MS_MAX));
      await Promise.all(calls.filter(() => this.random.chance(0.7)).map((one) => one.copy()));
    },
    /** A member restarts. A balancer has led the streams there, and the calls may be at another one. */
    'lost tokens': (call: Call, { connections }: SimulatedGateway) => {
      const { id } = this.random.pick(this.world.members);
      this.world.etcd.tokens!.get(id)!.clear();
      for (const connection of connections) connection.moveStreams(id);
      return call.send();
    },
    restore: async (call: Call) => {
      const { snapshot } = this;
      if (snapshot === null) return call.send();
      this.snapshot = null;
      this.timelines.restore(snapshot.takenMs);
      await snapshot.restore(this.random.between(5, 100));
    },
  };

  private start(): SimulatedGateway {
    const { random, world } = this;
    const gateway = world.gateway({
      ...this.options,
      ...(this.hasOneAddress && { identity: { host: 'app', port: 6379, pid: 1, release: 'simulated' } }),
      // Behind a balancer, a gateway has one endpoint, and no check shows it that another member refuses its token.
      members: random.sample(world.members, this.theme.hasUser ? random.pick([1, 1, 3]) : 3),
      latencyMs: random.pick([1, 2, 6]),
    });
    gateway.intercept = (call) => {
      const text = this.isOver || this.struck.length >= FAULTS_MAX ? '' : call.text;
      const [, chance = 0] = this.theme.targets.find(([calls]) => calls.test(text)) ?? [];
      if (!random.chance(chance)) return call.send();
      const kind = random.pick(this.theme.faults);
      this.struck.push(kind);
      // The gateway is in the middle of a step now, and no fault can strike within one.
      return this.lasting.push(world.sleep(0).then(() => this.faults[kind](call, gateway)));
    };
    if (this.theme.hasWrongClocks) gateway.clock.jump(this.clockErrorMs());
    this.started(gateway);
    return gateway;
  }

  /** From 10 ms to an hour, in either direction. Each order of magnitude is equally likely. */
  private clockErrorMs(): number {
    this.clockErrors += 1;
    return this.random.pick([1, -1]) * Math.round(10 * 360_000 ** this.random.between(0, 1));
  }

  private durationMs(): number {
    return this.random.between(0, this.random.pick([40, 400, 400, 2500]));
  }

  private later(action: () => unknown): Promise<unknown> {
    return this.world.sleep(this.durationMs()).then(() => action());
  }
}
