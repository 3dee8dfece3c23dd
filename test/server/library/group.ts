/** Three cores of the public library, driven as the manual describes. */
import {
  createRaftCore,
  type Effects,
  EntryKind,
  type RaftCore,
  type RaftMessage,
  type RaftOptions,
} from '../../../src/server/library/index.js';

export const VOTERS = ['a', 'b', 'ç节'] as const;
export const viaJson = <Value>(value: Value): Value => JSON.parse(JSON.stringify(value));
const ROUNDS_MAX = 1000;

export class Group {
  readonly cores: RaftCore[];
  readonly leader: RaftCore;
  readonly last: RaftCore;
  readonly effects: Effects<RaftMessage>[] = [];
  /** What `step` has thrown. */
  readonly errors: unknown[] = [];
  isLastDown = false;

  constructor(
    options: Partial<RaftOptions> = {},
    private readonly carry: (message: RaftMessage) => RaftMessage = (message) => message,
  ) {
    this.cores = VOTERS.map((id) => createRaftCore({ id, voters: VOTERS, random: () => 0.5, ...options }));
    [this.leader, , this.last] = this.cores as [RaftCore, RaftCore, RaftCore];
    this.leader.startElection('test');
    this.tick(1);
  }

  write(data: Uint8Array = Buffer.from('x')): void {
    this.leader.propose(EntryKind.Command, data);
    this.tick(1);
  }

  compact(): void {
    this.leader.compact(this.leader.snapshotMetadataAt(this.leader.appliedIndex));
  }

  tick(count: number): void {
    for (let ticks = 0; ticks < count; ticks += 1) {
      this.leader.tick();
      for (let round = 0; round < ROUNDS_MAX && this.cores.some((core) => core.hasEffects()); round += 1)
        for (const core of this.cores) this.carryOut(core);
    }
  }

  private carryOut(core: RaftCore): void {
    const effects = core.takeEffects();
    this.effects.push(effects);
    for (const message of effects.messages) this.deliver(message);
    if (effects.persist !== null) core.persisted(effects.persist.sequence);
    for (const { index } of effects.committed) core.applied(index);
    for (const { done, metadata } of effects.snapshotPieces) if (done) core.snapshotInstalled(metadata);
  }

  private deliver(message: RaftMessage): void {
    if (this.isLastDown && message.to === this.last.id) return;
    try {
      this.cores.find(({ id }) => id === message.to)?.step(this.carry(message));
    } catch (error) {
      this.errors.push(error);
    }
  }
}

/** Makes the nodes send messages of every type. The last node gets the snapshot 1, 2, 3, then the entry 0, 255, and then leads. */
export function useEveryMessage(carry: (message: RaftMessage) => RaftMessage): Group {
  const readSnapshotChunk: RaftOptions['readSnapshotChunk'] = (_, offset) => ({
    data: Uint8Array.of(offset + 1),
    done: offset === 2,
    totalBytes: 3,
  });
  const group = new Group({ readSnapshotChunk }, carry);
  group.isLastDown = true;
  const add = [{ id: 'd', host: '127.0.0.1', clientPort: 1, peerPort: 2 }];
  group.leader.changeMembers({ add, promote: [], demote: [], remove: [] });
  group.write();
  group.compact();
  group.isLastDown = false;
  group.tick(5);
  group.last.requestRead(-0.5);
  group.write(Uint8Array.of(0, 255));
  group.leader.transferLeadership(group.last.id);
  group.tick(1);
  return group;
}
