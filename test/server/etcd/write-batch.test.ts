/** What the writes of one call become, without etcd. */
import { describe, expect, it } from 'vitest';
import { LEASE, MOD_REVISION, OPERATIONS_MAX, VALUE } from '../../../src/contracts/etcd/messages.js';
import { ABSENT, type HeldKey } from '../../../src/server/etcd/keys/held-key.js';
import { KeyNames } from '../../../src/server/etcd/keys/key-names.js';
import { expiryOf, isForeign, privateLease, sharedLease } from '../../../src/server/etcd/keys/lease-ids.js';
import { Trial } from '../../../src/server/etcd/trial.js';
import type { Write } from '../../../src/server/etcd/writes/write.js';
import { WriteBatch } from '../../../src/server/etcd/writes/write-batch.js';
import { WritePreparation } from '../../../src/server/etcd/writes/write-preparation.js';
import { NO_TIME } from '../../../src/server/etcd/writes/write-times.js';
import { FetchedKeysMachine } from '../../../src/server/store/fetched-keys.js';
import { Encoding } from '../../../src/server/store/keyspace/key-record.js';
import { SingleRecord } from '../../../src/server/store/keyspace/single-record.js';

const NOW_MS = 1_700_000_000_000;
const names = new KeyNames('p/');
const machine = new FetchedKeysMachine(() => 0.5);
const leases = { take: sharedLease };
const preparation = new WritePreparation({ leases } as never, null as never);

function held(value: string, modRevision: number, expiresAtMs: number | null = null): HeldKey {
  return {
    record: new SingleRecord(value, Encoding.Automatic, expiresAtMs),
    modRevision,
    lease: expiresAtMs === null ? 0n : sharedLease(expiresAtMs),
  };
}

/** Adds a command as the queue does. Returns its reply, or false if it has to wait for another call. */
function add(batch: WriteBatch, text: string, known: Readonly<Record<string, HeldKey>> = {}): unknown {
  const command = { kind: 'single', database: 0, arguments: text.split(' ') } as const;
  const trial = new Trial(
    command,
    NOW_MS,
    machine,
    names,
    (name) => batch.find(name) ?? known[name] ?? ABSENT,
    console,
  );
  const write: Write = {
    ...{
      command,
      deletes: null,
      answer: () => undefined,
      time: { ...NO_TIME, wallMs: NOW_MS },
      leaseWaits: 0,
      startedMs: 0,
    },
    ...{ names: trial.used, known: new Map(), conflicts: 0, contested: new Set(), turn: 0, isAlone: false },
    ...{ trial, keepsTails: false, drafts: new Map(), draftings: 0, attemptMs: 0 },
  };
  return batch.add(write, trial, (name) => preparation.leaseFor(trial, name)) && trial.reply;
}

describe('a batch of writes', () => {
  it('stores a value without conditions if the reply does not depend on the key', () => {
    const batch = new WriteBatch(OPERATIONS_MAX, names);
    add(batch, 'SET a 1');
    add(batch, 'SET b 2');
    expect(batch.toTransaction()).toEqual({
      success: [
        { put: { key: 'p/0/a', value: '1', lease: 0n } },
        { put: { key: 'p/0/b', value: '2', lease: 0n } },
      ],
    });
  });

  it('runs the writes of a key one after the other, stores the result, and lists the others for watchers', () => {
    const batch = new WriteBatch(OPERATIONS_MAX, names);
    const known = { 'p/0/n': held('5', 17) };
    expect(add(batch, 'INCR n', known)).toBe(6);
    expect(add(batch, 'INCR n', known)).toBe(7);
    expect(add(batch, 'SETNX n 1', known)).toBe(0);
    expect(batch.toTransaction()).toEqual({
      compare: [
        { target: MOD_REVISION, key: 'p/0/n', modRevision: 17 },
        { target: VALUE, key: 'p/0/n', value: '5' },
        { target: LEASE, key: 'p/0/n', lease: 0n },
      ],
      success: [
        { put: { key: 'p/watch/overwritten/0', value: 's0:1:1:n6' } },
        { put: { key: 'p/0/n', value: '7', lease: 0n } },
      ],
      failure: [{ range: { key: 'p/0/n' } }],
    });
  });

  it('makes only the writes run again whose keys have changed', () => {
    const batch = new WriteBatch(OPERATIONS_MAX, names);
    add(batch, 'INCR a', { 'p/0/a': held('1', 3) });
    add(batch, 'INCR b', { 'p/0/b': held('1', 4) });
    const changed = { key: 'p/0/b', value: '9', modRevision: 8, createRevision: 1, lease: 0n };
    const range = { header: null, keyValues: [changed], more: false, count: 1 };
    const outcomes = batch.outcomes({
      header: { clusterId: 1n, revision: 10, memberId: 1n, raftTerm: 1 },
      succeeded: true,
      answers: [
        { range: null, transaction: { header: null, succeeded: true, answers: [] } },
        {
          range: null,
          transaction: { header: null, succeeded: false, answers: [{ range, transaction: null }] },
        },
      ],
    });
    expect(outcomes.map(({ isDone }) => isDone)).toEqual([true, false]);
    expect(outcomes.map(({ states }) => states[0]?.[1].modRevision)).toEqual([10, 8]);
    expect(outcomes[1]?.states[0]?.[1].record?.value).toBe('9');
  });

  it('carries no hand-over that would happen although a write loses again', () => {
    const batch = new WriteBatch(OPERATIONS_MAX, names);
    add(batch, 'INCR a');
    batch.writes[0]!.conflicts = 1;
    expect(batch.mayEndTurn).toBe(true);
    add(batch, 'INCR b');
    expect(batch.mayEndTurn).toBe(false);
  });

  it('is full when etcd would refuse more operations, because it adds up outer and inner ones', () => {
    const batch = new WriteBatch(OPERATIONS_MAX, names);
    let count = 0;
    while (add(batch, `SET key:${count} x`) !== false) count += 1;
    // Six operations stay free, for turns and for the receipt.
    expect(count).toBe(121);
    const several = new WriteBatch(OPERATIONS_MAX, names);
    expect(
      add(several, `MSET ${Array.from({ length: 100 }, (_, number) => `m:${number} x`).join(' ')}`),
    ).not.toBe(false);
    for (count = 0; add(several, `SET key:${count} x`) !== false;) count += 1;
    expect(count).toBe(21);
  });

  it('keeps the lease of a key whose expiry time stays the same, and drops it with SET', () => {
    const foreign: HeldKey = { ...held('5', 3, NOW_MS + 9000), lease: 77n };
    const batch = new WriteBatch(OPERATIONS_MAX, names);
    add(batch, 'INCR kept', { 'p/0/kept': foreign });
    add(batch, 'GETSET dropped 1', { 'p/0/dropped': foreign });
    add(batch, 'SET timed 1 PX 500');
    const leases = batch.toTransaction().success?.map(({ put, transaction }) => {
      const { ignoreLease, lease } = (put ?? transaction?.success?.[0]?.put)!;
      return lease ?? { ignoreLease };
    });
    expect(leases).toEqual([{ ignoreLease: true }, 0n, sharedLease(NOW_MS + 500)]);
  });
});

describe('leases', () => {
  it('contain the expiry time of their keys', () => {
    const ids = [sharedLease(NOW_MS), privateLease(NOW_MS, 0)!, privateLease(NOW_MS, 0.999)!];
    expect(ids).toEqual([0x636c_018b_cfe5_6800n, 0x636d_018b_cfe5_6800n, 0x636d_bd8b_cfe5_6800n]);
    expect(ids.map(expiryOf)).toEqual([NOW_MS, NOW_MS, NOW_MS]);
    expect(ids.some(isForeign)).toBe(false);
    expect([privateLease(2 ** 42, 0), expiryOf(0n), isForeign(0n)]).toEqual([null, null, false]);
  });

  it('of other programs are recognized by their ids', () => {
    // One that etcd chose itself.
    expect(isForeign(7_587_848_943_259_640_326n)).toBe(true);
    expect(isForeign(77n)).toBe(true);
  });
});

describe('names of keys', () => {
  it('are apart for each database and prefix', () => {
    const { key, rangeEnd } = names.rangeOf(1);
    const isIn = (name: string): boolean => name >= key && name < rangeEnd;
    expect(isIn(names.nameOf(1, ''))).toBe(true);
    expect(isIn(names.nameOf(1, '\xff\xff'))).toBe(true);
    expect([names.nameOf(0, 'a'), names.nameOf(10, 'a'), names.nameOf(2, ''), 'q'].some(isIn)).toBe(false);
    expect(names.keyIn(10, names.nameOf(10, 'a/b'))).toBe('a/b');
    expect(new KeyNames('\u{10ffff}').rangeOf(0).rangeEnd > '\xf4').toBe(true);
  });
});
