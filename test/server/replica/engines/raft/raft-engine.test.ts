import { beforeEach, describe, expect, it, vi } from 'vitest';
import { itemsOf } from '../../../../../src/base/bytes/runs.js';
import { ErrorReply, OK, type Reply } from '../../../../../src/base/resp/reply.js';
import { encodeConfiguration } from '../../../../../src/protocols/consensus/configuration.js';
import { EntryKind, LogEntry, type SnapshotMetadata } from '../../../../../src/protocols/consensus/types.js';
import { RaftCore } from '../../../../../src/protocols/raft/core.js';
import type { KeyCopy } from '../../../../../src/server/replica/contract/engine.js';
import { inShard } from '../../../../../src/server/replica/contract/error-replies.js';
import {
  type FollowersProgress,
  type ForwardOutcome,
  outcomesIn,
  type ReplicaMessage,
} from '../../../../../src/server/replica/contract/replica-message.js';
import { StepFeed } from '../../../../../src/server/replica/contract/step-feed.js';
import { LogClock } from '../../../../../src/server/replica/engines/raft/log-clock.js';
import { RaftEngine } from '../../../../../src/server/replica/engines/raft/raft-engine.js';
import { soleShares } from '../../../../../src/server/replica/engines/raft/raft-parts.js';
import { raftStatus } from '../../../../../src/server/replica/engines/raft/raft-status.js';
import { SharedMachine } from '../../../../../src/server/replica/engines/raft/shared-machine.js';
import type { MakeWriteProtocol } from '../../../../../src/server/replica/engines/raft/writes/forwarded-writes.js';
import { decodeCommand, encodeCommand } from '../../../../../src/server/store/codec/command-codec.js';
import type { SingleCommand, WriteCommand } from '../../../../../src/server/store/command.js';
import { Store } from '../../../../../src/server/store/store.js';
import { LogSearchProtocol } from '../../../../../src/verify/sim/scenario/cluster/log-search-protocol.js';

function command(...words: string[]): SingleCommand {
  return { kind: 'single', database: 0, arguments: words };
}

function forward(term: number, payload: Uint8Array) {
  return { type: 'forward', requestId: 7, term, order: { incarnation: 0, firstOpen: 7 }, payload } as const;
}

interface Sent {
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: LogEntry[];
}
const NOTHING_SENT: Sent = { prevLogIndex: 0, prevLogTerm: 0, entries: [] };

/** An engine with a real core and machine; writes become durable when the test calls `sync`. */
class Rig {
  nowMs = 0;
  readonly disk = { isShortOfRoom: false };
  readonly store = new Store();
  readonly core: RaftCore;
  readonly engine: RaftEngine;
  readonly forwarded: { leader: string; request: number }[] = [];
  /** Term and command of each forwarded write. */
  readonly sent: { term: number; command: WriteCommand }[] = [];
  readonly outcomes: ForwardOutcome[] = [];
  /** Progress requests that this node sent, and its answers to those of others. */
  readonly questions: { leader: string; term: number; question: number }[] = [];
  readonly progress: ({ node: string } & FollowersProgress)[] = [];
  /** The nodes that it asked for a read index. */
  readonly asked: string[] = [];
  /** The commit indexes that it sent without entries. */
  readonly announced: number[] = [];
  /** How many forwarded writes the connection will reject. */
  refusals = 0;
  /** Otherwise each write is routed at once, as if it had a turn to itself. */
  collectsWrites = false;
  /** The number of writes in each message with forwarded writes, and in each with their answers. */
  readonly sizes: number[] = [];
  private readonly unsynced: number[] = [];
  private readonly timers = new Set<() => void>();

  constructor(
    voters: readonly string[],
    dataBytesMax = Number.POSITIVE_INFINITY,
    writeProtocol?: MakeWriteProtocol,
  ) {
    this.core = new RaftCore(
      {
        id: 'n1',
        groupId: 1,
        incarnation: 1,
        electionTimeoutTicksMin: 10,
        electionTimeoutTicksMax: 20,
        heartbeatTicks: 2,
        messageBytesMax: 1024,
        inflightMessagesMax: 4,
        inflightBytesMax: 4096,
        uncommittedBytesMax: 200,
        snapshotChunkBytesMax: 1024,
        random: () => 0,
        readSnapshotChunk: () => null,
        logMemoryBytesMax: 1024,
        readEntries: () => [],
      },
      {
        hardState: { currentTerm: 0, votedFor: null },
        snapshot: null,
        entries: [],
        lost: null,
        bootstrap: { voters, votersOutgoing: [], learners: [], removed: [], addresses: [] },
      },
    );
    const host = {
      steps: new StepFeed('n1', () => this.nowMs),
      log: console,
      nowMs: () => this.nowMs,
      wallMs: () => 1_000_000 + this.nowMs,
      random: () => 0,
      after: (_delayMs: number, action: () => void) => this.startTimer(action),
      every: () => () => {},
      defer: (action: () => void) => (this.collectsWrites ? void this.startTimer(action) : action()),
    };
    this.engine = new RaftEngine(
      {
        core: this.core,
        store: this.store,
        wal: this.disk,
        clock: new LogClock(host),
        dataBytesMax,
        host,
        shares: soleShares(host, () => undefined, Number.POSITIVE_INFINITY),
        machine: new SharedMachine(this.store, host),
        snapshots: { take: () => expect.unreachable() },
        router: null,
        catchUp: () => {},
        turns: { wake: () => this.wake(), send: (to, message) => this.send(to, message) },
      },
      { tickMs: 10, heartbeatMs: 50, requestMs: 1000, electionMs: 300, lossReason: null, writeProtocol },
    );
  }

  private wake(): void {
    if (!this.collectsWrites) this.engine.router.flush();
  }

  private send(to: string, message: ReplicaMessage): boolean {
    if (message.type === 'forward') {
      if (this.refusals > 0) {
        this.refusals -= 1;
        return false;
      }
      const { count, payload, requestId, term } = message;
      this.sizes.push(count ?? 1);
      this.forwarded.push({ leader: to, request: requestId });
      for (const each of count === undefined ? [payload] : itemsOf(payload))
        this.sent.push({ term, command: decodeCommand(each).command });
    } else if (message.type === 'forwardReply') {
      this.outcomes.push(...outcomesIn(message));
      this.sizes.push(outcomesIn(message).length);
    } else if (message.type === 'progressQuestion') {
      this.questions.push({ leader: to, term: message.term, question: message.requestId });
    } else if (message.type === 'progressAnswer') {
      const { commitIndex, matchIndexes } = message;
      this.progress.push({ node: to, commitIndex, matchIndexes });
    }
    return true;
  }

  /** `leader` answers the forwarded writes from the one with this number on. */
  answer(leader: string, requestId: number, reply: ForwardOutcome, ...following: ForwardOutcome[]): void {
    this.engine.router.receive(leader, { type: 'forwardReply', requestId, reply, following });
  }

  /** Runs all pending timers. */
  elapse(): void {
    for (const action of [...this.timers]) {
      this.timers.delete(action);
      action();
    }
  }

  private startTimer(action: () => void): () => void {
    this.timers.add(action);
    return () => this.timers.delete(action);
  }

  /** Runs one turn; its writes are on disk only after `sync`. */
  turn(): void {
    this.engine.locks.proposeDue();
    this.engine.router.flush();
    this.engine.reads.requestConfirmation();
    this.engine.proposer.proposeDue();
    while (this.core.hasEffects()) {
      const effects = this.core.takeEffects();
      if (effects.persist !== null) this.unsynced.push(effects.persist.sequence);
      for (const sent of effects.messages) {
        if (sent.type === 'readIndex') this.asked.push(sent.to);
        if (sent.type === 'appendEntries' && sent.entries.length === 0)
          this.announced.push(sent.leaderCommit);
      }
      for (const entry of effects.committed) this.engine.apply(entry);
      const last = effects.committed.at(-1);
      if (last !== undefined) {
        this.core.applied(last.index);
        this.engine.applied(last.index);
      }
      for (const read of effects.readsReady) this.engine.answerRead(read);
      for (const read of effects.readsRefused) this.engine.refuseRead(read);
      for (const event of effects.events) this.engine.observe(event);
    }
  }

  sync(): void {
    while (this.unsynced.length > 0) {
      for (const sequence of this.unsynced.splice(0)) this.core.persisted(sequence);
      this.turn();
    }
  }

  lead(): void {
    for (let tick = 0; tick < 10; tick += 1) this.core.tick();
    this.turn();
    this.sync();
    expect(this.core.role).toBe('leader');
  }

  /** Wins an election with the votes of this node and `voters`, within the current turn. */
  win(voters: readonly string[]): void {
    for (let tick = 0; tick < 10; tick += 1) this.core.tick();
    for (const preVote of [true, false]) {
      const term = this.core.term + (preVote ? 1 : 0);
      for (const from of voters) {
        const vote = { type: 'requestVoteResponse', groupId: 1, from, to: 'n1', preVote } as const;
        this.core.step({ ...vote, term, granted: true, recovering: 0 });
      }
      const persist = this.core.takeEffects().persist;
      if (persist !== null) this.core.persisted(persist.sequence);
    }
    expect(this.core.role).toBe('leader');
  }

  /** The follower `from`, like this node, has everything on its disk, or the entries up to an index. */
  acknowledge(from: string, upTo?: number): void {
    this.turn();
    this.sync();
    const { lastLogIndex: matchIndex, term } = this.core;
    const answer = { type: 'appendEntriesResponse', groupId: 1, from, to: 'n1', term } as const;
    const refusal = { rejectedIndex: 0, hintIndex: 0, hintTerm: 0, recovering: 0 };
    this.core.step({ ...answer, success: true, matchIndex: upTo ?? matchIndex, readRound: 0, ...refusal });
    this.turn();
  }

  /** Receives a snapshot from a leader and replaces the log with it. */
  install(from: string, metadata: SnapshotMetadata): void {
    const { term } = metadata;
    const data = new Uint8Array(1);
    const piece = { type: 'installSnapshot', groupId: 1, from, to: 'n1', term } as const;
    this.core.step({ ...piece, metadata, offset: 0, data, done: true });
    this.turn();
    this.core.snapshotInstalled(metadata);
    this.engine.restored(metadata);
  }

  /** Receives entries from a leader, all of them committed. */
  follow(leader: string, term = 1, sent: Sent = NOTHING_SENT): void {
    this.hear(leader, term, sent);
    this.turn();
    this.sync();
  }

  /** Like `follow`, but within the current turn. */
  hear(leader: string, term: number, sent: Sent = NOTHING_SENT): void {
    this.core.step({
      type: 'appendEntries',
      groupId: 1,
      from: leader,
      to: 'n1',
      term,
      ...sent,
      leaderCommit: sent.entries.at(-1)?.index ?? 0,
      readRound: 0,
      wholeIncarnation: 0,
      announcesSilence: false,
    });
  }
}

/** As in a scenario. The same cases with ids are in the tests of `writes/`. */
function withoutIds(voters: readonly string[]): Rig {
  return new Rig(voters, undefined, (forwarded) => new LogSearchProtocol(forwarded));
}

function message(reply: Reply | undefined): string {
  return reply instanceof ErrorReply ? reply.message : '';
}

let replies: Reply[] = [];
const take = (reply: Reply): void => {
  replies.push(reply);
};
beforeEach(() => {
  replies = [];
});

describe('on a leader', () => {
  it('a write is answered only once it is durable and applied', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    rig.engine.write(command('SET', 'k', 'v'), take);
    rig.turn();
    expect(replies).toEqual([]);
    rig.sync();
    expect(replies).toEqual([OK]);
  });

  it('a write is rejected and not added to the log if the disk is full', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    const { lastLogIndex } = rig.core;
    rig.disk.isShortOfRoom = true;
    rig.engine.write(command('SET', 'k', 'v'), take);
    rig.turn();
    expect(replies.map(message)).toEqual([expect.stringMatching(/^MISCONF .* reads still work$/)]);
    expect(rig.core.lastLogIndex).toBe(lastLogIndex);
  });

  it('the error for a full disk suggests a handover if there are other voters, and names a shard once', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.win(['n2']);
    rig.disk.isShortOfRoom = true;
    rig.engine.write(command('SET', 'k', 'v'), take);
    rig.turn();
    const error = replies[0] as ErrorReply;
    expect(error.message).toMatch(/^MISCONF the disk of n1 is full; .* run: conclave leader step-down$/);
    const shard = { id: 3, replicas: ['n1', 'n2', 'n3'] };
    expect(inShard(shard, inShard(shard, error)).message).toBe(`${error.message} --shard 3`);
  });

  it('a write that exceeds the limit for uncommitted bytes waits for a commit, and is not overtaken', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    for (const length of [50, 190, 1]) rig.engine.write(command('APPEND', 'a', 'x'.repeat(length)), take);
    for (let round = 0; round < 3; round += 1) {
      rig.turn();
      rig.sync();
    }
    expect(replies).toEqual([50, 240, 241]);
  });

  it('such a write is rejected and not executed if nothing is committed in time', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    rig.engine.write(command('SET', 'a', 'x'.repeat(190)), take);
    rig.engine.write(command('SET', 'b', 'x'.repeat(190)), take);
    rig.turn();
    rig.nowMs += 1000;
    rig.turn();
    expect(replies.map(message)).toEqual([expect.stringMatching(/^TRYAGAIN .*nothing was done/)]);
    rig.sync();
    expect(rig.store.read(command('GET', 'b'), 0, () => 0)).toBeNull();
  });

  it('a due key is deleted by a log entry before a read can see it', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    rig.engine.write(command('SET', 'k', 'v', 'PX', '50'), take);
    rig.turn();
    rig.sync();
    const before = rig.core.lastLogIndex;
    rig.nowMs += 60;
    rig.engine.read(command('GET', 'k'), 'linearizable', take);
    rig.turn();
    expect(replies).toEqual([OK]);
    rig.sync();
    expect(replies).toEqual([OK, null]);
    expect(rig.core.lastLogIndex).toBe(before + 1);
  });

  it('a due key is visible to stale reads until an entry deletes it', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    rig.engine.write(command('SET', 'k', 'v', 'PX', '50'), take);
    rig.turn();
    rig.sync();
    rig.nowMs += 60;
    rig.engine.read(command('GET', 'k'), 'stale', take);
    expect(replies).toEqual([OK, 'v']);
  });

  it('a key expires in time, even if the clock of an earlier leader was fast', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    const payload = encodeCommand(command('SET', 'k', 'v'), 2_000_000);
    const entries = [new LogEntry(1, 1, EntryKind.Command, payload)];
    rig.follow('n2', 1, { prevLogIndex: 0, prevLogTerm: 0, entries });
    rig.win(['n3']);
    rig.engine.observe({ type: 'roleChanged', term: 2, from: 'candidate', to: 'leader', reason: '' });
    rig.acknowledge('n3');
    rig.engine.write(command('SET', 'short', 'v', 'PX', '50'), take);
    rig.acknowledge('n3');
    rig.nowMs += 200;
    rig.engine.tick();
    rig.acknowledge('n3');
    rig.engine.read(command('GET', 'short'), 'stale', take);
    expect(replies).toEqual([OK, null]);
  });

  it('no new writes are accepted once it is stopping', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    rig.engine.stopTakingWork();
    rig.engine.write(command('SET', 'k', 'v'), take);
    rig.engine.proposer.writeForwarded(
      'n2',
      forward(rig.core.term, encodeCommand(command('SET', 'k', 'v'), 0)),
    );
    expect(message(replies[0])).toMatch(/^TRYAGAIN .*stopping/);
    expect(rig.outcomes).toEqual([null]);
  });

  it('writes that it has collected are proposed before it stops', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    rig.engine.write(command('SET', 'k', 'v'), take);
    rig.engine.stopTakingWork();
    expect(rig.engine.unansweredWrites).toBe(1);
    rig.turn();
    rig.sync();
    expect(replies).toEqual([OK]);
  });

  it('own and forwarded writes that arrive during a commit go into the next batch', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    rig.engine.write(command('SET', 'a', '1'), take);
    rig.turn();
    const lastIndex = rig.core.lastLogIndex;
    rig.engine.write(command('SET', 'b', '2'), take);
    rig.engine.proposer.writeForwarded(
      'n2',
      forward(rig.core.term, encodeCommand(command('SET', 'c', '3'), 0)),
    );
    rig.turn();
    expect(rig.core.lastLogIndex).toBe(lastIndex);
    rig.sync();
    expect(replies).toEqual([OK, OK]);
    expect(rig.outcomes).toEqual([{ value: OK }]);
  });

  it('the first commit of its term is announced at once, a later one with the next entries or tick', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.win(['n2']);
    rig.acknowledge('n2');
    const announced = [rig.core.commitIndex];
    expect(rig.announced).toEqual(announced);
    rig.engine.write(command('SET', 'k', 'v'), take);
    rig.acknowledge('n2');
    expect(replies).toEqual([OK]);
    expect(rig.announced).toEqual(announced);
    rig.engine.tick();
    rig.turn();
    expect(rig.announced).toEqual([...announced, rig.core.commitIndex]);
  });

  it('a commit is announced at once to a follower that forwarded a write', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.win(['n2']);
    rig.acknowledge('n2');
    rig.engine.proposer.writeForwarded(
      'n2',
      forward(rig.core.term, encodeCommand(command('SET', 'k', 'v'), 0)),
    );
    rig.acknowledge('n2');
    expect(rig.outcomes).toEqual([{ value: OK }]);
    expect(rig.announced.at(-1)).toBe(rig.core.commitIndex);
  });

  it('an ordered read sees the writes before it but not those after it, all in one batch', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    expect(rig.engine.orderedTerm).toBe(rig.core.term);
    rig.engine.write(command('SET', 'k', '1'), take);
    rig.engine.readInOrder(command('GET', 'k'), take);
    rig.engine.write(command('SET', 'k', '2'), take);
    rig.engine.readInOrder(command('GET', 'k'), take);
    rig.turn();
    rig.sync();
    expect(replies).toEqual([OK, '1', OK, '2']);
  });

  it('an ordered read goes to the next leader only once the writes before it are decided', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    rig.engine.write(command('SET', 'a', '1'), take);
    rig.turn();
    rig.engine.readInOrder(command('GET', 'a'), take);
    const { lastLogIndex, term } = rig.core;
    rig.follow('n2', term + 1);
    expect(rig.engine.orderedTerm).toBeNull();
    rig.elapse();
    rig.turn();
    expect(rig.forwarded).toEqual([]);
    const entries = [new LogEntry(lastLogIndex, term + 1, EntryKind.Noop, new Uint8Array(0))];
    rig.follow('n2', term + 1, { prevLogIndex: lastLogIndex - 1, prevLogTerm: term, entries });
    expect(rig.sent.map((each) => each.command)).toEqual([command('SET', 'a', '1'), command('GET', 'a')]);
    expect(replies).toEqual([]);
  });

  it('an ordered read is reported as having done nothing, even if its entry may be committed', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    rig.engine.write(command('SET', 'a', '1'), take);
    rig.engine.readInOrder(command('GET', 'a'), take);
    rig.turn();
    rig.nowMs += 1000;
    rig.engine.tick();
    expect(replies.map(message)).toEqual([
      expect.stringMatching(/^UNKNOWNOUTCOME /),
      expect.stringMatching(/^CLUSTERDOWN the read /),
    ]);
  });

  it('a write is reported as not done if a change of the members was committed in its place', () => {
    const rig = withoutIds(['n1', 'n2', 'n3']);
    const entry = (index: number, term: number, kind: EntryKind, data: Uint8Array): LogEntry =>
      new LogEntry(index, term, kind, data);
    const nothing = new Uint8Array(0);
    rig.follow('n2', 1, { ...NOTHING_SENT, entries: [entry(1, 1, EntryKind.Noop, nothing)] });
    rig.win(['n3']);
    rig.engine.write(command('SET', 'a', '1'), take);
    rig.turn();
    expect([rig.core.lastLogIndex, rig.core.lastLogTerm]).toEqual([3, 2]);
    // The leader of term 1 had appended more entries, which the next one commits.
    const set = encodeCommand(command('SET', 'b', '2'), 0);
    const members = encodeConfiguration(rig.core.configuration);
    const entries = [
      entry(2, 1, EntryKind.Command, set),
      entry(3, 1, EntryKind.Configuration, members),
      entry(4, 3, EntryKind.Noop, nothing),
      entry(5, 3, EntryKind.Command, set),
    ];
    rig.follow('n2', 3, { prevLogIndex: 1, prevLogTerm: 1, entries });
    expect(replies.map(message)).toEqual([expect.stringMatching(/^TRYAGAIN .*nothing was done/)]);
    expect(rig.store.lastApplied).toBe(5);
  });

  it('there is no order while an earlier write is waiting', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2');
    rig.engine.write(command('SET', 'k', '1'), take);
    rig.answer('n2', 1, null);
    rig.win(['n3']);
    expect(rig.engine.orderedTerm).toBeNull();
    rig.engine.tick();
    expect(rig.engine.orderedTerm).toBe(rig.core.term);
  });

  it('there is no order through the log while the disk is full or once the node is stopping', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    rig.disk.isShortOfRoom = true;
    expect(rig.engine.orderedTerm).toBeNull();
    rig.disk.isShortOfRoom = false;
    expect(rig.engine.orderedTerm).toBe(rig.core.term);
    rig.engine.stopTakingWork();
    expect(rig.engine.orderedTerm).toBeNull();
  });

  it('writes that arrive during a leadership transfer wait for the next leader', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.win(['n3']);
    rig.acknowledge('n3');
    rig.engine.transferLeadership('n3', () => {});
    rig.engine.write(command('SET', 'k', 'v'), take);
    rig.turn();
    expect([rig.sent, replies]).toEqual([[], []]);
    rig.follow('n3', rig.core.term + 1);
    rig.engine.tick();
    expect(rig.forwarded).toEqual([{ leader: 'n3', request: 1 }]);
  });

  it('its proposed writes are reported as not done once the next leader has replaced their entries', () => {
    const rig = withoutIds(['n1']);
    rig.lead();
    const { term, lastLogIndex } = rig.core;
    rig.engine.write(command('SET', 'a', '1'), take);
    rig.turn();
    const noop = new LogEntry(lastLogIndex + 1, term + 1, EntryKind.Noop, new Uint8Array(0));
    rig.follow('n2', term + 1, { prevLogIndex: lastLogIndex, prevLogTerm: term, entries: [noop] });
    expect(rig.core.commitIndex).toBe(lastLogIndex + 1);
    expect(replies.map(message)).toEqual([expect.stringMatching(/^TRYAGAIN .*nothing was done/)]);
  });

  it('its collected writes are sent to the new leader when it is deposed', () => {
    const rig = withoutIds(['n1']);
    rig.lead();
    rig.engine.write(command('SET', 'a', '1'), take);
    rig.turn();
    rig.engine.write(command('SET', 'b', '2'), take);
    rig.engine.proposer.writeForwarded(
      'n3',
      forward(rig.core.term, encodeCommand(command('SET', 'c', '3'), 0)),
    );
    rig.follow('n2', rig.core.term + 1);
    rig.elapse();
    rig.turn();
    expect(rig.outcomes).toEqual([null]);
    expect(rig.forwarded).toHaveLength(1);
  });
});

describe('on a follower', () => {
  it('a write is forwarded to the leader once, and answered once', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2');
    rig.engine.write(command('SET', 'k', 'v'), take);
    expect(rig.forwarded).toEqual([{ leader: 'n2', request: 1 }]);
    rig.answer('n3', 1, { value: 'from another node' });
    rig.answer('n2', 1, { value: OK });
    rig.answer('n2', 1, { value: OK });
    expect(replies).toEqual([OK]);
  });

  it('a write is sent again only if the other node reports that it did nothing', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2');
    rig.engine.write(command('SET', 'k', 'v'), take);
    rig.answer('n2', 1, null);
    expect(rig.forwarded).toHaveLength(1);
    rig.engine.tick();
    expect(rig.forwarded).toEqual([
      { leader: 'n2', request: 1 },
      { leader: 'n2', request: 2 },
    ]);
    rig.engine.router.peerLost('n2');
    rig.engine.tick();
    expect(rig.forwarded).toHaveLength(2);
  });

  it('a write does not overtake those that this node collected while it was leader', () => {
    const rig = withoutIds(['n1']);
    rig.lead();
    rig.engine.write(command('SET', 'k', '1'), take);
    rig.turn();
    const [second, third] = ['2', '3'].map((value) => command('SET', 'k', value));
    rig.engine.write(second!, take);
    rig.hear('n2', rig.core.term + 1);
    rig.engine.write(third!, take);
    rig.turn();
    rig.elapse();
    rig.turn();
    expect(rig.sent.map((each) => each.command)).toEqual([second, third]);
  });

  it('a write does not overtake one that has to be sent again', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2');
    const [first, second] = ['1', '2'].map((value) => command('SET', 'k', value));
    rig.engine.write(first!, take);
    rig.answer('n2', 1, null);
    rig.engine.write(second!, take);
    rig.engine.tick();
    expect(rig.sent.map((each) => each.command)).toEqual([first, first, second]);
  });

  it('a write waits for earlier ones that the connection rejected', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    const writes = ['1', '2', '3'].map((value) => command('SET', 'k', value));
    for (const write of writes) rig.engine.write(write, take);
    rig.refusals = 1;
    rig.follow('n2');
    rig.engine.tick();
    rig.engine.tick();
    expect(rig.sent.map((each) => each.command)).toEqual(writes);
    rig.nowMs += 1000;
    rig.engine.tick();
    expect(replies).toHaveLength(writes.length);
  });

  it('writes are in doubt, and delay later ones, only if the connection to their leader broke', () => {
    const rig = withoutIds(['n1', 'n2', 'n3']);
    rig.follow('n2');
    rig.engine.write(command('SET', 'a', '1'), take);
    rig.engine.router.peerLost('n3');
    rig.engine.write(command('SET', 'b', '2'), take);
    expect(rig.forwarded).toHaveLength(2);
    rig.engine.router.peerLost('n2');
    rig.engine.write(command('SET', 'c', '3'), take);
    rig.engine.tick();
    expect(rig.forwarded).toHaveLength(2);
    // The answer may already have been in transit.
    rig.answer('n2', 1, { value: OK });
    expect(replies).toEqual([OK]);
    rig.engine.router.peerBack('n2');
    rig.engine.tick();
    expect(replies.map(message)).toEqual(['', expect.stringMatching(/^UNKNOWNOUTCOME /)]);
    expect(rig.forwarded).toHaveLength(3);
  });

  it.each([false, true])('a write that is never answered times out; connection lost: %s', (isLost) => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2');
    rig.engine.write(command('SET', 'k', 'v'), take);
    if (isLost) rig.engine.router.peerLost('n2');
    rig.nowMs += 999;
    rig.engine.tick();
    expect(replies).toEqual([]);
    rig.nowMs += 1;
    rig.engine.tick();
    expect(replies.map(message)).toEqual([expect.stringMatching(/^UNKNOWNOUTCOME /)]);
  });

  it('a write that is waiting for a leader is rejected when this node stops', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.engine.write(command('SET', 'k', 'v'), take);
    rig.engine.stopTakingWork();
    expect(replies.map(message)).toEqual([expect.stringMatching(/^TRYAGAIN .*stopping/)]);
  });

  it('a write whose connection broke stays open while it is unknown whether its leader still leads', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2');
    rig.engine.write(command('SET', 'k', 'v'), take);
    rig.engine.router.peerLost('n2');
    for (let tick = 0; tick < 10; tick += 1) rig.core.tick();
    expect(rig.core.leader).toBeNull();
    rig.engine.router.peerBack('n2');
    expect(replies).toEqual([]);
  });

  it('a write has an unknown outcome once its broken connection is back and its leader still leads', () => {
    const rig = withoutIds(['n1', 'n2', 'n3']);
    rig.follow('n2');
    rig.engine.write(command('SET', 'k', 'v'), take);
    rig.engine.router.peerLost('n2');
    rig.engine.router.peerBack('n3');
    expect(replies).toEqual([]);
    rig.engine.router.peerBack('n2');
    expect(message(replies[0])).toMatch(/^UNKNOWNOUTCOME .*n2 was lost/);
    expect(rig.forwarded).toHaveLength(1);
  });

  it('a forwarded write is not forwarded again', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2');
    rig.engine.proposer.writeForwarded(
      'n3',
      forward(rig.core.term, encodeCommand(command('SET', 'k', 'v'), 0)),
    );
    expect(rig.outcomes).toEqual([null]);
    expect(rig.forwarded).toEqual([]);
  });
});

/** An entry with which a leader starts its term, and one with a command. */
function noop(index: number, term: number): LogEntry {
  return new LogEntry(index, term, EntryKind.Noop, new Uint8Array(0));
}
function holding(index: number, term: number, held: SingleCommand): LogEntry {
  return new LogEntry(index, term, EntryKind.Command, encodeCommand(held, 1_000_000 + index));
}

describe('after the leader that a follower forwarded writes to is lost', () => {
  const write = command('SET', 'k', 'v');

  /** Forwards writes to n2, the leader of term 1. */
  function forwardedTo(rig: Rig, ...commands: readonly SingleCommand[]): void {
    rig.follow('n2', 1, { prevLogIndex: 0, prevLogTerm: 0, entries: [noop(1, 1)] });
    for (const each of commands) rig.engine.write(each, take);
    expect(rig.sent).toEqual(commands.map((each) => ({ term: 1, command: each })));
  }

  it('a write is sent to the next leader once the committed log shows that it was not done', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    forwardedTo(rig, write);
    rig.follow('n3', 2);
    rig.engine.tick();
    expect(rig.sent).toHaveLength(1);
    rig.follow('n3', 2, { prevLogIndex: 1, prevLogTerm: 1, entries: [noop(2, 2)] });
    expect(rig.sent[1]).toEqual({ term: 2, command: write });
    rig.answer('n2', 1, null);
    rig.answer('n3', 2, { value: OK });
    expect(replies).toEqual([OK]);
    expect(rig.sent).toHaveLength(2);
  });

  it.each([
    ['short', 'v'],
    ['long', 'v'.repeat(5000)],
  ])(
    'a %s write found in the log has an unknown outcome at once and is never sent again',
    (_length, value) => {
      const rig = withoutIds(['n1', 'n2', 'n3']);
      const done = command('SET', 'k', value);
      forwardedTo(rig, done);
      rig.follow('n3', 2, { prevLogIndex: 1, prevLogTerm: 1, entries: [holding(2, 1, done), noop(3, 2)] });
      expect(replies.map(message)).toEqual([expect.stringMatching(/^UNKNOWNOUTCOME .*n2 was lost/)]);
      rig.engine.tick();
      expect(rig.sent).toHaveLength(1);
    },
  );

  it('the search for a write starts where the log ended when the write was sent', () => {
    const rig = withoutIds(['n1', 'n2', 'n3']);
    forwardedTo(rig, write);
    // The write is committed, but its answer is lost with the leader; another write follows.
    rig.follow('n2', 1, { prevLogIndex: 1, prevLogTerm: 1, entries: [holding(2, 1, write)] });
    const other = command('SET', 'other', 'v');
    rig.engine.write(other, take);
    rig.follow('n3', 2, { prevLogIndex: 2, prevLogTerm: 1, entries: [noop(3, 2)] });
    expect(replies.map(message)).toEqual([expect.stringMatching(/^UNKNOWNOUTCOME /)]);
    expect(rig.sent.map((each) => each.command)).toEqual([write, other, other]);
  });

  it('the first entry of a term does not decide the outcome of writes sent in that term', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2');
    rig.engine.write(write, take);
    rig.engine.router.peerLost('n2');
    rig.follow('n2', 1, { prevLogIndex: 0, prevLogTerm: 0, entries: [noop(1, 1)] });
    rig.engine.tick();
    expect([rig.sent.length, replies]).toEqual([1, []]);
  });

  it('if the leader returns in a later term, the log decides the outcome of a write', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    forwardedTo(rig, write);
    rig.engine.router.peerLost('n2');
    rig.follow('n2', 3);
    rig.engine.router.peerBack('n2');
    expect(replies).toEqual([]);
    rig.follow('n2', 3, { prevLogIndex: 1, prevLogTerm: 1, entries: [noop(2, 3)] });
    expect(rig.sent.map(({ term }) => term)).toEqual([1, 3]);
  });

  it('an equal command from earlier or from another term is not mistaken for the write', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2', 1, { prevLogIndex: 0, prevLogTerm: 0, entries: [noop(1, 1), holding(2, 1, write)] });
    rig.engine.write(write, take);
    const entries = [noop(3, 2), holding(4, 2, write)];
    rig.follow('n3', 2, { prevLogIndex: 2, prevLogTerm: 1, entries });
    expect(rig.sent.map(({ term }) => term)).toEqual([1, 2]);
  });

  it('writes keep their order: later ones wait for those in doubt', () => {
    const rig = withoutIds(['n1', 'n2', 'n3']);
    const [first, second, third] = ['1', '2', '3'].map((value) => command('SET', 'k', value));
    forwardedTo(rig, first!, second!);
    rig.follow('n3', 2);
    rig.engine.write(third!, take);
    expect(rig.sent).toHaveLength(2);
    rig.follow('n3', 2, { prevLogIndex: 1, prevLogTerm: 1, entries: [holding(2, 1, first!), noop(3, 2)] });
    expect(replies.map(message)).toEqual([expect.stringMatching(/^UNKNOWNOUTCOME /)]);
    expect(rig.sent.slice(2).map((each) => each.command)).toEqual([second, third]);
  });

  it('a follower that becomes leader proposes the writes that were not done', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    forwardedTo(rig, write);
    rig.win(['n3']);
    expect(rig.engine.orderedTerm).toBeNull();
    rig.acknowledge('n3');
    expect(rig.engine.orderedTerm).toBe(2);
    rig.turn();
    rig.acknowledge('n3');
    expect(replies).toEqual([OK]);
    expect(rig.sent).toHaveLength(1);
  });

  it('a follower that becomes leader proposes nothing before the writes in doubt', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    const later = command('SET', 'k', 'later');
    forwardedTo(rig, write);
    rig.follow('n3', 2);
    rig.engine.write(later, take);
    rig.win(['n3']);
    rig.engine.write(command('SET', 'k', 'last'), take);
    const { lastLogIndex } = rig.core;
    rig.engine.tick();
    rig.turn();
    expect(rig.core.lastLogIndex).toBe(lastLogIndex);
    rig.acknowledge('n3');
    rig.turn();
    rig.acknowledge('n3');
    expect(replies).toEqual([OK, OK, OK]);
    rig.engine.read(command('GET', 'k'), 'stale', take);
    expect(replies.at(-1)).toBe('last');
  });

  it('a write covered by a snapshot has an unknown outcome at once', () => {
    const rig = withoutIds(['n1', 'n2', 'n3']);
    forwardedTo(rig, write);
    const configuration = {
      voters: ['n1', 'n2', 'n3'],
      votersOutgoing: [],
      learners: [],
      removed: [],
      addresses: [],
    };
    rig.install('n3', { index: 9, term: 2, configuration });
    expect(replies.map(message)).toEqual([expect.stringMatching(/^UNKNOWNOUTCOME /)]);
  });

  it('a snapshot from a later term shows that writes proposed after its end were not done', () => {
    const rig = withoutIds(['n1', 'n2', 'n3']);
    rig.win(['n3']);
    for (const key of ['k1', 'k2']) rig.engine.write(command('SET', key, 'v'), take);
    rig.turn();
    const configuration = {
      voters: ['n1', 'n2', 'n3'],
      votersOutgoing: [],
      learners: [],
      removed: [],
      addresses: [],
    };
    rig.install('n3', { index: 2, term: 2, configuration });
    const expected = [/^UNKNOWNOUTCOME /, /^TRYAGAIN .*nothing was done/];
    expect(replies.map(message)).toEqual(expected.map((text) => expect.stringMatching(text)));
  });

  it('a copy of all keys has every write that was acknowledged before, by whichever node', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2');
    const copies: (KeyCopy | ErrorReply)[] = [];
    rig.engine.copyKeys((copy) => copies.push(copy));
    rig.turn();
    expect(rig.asked).toEqual(['n2']);
    const answer = { type: 'readIndexResponse', groupId: 1, from: 'n2', to: 'n1', term: 1 } as const;
    rig.core.step({ ...answer, incarnation: 1, context: 1, index: 1, refused: null });
    rig.turn();
    expect(copies).toEqual([]);
    const payload = encodeCommand(command('SET', 'k', 'v'), 1);
    rig.follow('n2', 1, { ...NOTHING_SENT, entries: [new LogEntry(1, 1, EntryKind.Command, payload)] });
    expect(copies).toMatchObject([{ report: { index: 1, term: 1, keyCount: 1 } }]);
  });

  it('a read is requested again from the next leader', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    forwardedTo(rig);
    rig.engine.read(command('GET', 'k'), 'linearizable', take);
    rig.turn();
    expect(rig.asked).toEqual(['n2']);
    rig.follow('n3', 2);
    rig.engine.tick();
    rig.turn();
    expect(rig.asked).toEqual(['n2', 'n3']);
  });
});

describe('the writes of one turn', () => {
  const increments = ['a', 'b', 'c'].map((key) => command('INCR', key));

  function collecting(voters: readonly string[], dataBytesMax?: number): Rig {
    const rig = new Rig(voters, dataBytesMax);
    rig.collectsWrites = true;
    return rig;
  }

  function forwardTo(rig: Rig, commands: readonly SingleCommand[]): void {
    const items = commands.map((each) => encodeCommand(each, 0));
    const payload = Buffer.concat(items.flatMap((item) => [Uint8Array.of(item.length, 0, 0, 0), item]));
    rig.engine.proposer.writeForwarded('n2', { ...forward(rig.core.term, payload), count: items.length });
  }

  it('become a range of entries in one buffer, each with its own reply and revision', () => {
    const rig = collecting(['n1']);
    rig.lead();
    const revisions: number[] = [];
    rig.engine.changes.subscribe({ changed: ({ revision }) => revisions.push(revision), missed: () => {} });
    for (const words of ['SET k 1', 'LPUSH k x', 'INCR k'])
      rig.engine.write(command(...words.split(' ')), take);
    rig.turn();
    rig.sync();
    const [first, second, third] = rig.core.entries(2, 4);
    expect([second!.liesBehind(first!), third!.liesBehind(second!)]).toEqual([true, true]);
    expect([replies[0], message(replies[1]), replies[2]]).toEqual([
      OK,
      expect.stringMatching(/^WRONGTYPE/),
      2,
    ]);
    expect(revisions).toEqual([2, 4]);
  });

  it('are forwarded in one message, and may be answered in any parts', () => {
    const rig = collecting(['n1', 'n2', 'n3']);
    rig.follow('n2');
    const answers: Reply[] = [];
    for (const [at, each] of increments.entries()) rig.engine.write(each, (reply) => (answers[at] = reply));
    rig.turn();
    expect([rig.sizes, rig.sent.map((each) => each.command)]).toEqual([[3], increments]);
    for (const number of [2, 2, 3, 1]) rig.answer('n2', number, { value: 10 * number });
    expect(answers).toEqual([10, 20, 30]);
    expect(rig.engine.router.isIdle).toBe(true);
  });

  it('are sent again only as far as the leader has refused them, and before a write that an answer causes', () => {
    const rig = collecting(['n1', 'n2', 'n3']);
    rig.follow('n2');
    const later = command('INCR', 'd');
    for (const each of increments) rig.engine.write(each, () => rig.engine.write(later, take, () => true));
    rig.turn();
    rig.answer('n2', 1, { value: 1 }, null, null);
    rig.engine.tick();
    expect(rig.sent.slice(3).map((each) => each.command)).toEqual([...increments.slice(1), later]);
  });

  it('fare differently if the next leader has only a part of them', () => {
    const rig = withoutIds(['n1', 'n2', 'n3']);
    rig.collectsWrites = true;
    rig.follow('n2', 1, { prevLogIndex: 0, prevLogTerm: 0, entries: [noop(1, 1)] });
    for (const each of increments) rig.engine.write(each, take);
    rig.turn();
    const entries = [holding(2, 1, increments[0]!), holding(3, 1, increments[1]!), noop(4, 2)];
    rig.follow('n3', 2, { prevLogIndex: 1, prevLogTerm: 1, entries });
    expect(replies.map(message)).toEqual(Array(2).fill(expect.stringMatching(/^UNKNOWNOUTCOME /)));
    expect(rig.sent.slice(3)).toEqual([{ term: 2, command: increments[2] }]);
  });

  it('fare differently on a deposed leader, too', () => {
    const rig = withoutIds(['n1']);
    rig.collectsWrites = true;
    rig.lead();
    for (const each of increments) rig.engine.write(each, take);
    rig.turn();
    rig.follow('n2', 2, { prevLogIndex: 2, prevLogTerm: 1, entries: [noop(3, 2)] });
    expect(replies[0]).toBe(1);
    expect(replies.slice(1).map(message)).toEqual(
      Array(2).fill(expect.stringMatching(/^TRYAGAIN .*nothing was done/)),
    );
  });

  it('are answered in one message if they were forwarded', () => {
    const rig = collecting(['n1']);
    rig.lead();
    forwardTo(rig, [...increments, increments[0]!]);
    rig.turn();
    rig.sync();
    expect([rig.sizes, rig.outcomes]).toEqual([[4], [1, 1, 1, 2].map((value) => ({ value }))]);
  });

  it('are answered as far as they are committed, without waiting for the rest', () => {
    const rig = collecting(['n1', 'n2', 'n3']);
    rig.win(['n2']);
    rig.acknowledge('n2');
    forwardTo(rig, increments);
    rig.acknowledge('n2', 3);
    rig.elapse();
    expect(rig.outcomes).toEqual([{ value: 1 }, { value: 1 }]);
  });

  it.each([
    ['large', command('SET', 'a', 'v'.repeat(120))],
    ['expanding', command('SETRANGE', 'a', '5000', 'v')],
  ])('pass the limit on memory one by one: a %s write fills it', (kind, filling) => {
    const rig = collecting(['n1'], kind === 'large' ? 100 : 2000);
    rig.lead();
    for (const each of [filling, command('SET', 'b', 'v'), command('DEL', 'a')]) rig.engine.write(each, take);
    for (const _round of [1, 2]) {
      rig.turn();
      rig.sync();
    }
    expect(replies.map(message)).toEqual(['', expect.stringMatching(/^OOM /), '']);
  });
});

describe('a write forwarded for one term', () => {
  const payload = encodeCommand(command('SET', 'k', 'v'), 0);

  it('is rejected by the leader of another term', () => {
    const rig = new Rig(['n1']);
    rig.lead();
    const { lastLogIndex, term } = rig.core;
    for (const other of [term - 1, term + 1])
      rig.engine.proposer.writeForwarded('n2', forward(other, payload));
    rig.turn();
    expect(rig.outcomes).toEqual([null, null]);
    expect(rig.core.lastLogIndex).toBe(lastLogIndex);
  });

  it('is rejected if its receiver was deposed and leads again in another term', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.win(['n3']);
    rig.acknowledge('n3');
    const { term } = rig.core;
    rig.engine.proposer.writeForwarded('n2', forward(term, payload));
    // The write is still waiting when the leader is deposed and then leads again.
    rig.hear('n2', term + 1);
    rig.win(['n3']);
    const { lastLogIndex } = rig.core;
    expect(rig.core.term).toBeGreaterThan(term + 1);
    rig.turn();
    expect(rig.outcomes).toEqual([null]);
    expect(rig.core.lastLogIndex).toBe(lastLogIndex);
  });
});

describe('the number of replicas that have the writes', () => {
  const entry = (index: number, term: number): LogEntry =>
    new LogEntry(index, term, EntryKind.Command, encodeCommand(command('SET', 'k', `${index}`), 0));
  const two = { prevLogIndex: 0, prevLogTerm: 0, entries: [entry(1, 1), entry(2, 1)] };
  const IN_LOGS = { readable: 0, changed: () => {} };

  /** Passes on an answer of the leader to the latest request: the others are at `matchIndexes`. */
  function answerProgress(rig: Rig, commitIndex: number, matchIndexes: number[], term = rig.core.term): void {
    rig.engine.replicaCounts.answered(term, rig.questions.at(-1)!.question, { commitIndex, matchIndexes });
  }

  it('is counted on a leader without requests', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.win(['n2']);
    expect(rig.engine.replicaCounts.known()).toBe(1);
    rig.acknowledge('n2');
    const count = rig.engine.replicaCounts.follow(IN_LOGS);
    expect([rig.engine.replicaCounts.known(), count.now()]).toEqual([1, 1]);
    rig.acknowledge('n3');
    expect([rig.engine.replicaCounts.known(), count.now()]).toEqual([2, 2]);
    expect(rig.questions).toEqual([]);
  });

  it('leaves out the proxy', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.win(['n2']);
    rig.acknowledge('n2');
    rig.core.changeMembers({ add: [], addByName: ['p1'], promote: [], demote: [], remove: [] });
    for (const follower of ['n2', 'p1']) rig.acknowledge(follower);
    expect(rig.core.followers().find(({ id }) => id === 'p1')?.matchIndex).toBe(rig.core.commitIndex);
    expect(rig.engine.replicaCounts.known()).toBe(1);
    rig.engine.replicaCounts.follow({ readable: 2, changed: () => {} }).now();
    expect(rig.questions.map(({ leader }) => leader)).toEqual(['n2', 'n3']);
  });

  it('drops a follower that has become the leader', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    const { replicaCounts } = rig.engine;
    rig.follow('n2', 1, two);
    const count = replicaCounts.follow({ readable: 2, changed: () => {} });
    answerProgress(rig, 5, [5, 5]);
    replicaCounts.applied('n3', 5);
    rig.follow('n3', 2, { prevLogIndex: 2, prevLogTerm: 1, entries: [entry(3, 2)] });
    count.now();
    replicaCounts.applied('n2', 5);
    // This node has not applied the writes, so only one follower has.
    expect([rig.core.appliedIndex < 5, count.now()]).toEqual([true, 1]);
  });

  it('exceeds a majority on a follower only if the leader confirms it', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2', 1, two);
    const count = rig.engine.replicaCounts.follow(IN_LOGS);
    expect([rig.engine.replicaCounts.known(), count.now()]).toEqual([1, 1]);
    expect(rig.questions).toEqual([{ leader: 'n2', term: 1, question: 1 }]);
    // This node may have applied fewer entries than were answered, so the leader's commit index counts.
    answerProgress(rig, 5, [5, 4]);
    expect(count.now()).toBe(1);
    answerProgress(rig, 9, [9, 5]);
    expect(count.now()).toBe(2);
    answerProgress(rig, 9, [0, 0]);
    expect(count.now()).toBe(2);
  });

  it('is requested once per tick, and only while a count is open', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2');
    for (let ticks = 0; ticks < 3; ticks += 1) rig.engine.tick();
    expect(rig.questions).toHaveLength(0);
    const counts = [rig.engine.replicaCounts.follow(IN_LOGS), rig.engine.replicaCounts.follow(IN_LOGS)];
    expect(rig.questions).toHaveLength(1);
    rig.engine.tick();
    expect(rig.questions).toHaveLength(2);
    for (const count of counts) count.end();
    rig.engine.tick();
    expect(rig.questions).toHaveLength(2);
  });

  it('ignores answers to earlier requests, which may not include the last write', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2');
    rig.engine.replicaCounts.follow(IN_LOGS);
    const later = rig.engine.replicaCounts.follow(IN_LOGS);
    answerProgress(rig, 4, [4, 4]);
    expect(later.now()).toBe(1);
    rig.engine.tick();
    answerProgress(rig, 5, [5, 5]);
    expect(later.now()).toBe(2);
  });

  it('ignores leaders of other terms, and is requested again from the next leader', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2', 1, two);
    const count = rig.engine.replicaCounts.follow(IN_LOGS);
    answerProgress(rig, 2, [2, 0]);
    rig.follow('n3', 2, { prevLogIndex: 2, prevLogTerm: 1, entries: [entry(3, 2)] });
    answerProgress(rig, 2, [2, 2], 1);
    expect(count.now()).toBe(1);
    rig.engine.tick();
    expect(rig.questions.at(-1)).toMatchObject({ leader: 'n3', term: 2 });
    answerProgress(rig, 3, [3, 2]);
    expect(count.now()).toBe(2);
  });

  it('is still counted when the follower becomes leader', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2', 1, two);
    const count = rig.engine.replicaCounts.follow(IN_LOGS);
    rig.win(['n3']);
    expect(count.now()).toBe(1);
    for (const follower of ['n2', 'n3']) rig.acknowledge(follower);
    expect(count.now()).toBe(2);
  });

  it('rises only with followers that have applied the writes, if a client wants to read there', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    const { replicaCounts } = rig.engine;
    rig.win(['n2']);
    for (const follower of ['n2', 'n3']) rig.acknowledge(follower);
    const count = replicaCounts.follow({ readable: 2, changed: () => {} });
    const asked = () => rig.questions.splice(0).map(({ leader }) => leader);
    expect([count.now(), count.now(), asked()]).toEqual([0, 0, ['n2', 'n3']]);
    replicaCounts.applied('n2', rig.core.commitIndex);
    replicaCounts.applied('n3', rig.core.commitIndex - 1);
    expect([count.now(), count.isConfirmed(), asked()]).toEqual([1, false, ['n3']]);
    rig.engine.tick();
    expect([count.now(), asked()]).toEqual([1, ['n3']]);
    replicaCounts.applied('n3', rig.core.commitIndex);
    expect([count.now(), count.isConfirmed(), asked()]).toEqual([2, true, []]);
  });

  it('leaves out a follower that has not applied the writes, even if enough others have', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.win(['n2']);
    for (const follower of ['n2', 'n3']) rig.acknowledge(follower);
    const count = rig.engine.replicaCounts.follow({ readable: 1, changed: () => {} });
    count.now();
    rig.engine.replicaCounts.applied('n2', rig.core.commitIndex);
    expect(count.now()).toBe(1);
  });

  it('is reported only by a leader that has committed an entry in the requested term', () => {
    const rig = new Rig(['n1', 'n2', 'n3']);
    rig.follow('n2', 1, two);
    rig.engine.replicaCounts.asked('n3', 1, 7);
    rig.win(['n3']);
    const { term } = rig.core;
    rig.engine.replicaCounts.asked('n3', term, 8);
    expect(rig.progress).toEqual([]);
    rig.acknowledge('n3');
    for (const other of [term - 1, term + 1]) rig.engine.replicaCounts.asked('n3', other, 9);
    expect(rig.progress).toEqual([]);
    rig.engine.replicaCounts.asked('n3', term, 10);
    expect(rig.progress).toEqual([{ node: 'n3', commitIndex: 3, matchIndexes: [0, 3] }]);
  });
});

it('the status tells a pre-candidate from a candidate', () => {
  const rig = new Rig(['n1', 'n2', 'n3']);
  const status = () => raftStatus(rig.core, 0, { tickMs: 1, heartbeatMs: 1, lossReason: null });
  expect(status()).toMatchObject({ role: 'follower', isPreCandidate: null });
  for (let tick = 0; tick < 10; tick += 1) rig.core.tick();
  expect(status()).toMatchObject({ role: 'candidate', isPreCandidate: true, term: 0 });
  const vote = { type: 'requestVoteResponse', groupId: 1, from: 'n2', to: 'n1', preVote: true } as const;
  rig.core.step({ ...vote, term: 1, granted: true, recovering: 0 });
  expect(status()).toMatchObject({ role: 'candidate', isPreCandidate: false, term: 1 });
});

it('without a leader, writes and reads time out with CLUSTERDOWN', () => {
  const rig = new Rig(['n1', 'n2', 'n3']);
  rig.engine.write(command('SET', 'k', 'v'), take);
  rig.engine.read(command('GET', 'k'), 'linearizable', take);
  rig.turn();
  rig.nowMs = 999;
  rig.engine.tick();
  expect(replies).toEqual([]);
  rig.nowMs = 1000;
  rig.engine.tick();
  expect(replies.map(message)).toEqual([
    expect.stringMatching(/^CLUSTERDOWN/),
    expect.stringMatching(/^CLUSTERDOWN/),
  ]);
});

it('an entry that is only partly applied is forgotten when a snapshot replaces the machine', () => {
  const { engine } = new Rig(['n1', 'n2', 'n3']);
  const pairs = Array.from({ length: 5000 }, (_, place) => [`key:${place}`, 'value']).flat();
  const payload = encodeCommand(command('MSET', ...pairs), 1);
  expect(engine.apply(new LogEntry(1, 1, EntryKind.Command, payload))).toBe(false);
  expect(engine.machine.isWhole).toBe(false);
  const configuration = { voters: ['n1'], votersOutgoing: [], learners: [], removed: [], addresses: [] };
  engine.restored({ index: 1, term: 1, configuration });
  expect(engine.machine.isWhole).toBe(true);
});

it('computes one digest for all clients that wait for their turn', () => {
  const { engine, store } = new Rig(['n1']);
  const answers: string[] = [];
  const digests = vi.spyOn(store, 'digest');
  const ask = (): void => engine.digest((digest) => answers.push(digest));
  // These ask while another task reads all keys.
  engine.machine.run(
    () => {
      for (let client = 0; client < 3; client += 1) ask();
      expect(digests).not.toHaveBeenCalled();
      return new Store().digest();
    },
    () => undefined,
  );
  expect(answers).toHaveLength(3);
  expect(digests).toHaveBeenCalledTimes(1);
  ask();
  expect(digests).toHaveBeenCalledTimes(2);
});
