import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { OutputBuffer } from '../../../../src/base/bytes/output-buffer.js';
import {
  DoubleReply,
  ErrorReply,
  MapReply,
  NULL_ARRAY,
  PushReply,
  type Reply,
  SetReply,
  SimpleString,
  VerbatimReply,
} from '../../../../src/base/resp/reply.js';
import { type EntryKind, LogEntry } from '../../../../src/protocols/consensus/types.js';
import type { PaxosMessage } from '../../../../src/protocols/paxos/messages.js';
import type { AppendEntries, RaftMessage } from '../../../../src/protocols/raft/messages.js';
import {
  decodeFrame,
  encodedFrame,
  encodeFrame,
  FRAME_LENGTH_BYTES,
} from '../../../../src/server/peers/frames/frame-codec.js';
import { FrameReader } from '../../../../src/server/peers/frames/frame-reader.js';
import { MalformedFrameError } from '../../../../src/server/peers/frames/malformed-frame-error.js';
import {
  type ReplicaMessage,
  STREAM_STEPS,
  type SurveyMessage,
} from '../../../../src/server/replica/contract/replica-message.js';

/** Entries are equal if their content is, wherever they are stored. */
expect.addEqualityTesters([
  (a: unknown, b: unknown): boolean | undefined => {
    if (!(a instanceof LogEntry && b instanceof LogEntry)) return undefined;
    const same = a.index === b.index && a.term === b.term && a.kind === b.kind;
    return same && Buffer.compare(a.data, b.data) === 0;
  },
]);

/** A frame without its length prefix. */
function bodyOf(frame: ReplicaMessage): Buffer {
  return encodedFrame(frame).subarray(4);
}

function decode(body: Buffer): ReplicaMessage {
  return decodeFrame(body, 'n1', 'n2');
}

const addressed = { groupId: 1, from: 'n1', to: 'n2', term: 7 };
const integer = fc.integer({ min: 0, max: Number.MAX_SAFE_INTEGER });
const integerOf32Bits = fc.integer({ min: 0, max: 2 ** 32 - 1 });
const names = fc.array(fc.constantFrom('n1', 'n2', 'Zürich', 'x'.repeat(128)), { maxLength: 4 });
const addresses = fc.array(
  fc.record({ id: fc.string(), host: fc.string(), clientPort: fc.nat(), peerPort: fc.nat() }),
  { maxLength: 3 },
);
const bytes = fc.uint8Array({ maxLength: 300 }).map((array) => Buffer.from(array));

function entriesFrom(prevLogIndex: number): fc.Arbitrary<LogEntry[]> {
  const content = fc.record({ term: integer, kind: fc.constantFrom<EntryKind>(0, 1, 2), data: bytes });
  return fc
    .array(content, { maxLength: 5 })
    .map((list) =>
      list.map(({ term, kind, data }, at) => new LogEntry(prevLogIndex + 1 + at, term, kind, data)),
    );
}

const appendEntries: fc.Arbitrary<RaftMessage> = fc.integer({ min: 0, max: 2 ** 50 }).chain((prevLogIndex) =>
  fc.record({
    ...constants({ ...addressed, type: 'appendEntries' as const, prevLogIndex }),
    prevLogTerm: integer,
    leaderCommit: integer,
    readRound: integer,
    wholeIncarnation: integer,
    announcesSilence: fc.boolean(),
    entries: entriesFrom(prevLogIndex),
  }),
);

const installSnapshot: fc.Arbitrary<RaftMessage> = fc.record({
  ...constants({ ...addressed, type: 'installSnapshot' as const }),
  metadata: fc.record({
    index: integer,
    term: integer,
    configuration: fc.record({
      voters: names,
      votersOutgoing: names,
      learners: names,
      removed: names,
      addresses,
    }),
  }),
  offset: integer,
  data: bytes,
  done: fc.boolean(),
});

const smallMessages: fc.Arbitrary<RaftMessage>[] = [
  fc.record({
    ...constants({ ...addressed, type: 'requestVote' as const }),
    preVote: fc.boolean(),
    leadershipTransfer: fc.boolean(),
    lastLogIndex: integer,
    lastLogTerm: integer,
  }),
  fc.record({
    ...constants({ ...addressed, type: 'requestVoteResponse' as const }),
    preVote: fc.boolean(),
    granted: fc.boolean(),
    recovering: integer,
  }),
  fc.record({
    ...constants({ ...addressed, type: 'appendEntriesResponse' as const }),
    success: fc.boolean(),
    matchIndex: integer,
    rejectedIndex: integer,
    hintIndex: integer,
    hintTerm: integer,
    readRound: integer,
    recovering: integer,
  }),
  fc.record({
    ...constants({ ...addressed, type: 'installSnapshotResponse' as const }),
    snapshotIndex: integer,
    receivedBytes: integer,
    matchIndex: integer,
    recovering: integer,
  }),
  fc.record(constants({ ...addressed, type: 'timeoutNow' as const })),
  fc.record(constants({ ...addressed, type: 'timeoutNow' as const, isChoice: true as const })),
  fc.record({
    ...constants({ ...addressed, type: 'readIndex' as const }),
    incarnation: integer,
    context: integer,
  }),
  fc.record({
    ...constants({ ...addressed, type: 'readIndexResponse' as const, refused: null }),
    incarnation: integer,
    context: integer,
    index: integer,
    lease: fc.record({ durationMs: fc.double({ min: 0, max: 1e6, noNaN: true }), leaderWallMs: integer }),
  }),
  fc.record({
    ...constants({ ...addressed, type: 'readIndexResponse' as const }),
    incarnation: integer,
    context: integer,
    index: integer,
    refused: fc.constantFrom(
      null,
      'notLeader' as const,
      'transferring' as const,
      'overloaded' as const,
      'noLeader' as const,
    ),
  }),
];

/** Any group and term; all other fields as given. */
function constants<Fields extends typeof addressed>(
  fields: Fields,
): { [Key in keyof Fields]: fc.Arbitrary<Fields[Key]> } {
  const entries = Object.entries(fields).map(([key, value]) => [key, fc.constant(value)]);
  return {
    ...Object.fromEntries(entries),
    groupId: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
    term: integer,
  };
}

const binary = fc.uint8Array({ maxLength: 40 }).map((array) => Buffer.from(array).toString('latin1'));
const plainReplies: fc.Arbitrary<Reply> = fc.oneof(
  binary,
  fc.maxSafeInteger(),
  fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
  fc.boolean(),
  fc.constant(null),
  fc.constant(NULL_ARRAY),
  binary.map((text) => new SimpleString(text)),
  binary.map((text) => new ErrorReply(text, 'received')),
  fc.double().map((value) => new DoubleReply(value)),
  binary.map((text) => new VerbatimReply(text)),
);
const { reply: replies } = fc.letrec<{ reply: Reply; items: readonly Reply[] }>((tie) => ({
  reply: fc.oneof(
    { maxDepth: 4 },
    plainReplies,
    tie('items'),
    tie('items').map((items) => new SetReply(items)),
    tie('items').map((items) => new PushReply(items)),
    fc.array(fc.tuple(tie('reply'), tie('reply')), { maxLength: 3 }).map((pairs) => new MapReply(pairs)),
  ),
  items: fc.array(tie('reply'), { maxLength: 4 }),
}));

const ballots = fc.record({ counter: integer, nodeId: fc.constantFrom('n1', 'n2', 'x'.repeat(128)) });
const ages = fc.array(fc.record({ nodeId: fc.constantFrom('n1', 'n2'), age: integer }), { maxLength: 3 });
const registerBallots = fc.array(fc.record({ key: binary, ballot: ballots }), { maxLength: 3 });
const values = fc.record({
  state: fc.oneof(fc.constant(null), binary),
  changes: fc.array(ballots, { maxLength: 3 }),
});
const acceptances = fc.record({ ballot: ballots, value: values });
const maybeBallot = fc.oneof(fc.constant(null), ballots);
const inGroup = {
  groupId: integerOf32Bits,
  version: integerOf32Bits,
  from: fc.constant('n1'),
  to: fc.constant('n2'),
};
const inRound = { ...inGroup, key: binary, ballot: ballots };
const inCollection = { ...inGroup, collection: integer };
const inRecovery = { ...inGroup, recovery: integer };
const inScan = { ...inGroup, scan: integer, page: integer };
const memberships = fc.record({
  version: integer,
  floor: integer,
  change: fc.string({ unit: 'binary' }),
  configuration: fc.constant({
    voters: ['n1', 'n2'],
    votersOutgoing: ['n1', 'n3'],
    learners: ['n4'],
    removed: ['n5'],
    addresses: [{ id: 'n1', host: 'zürich', clientPort: 1, peerPort: 2 }],
  }),
});

const paxosMessages: fc.Arbitrary<PaxosMessage> = fc.oneof(
  fc.record({ ...inRound, type: fc.constant('prepare' as const), age: integer }),
  fc.record({
    ...inRound,
    type: fc.constant('promise' as const),
    accepted: fc.oneof(fc.constant(null), acceptances),
  }),
  fc.record({
    ...inRound,
    type: fc.constant('accept' as const),
    age: integer,
    value: values,
    next: maybeBallot,
  }),
  fc.record({ ...inRound, type: fc.constant('accepted' as const), nextPromised: fc.boolean() }),
  fc.record({ ...inRound, type: fc.constant('rejected' as const), promised: maybeBallot }),
  fc.record({ ...inGroup, type: fc.constant('chosen' as const), registers: registerBallots }),
  fc.record({
    ...inCollection,
    type: fc.constantFrom('invalidate' as const, 'remove' as const),
    registers: registerBallots,
  }),
  fc.record({ ...inCollection, type: fc.constant('invalidated' as const), age: integer }),
  fc.record({ ...inCollection, type: fc.constant('raiseAges' as const), ages }),
  fc.record({ ...inCollection, type: fc.constantFrom('agesRaised' as const, 'removed' as const) }),
  fc.record({ ...inRecovery, type: fc.constant('recall' as const) }),
  fc.record({
    ...inRecovery,
    type: fc.constant('floorRaised' as const),
    members: fc.oneof(fc.constant(null), acceptances),
  }),
  fc.record({ ...inRecovery, type: fc.constant('recalled' as const), counter: integer, age: integer }),
  fc.record({ ...inRecovery, type: fc.constant('raiseFloor' as const), floor: ballots }),
  fc.record({ ...inScan, type: fc.constant('scan' as const), countMax: integerOf32Bits }),
  fc.record({
    ...inScan,
    type: fc.constant('scanned' as const),
    registers: registerBallots,
    next: fc.oneof(fc.constant(null), integer),
    size: integer,
    counter: integer,
  }),
  fc.record({
    ...inGroup,
    type: fc.constant('configured' as const),
    membership: memberships,
    counter: integer,
    progress: fc.oneof(fc.constant(null), fc.record({ scanned: integer, total: integer })),
  }),
);

const hashes = fc.integer({ min: 0, max: 2 ** 31 });
const surveyMessages: fc.Arbitrary<SurveyMessage> = fc.oneof(
  fc.record({
    type: fc.constant('listKeys' as const),
    request: integer,
    version: integerOf32Bits,
    database: fc.integer({ min: 0, max: 15 }),
    fromHash: hashes,
    countMax: fc.integer({ min: 1, max: 2 ** 32 - 1 }),
  }),
  fc.record({
    type: fc.constant('keysListed' as const),
    request: integer,
    isRecovering: fc.boolean(),
    nextHash: hashes,
    keys: fc.array(fc.record({ key: binary, ballot: ballots, expiresAtMs: fc.double({ noNaN: true }) }), {
      maxLength: 4,
    }),
  }),
  fc.record({ type: fc.constant('inspectRegister' as const), request: integer, key: binary }),
  fc.record({
    type: fc.constant('registerInspected' as const),
    request: integer,
    register: fc.oneof(
      fc.constant(null),
      fc.record({
        promised: fc.constant({ counter: Number.MAX_SAFE_INTEGER, nodeId: 'z' }),
        accepted: fc.oneof(fc.constant(null), acceptances),
        isChosen: fc.boolean(),
      }),
    ),
  }),
);

const notices = fc.oneof(
  fc.record({
    type: fc.constant('figures' as const),
    dataBytes: integer,
    isShortOfRoom: fc.boolean(),
    expiredKeys: integer,
    nextExpiryMs: fc.oneof(integer, fc.constant(Number.POSITIVE_INFINITY)),
    databases: fc.array(
      fc.record({ database: fc.nat(15), keys: fc.nat(), expires: fc.nat(), averageLeftMs: integer }),
    ),
  }),
  fc.record({ type: fc.constant('listExpired' as const), nowMs: integer, takesAll: fc.boolean() }),
  fc.record({
    type: fc.constant('expiredListed' as const),
    takesAll: fc.boolean(),
    registers: fc.array(binary.map((key) => `\0${key}`)),
  }),
  fc.record({ type: fc.constant('lockChanged' as const), name: binary, text: fc.option(binary) }),
);

const messages = fc.oneof(appendEntries, installSnapshot, ...smallMessages);
const outcomes = fc.option(replies.map((value): { readonly value: Reply } => ({ value })));
const batches: fc.Arbitrary<ReplicaMessage> = fc.oneof(
  fc.array(fc.uint8Array({ maxLength: 40 }), { minLength: 1, maxLength: 4 }).map((items) => {
    const payload = Buffer.concat(items.flatMap((item) => [Uint8Array.of(item.length, 0, 0, 0), item]));
    return {
      type: 'forward',
      requestId: 7,
      term: 3,
      order: { incarnation: 0, firstOpen: 1 },
      payload,
      count: items.length,
    } as const;
  }),
  fc.record({
    type: fc.constant('forwardReply' as const),
    requestId: fc.nat(),
    reply: outcomes,
    following: fc.array(outcomes, { maxLength: 3 }),
  }),
);
const orderWithIds = fc.record({
  incarnation: integer,
  firstOpen: integer,
  wantsIds: fc.constant(true as const),
});
const frames: fc.Arbitrary<ReplicaMessage> = fc.oneof(
  batches,
  messages.map((message): ReplicaMessage => ({ type: 'raft', message })),
  paxosMessages.map((message): ReplicaMessage => ({ type: 'paxos', message })),
  surveyMessages.map((message): ReplicaMessage => ({ type: 'survey', message })),
  notices.map((message): ReplicaMessage => ({ type: 'notice', message })),
  fc.record({ type: fc.constant('forwardGap' as const), requestId: integer, count: integer }),
  fc.record({
    type: fc.constant('forward' as const),
    requestId: integer,
    term: integer,
    payload: bytes,
    order: fc.oneof(fc.record({ incarnation: integer, firstOpen: integer }), orderWithIds),
  }),
  fc.record({
    type: fc.constant('forward' as const),
    requestId: integer,
    term: integer,
    payload: bytes,
    order: orderWithIds,
    generation: integer,
  }),
  fc.record({
    type: fc.constant('forwardReminder' as const),
    requestId: integer,
    term: integer,
    order: orderWithIds,
  }),
  fc.record({
    type: fc.constant('stream' as const),
    step: fc.constantFrom(...STREAM_STEPS),
    streamId: integer,
    sequence: integer,
    bytes: integer,
    items: fc.array(replies, { maxLength: 3 }),
  }),
  fc.record({ type: fc.constant('progressQuestion' as const), requestId: integer, term: integer }),
  fc.record({
    type: fc.constant('progressAnswer' as const),
    requestId: integer,
    term: integer,
    commitIndex: integer,
    matchIndexes: fc.array(integer, { maxLength: 6 }),
  }),
  fc.record({
    type: fc.constant('forwardReply' as const),
    requestId: integer,
    reply: fc.oneof(
      fc.constant(null),
      replies.map((value): { readonly value: Reply } => ({ value })),
    ),
  }),
);

const command: AppendEntries = {
  ...addressed,
  type: 'appendEntries',
  prevLogIndex: 2,
  prevLogTerm: 2,
  leaderCommit: 2,
  readRound: 0,
  wholeIncarnation: 0,
  announcesSilence: false,
  entries: [new LogEntry(3, 2, 1, Buffer.from('precious'))],
};

describe('optional fields', () => {
  const answer = {
    success: true,
    matchIndex: 3,
    rejectedIndex: 0,
    hintIndex: 0,
    hintTerm: 0,
    readRound: 1,
    recovering: 0,
  };
  const heartbeat: RaftMessage = { ...command, entries: [] };
  const response: RaftMessage = { ...addressed, ...answer, type: 'appendEntriesResponse' };

  it.each<RaftMessage>([
    { ...heartbeat, usesLeases: true },
    { ...heartbeat, idleTicks: 0 },
    { ...heartbeat, idleTicks: 1000, usesLeases: true },
    { ...response, promises: true },
    { ...response, adapts: true },
    { ...response, wakes: true },
  ])('are carried: %#', (message) => {
    expect(decode(bodyOf({ type: 'raft', message }))).toEqual({ type: 'raft', message });
  });
});

/** Decoding must return a frame or throw MalformedFrameError; any other error fails the test. */
function decodeAnything(body: Buffer): void {
  try {
    decode(body);
  } catch (error) {
    expect(error).toBeInstanceOf(MalformedFrameError);
  }
}

describe('a frame', () => {
  it('does not copy a large forwarded write, neither when sending nor when receiving', () => {
    const payload = Buffer.alloc(1_000_000, 'x');
    const output = new OutputBuffer();
    encodeFrame(output, {
      type: 'forward',
      requestId: 1,
      term: 1,
      order: { incarnation: 0, firstOpen: 1 },
      payload,
    });
    const pieces = output.take();
    expect(pieces.at(-1)?.buffer === payload.buffer).toBe(true);
    const body = Buffer.concat(pieces).subarray(FRAME_LENGTH_BYTES);
    const frame = decodeFrame(body, 'n1', 'n2');
    if (frame.type !== 'forward') throw new Error(`decoded as ${frame.type}`);
    expect(payload.equals(frame.payload)).toBe(true);
    expect(frame.payload.buffer === body.buffer).toBe(true);
  });

  it('is decoded exactly as it was encoded', async () => {
    await fc.assert(
      fc.property(frames, (frame) => {
        const body = bodyOf(frame);
        expect(decode(body)).toEqual(frame);
      }),
      { numRuns: 500 },
    );
  });

  it('is decoded correctly after others in the same buffer', async () => {
    await fc.assert(
      fc.property(fc.array(frames, { maxLength: 5 }), (list) => {
        const reader = new FrameReader(1024 * 1024);
        reader.push(Buffer.concat(list.map((frame) => encodedFrame(frame))));
        for (const frame of list) expect(decode(reader.next() ?? Buffer.alloc(0))).toEqual(frame);
        expect(reader.next()).toBeNull();
        expect(reader.isHalfway).toBe(false);
      }),
    );
  });

  it('carries an entry exactly as it is stored on disk', () => {
    const frame = decode(bodyOf({ type: 'raft', message: command }));
    if (frame.type !== 'raft' || frame.message.type !== 'appendEntries') throw new Error('unexpected frame');
    const [sent] = command.entries;
    if (sent === undefined) throw new Error('no entry');
    const [received] = frame.message.entries;
    expect(received?.recordsTo(received)).toEqual(Buffer.from(sent.recordsTo(sent)));
  });

  it('carries the same entries to each peer, also from the checksum that it has kept', async () => {
    await fc.assert(
      fc.property(appendEntries, (message) => {
        const frame: ReplicaMessage = { type: 'raft', message };
        expect([decode(bodyOf(frame)), decode(bodyOf(frame))]).toEqual([frame, frame]);
      }),
    );
  });

  it('is malformed if any bit of its entries changed', () => {
    const body = bodyOf({ type: 'raft', message: command });
    for (let bit = 8 * 46; bit < 8 * body.length; bit += 1) {
      const changed = Buffer.from(body);
      changed[bit >> 3] = changed[bit >> 3]! ^ (1 << (bit % 8));
      expect(() => decode(changed)).toThrow(MalformedFrameError);
    }
  });

  it('is malformed if its forwarded batch is empty or ends within a write', () => {
    for (const payload of [Buffer.alloc(0), Buffer.from([2, 0, 0, 0, 1])])
      expect(() =>
        decode(
          bodyOf({
            type: 'forward',
            requestId: 1,
            term: 1,
            order: { incarnation: 0, firstOpen: 1 },
            payload,
            count: 1,
          }),
        ),
      ).toThrow(/no run/);
  });

  it('keeps no views of received bytes, except for entries', async () => {
    await fc.assert(
      fc.property(frames, (frame) => {
        fc.pre(frame.type !== 'raft' || frame.message.type !== 'appendEntries');
        const body = Buffer.from(bodyOf(frame));
        const decoded = decode(body);
        body.fill(0xee);
        expect(decoded).toEqual(frame);
      }),
    );
  });

  it('is malformed if it is cut off, unless it ends with data of any length', async () => {
    await fc.assert(
      fc.property(frames, fc.nat(), (frame, at) => {
        fc.pre(frame.type !== 'forward');
        fc.pre(frame.type !== 'raft' || frame.message.type !== 'installSnapshot');
        const whole = bodyOf(frame);
        expect(() => decode(whole.subarray(0, at % whole.length))).toThrow(MalformedFrameError);
      }),
    );
  });

  it('is malformed if bytes follow it, unless it ends with data of any length', async () => {
    await fc.assert(
      fc.property(frames, (frame) => {
        fc.pre(frame.type !== 'forward');
        fc.pre(frame.type !== 'raft' || frame.message.type !== 'installSnapshot');
        expect(() => decode(Buffer.concat([bodyOf(frame), Buffer.alloc(1)]))).toThrow(MalformedFrameError);
      }),
    );
  });

  it('is a frame or malformed, whatever its bytes are', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (random) => decodeAnything(Buffer.from(random))),
      { numRuns: 2000 },
    );
  });

  it('is a frame or malformed after any change to a valid one', async () => {
    const change = fc.record({ at: fc.nat(), byte: fc.integer({ min: 0, max: 255 }) });
    await fc.assert(
      fc.property(frames, fc.array(change, { minLength: 1, maxLength: 4 }), (frame, changes) => {
        const body = Buffer.from(bodyOf(frame));
        for (const { at, byte } of changes) body[at % body.length] = byte;
        decodeAnything(body);
      }),
      { numRuns: 2000 },
    );
  });

  it.each<[string, (body: Buffer) => void, RegExp]>([
    ['a bit of an entry changed', (body) => body.writeUInt8(0, body.length - 1), /checksum/],
    ['its term is not a number', (body) => body.writeDoubleBE(Number.NaN, 3), /not an index/],
    ['its term is negative', (body) => body.writeDoubleBE(-1, 3), /not an index/],
    ['its term is a fraction', (body) => body.writeDoubleBE(0.5, 3), /not an index/],
    ['its term is too large', (body) => body.writeDoubleBE(2 ** 53, 3), /not an index/],
    ['its entries are not consecutive', (body) => body.writeDoubleBE(7, 11), /not consecutive/],
    ['its message type is unknown', (body) => body.writeUInt8(11, 1), /unknown message type/],
    ['its kind is unknown', (body) => body.writeUInt8(0, 0), /unknown frame kind/],
    ['it declares more entries than it has', (body) => body.writeUInt8(127, 45), /does not have 127 entries/],
  ])('is malformed if %s', (_, damage, reason) => {
    const body = Buffer.from(bodyOf({ type: 'raft', message: command }));
    damage(body);
    expect(() => decode(body)).toThrow(reason);
  });

  const prepare: PaxosMessage = {
    groupId: 1,
    version: 0,
    from: 'n1',
    to: 'n2',
    type: 'prepare',
    key: 'key',
    ballot: { counter: 7, nodeId: 'n1' },
    age: 3,
  };

  it.each<[string, (body: Buffer) => void, RegExp]>([
    ['its message type is unknown', (body) => body.writeUInt8(19, 1), /unknown message type/],
    ['its counter is a fraction', (body) => body.writeDoubleBE(0.5, 8), /not a safe integer/],
    ['its counter is negative', (body) => body.writeDoubleBE(-1, 8), /not a safe integer/],
    ['its age is not a number', (body) => body.writeDoubleBE(Number.NaN, 19), /not a safe integer/],
    ['its key extends beyond the end', (body) => body.writeUInt8(100, 4), /unexpected end/],
  ])('of Paxos is malformed if %s', (_, damage, reason) => {
    const body = Buffer.from(bodyOf({ type: 'paxos', message: prepare }));
    damage(body);
    expect(() => decode(body)).toThrow(reason);
  });

  it.each<[string, SurveyMessage, RegExp]>([
    [
      'requests no keys',
      { type: 'listKeys', request: 1, version: 0, database: 0, fromHash: 0, countMax: 0 },
      /no keys/,
    ],
    [
      'names an invalid database',
      { type: 'listKeys', request: 1, version: 0, database: 17, fromHash: 0, countMax: 1 },
      /not a database/,
    ],
    [
      'ends at an invalid hash',
      { type: 'keysListed', request: 1, isRecovering: false, keys: [], nextHash: 2 ** 31 + 1 },
      /not a hash/,
    ],
    [
      'contains an invalid time',
      {
        type: 'keysListed',
        request: 1,
        isRecovering: false,
        keys: [{ key: 'k', ballot: { counter: 1, nodeId: 'n1' }, expiresAtMs: Number.NaN }],
        nextHash: 0,
      },
      /invalid time/,
    ],
    [
      'reports an accepted ballot that was not promised',
      {
        type: 'registerInspected',
        request: 1,
        register: {
          promised: { counter: 1, nodeId: 'n1' },
          accepted: { ballot: { counter: 2, nodeId: 'n1' }, value: { state: null, changes: [] } },
          isChosen: false,
        },
      },
      /had not promised/,
    ],
  ])('about keys is malformed if it %s', (_, message, reason) => {
    expect(() => decode(bodyOf({ type: 'survey', message }))).toThrow(reason);
  });

  const progress = {
    type: 'progressAnswer',
    requestId: 1,
    term: 2,
    commitIndex: 3,
    matchIndexes: [4],
  } as const;

  it.each<[string, (body: Buffer) => void, RegExp]>([
    ['its term is a fraction', (body) => body.writeDoubleBE(0.5, 9), /not an index/],
    ['its index is negative', (body) => body.writeDoubleBE(-1, 17), /not an index/],
    ['the index of a follower is invalid', (body) => body.writeDoubleBE(Number.NaN, 26), /not an index/],
    ['its number is a fraction', (body) => body.writeDoubleBE(0.5, 1), /not a request number/],
    ['it declares more followers than it has', (body) => body.writeUInt8(127, 25), /unexpected end/],
  ])('about followers is malformed if %s', (_, damage, reason) => {
    const body = Buffer.from(bodyOf(progress));
    damage(body);
    expect(() => decode(body)).toThrow(reason);
  });

  it('of Paxos allocates no memory for items that are only declared', () => {
    const chosen: PaxosMessage = {
      groupId: 1,
      version: 0,
      from: 'n1',
      to: 'n2',
      type: 'chosen',
      registers: [],
    };
    const head = bodyOf({ type: 'paxos', message: chosen }).subarray(0, -1);
    const declared = Buffer.concat([head, Buffer.from([255, 255, 255, 255, 15])]);
    expect(() => decode(declared)).toThrow(/unexpected end/);
  });

  it('is malformed if the term of an entry is too large', () => {
    const entries = [new LogEntry(3, 2 ** 53, 1, Buffer.alloc(1))];
    const body = bodyOf({ type: 'raft', message: { ...command, entries } });
    expect(() => decode(body)).toThrow(/not a term/);
  });

  it('is malformed if its flags are unknown', () => {
    const message: RaftMessage = {
      ...addressed,
      type: 'requestVoteResponse',
      preVote: true,
      granted: true,
      recovering: 0,
    };
    const body = Buffer.from(bodyOf({ type: 'raft', message }));
    body.writeUInt8(4, body.length - 2);
    expect(() => decode(body)).toThrow(/unknown flags/);
  });

  it.each<[string, number[], RegExp]>([
    ['has an unknown kind', [255], /unknown kind of reply/],
    ['is a map that lacks a value', [14, 1, 0], /lacks a value/],
    ['is an invalid integer', [5, 127, 240, 0, 0, 0, 0, 0, 0], /not an integer/],
    ['is a number without digits', [6, 1, 45], /invalid number in its reply/],
    ['is followed by another', [0, 0], /unexpected bytes/],
    ['is missing', [], /unexpected end/],
  ])('is malformed if its reply %s', (_, encodedFrameReply, reason) => {
    const head = bodyOf({ type: 'forwardReply', requestId: 1, reply: { value: null } }).subarray(0, -1);
    expect(() => decode(Buffer.concat([head, Buffer.from(encodedFrameReply)]))).toThrow(reason);
  });

  it('is malformed if a snapshot has no configuration, or a reply is nested too deeply', () => {
    const snapshot = bodyOf({
      type: 'raft',
      message: {
        ...addressed,
        type: 'installSnapshot',
        metadata: {
          index: 1,
          term: 1,
          configuration: { voters: [], votersOutgoing: [], learners: [], removed: [], addresses: [] },
        },
        offset: 0,
        data: Buffer.alloc(0),
        done: true,
      },
    });
    const damaged = Buffer.from(snapshot);
    damaged.writeUInt8(0, damaged.length - 1);
    expect(() => decode(damaged)).toThrow(/unreadable configuration/);
    const head = bodyOf({ type: 'forwardReply', requestId: 1, reply: { value: [] } }).subarray(0, -2);
    const nested = Buffer.concat([head, Buffer.alloc(200_000, Buffer.from([11, 1]))]);
    expect(() => decode(nested)).toThrow(/nested too deeply/);
  });
});
