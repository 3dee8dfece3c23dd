/** Replicas that sleep over their quiet ticks do the same, at the same times, as replicas that wake for each. */
import { expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import type { ReplicaEvent } from '../../../../src/contracts/trace/events.js';
import type { Host } from '../../../../src/server/replica/contract/host.js';
import type { ReplicaMessage } from '../../../../src/server/replica/contract/replica-message.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../../seed.js';
import { single, VirtualCluster } from '../virtual-cluster.js';

class ObservedCluster extends VirtualCluster {
  readonly history: string[] = [];
  sleeps = true;
  alarms = 0;

  /** The nodes start at odd times, so that no two timers are due at once and could run in either order. */
  async begin(random: Random): Promise<this> {
    for (const node of this.nodes) {
      node.deploy();
      await this.pass(random.between(1, 9));
    }
    await this.pass(1000);
    return this;
  }

  note(...facts: unknown[]): void {
    this.history.push(`${this.queue.nowMs.toFixed(3)} ${JSON.stringify(facts)}`);
  }

  protected override recorded(node: string, event: ReplicaEvent): void {
    this.note(node, event);
  }

  protected override transmit(from: string, to: string, message: ReplicaMessage): boolean {
    this.note(from, to, message.type, 'message' in message && message.message.type);
    return super.transmit(from, to, message);
  }

  protected override open(id: string, host: Host): ReturnType<VirtualCluster['open']> {
    const alarm: Host['alarm'] = (delayMs, action) =>
      host.after(Math.max(0, delayMs), () => {
        this.alarms += 1;
        action();
      });
    // If turns began with a delay, a message could join that of a quiet tick, and be answered microseconds earlier.
    const soon = (action: () => void): void => void host.after(0, action);
    return super.open(id, { ...host, soon, alarm: this.sleeps ? alarm : undefined });
  }
}

async function historyOf(kind: 'raft' | 'paxos', sleeps: boolean): Promise<readonly string[]> {
  const random = new Random(TEST_SEED);
  const cluster = await Object.assign(new ObservedCluster(kind), { sleeps }).begin(random);
  for (let step = 0; step < (IS_CAMPAIGN ? 1000 : 200); step += 1) {
    const node = random.pick(cluster.nodes);
    const engine = node.replica?.engine;
    const name = random.pick(['a', 'b', 'c']);
    const ttlMs = random.integer(100, 900);
    const answer = (reply: unknown): void => cluster.note(step, reply);
    const lease = { type: 'acquire', name, owner: `o${step}`, ttlMs, value: '', waitMs: ttlMs } as const;
    await random.pick<() => unknown>([
      () => engine?.write(single(`SET ${name} 1 PX ${ttlMs}`), answer),
      () => engine?.write(single(`DEL ${name}`), answer),
      () => engine?.read(single(`GET ${name}`), 'linearizable', answer),
      () => engine?.read(single('DBSIZE'), 'linearizable', answer),
      () => engine?.locks?.run(lease, answer),
      () => cluster.note(engine?.status()),
      () => cluster.nodes.map((each) => each.transferLeadership(node.id)),
      () => cluster.isolated.add(node.id),
      () => cluster.isolated.clear(),
      async () => {
        cluster.isLost = ({ type }) => type === 'forward';
        engine?.write(single('INCR lost'), answer);
        await cluster.pass(random.between(0, 5));
        cluster.isLost = () => false;
        engine?.write(single('INCR early'), answer);
      },
    ])();
    await cluster.pass(random.between(0, random.pick([20, 200, 1000])));
  }
  return cluster.history;
}

it.for(['raft', 'paxos'] as const)(
  `under %s, sleeping changes no message, event, reply or status (TEST_SEED=${TEST_SEED})`,
  async (kind) => {
    const ticking = await historyOf(kind, false);
    const sleeping = await historyOf(kind, true);
    const first = Math.max(0, ticking.findIndex((line, at) => line !== sleeping[at]) - 5);
    expect(sleeping.slice(first, first + 10)).toEqual(ticking.slice(first, first + 10));
    expect(sleeping).toHaveLength(ticking.length);
    expect(ticking.length).toBeGreaterThan(500);
  },
);

it.for([
  ['raft', 110],
  ['paxos', 40],
] as const)('idle nodes of %s wake for at most %i of 300 ticks', async ([kind, alarmsMax]) => {
  const cluster = await new ObservedCluster(kind).begin(new Random(1));
  await cluster.ask('n2', 'SET a 1 EX 100');
  await cluster.pass(100);
  cluster.alarms = 0;
  await cluster.pass(1000);
  expect(cluster.alarms).toBeGreaterThan(0);
  expect(cluster.alarms).toBeLessThanOrEqual(alarmsMax);
});

it('a follower that is paused in its sleep does not hold that time against the leader', async () => {
  const cluster = await new ObservedCluster('raft').restart();
  const follower = cluster.node('n2');
  follower.pause();
  await cluster.pass(2000);
  cluster.history.length = 0;
  follower.resume();
  await cluster.pass(100);
  expect(cluster.history.filter((line) => line.includes('requestVote'))).toEqual([]);
  expect(follower.raft?.core.electionTimeoutTicks).toBeLessThan(20);
});
