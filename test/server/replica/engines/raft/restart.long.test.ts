/** A restarted node with a long log applies it in short turns: otherwise, it would lose an election that it won. */
import { setImmediate as nextEvents } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { ErrorReply } from '../../../../../src/base/resp/reply.js';
import type { SnapshotReport } from '../../../../../src/contracts/report/snapshot-report.js';
import { EntryKind, GROUP_ID, LogEntry } from '../../../../../src/protocols/consensus/types.js';
import type { Host } from '../../../../../src/server/replica/contract/host.js';
import { StepFeed } from '../../../../../src/server/replica/contract/step-feed.js';
import { RaftReplica } from '../../../../../src/server/replica/engines/raft/raft-replica.js';
import { encodeCommand } from '../../../../../src/server/store/codec/command-codec.js';
import { LostWritesError } from '../../../../../src/server/wal/errors.js';
import { WriteAheadLog } from '../../../../../src/server/wal/log/write-ahead-log.js';
import { addLoss } from '../../../../../src/server/wal/loss.js';
import { SimulatedDisk } from '../../../wal/simulated-disk.js';

const ENTRIES = 20_000;
/** Enough for any answer. */
const TURNS_MAX = 10_000;

/** A disk with a log of one node. */
async function diskWithLog(): Promise<SimulatedDisk> {
  const disk = new SimulatedDisk();
  const { wal } = await WriteAheadLog.open('/n1/log', {
    groupId: GROUP_ID,
    snapshot: null,
    fileSystem: disk,
  });
  // A plain SET is known to be quick, so the clock is not read after each.
  const payload = encodeCommand({ kind: 'single', database: 0, arguments: ['DEL', 'k', 'v'] }, 1);
  const entries = Array.from(
    { length: ENTRIES },
    (_, at) => new LogEntry(at + 1, 1, EntryKind.Command, payload),
  );
  const hardState = { currentTerm: 1, votedFor: 'n1' };
  await new Promise<void>((done) => wal.append({ sequence: 1, hardState, entries }, done));
  await wal.close();
  return disk.afterKill();
}

/** A host on which a millisecond passes with each look at the clock. The test runs the turns. */
class SlowHost implements Host {
  private now = 0;
  private deferred: (() => void)[] = [];
  tick: () => void = () => {};
  readonly steps = new StepFeed('n1', () => this.now);
  readonly log = { info: () => {}, warn: () => {}, error: () => {} };

  constructor(readonly fileSystem: SimulatedDisk) {}

  nowMs = (): number => {
    this.now += 1;
    return this.now;
  };
  wallMs = (): number => this.now;
  random = (): number => 0;
  randomBytes = (count: number): Uint8Array => new Uint8Array(count);
  after = (): (() => void) => () => {};
  send = (): boolean => false;
  flush = (): void => {};
  record = (): void => {};
  failed = (error: unknown): void => expect.unreachable(String(error));

  defer(action: () => void): void {
    this.deferred.push(action);
  }

  every(_intervalMs: number, action: () => void): () => void {
    this.tick = action;
    return () => {};
  }

  /** Returns false if there was nothing to do. */
  async runTurn(): Promise<boolean> {
    await nextEvents();
    const due = this.deferred;
    this.deferred = [];
    for (const action of due) action();
    return due.length > 0;
  }
}

/** Opens the only founder of a cluster. */
function open(host: Host, snapshotLogBytes = 1e12): Promise<RaftReplica> {
  return RaftReplica.open(
    {
      id: 'n1',
      bootstrap: { voters: ['n1'], votersOutgoing: [], learners: [], removed: [], addresses: [] },
      dataFolder: '/n1',
      tickMs: 50,
      requestTimeoutMs: 1000,
      snapshotLogBytes,
      raft: {
        electionTimeoutTicksMin: 2,
        electionTimeoutTicksMax: 3,
        heartbeatTicks: 1,
        messageBytesMax: 1e6,
        inflightMessagesMax: 10,
        inflightBytesMax: 1e6,
        uncommittedBytesMax: 1e6,
        snapshotChunkBytesMax: 1e6,
        logMemoryBytesMax: 1e6,
      },
    },
    host,
  );
}

it('a restarted node applies a long log in many turns, without waiting for ticks', async () => {
  const host = new SlowHost(await diskWithLog());
  const replica = await open(host);
  replica.start();
  while (replica.core.commitIndex === 0) {
    host.tick();
    await host.runTurn();
  }
  let longest = replica.core.appliedIndex;
  for (let before = longest; await host.runTurn(); before = replica.core.appliedIndex) {
    longest = Math.max(longest, replica.core.appliedIndex - before);
  }
  expect(replica.core.appliedIndex).toBeGreaterThan(ENTRIES);
  expect(longest).toBeLessThan(ENTRIES / 10);
  replica.stop();
});

it('a short log that is slow to apply leads to a snapshot, so that the next start need not apply it', async () => {
  const host = new SlowHost(await diskWithLog());
  const replica = await open(host, 1_000_000);
  replica.start();
  while (replica.core.commitIndex === 0) {
    host.tick();
    await host.runTurn();
  }
  while (replica.core.snapshotIndex === 0 && (await host.runTurn()));
  // Two seconds have passed after 2,000 entries, but an eighth of the bytes takes about 6,600.
  expect(replica.core.snapshotIndex).toBeGreaterThan(6000);
  expect(replica.core.snapshotIndex).toBeLessThan(7000);
  replica.stop();
});

/** Requests a snapshot after the whole log was applied and `prepare` was called, and returns the answer. */
async function takeSnapshot(
  disk: SimulatedDisk,
  prepare: (replica: RaftReplica) => void,
): Promise<SnapshotReport | ErrorReply> {
  const host = new SlowHost(disk);
  const replica = await open(host);
  replica.start();
  while (replica.core.appliedIndex <= ENTRIES) {
    host.tick();
    await host.runTurn();
  }
  prepare(replica);
  const answers: (SnapshotReport | ErrorReply)[] = [];
  replica.engine.takeSnapshot((answer) => answers.push(answer));
  for (let turns = 0; answers.length === 0 && turns < TURNS_MAX; turns += 1) {
    host.tick();
    await host.runTurn();
  }
  replica.stop();
  return answers[0] ?? expect.unreachable('no answer');
}

it('a node takes no snapshot while an entry is partly applied', async () => {
  const pairs = Array.from({ length: 5000 }, (_, at) => [`key:${at}`, 'v']).flat();
  const payload = encodeCommand({ kind: 'single', database: 0, arguments: ['MSET', ...pairs] }, 1);
  const answer = await takeSnapshot(await diskWithLog(), ({ engine }) => {
    expect(engine.apply(new LogEntry(ENTRIES + 2, 1, EntryKind.Command, payload))).toBe(false);
  });
  expect(answer).toBeInstanceOf(ErrorReply);
});

it('a node keeps its log if the disk is too full for a snapshot', async () => {
  const disk = await diskWithLog();
  const isFull = Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' });
  const answer = await takeSnapshot(disk, () => {
    disk.fault = (operation, path) =>
      operation === 'write' && path.startsWith('/n1/snapshots') ? isFull : null;
  });
  expect(answer).toBeInstanceOf(ErrorReply);
  const { core } = await open(new SlowHost(disk.afterKill()));
  expect([core.firstLogIndex, core.lastLogIndex]).toEqual([1, ENTRIES + 1]);
});

it('a founder without data waits for nodes that joined later, but one with data knows whether it is alone', async () => {
  const emptied = new SimulatedDisk();
  await addLoss(emptied, '/n1', { of: 'disk', reason: 'rebuilt' });
  const { core } = await open(new SlowHost(emptied));
  expect(core.lost).toBe('disk');
  const damaged = await diskWithLog();
  await addLoss(damaged, '/n1', { of: 'tail', reason: 'damaged' });
  await expect(open(new SlowHost(damaged))).rejects.toThrow(LostWritesError);
});
