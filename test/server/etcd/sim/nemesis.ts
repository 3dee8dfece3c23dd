/** Keeps the gateways of a random run going, and aims faults at their calls. */

import type { Random } from '../../../../src/base/random/random.js';
import type { Call } from './model-connection.js';
import type { GatewayOptions, SimulatedGateway } from './simulated-gateway.js';
import type { Fault, Theme } from './themes.js';
import type { Timelines } from './timelines.js';
import type { World } from './world.js';

const FAULTS_MAX = 16;

export class Nemesis {
  readonly gateways: SimulatedGateway[];
  /** The names of the faults that have struck. */
  readonly struck: string[] = [];
  private readonly random: Random;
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
    this.gateways = Array.from({ length: random.integer(2, 4) }, () => this.start());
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
      members: random.sample(world.members, 3),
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
    this.started(gateway);
    return gateway;
  }

  private durationMs(): number {
    return this.random.between(0, this.random.pick([40, 400, 400, 2500]));
  }

  private later(action: () => unknown): Promise<unknown> {
    return this.world.sleep(this.durationMs()).then(() => action());
  }
}
