/** One sample of each byte layout, encoded by this build. Neighbouring fields differ, so that a swap changes the bytes. */

import { crc32 } from 'node:zlib';
import { OutputBuffer } from '../../src/base/bytes/output-buffer.js';
import { ArchiveWriter } from '../../src/contracts/archive/archive-writer.js';
import { packElement } from '../../src/contracts/archive/elements.js';
import { beginRecord, writeRecord } from '../../src/contracts/archive/record.js';
import { EntryKind, LogEntry } from '../../src/protocols/consensus/types.js';
import type { PaxosMessage } from '../../src/protocols/paxos/messages.js';
import type { RaftMessage } from '../../src/protocols/raft/messages.js';
import { encodeValue } from '../../src/server/etcd/keys/stored-value.js';
import { encodedFrame } from '../../src/server/peers/frames/frame-codec.js';
import type { Notice } from '../../src/server/replica/contract/notice.js';
import type { ReplicaMessage, SurveyMessage } from '../../src/server/replica/contract/replica-message.js';
import { encodeRecords } from '../../src/server/replica/engines/paxos/register-codec.js';
import { BatchWriter } from '../../src/server/replica/engines/raft/writes/write-batch.js';
import { encodeCommand } from '../../src/server/store/codec/command-codec.js';
import { singleCommand, type WriteCommand } from '../../src/server/store/command.js';
import { KEEP_SCRIPT, Origin } from '../../src/server/store/commands/scripts/script-cache.js';
import { carryingReply, encodeEffects } from '../../src/server/store/commands/scripts/script-entries.js';
import { Encoding } from '../../src/server/store/keyspace/key-record.js';
import { SingleRecord } from '../../src/server/store/keyspace/single-record.js';
import { GroupCommand, LockCommand } from '../../src/server/store/locks/handlers.js';
import { commandFor } from '../../src/server/store/revised-commands.js';
import { RewindCommand } from '../../src/server/store/rewind/names.js';
import { encodeHeader, RANGE_COUNT, StepKind, StepWriter } from '../../src/server/store/rewind/plan.js';
import { SingleKeyMachine } from '../../src/server/store/single-key.js';
import { Store } from '../../src/server/store/store.js';
import { encodeBatch } from '../../src/server/wal/log/batch.js';
import { DurableMarkEncoder } from '../../src/server/wal/log/durable-mark.js';
import { encodeSegmentHeader } from '../../src/server/wal/log/segment-header.js';
import { encodeCheckpoint } from '../../src/server/wal/shared/checkpoint.js';
import { emptyPart, type Part } from '../../src/server/wal/shared/parts.js';
import {
  encodeSnapshotHeader,
  encodeSnapshotTrailer,
} from '../../src/server/wal/snapshots/snapshot-format.js';
import { Machine, START_MS, snapshotOf } from '../server/store/machine.js';

const salt = Buffer.from('saltSALT');
const hardState = { currentTerm: 7, votedFor: 'n2' };
const position = { index: 10, term: 6 };
const configuration = {
  voters: ['n1'],
  votersOutgoing: ['n2'],
  learners: ['n3'],
  removed: ['n4'],
  addresses: [{ id: 'n1', host: '127.0.0.1', clientPort: 7401, peerPort: 7501 }],
};
const metadata = { ...position, configuration };
const entries = [EntryKind.Command, EntryKind.Noop, EntryKind.Configuration, EntryKind.Registers].map(
  (kind, at) => new LogEntry(11 + at, 7, kind, Buffer.from('data')),
);
const ballot = { counter: 21, nodeId: 'n1' };
const later = { counter: 22, nodeId: 'n2' };
const value = { state: 'state', changes: [later] };
const membership = { version: 5, floor: 6, change: 'change', configuration };
const key = 'key';

function batch(version: number): Buffer {
  const bytes = Buffer.alloc(1024);
  const place = { version, groupId: 1, salt, position: 2048 };
  return bytes.subarray(0, encodeBatch(bytes, { sequence: 3, hardState, reset: position, entries }, place));
}

function machine(): Machine {
  const sample = new Machine();
  for (const text of ['SET a 1 EX 100', 'MOVE a 3', 'SET b 2', 'DEL b', 'SWAPDB 0 2']) sample.run(text);
  sample.database = 5;
  sample.execute(sample.watch('c'), `SET c ${'x'.repeat(130)}`, 'APPEND c y');
  sample.tick();
  return sample;
}

/** The stored value of the key `k`. */
function valueAfter(marksMax: number, ...texts: string[]): Buffer {
  const sample = new Machine();
  sample.marksMax = marksMax;
  for (const text of texts) sample.run(text);
  return Buffer.from(sample.store.appliedKeys.find(0, 'k')!.value, 'latin1');
}

function scriptEffects(): Buffer {
  const single = (...words: string[]) => ({ kind: 'single', database: 0, arguments: words }) as const;
  const request = encodeCommand(single('EVAL', 'text', '0'), 0);
  const entry = encodeEffects(request, [single(KEEP_SCRIPT, 'ab'.repeat(20), Origin.Evaluated, 'text')]);
  const { store } = new Machine();
  store.apply(1, entry);
  return Buffer.concat([entry, snapshotOf(store)]);
}

/** A forwarded write of conclave's own client, an inquiry, and the effects of a script, with the store that has their receipts. */
function receipts(): Buffer {
  const id = { sender: 1, number: 3, firstOpen: 2 };
  const forwarded = (command: WriteCommand, number: number): Uint8Array =>
    new BatchWriter().copyWithIds(encodeCommand(command, START_MS), undefined, number, {} as never, {
      incarnation: 4,
      firstOpen: 5,
    }).payload;
  const request = forwarded(singleCommand(['EVAL', 'text', '0']), 8);
  const log = [
    forwarded({ ...singleCommand(['INCR', key]), id }, 6),
    forwarded({ kind: 'clock', id, isInquiry: true }, 7),
    carryingReply(encodeEffects(request, [singleCommand(['DEL', key])]), ['text', 9], request),
  ];
  const store = new Store();
  for (const entry of log) store.apply(store.lastApplied + 1, entry);
  return Buffer.concat([...log, snapshotOf(store)]);
}

function locks(): Buffer {
  const sample = new Machine();
  sample.execute(
    [],
    `${GroupCommand.Floor} locks/0 7`,
    ...['x', 'y', 'z'].map((owner) => `${LockCommand.Acquire} a ${owner} s${owner} 1000 \xff QUEUE`),
    `${LockCommand.Break} a`,
    `${LockCommand.Release} a x`,
    `${LockCommand.Renew} a y stamp`,
    `${LockCommand.Shorten} a sz 500`,
  );
  return Buffer.concat([...sample.log, snapshotOf(sample.store)]);
}

/** The entries of a rewind, with the store before and after its commit. */
function rewind(): Buffer {
  const store = new Store();
  const apply = (...words: string[]): Uint8Array => {
    const entry = encodeCommand(singleCommand(words), START_MS);
    store.apply(store.lastApplied + 1, entry);
    return entry;
  };
  const counts = Array.from({ length: RANGE_COUNT }, () => 0);
  const header = encodeHeader({ base: { revision: 0, timeMs: 2, pattern: 'k*' }, counts, pointMs: 1 });
  const steps = new StepWriter();
  const step = { database: 3, key, expiresAtMs: 9, encoding: Encoding.Raw, value: 'value' };
  for (const kind of [StepKind.Delete, StepKind.Expire, StepKind.Spare]) steps.write(kind, step);
  steps.writeEntries(Buffer.from('\x02a'));
  steps.write(StepKind.Create, { ...step, database: 4, encoding: Encoding.List, value: '\0' });
  steps.write(StepKind.Replace, { ...step, database: 5 });
  const bytes = Buffer.concat([
    apply(RewindCommand.Begin, 'id', header),
    apply(RewindCommand.Part, 'id', '1', '1000', steps.takePart()),
    snapshotOf(store),
    apply(RewindCommand.Commit, 'id', '1', '7'),
    apply(RewindCommand.Cancel, 'another'),
    snapshotOf(store),
  ]);
  return Buffer.from(
    bytes.toString('latin1').replaceAll('\0'.repeat(RANGE_COUNT), `<${RANGE_COUNT} counts>`),
    'latin1',
  );
}

function databaseRewind(): Buffer {
  const base = { revision: 0, timeMs: 2, pattern: 'k*', database: 3 };
  return Buffer.from(encodeHeader({ base, counts: [], pointMs: 1 }), 'latin1');
}

function registerState(): Buffer {
  const command = { kind: 'single', database: 0, arguments: ['SET', key, 'value', 'EX', '100'] } as const;
  return Buffer.from(String(new SingleKeyMachine().run(null, command, START_MS).state), 'latin1');
}

function backup(): Buffer {
  const writer = new ArchiveWriter(crc32);
  const record = new OutputBuffer();
  beginRecord(record, 3, START_MS);
  record.writeString(key);
  record.writeString('value');
  return Buffer.concat([
    ...writer.begin({ cluster: 'default', engine: 'raft', savedAt: '2026-01-01T00:00:00Z', ...position }),
    ...writer.add({ keyCount: 1, bytes: Buffer.concat(record.take()) }),
    ...writer.end(),
  ]);
}

function expiringField(): Buffer {
  const output = new OutputBuffer();
  const part = { type: 'hash', isFirst: true, isLast: true, hasFieldTimes: true } as const;
  writeRecord(output, { database: 3, key, expiresAtMs: null, value: packElement(['f', 'v', '17']), part });
  return Buffer.concat(output.take());
}

function collectionPart(): Buffer {
  const output = new OutputBuffer();
  const part = { type: 'zset', isFirst: true, isLast: false } as const;
  writeRecord(output, { database: 3, key, expiresAtMs: null, value: packElement(['1.5', 'm']), part });
  return Buffer.concat(output.take());
}

const raft = { groupId: 1, from: 'n1', to: 'n2', term: 7 };
const paxos = { groupId: 1, from: 'n1', to: 'n2', version: 2, key, ballot };
const RAFT: readonly RaftMessage[] = [
  { ...raft, type: 'requestVote', preVote: true, leadershipTransfer: false, lastLogIndex: 2, lastLogTerm: 3 },
  { ...raft, type: 'requestVoteResponse', preVote: false, granted: true, recovering: 2 },
  {
    ...raft,
    type: 'appendEntries',
    prevLogIndex: 10,
    prevLogTerm: 2,
    leaderCommit: 3,
    readRound: 4,
    wholeIncarnation: 5,
    announcesSilence: true,
    entries,
  },
  {
    ...raft,
    type: 'appendEntriesResponse',
    success: true,
    matchIndex: 2,
    rejectedIndex: 3,
    hintIndex: 4,
    hintTerm: 5,
    readRound: 6,
    recovering: 8,
  },
  { ...raft, type: 'installSnapshot', metadata, offset: 2, data: salt, done: true },
  {
    ...raft,
    type: 'installSnapshotResponse',
    snapshotIndex: 2,
    receivedBytes: 3,
    matchIndex: 4,
    recovering: 5,
  },
  { ...raft, type: 'timeoutNow' },
  { ...raft, type: 'readIndex', incarnation: 2, context: 3 },
  { ...raft, type: 'readIndexResponse', incarnation: 2, context: 3, index: 4, refused: 'overloaded' },
];
const registers = [{ key, ballot }];
const accepted = { ballot: later, value };
const PAXOS: readonly PaxosMessage[] = [
  { ...paxos, type: 'prepare', age: 3 },
  { ...paxos, type: 'promise', accepted },
  { ...paxos, type: 'accept', age: 3, value, next: later },
  { ...paxos, type: 'accepted', nextPromised: true },
  { ...paxos, type: 'rejected', promised: later },
  { ...paxos, type: 'chosen', registers },
  { ...paxos, type: 'invalidate', collection: 3, registers },
  { ...paxos, type: 'invalidated', collection: 3, age: 4 },
  { ...paxos, type: 'raiseAges', collection: 3, ages: [{ nodeId: 'n3', age: 4 }] },
  { ...paxos, type: 'agesRaised', collection: 3 },
  { ...paxos, type: 'remove', collection: 3, registers },
  { ...paxos, type: 'removed', collection: 3 },
  { ...paxos, type: 'recall', recovery: 3 },
  { ...paxos, type: 'recalled', recovery: 3, counter: 4, age: 5 },
  { ...paxos, type: 'raiseFloor', recovery: 3, floor: later },
  { ...paxos, type: 'floorRaised', recovery: 3, members: accepted },
  { ...paxos, type: 'configured', membership, counter: 3, progress: { scanned: 4, total: 5 } },
  { ...paxos, type: 'scan', scan: 3, page: 4, countMax: 5 },
  { ...paxos, type: 'scanned', scan: 3, page: 4, size: 5, counter: 6, registers, next: 7 },
];
const SURVEY: readonly SurveyMessage[] = [
  { type: 'listKeys', request: 1, version: 2, database: 3, fromHash: 4, countMax: 5 },
  {
    type: 'keysListed',
    request: 1,
    isRecovering: true,
    keys: [{ key, ballot, expiresAtMs: 2 }],
    nextHash: 3,
  },
  { type: 'inspectRegister', request: 1, key },
  { type: 'registerInspected', request: 1, register: { promised: ballot, accepted, isChosen: true } },
];
const NOTICES: readonly Notice[] = [
  {
    type: 'figures',
    dataBytes: 1,
    isShortOfRoom: true,
    expiredKeys: 2,
    nextExpiryMs: 3,
    databases: [{ database: 4, keys: 6, expires: 5, averageLeftMs: 7 }],
  },
  { type: 'listExpired', nowMs: 1, takesAll: true },
  { type: 'expiredListed', takesAll: true, registers: [key] },
  { type: 'lockChanged', name: 'name', text: 'text' },
];
const FRAMES: readonly ReplicaMessage[] = [
  ...RAFT.map((message) => ({ type: 'raft', message }) as const),
  ...PAXOS.map((message) => ({ type: 'paxos', message }) as const),
  ...SURVEY.map((message) => ({ type: 'survey', message }) as const),
  { type: 'forwardReply', requestId: 1, reply: { value: ['text', 2, null, true] } },
  { type: 'heartbeats', messages: RAFT.slice(0, 2) },
  {
    type: 'news',
    shards: [
      {
        shard: 1,
        term: 2,
        commitIndex: 3,
        configuration: {
          ...metadata.configuration,
          placement: { version: 4, weights: { n1: 0.5 } },
          mayRejoin: true,
        },
      },
    ],
  },
  { type: 'shard', shard: 1, message: { type: 'read', requestId: 2, isStale: true, payload: salt } },
  { type: 'shard', shard: 1, message: { type: 'readReply', requestId: 2, reply: null } },
  { type: 'progressQuestion', requestId: 1, term: 2 },
  { type: 'progressAnswer', requestId: 1, term: 2, commitIndex: 3, matchIndexes: [4, 5] },
  {
    type: 'shard',
    shard: 1,
    message: { type: 'stream', step: 'items', streamId: 2, sequence: 3, bytes: 4, items: [null] },
  },
];

const segment = {
  groupId: 1,
  sequence: 2,
  previous: position,
  firstBatchSequence: 3,
  sizeBytes: 4096,
  salt,
  hardState,
};

export const PARTS: readonly Part[] = [
  emptyPart(2, 'create'),
  { ...emptyPart(2, 'append'), hardState, entries: [new LogEntry(1, 7, EntryKind.Command, salt)] },
  { ...emptyPart(2, 'reset'), reset: position },
  { ...emptyPart(3, 'covered'), hardState: { currentTerm: 7, votedFor: null }, reset: position },
  emptyPart(3, 'drop'),
];

export const LAYOUTS: Readonly<Record<string, Uint8Array>> = {
  'segment header': encodeSegmentHeader({ ...segment, version: 1 }),
  'segment header, version 2': encodeSegmentHeader({ ...segment, version: 2 }),
  'durable mark': new DurableMarkEncoder(salt, 'boot').encode(1024, 2048, true),
  'durable mark, version 3': new DurableMarkEncoder(salt, 'boot', true).encode(1024, 2048, false),
  batch: batch(1),
  'batch, version 2': batch(2),
  'snapshot header': encodeSnapshotHeader(metadata),
  'snapshot trailer': encodeSnapshotTrailer(2, 3),
  commands: Buffer.concat(machine().log),
  'effects of a script, and the cache of scripts': scriptEffects(),
  'ids of writes, and receipts': receipts(),
  'message forward, with ids': encodedFrame({
    type: 'forward',
    requestId: 1,
    term: 2,
    payload: salt,
    order: { incarnation: 3, firstOpen: 4, wantsIds: true },
  }),
  'message forward, with a generation': encodedFrame({
    type: 'forward',
    requestId: 1,
    term: 2,
    payload: salt,
    order: { incarnation: 3, firstOpen: 4, wantsIds: true },
    generation: 5,
  }),
  'message forwardReminder': encodedFrame({
    type: 'forwardReminder',
    requestId: 1,
    term: 2,
    order: { incarnation: 3, firstOpen: 4, wantsIds: true },
  }),
  'commands and records of locks': locks(),
  rewind: rewind(),
  'rewind of one database': databaseRewind(),
  store: snapshotOf(machine().store),
  'register state': registerState(),
  'register records': encodeRecords([
    { type: 'promised', key, ballot },
    { type: 'accepted', key, ballot, value, promised: later },
    { type: 'removed', key },
    { type: 'agesRaised', ages: [{ nodeId: 'n3', age: 2 }] },
    { type: 'proposer', reservedCounter: 3, age: 4 },
    { type: 'floorRaised', floor: ballot },
    { type: 'copied', key, ballot, value: { state: null, changes: [] } },
    { type: 'configured', membership },
  ]),
  'sorted set': valueAfter(0, 'ZADD k -1.5 a 0 b inf c'),
  'stream with batches': valueAfter(1, 'XADD k 1-2 f v', `XADD k 3 g ${'w'.repeat(200)}`, 'XDEL k 3'),
  'revised command': encodeCommand(commandFor(2, ['XTRIM', 'k', 'MAXLEN', '~', '1']), 1),
  stream: valueAfter(
    0,
    'XADD k 1-2 f v',
    'XADD k 3-18446744073709551615 g w',
    'XADD k 4 g x',
    `XADD k * ${'n'.repeat(1024)} y`,
    'XDEL k 4',
    'XGROUP CREATE k group 0 ENTRIESREAD 7',
    'XGROUP CREATE k other $',
    'XCLAIM k group consumer 0 1-2 FORCE IDLE 5 RETRYCOUNT 6',
  ),
  'collection in etcd': Buffer.from(
    encodeValue('conclave/0/key', new SingleRecord('\x00\x03\x01fv', Encoding.Hash, null)),
    'latin1',
  ),
  'parts of the shared log, version 2': encodeCheckpoint(PARTS),
  backup: backup(),
  'collection in a backup': collectionPart(),
  'expiring field in a backup': expiringField(),
  ...Object.fromEntries(
    FRAMES.map((frame) => [
      `message ${('message' in frame ? frame.message : frame).type}`,
      encodedFrame(frame),
    ]),
  ),
  ...Object.fromEntries(
    NOTICES.map((message) => [`notice ${message.type}`, encodedFrame({ type: 'notice', message })]),
  ),
  'message forward, a batch': encodedFrame({
    type: 'forward',
    requestId: 1,
    term: 2,
    payload: Uint8Array.of(1, 0, 0, 0, 7, 0, 0, 0, 0),
    count: 2,
    order: { incarnation: 3, firstOpen: 4 },
  }),
  'message forward': encodedFrame({
    type: 'forward',
    requestId: 1,
    term: 2,
    payload: Uint8Array.of(7),
    order: { incarnation: 3, firstOpen: 4 },
  }),
  'message forwardGap': encodedFrame({ type: 'forwardGap', requestId: 1, count: 2 }),
  'message forwardReply, a batch': encodedFrame({
    type: 'forwardReply',
    requestId: 1,
    reply: { value: 2 },
    following: [null],
  }),
};
