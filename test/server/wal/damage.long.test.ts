/**
 * Damage at any byte of an acknowledged log: either the identical log is recovered, or the log is rejected,
 * or the node knows that it may have lost the last batch.
 */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { EntryKind, LogEntry } from '../../../src/protocols/consensus/types.js';
import { DamagedLogError } from '../../../src/server/wal/errors.js';
import { encodeBatch, frameDamage } from '../../../src/server/wal/log/batch.js';
import {
  BATCHES_START,
  DURABLE_MARK_POSITION,
  DurableMarkEncoder,
} from '../../../src/server/wal/log/durable-mark.js';
import type { LogPosition } from '../../../src/server/wal/log/log-checks.js';
import {
  decodeSegmentHeader,
  encodeSegmentHeader,
  type SegmentHeader,
} from '../../../src/server/wal/log/segment-header.js';
import { addLoss, type Loss } from '../../../src/server/wal/loss.js';
import { IS_CAMPAIGN } from '../../seed.js';
import {
  describeLog,
  EMPTY_STATE,
  expectedAt,
  FOLDER,
  ModelRun,
  openOn,
  type Step,
  steps,
} from './log-model.js';
import { SimulatedDisk } from './simulated-disk.js';

interface Written {
  readonly files: Map<string, Buffer>;
  readonly snapshot: LogPosition | null;
  readonly expected: string;
  /** The log after each step. */
  readonly states: readonly string[];
}

interface RecoveredLog {
  readonly log: string;
  readonly loss: Loss | null;
}

/** Writes a log completely, closes it and returns its files. */
async function writeLog(script: readonly Step[], segmentBytes?: number): Promise<Written> {
  const disk = new SimulatedDisk();
  const { wal } = await openOn(disk, null, segmentBytes);
  const run = new ModelRun(wal, EMPTY_STATE, null);
  await run.run(script);
  await wal.close();
  const files = new Map([...disk.files()].filter(([path]) => path.endsWith('.wal')));
  const states = run.states.map((state) => expectedAt(state, run.newest.epoch, run.snapshot));
  return { files, snapshot: run.snapshot, expected: states.at(-1)!, states };
}

function diskWith(written: Written, path: string, content: Buffer | null): SimulatedDisk {
  const disk = new SimulatedDisk();
  disk.put('/data/log-begun', Buffer.alloc(0));
  for (const [name, bytes] of written.files) {
    if (name !== path) disk.put(name, Buffer.from(bytes));
    else if (content !== null) disk.put(name, content);
  }
  return disk;
}

/** Returns the recovered log, or the error if it is rejected. */
async function recover(
  disk: SimulatedDisk,
  snapshot: LogPosition | null,
): Promise<RecoveredLog | DamagedLogError> {
  try {
    const { recovered } = await openOn(disk, snapshot);
    return { log: describeLog(recovered.hardState, recovered.entries), loss: recovered.loss };
  } catch (error) {
    if (error instanceof DamagedLogError) return error;
    throw error;
  }
}

function expectSameOrNoticed(outcome: RecoveredLog | DamagedLogError, written: Written): void {
  if (outcome instanceof DamagedLogError || outcome.log !== written.expected) expectNoticed(outcome, written);
}

/** The log was rejected, or it was opened without its end and with a record of the loss. */
function expectNoticed(outcome: RecoveredLog | DamagedLogError, written: Written): void {
  if (outcome instanceof DamagedLogError) {
    expectRefusal(outcome, written.files);
    return;
  }
  assert.match(outcome.loss?.of ?? 'nothing', /^(torn|tail|segment)$/);
  assert(written.states.includes(outcome.log), outcome.log);
}

/** Runs for every byte, where `expect` would be slow. */
function expectRefusal(outcome: RecoveredLog | DamagedLogError, files: Written['files']): void {
  assert(outcome instanceof DamagedLogError, 'the log was opened');
  const { file, offset, message } = outcome;
  assert(file === FOLDER || files.has(file), message);
  assert(offset >= 0, message);
  assert(message.includes(`${file} at offset ${offset}`), message);
  assert.match(message, /To rebuild the node from its peers, run "conclave node rebuild"/);
}

/** The middle of a run of zeros, or of the text that the model repeats in an entry. */
const FILLER = /^(\0{17}|[\d.|]{17})$/;

/** A campaign takes every offset. Otherwise, every seventh is enough where the bytes around it are filler. */
function offsetsIn(bytes: Buffer): number[] {
  return [...bytes.keys()].filter(
    (at) => IS_CAMPAIGN || at % 7 === 0 || !FILLER.test(bytes.toString('latin1', at - 8, at + 9)),
  );
}

const SCRIPT: Step[] = [
  { kind: 'append', back: 0, sizes: [40, 300], vote: 1 },
  { kind: 'wait' },
  { kind: 'append', back: 0, sizes: [600], vote: null },
  { kind: 'wait' },
  { kind: 'append', back: 1, sizes: [500, 20], vote: 2 },
  { kind: 'wait' },
  { kind: 'append', back: 0, sizes: [3000], vote: null },
  { kind: 'wait' },
  { kind: 'append', back: 0, sizes: [30], vote: null },
  { kind: 'wait' },
  { kind: 'hardState', vote: 3 },
];

/**
 * The last batch replaces entry 1, which is then included in a snapshot: without the batch, log and snapshot
 * differ.
 */
const LOST_REPLACEMENT: Step[] = [
  { kind: 'append', back: 0, sizes: [0, 0], vote: null },
  { kind: 'wait' },
  { kind: 'append', back: 0, sizes: [], vote: 0 },
  { kind: 'append', back: 2, sizes: [0], vote: 0 },
  { kind: 'compact' },
];

/** The same, but entry 1 was in a deleted segment, so only the header of the next segment identifies it. */
const LOST_REPLACEMENT_OF_COMPACTED: Step[] = [
  { kind: 'append', back: 0, sizes: [0], vote: null },
  { kind: 'wait' },
  { kind: 'append', back: 0, sizes: [396, 505], vote: 1 },
  { kind: 'append', back: 3, sizes: [0], vote: 0 },
  { kind: 'compact' },
];

/** The last batch resets the log to a snapshot before its end. */
const LOST_RESET: Step[] = [
  { kind: 'append', back: 0, sizes: [0, 0], vote: null },
  { kind: 'append', back: 0, sizes: [0, 0, 380], vote: 1 },
  { kind: 'append', back: 4, sizes: [341], vote: null },
  { kind: 'reset', ahead: -1 },
  { kind: 'append', back: 0, sizes: [], vote: null },
];

describe('an acknowledged log', () => {
  test('with one changed byte or bit: the log is identical, or the loss is detected', async () => {
    const written = await writeLog(SCRIPT);
    expect(written.files.size).toBeGreaterThan(2);
    const masks = [0xff, 0x01, 0x80];
    for (const [path, bytes] of written.files) {
      for (const offset of offsetsIn(bytes)) {
        const damaged = Buffer.from(bytes);
        damaged[offset] = damaged[offset]! ^ masks[offset % masks.length]!;
        const outcome = await recover(diskWith(written, path, damaged), written.snapshot);
        expectSameOrNoticed(outcome, written);
      }
    }
  });

  test('with a file cut at any byte: the log is rejected', async () => {
    const written = await writeLog(SCRIPT);
    for (const [path, bytes] of written.files) {
      for (const length of offsetsIn(bytes)) {
        const outcome = await recover(diskWith(written, path, Buffer.from(bytes.subarray(0, length))), null);
        expectRefusal(outcome, written.files);
      }
    }
  });

  test('with everything wiped from any byte on: any loss and its extent are detected', async () => {
    const written = await writeLog(SCRIPT);
    for (const [path, bytes] of written.files) {
      for (const cut of offsetsIn(bytes)) {
        const outcome = await recover(diskWith(written, path, Buffer.from(bytes).fill(0, cut)), null);
        expectSameOrNoticed(outcome, written);
        if (outcome instanceof DamagedLogError || outcome.loss?.of === 'segment') continue;
        assert(written.states.slice(-2).includes(outcome.log), outcome.log);
      }
    }
  });

  test('with any file missing: the log is rejected', async () => {
    const written = await writeLog(SCRIPT);
    for (const path of written.files.keys()) {
      expectRefusal(await recover(diskWith(written, path, null), null), written.files);
    }
  });

  test('with sectors wiped or swapped: the log is identical, or the loss is detected', async () => {
    const written = await writeLog(SCRIPT);
    for (const [path, bytes] of written.files) {
      for (let offset = 0; offset + 64 <= bytes.length; offset += 16) {
        for (const [from, length] of [
          [-1, 64],
          [(offset + 512) % (bytes.length - 64), 64],
        ] as const) {
          const damaged = Buffer.from(bytes);
          const part = from < 0 ? Buffer.alloc(length) : Buffer.from(bytes.subarray(from, from + length));
          part.copy(damaged, offset);
          const outcome = await recover(diskWith(written, path, damaged), null);
          expectSameOrNoticed(outcome, written);
        }
      }
    }
  });

  test('with any history and any damage: the log is identical, or the loss is detected', async () => {
    const places = fc.array(fc.tuple(fc.nat(), fc.nat(), fc.integer({ min: 1, max: 255 })), {
      minLength: 1,
      maxLength: 20,
    });
    await fc.assert(
      fc.property(steps, places, async (script, damages) => {
        const written = await writeLog(script);
        for (const [file, place, mask] of damages) {
          const [path, bytes] = [...written.files][file % written.files.size]!;
          const damaged = Buffer.from(bytes);
          const offset = place % bytes.length;
          damaged[offset] = damaged[offset]! ^ mask;
          const outcome = await recover(diskWith(written, path, damaged), written.snapshot);
          expectSameOrNoticed(outcome, written);
        }
      }),
      {
        numRuns: IS_CAMPAIGN ? 400 : 100,
        examples: [
          [LOST_REPLACEMENT, [[0, 1781118138, 1]]],
          [LOST_REPLACEMENT_OF_COMPACTED, [[0, 2049, 1]]],
          [LOST_RESET, [[0, 1253739956, 1]]],
        ],
      },
    );
  });
});

describe('an unacknowledged last write torn by a crash', () => {
  /** Marks only the first `end` bytes of a new node's log as durable. */
  function mark(bytes: Buffer, end: number, bootId: string | null = 'boot-0'): void {
    const marks = new DurableMarkEncoder(bytes.subarray(56, 64), bootId);
    marks.encode(BATCHES_START, end, false).copy(bytes, DURABLE_MARK_POSITION);
  }

  /** A log of two batches with the durable mark of the first, as left by a crash during the second. */
  async function interrupted(): Promise<{ path: string; bytes: Buffer; start: number; end: number }> {
    const written = await writeLog([
      { kind: 'append', back: 0, sizes: [20, 30], vote: 1 },
      { kind: 'wait' },
      { kind: 'append', back: 0, sizes: [700, 1], vote: 2 },
    ]);
    const [path, bytes] = [...written.files][0]!;
    const start = BATCHES_START + bytes.readUInt32LE(BATCHES_START + 8);
    const end = start + bytes.readUInt32LE(start + 8);
    mark(bytes, start);
    return { path, bytes, start, end };
  }

  test('is cut off wherever it ends, is reported, and does not reappear', async () => {
    const { path, bytes, start, end } = await interrupted();
    for (let cut = start; cut < end; cut += 1) {
      const disk = new SimulatedDisk();
      const torn = Buffer.from(bytes).fill(0, cut);
      disk.put(path, torn);
      const { wal, recovered } = await openOn(disk, null);
      expect([...recovered.entries].map((entry) => entry.index)).toEqual([1, 2]);
      expect(recovered.hardState).toEqual({ currentTerm: 1, votedFor: 'n1' });
      const used = torn.subarray(start).findLastIndex((byte) => byte !== 0) + 1;
      expect(recovered.loss).toBeNull();
      expect(recovered.tornTail).toEqual(used === 0 ? undefined : { file: path, offset: start, bytes: used });
      await wal.close();
      const repaired = disk.files().get(path)!;
      expect(repaired.subarray(start).every((byte) => byte === 0)).toBe(true);
      const again = await openOn(disk, null);
      expect(again.recovered.tornTail).toBeUndefined();
      expect(again.recovered.entries).toHaveLength(2);
    }
  });

  test.each([
    ['the machine has restarted since', 'boot-before', /after a machine restart/],
    ['the boot id is unknown', null, /nothing shows whether it was fsynced/],
  ])(
    'may have been acknowledged if %s: the loss is recorded before it is cut off',
    async (_name, bootId, reason) => {
      const { path, bytes, start } = await interrupted();
      mark(bytes, start, bootId);
      const disk = new SimulatedDisk();
      disk.put(path, bytes.fill(0, start + 100));
      const { wal, recovered } = await openOn(disk, null);
      expect(recovered.loss).toEqual({ of: 'torn', reason: expect.stringMatching(reason) });
      await wal.close();
      const again = await openOn(disk, null);
      expect(again.recovered.loss).toEqual(recovered.loss);
      expect(again.recovered.entries).toHaveLength(2);
    },
  );

  test('counts as a possible loss if the mark is damaged', async () => {
    const { path, bytes, start } = await interrupted();
    const disk = new SimulatedDisk();
    disk.put('/data/log-begun', Buffer.alloc(0));
    disk.put(path, bytes.fill(0, DURABLE_MARK_POSITION, BATCHES_START).fill(0, start));
    const { recovered } = await openOn(disk, null);
    expect(recovered.loss).toEqual({ of: 'segment', reason: expect.stringMatching(/mark .* is damaged/) });
  });

  test('extends a recorded loss of the last write if the mark is damaged too', async () => {
    const { path, bytes, start } = await interrupted();
    const disk = new SimulatedDisk();
    disk.put('/data/log-begun', Buffer.alloc(0));
    disk.put(path, bytes.fill(0, DURABLE_MARK_POSITION, BATCHES_START).fill(0, start));
    await addLoss(disk, '/data', { of: 'tail', reason: 'its last write was damaged' });
    for (const _start of [1, 2]) {
      const { recovered, wal } = await openOn(disk, null);
      expect(recovered.loss?.of).toBe('segment');
      await wal.close();
    }
  });

  test('does not replace a recorded loss of the whole disk', async () => {
    const { path, bytes, start } = await interrupted();
    const disk = new SimulatedDisk();
    disk.put('/data/log-begun', Buffer.alloc(0));
    disk.put(path, bytes.fill(0, DURABLE_MARK_POSITION, BATCHES_START).fill(0, start));
    const loss: Loss = { of: 'disk', reason: 'its folder was deleted' };
    await addLoss(disk, '/data', loss);
    const { recovered } = await openOn(disk, null);
    expect(recovered.loss).toEqual(loss);
  });

  test('is kept if it is complete, even if nothing shows that it was acknowledged', async () => {
    const { path, bytes } = await interrupted();
    const disk = new SimulatedDisk();
    disk.put(path, bytes);
    const { recovered } = await openOn(disk, null);
    expect(recovered.entries).toHaveLength(4);
    expect(recovered.hardState).toEqual({ currentTerm: 2, votedFor: 'n2' });
  });

  test('is recognized even if a client wrote a value that looks like a batch', async () => {
    const written = await writeLog([]);
    const [path, bytes] = [...written.files][0]!;
    const disk = new SimulatedDisk();
    disk.put(path, bytes);
    const { wal } = await openOn(disk, null);
    const forged = Buffer.alloc(200);
    const length = encodeBatch(
      forged,
      { sequence: 2, hardState: null, reset: null, entries: [] },
      { version: 2, groupId: 1, salt: Buffer.alloc(8), position: BATCHES_START + 64 + 25 },
    );
    const entry = new LogEntry(1, 0, EntryKind.Command, Buffer.from(forged.subarray(0, length)));
    await new Promise<void>((done) => wal.append({ sequence: 1, hardState: null, entries: [entry] }, done));
    await wal.close();
    const torn = disk.files().get(path)!;
    torn.fill(0, BATCHES_START + 64 + 25 + length);
    torn.fill(0, BATCHES_START, BATCHES_START + 8);
    mark(torn, BATCHES_START);
    const { recovered } = await openOn(disk, null);
    expect(recovered.entries).toHaveLength(0);
    expect(recovered.tornTail?.offset).toBe(BATCHES_START);
  });
});

describe('an invalid log is rejected even if every checksum is right', () => {
  const entry = (index: number, term: number) =>
    new LogEntry(index, term, EntryKind.Command, Buffer.from('x'));
  type Parts = Partial<Parameters<typeof encodeBatch>[1]> & { groupId?: number; version?: number };

  async function outcomeOf(
    batches: Parts[],
    snapshot: LogPosition | null = null,
  ): Promise<RecoveredLog | DamagedLogError> {
    const written = await writeLog([]);
    const [path, bytes] = [...written.files][0]!;
    let position = BATCHES_START;
    bytes.fill(0, position);
    const salt = Buffer.from(bytes.subarray(56, 64));
    const version = batches[0]?.version ?? 2;
    encodeSegmentHeader({ ...(decodeSegmentHeader(bytes) as SegmentHeader), version }).copy(bytes);
    batches.forEach(({ groupId = 1, ...parts }, place) => {
      const batch = { sequence: place + 1, hardState: null, reset: null, entries: [], ...parts };
      position += encodeBatch(bytes.subarray(position), batch, { version, groupId, salt, position });
    });
    return recover(diskWith(written, path, bytes), snapshot);
  }

  test.each<[string, RegExp, Parts[]]>([
    ['a gap', /entry 3 does not follow entry 1/, [{ entries: [entry(1, 1)] }, { entries: [entry(3, 1)] }]],
    ['a gap in a batch', /entry 3 does not follow entry 1/, [{ entries: [entry(1, 1), entry(3, 1)] }]],
    ['an entry 0', /entry 0 does not follow/, [{ entries: [entry(0, 1)] }]],
    [
      'a decreasing term',
      /term goes back from 2 to 1/,
      [{ entries: [entry(1, 2)] }, { entries: [entry(2, 1)] }],
    ],
    [
      'a replacement with a lower term than the entry before it',
      /term goes back from 2 to 1 at entry 2/,
      [{ entries: [entry(1, 2), entry(2, 2)] }, { entries: [entry(2, 1)] }],
    ],
    [
      'a hard state with an earlier term',
      /term goes back from 5 to 4/,
      [{ hardState: { currentTerm: 5, votedFor: null } }, { hardState: { currentTerm: 4, votedFor: null } }],
    ],
    [
      'a vote that changes within a term',
      /the vote in term 5 changes from n1 to n2/,
      [{ hardState: { currentTerm: 5, votedFor: 'n1' } }, { hardState: { currentTerm: 5, votedFor: 'n2' } }],
    ],
    ['a batch left out', /expected batch 2, found batch 3/, [{}, { sequence: 3 }]],
    [
      'a record of another group',
      /belongs to group 2, not 1/,
      [{ version: 1, groupId: 2, entries: [entry(1, 1)] }],
    ],
  ])('%s', async (_name, reason, batches) => {
    const outcome = await outcomeOf(batches);
    expect(outcome).toBeInstanceOf(DamagedLogError);
    expect(String(outcome)).toMatch(reason);
  });

  test.each<[string, RegExp, (header: SegmentHeader) => SegmentHeader]>([
    [
      'a hard state',
      /does not match the segment before/,
      (header) => ({ ...header, hardState: { currentTerm: 9, votedFor: null } }),
    ],
    [
      'a last entry',
      /does not match the segment before/,
      (header) => ({ ...header, previous: { ...header.previous, term: 9 } }),
    ],
    [
      'a first batch',
      /but the log continues in the next segment/,
      (header) => ({ ...header, firstBatchSequence: 99 }),
    ],
    ['a group', /belongs to group 7, not 1/, (header) => ({ ...header, groupId: 7 })],
    ['a size', /bytes instead of 5/, (header) => ({ ...header, sizeBytes: 5 })],
    ['a place', /its header belongs to segment 9/, (header) => ({ ...header, sequence: 9 })],
  ])(
    'a segment whose header has %s that does not match the segment before it',
    async (_name, reason, change) => {
      const written = await writeLog(SCRIPT);
      const [, [path, bytes]] = [...written.files] as [unknown, [string, Buffer]];
      const header = decodeSegmentHeader(bytes) as SegmentHeader;
      const changed = Buffer.from(bytes);
      encodeSegmentHeader(change(header)).copy(changed);
      expect(String(await recover(diskWith(written, path, changed), null))).toMatch(reason);
    },
  );

  test('a missing segment between two others', async () => {
    const written = await writeLog(SCRIPT);
    const paths = [...written.files.keys()];
    const outcome = await recover(diskWith(written, paths[1]!, null), null);
    expect(String(outcome)).toMatch(/the earlier segment 2 is missing/);
    expect(outcome).toMatchObject({ file: paths[2], offset: 0 });
  });

  test('a batch at a different offset than it was written for', async () => {
    const salt = Buffer.alloc(8, 5);
    const batch = { sequence: 1, hardState: null, reset: null, entries: [] };
    const segment = Buffer.alloc(200);
    encodeBatch(segment.subarray(100), batch, { version: 2, groupId: 1, salt, position: 0 });
    expect(frameDamage(segment, { version: 2, groupId: 1, salt, position: 100 })).toMatch(
      /written for another offset/,
    );
  });

  test('entries missing between the snapshot and the log', async () => {
    const reset = { index: 7, term: 1 };
    const outcome = await outcomeOf([{ reset, entries: [entry(8, 1)] }], { index: 5, term: 1 });
    expect(String(outcome)).toMatch(/starts at entry 8, but the snapshot ends at entry 5/);
  });

  test('a snapshot without a log', async () => {
    const outcome = await recover(new SimulatedDisk(), { index: 5, term: 1 });
    expect(String(outcome)).toMatch(new RegExp(`${FOLDER} at offset 0: there is a snapshot but no log`));
  });

  test('no log where there used to be one', async () => {
    const disk = new SimulatedDisk();
    const { wal } = await openOn(disk, null);
    await wal.close();
    for (const path of disk.files().keys()) if (path.endsWith('.wal')) await disk.remove(path);
    expect(String(await recover(disk, null))).toMatch(/the log files are missing/);
  });
});
