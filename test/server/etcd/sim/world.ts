/**
 * Runs real gateways and the model of etcd on virtual time. Time advances whenever the test waits, so it must wait only for things of
 * this world. The same seed then gives the same run.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { EventQueue } from '../../../../src/verify/sim/world/event-queue.js';
import { RandomStreams } from '../../../../src/verify/sim/world/random-streams.js';
import { EtcdModel, MEMBERS } from './etcd-model.js';
import { ModelMember } from './model-connection.js';
import { type GatewayOptions, SimulatedGateway } from './simulated-gateway.js';

const RUN_MS_MAX = 1_200_000;
const LEASE_CHECK_MS = 500;
const POLL_MS = 10;
/** By then, a gateway has read the time of etcd again. */
const STEP_NOTICED_MS = 100;

export class World {
  readonly queue = new EventQueue();
  readonly etcd = new EtcdModel(() => this.nowMs);
  /** The first one is the leader. */
  readonly members = MEMBERS.map(
    ({ clientUrls, id }) => new ModelMember(this.queue, this.etcd, id, clientUrls[0]!),
  );
  readonly random: RandomStreams;
  private started = 0;

  constructor(seed: number) {
    this.random = new RandomStreams({ seed }, 'gateways');
    const check = () => {
      this.etcd.expireLeases();
      this.queue.after(LEASE_CHECK_MS, check);
    };
    check();
  }

  get nowMs(): number {
    return this.queue.nowMs;
  }

  /** Starts a gateway, which connects a moment later. */
  gateway(options: GatewayOptions = {}): SimulatedGateway {
    this.started += 1;
    return new SimulatedGateway(`g${this.started}`, this, options);
  }

  /** Null hides the time of etcd, as a port that serves only gRPC does. */
  setEtcdClock(aheadMs: number | null): void {
    for (const member of this.members) member.clockAheadMs = aheadMs;
  }

  /** Sets the clocks of etcd and of these gateways forward together, as a sleep of their machine does. */
  async stepClocks(gateways: readonly SimulatedGateway[], byMs: number): Promise<void> {
    for (const member of this.members) if (member.clockAheadMs !== null) member.clockAheadMs += byMs;
    for (const { clock } of gateways) clock.jump(byMs);
    await this.sleep(STEP_NOTICED_MS);
  }

  sleep(durationMs: number): Promise<void> {
    return new Promise((wake) => this.queue.after(durationMs, wake));
  }

  async until(holds: () => unknown, timeoutMs = 60_000): Promise<void> {
    for (const endMs = this.nowMs + timeoutMs; !(await holds()); await this.sleep(POLL_MS))
      if (this.nowMs > endMs) throw new Error(`This did not hold within ${timeoutMs} virtual ms: ${holds}`);
  }

  /** Returns the function that stops all members, restores the present data, and starts them again. */
  snapshot(): (downMs?: number) => Promise<void> {
    const restore = this.etcd.snapshot();
    return async (downMs = 200) => {
      const starts = this.members.map((member) => member.stop());
      restore();
      await this.sleep(downMs);
      for (const start of starts) start();
    };
  }
}

export async function simulate<Result>(body: (world: World) => Promise<Result>, seed = 1): Promise<Result> {
  const world = new World(seed);
  let isOver = false;
  const end = () => {
    isOver = true;
  };
  const result = body(world);
  result.then(end, end);
  // The gateway uses promises, and all that are ready must continue before the next event.
  for (await nextTurn(); !isOver; await nextTurn()) {
    if (world.nowMs > RUN_MS_MAX) throw new Error(`The run with seed ${seed} does not end.`);
    world.queue.runNext();
  }
  return result;
}
