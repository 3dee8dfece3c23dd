/**
 * Random runs as in `chaos.ts`, in which the members change, too: nodes join, leave and replace others, while messages
 * are lost and nodes crash, some of them for good. In the end, every remaining node reads every key.
 */
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { isJoint } from '../../../src/protocols/consensus/member-change.js';
import { isQuorum } from '../../../src/protocols/consensus/quorum.js';
import type { Configuration } from '../../../src/protocols/consensus/types.js';
import { Chaos, expectLinearizable } from './chaos.js';
import { read } from './network.js';
import type { TestNode } from './test-node.js';

const MEMBERS_MAX = 7;
const CHANGES_SHARE = 0.02;
const LOST_SHARE = 0.0005;
const CUT_SHARE = 0.006;
const CALM_SHARE = 0.015;
const TICKS_TO_HEAL_MAX = 3_000;
const STRANDED_LEARNER_SEED = 1_720_721_202;

const address = (id: string) => ({ id, host: id, clientPort: 1, peerPort: 2 });

class MemberChaos extends Chaos {
  protected override readonly keys = ['a', 'b', 'c', 'd', 'e', 'f'];
  /** Completed changes of the voters. */
  changes = 0;
  /** Nodes that lost their disk and never come back. */
  private readonly lost = new Set<TestNode>();
  private launched = 0;

  override run() {
    super.run();
    this.heal();
    if (this.hasQuorum) for (const node of this.members) this.readAll(node);
    return this.history;
  }

  protected override act(): void {
    const dice = this.generator.next();
    if (dice < CHANGES_SHARE) this.change();
    else if (dice < CHANGES_SHARE + LOST_SHARE) this.lose();
    else if (dice < CHANGES_SHARE + LOST_SHARE + CUT_SHARE) this.cut();
    else if (dice < CHANGES_SHARE + LOST_SHARE + CUT_SHARE + CALM_SHARE)
      this.network.ticks(this.generator.below(6));
    else super.act();
    for (const node of this.lost) if (node.isUp) node.crash();
  }

  private get newest(): Configuration {
    const cores = this.network.all.map(({ core }) => core);
    return cores.reduce((best, core) => (core.configurationVersion > best.configurationVersion ? core : best))
      .configuration;
  }

  private get living(): TestNode[] {
    return this.network.all.filter((node) => !this.lost.has(node));
  }

  /** A node may be lost right after it agreed to become a voter. */
  private get hasQuorum(): boolean {
    return isQuorum(this.newest, (id) => !this.lost.has(this.network.node(id)));
  }

  private get members(): TestNode[] {
    return this.living.filter(({ core, options }) => core.members.includes(options.id));
  }

  private change(): void {
    const { generator, network } = this;
    const node = generator.pick(this.living);
    if (!node.isUp) return;
    const { learners, voters } = node.core.configuration;
    const dice = generator.next();
    if (learners.length === 0 && voters.length < MEMBERS_MAX) {
      network.startChange(node.options.id, { add: [address(this.spare().options.id)] });
    } else if (dice < 0.4) {
      network.startChange(node.options.id, { promote: learners, remove: [generator.pick(voters)] });
    } else if (dice < 0.6) network.startChange(node.options.id, { promote: learners });
    else network.startChange(node.options.id, { remove: [generator.pick([...voters, ...learners])] });
  }

  /** A node that was never a member. */
  private spare(): TestNode {
    const { learners, removed, voters } = this.newest;
    const known = [...voters, ...learners, ...removed];
    const spare = this.living.find(({ options }) => !known.includes(options.id));
    if (spare !== undefined) return spare;
    this.launched += 1;
    return this.network.launch(`m${this.launched}`);
  }

  /** Some nodes are cut off. Their messages arrive after the cut ends. */
  private cut(): void {
    const { generator, network } = this;
    const cut = new Set(
      Array.from({ length: generator.below(3) }, () => generator.pick(this.living).options.id),
    );
    network.delays = ({ from, to }) => cut.has(from) || cut.has(to);
  }

  /** A node loses its disk, if the others are still a majority without it. */
  private lose(): void {
    const { voters, votersOutgoing } = this.newest;
    const node = this.generator.pick(this.living);
    const isLost = (id: string): boolean => id === node.options.id || this.lost.has(this.network.node(id));
    const isSafe = [voters, votersOutgoing].every(
      (set) => 2 * set.filter(isLost).length < Math.max(1, set.length),
    );
    if (!isSafe || this.network.all.some(({ core }) => core.isRecovering)) return;
    this.crash(node.options.id);
    this.lost.add(node);
  }

  /** Data may be lost only in a minority, and the other voters must know everything that this one may forget. */
  protected override damage(node: TestNode): void {
    const { voters, votersOutgoing } = this.newest;
    const isSafe = [voters, votersOutgoing].every((set) => set.length === 0 || set.length > 2);
    if (this.lost.size === 0 && isSafe && node.core.nodes.length > 2) super.damage(node);
  }

  /** Everything that is not lost is up, and no message is. */
  private heal(): void {
    const { network } = this;
    network.delays = () => false;
    for (const node of this.living) if (!node.isUp) node.restart();
    for (let tick = 0; tick < TICKS_TO_HEAL_MAX; tick += 1) {
      this.time += 1;
      network.ticks(1);
      for (const node of network.all) network.recover(node);
      this.watch();
      const isQuiet = this.members.every(({ core }) => core.requestCount === 0 && !core.isRecovering);
      if (isQuiet && !isJoint(this.newest) && this.open.size === 0) break;
    }
    expect(isJoint(this.newest) && this.hasQuorum, 'a change was not completed').toBe(false);
    for (const node of network.all) {
      for (const outcome of node.changeOutcomes.values()) if (outcome.type === 'done') this.changes += 1;
    }
  }

  private readAll(node: TestNode): void {
    const { id } = node.options;
    for (const key of this.keys) {
      this.time += 1;
      const request = this.network.start(id, key, read);
      this.open.add({ id, request, words: ['GET', key], invoked: this.time });
      for (let tick = 0; tick < 300 && this.open.size > 0; tick += 1) {
        this.time += 1;
        this.network.ticks(1);
        this.watch();
      }
      // A removed node never learns of its removal if all the members that it knows are lost.
      const isRemoved = this.newest.removed.includes(id);
      expect(isRemoved || this.network.outcome(id, request)?.type, `${id} reads ${key}`).toBe(
        isRemoved || 'chosen',
      );
    }
  }
}

/** Random runs are linearizable, and complete every change. */
export async function expectSoundChanges(runs: number): Promise<void> {
  let changes = 0;
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 2 ** 31 - 1 }), (seed) => {
      const chaos = new MemberChaos(seed);
      expectLinearizable(chaos.run());
      changes += chaos.changes;
    }),
    { numRuns: runs, examples: [[STRANDED_LEARNER_SEED]] },
  );
  expect(changes).toBeGreaterThan(runs);
}
