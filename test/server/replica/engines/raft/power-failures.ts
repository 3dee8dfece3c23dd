/** Clusters that sync in the background, under faults, whose nodes all lose power at once. */

import { expect } from 'vitest';
import { Random } from '../../../../../src/base/random/random.js';
import { ErrorReply } from '../../../../../src/base/resp/reply.js';
import type { ReplicaEvent } from '../../../../../src/contracts/trace/events.js';
import { NO_CHANGE } from '../../../../../src/protocols/consensus/member-change.js';
import { leaderAmong } from '../../../../../src/verify/sim/world/replicas.js';
import { single, VirtualCluster } from '../../virtual-cluster.js';

export class BackgroundCluster extends VirtualCluster {
  onEvent = (_event: ReplicaEvent): void => {};

  constructor(nodes = 3, seed = 1) {
    super('raft', { nodes, seed });
    this.raftSettings = { syncsInBackground: true };
  }

  get leader() {
    return leaderAmong(this.nodes);
  }

  /** The wall clock goes back too, so that only the log can keep fencing tokens apart. */
  losePower(random?: () => number): void {
    for (const node of this.nodes) {
      node.losePower(random);
      node.clock.jump(-3_600_000);
    }
  }

  /** Starts the nodes that are down, and waits until all have applied what their leader has. */
  async settle(): Promise<void> {
    this.isolated.clear();
    for (const node of this.nodes) node.deploy();
    await this.until(() => {
      const core = this.leader?.raft?.core;
      const isCurrent = core !== undefined && core.lastLogTerm === core.term;
      return (
        isCurrent &&
        this.nodes.every(
          ({ raft }) =>
            raft?.core.leader === core.id &&
            raft.core.term === core.term &&
            raft.core.appliedIndex >= core.lastLogIndex,
        )
      );
    });
  }

  /** The list `log` on each node. */
  lists(): string[][] {
    return this.nodes.map(({ raft }) => {
      let list: unknown;
      raft!.engine.read(single('LRANGE log 0 -1'), 'stale', (reply) => {
        list = reply;
      });
      return list as string[];
    });
  }

  /** Takes the lock from its holder. There is only one, because each group of locks counts its own tokens. */
  acquire(id: string, owner: string, answer: (reply: unknown) => void): void {
    const request = { type: 'acquire', name: 'lock', owner, ttlMs: 60_000, value: '', waitMs: null } as const;
    const locks = this.node(id).raft?.engine.locks;
    locks?.run({ type: 'break', name: 'lock', token: null }, () => locks.run(request, answer));
  }

  protected override recorded(_node: string, event: ReplicaEvent): void {
    this.onEvent(event);
  }
}

const FAILURES = 3;

/** Returns how many of the failures lost acknowledged writes, and how many came while a node wrote a snapshot or had just taken one. */
export async function failPower(seed: number): Promise<{ lossy: number; nearSnapshots: number }> {
  const random = new Random(seed, 'power failures');
  const cluster = new BackgroundCluster(random.pick([1, 2, 3, 3, 3, 4, 5]), seed);
  const sizes = {
    snapshotLogBytes: random.pick([300, 1000, 4000]),
    segmentBytes: random.pick([4096, 16_384]),
  };
  cluster.raftSettings = { ...cluster.raftSettings, ...sizes };
  for (const { faults } of cluster.nodes) faults.diskLatencyMsMax = random.pick([0.1, 1, 6]);
  const counts = { lossy: 0, nearSnapshots: 0 };
  const tokens = new Set<number>();
  /** The acknowledged items, by their place in the list. */
  let acknowledged: string[] = [];
  let kept: string[] = [];
  let sent = 0;
  await cluster.settle();
  for (let failure = 0; failure < FAILURES; failure += 1) {
    let hasSnapshot = false;
    cluster.onEvent = ({ type }) => {
      hasSnapshot ||= type === 'snapshotTaken';
    };
    const isWriting = () => cluster.nodes.some(({ raft }) => raft?.keeper.isWriting);
    const isDue = random.pick([() => true, isWriting, () => hasSnapshot]);
    const stepsMin = random.integer(1, 80);
    for (let step = 0; step < stepsMin || (step < 200 && !isDue()); step += 1) {
      hasSnapshot = false;
      const { id, raft } = random.pick(cluster.nodes);
      const item = String(++sent);
      raft?.engine.write(single(`RPUSH log ${item}`), (length) => {
        if (length instanceof ErrorReply) return;
        expect(acknowledged[Number(length) - 1] ?? item, 'one place was given to two items').toBe(item);
        acknowledged[Number(length) - 1] = item;
      });
      if (random.chance(0.03)) {
        // The answers to calls that overlap may arrive in any order.
        const highest = Math.max(...tokens);
        cluster.acquire(id, item, (token) => {
          if (typeof token !== 'number') return;
          expect(token, 'a fencing token went back').toBeGreaterThan(highest);
          expect(tokens, 'a fencing token was given out twice').not.toContain(token);
          tokens.add(token);
        });
      }
      if (random.chance(0.06)) disturb(cluster, random);
      await cluster.pass(random.pick([0.3, 1, 1, 3, 3, 30]));
    }
    if (hasSnapshot || isWriting()) counts.nearSnapshots += 1;
    cluster.losePower();
    if (random.chance(0.3)) await failAgainWhileStarting(cluster, random);
    await cluster.settle();
    const [list = [], ...others] = cluster.lists();
    for (const other of others) expect(other, 'the replicas differ').toEqual(list);
    expect(list.slice(0, kept.length), 'what survived one failure was lost in the next').toEqual(kept);
    expect(
      list.filter((item, at) => (acknowledged[at] ?? item) !== item),
      'it is no prefix',
    ).toEqual([]);
    expect(new Set(list).size, 'an item is there twice').toBe(list.length);
    if (list.length < acknowledged.length) counts.lossy += 1;
    kept = list;
    acknowledged = [...list];
  }
  return counts;
}

function disturb(cluster: BackgroundCluster, random: Random): void {
  const node = random.chance(0.5) ? (cluster.leader ?? cluster.nodes[0]!) : random.pick(cluster.nodes);
  const leader = cluster.leader?.raft;
  const role = leader?.core.configuration.learners.includes(node.id) ? 'promote' : 'demote';
  random.pick([
    () => node.kill(),
    () => cluster.isolated.add(node.id),
    () => leader?.engine.transferLeadership(node.id, () => {}),
    () => leader?.engine.changeMembers({ ...NO_CHANGE, [role]: [node.id] }, () => {}),
    () => {
      cluster.isolated.clear();
      for (const each of cluster.nodes) each.start();
    },
  ])();
}

async function failAgainWhileStarting(cluster: BackgroundCluster, random: Random): Promise<void> {
  for (const node of cluster.nodes) node.start();
  await cluster.pass(random.between(0, random.pick([10, 100, 400])));
  cluster.losePower();
}
