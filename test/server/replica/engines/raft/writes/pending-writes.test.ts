import { describe, expect, it } from 'vitest';
import { ErrorReply, OK, type Reply } from '../../../../../../src/base/resp/reply.js';
import { PendingWrites } from '../../../../../../src/server/replica/engines/raft/writes/pending-writes.js';
import { NOT_DONE } from '../../../../../../src/server/replica/engines/raft/writes/write-batch.js';
import { batchOf } from './batches.js';

function answers(): { list: Reply[]; take: (reply: Reply) => void } {
  const list: Reply[] = [];
  return { list, take: (reply) => list.push(reply) };
}

function message(reply: Reply | undefined): string {
  return reply instanceof ErrorReply ? reply.message : '';
}

describe('a write that this node proposed', () => {
  it('is answered once, with the reply of the machine', () => {
    const pending = new PendingWrites(1000);
    const { list, take } = answers();
    pending.add(5, 2, batchOf({ answer: take }));
    pending.applied(4, 2, 'another');
    pending.applied(5, 2, OK);
    pending.applied(5, 2, OK);
    expect(list).toEqual([OK]);
    expect(pending.size).toBe(0);
  });

  it('is reported as not done if an entry of another term is committed in its place', () => {
    const pending = new PendingWrites(1000);
    const { list, take } = answers();
    pending.add(5, 2, batchOf({ answer: take }));
    pending.applied(5, 3, OK);
    expect(message(list[0])).toMatch(/^TRYAGAIN .*nothing was done/);
  });

  it('is reported as not done if a later leader started before its entry, at any distance', () => {
    const pending = new PendingWrites(1000);
    const [kept, lost, behind, own] = [answers(), answers(), answers(), answers()];
    pending.add(5, 2, batchOf({ answer: kept.take }));
    pending.add(6, 2, batchOf({ answer: lost.take }));
    pending.add(7, 2, batchOf({ answer: behind.take }));
    pending.add(8, 4, batchOf({ answer: own.take }));
    pending.termBegan(6, 4);
    for (const { list } of [lost, behind]) expect(message(list[0])).toMatch(/^TRYAGAIN .*nothing was done/);
    expect([kept.list, own.list]).toEqual([[], []]);
    expect(pending.size).toBe(2);
  });

  it('has an unknown outcome when it times out, oldest first', () => {
    const pending = new PendingWrites(1000);
    const first = answers();
    const second = answers();
    pending.add(5, 2, batchOf({ answer: first.take }));
    pending.add(6, 2, batchOf({ startedMs: 500, answer: second.take }));
    pending.expire({ nowMs: () => 999 });
    expect(first.list).toEqual([]);
    pending.expire({ nowMs: () => 1000 });
    expect(message(first.list[0])).toMatch(/^UNKNOWNOUTCOME .*1000 ms/);
    expect(second.list).toEqual([]);
  });

  it('has an unknown outcome when a snapshot covers it', () => {
    const pending = new PendingWrites(1000);
    const { list, take } = answers();
    pending.add(5, 2, batchOf({ answer: take }));
    pending.add(9, 2, batchOf({ answer: take }));
    pending.covered(8);
    expect(list.map(message)).toEqual([expect.stringMatching(/^UNKNOWNOUTCOME .*snapshot/)]);
  });

  it('stays undecided when this node leads again and reuses its index, until one of the two is committed', () => {
    const pending = new PendingWrites(1000);
    const first = answers();
    const second = answers();
    pending.add(5, 2, batchOf({ answer: first.take }));
    pending.add(5, 4, batchOf({ startedMs: 10, answer: second.take }));
    expect(first.list).toEqual([]);
    pending.applied(5, 4, OK);
    expect([first.list, second.list]).toEqual([[NOT_DONE], [OK]]);
  });

  it('is answered normally if it is from an earlier leadership, alongside current ones', () => {
    const pending = new PendingWrites(1000);
    const [former, lost, expired, own] = [answers(), answers(), answers(), answers()];
    pending.add(5, 2, batchOf({ answer: former.take }));
    pending.add(6, 2, batchOf({ answer: lost.take }));
    pending.add(20, 2, batchOf({ answer: expired.take }));
    pending.add(9, 4, batchOf({ startedMs: 500, answer: own.take }));
    expect(pending.size).toBe(4);
    pending.applied(5, 2, OK);
    pending.applied(6, 3, 'of another');
    pending.expire({ nowMs: () => 1000 });
    expect(former.list).toEqual([OK]);
    expect(message(lost.list[0])).toMatch(/^TRYAGAIN /);
    expect(message(expired.list[0])).toMatch(/^UNKNOWNOUTCOME /);
    expect(own.list).toEqual([]);
    pending.applied(9, 4, 'mine');
    expect(own.list).toEqual(['mine']);
    expect(pending.size).toBe(0);
  });

  it('is never skipped', () => {
    const pending = new PendingWrites(1000);
    pending.add(5, 2, batchOf({ answer: () => {} }));
    expect(() => pending.applied(6, 2, OK)).toThrow(/skips a write/);
  });
});

describe('a batch that this node proposed', () => {
  function proposed(): { pending: PendingWrites; codes: string[] } {
    const pending = new PendingWrites(1000);
    const codes: string[] = [];
    const answer = (reply: Reply, number: number) =>
      codes.push(`${number} ${reply instanceof ErrorReply ? reply.code : String(reply)}`);
    pending.add(5, 2, batchOf({ count: 4, answer }));
    pending.applied(5, 2, 'first');
    return { pending, codes };
  }

  it('has an outcome for each write if a snapshot and a later leader cut it', () => {
    const { codes, pending } = proposed();
    pending.covered(6);
    pending.termBegan(8, 3);
    expect(pending.size).toBe(1);
    pending.applied(7, 2, 'third');
    expect(codes).toEqual(['1 first', '2 UNKNOWNOUTCOME', '4 TRYAGAIN', '3 third']);
  });

  it('loses exactly those writes whose indexes a later batch of this node takes', () => {
    const { codes, pending } = proposed();
    pending.add(7, 4, batchOf({ count: 2 }));
    pending.applied(6, 2, 'second');
    pending.termBegan(7, 4);
    expect(codes).toEqual(['1 first', '2 second', '3 TRYAGAIN', '4 TRYAGAIN']);
  });

  it('times out only as far as it is not answered', () => {
    const { codes, pending } = proposed();
    pending.expire({ nowMs: () => 1000 });
    expect(codes).toEqual(['1 first', '2 UNKNOWNOUTCOME', '3 UNKNOWNOUTCOME', '4 UNKNOWNOUTCOME']);
    expect(pending.size).toBe(0);
  });
});
