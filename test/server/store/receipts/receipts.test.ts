/** Receipts have bounds, survive in snapshots, and never call a write undone that was done. */
import { describe, expect, it } from 'vitest';
import type { Reply } from '../../../../src/base/resp/reply.js';
import { replyBytesMax } from '../../../../src/base/resp/reply-size.js';
import { NEVER_DONE, NUMBER_TOO_LOW } from '../../../../src/contracts/versions/write-ids.js';
import { encodeCommand } from '../../../../src/server/store/codec/command-codec.js';
import { SnapshotLoader } from '../../../../src/server/store/codec/snapshot-loader.js';
import { singleCommand, type WriteCommand, type WriteId } from '../../../../src/server/store/command.js';
import { ReceiptBudget } from '../../../../src/server/store/receipts/receipt-budget.js';
import {
  KEPT_REPLY_BYTES_MAX,
  RECEIPT_BYTES_MAX,
  RECEIPT_EXPIRED,
  RECEIPT_MS,
  REPLY_NOT_KEPT,
  SENDERS_MAX,
} from '../../../../src/server/store/receipts/receipt-table.js';
import { outcomeIn } from '../../../../src/server/store/receipts/receipts.js';
import { Store } from '../../../../src/server/store/store.js';
import { START_MS, snapshotOf } from '../machine.js';

const idOf = (sender: number, number: number, firstOpen = number): WriteId => ({ sender, number, firstOpen });
const NOT_DONE = { message: NEVER_DONE };
const EXPIRED = { message: RECEIPT_EXPIRED.message };

class Log {
  store = new Store();
  nowMs = START_MS;

  constructor(private readonly reloads: boolean) {}

  write(id: WriteId | null, ...words: string[]): Reply {
    return this.apply({ ...singleCommand(words), ...(id && { id }) });
  }

  inquire(id: WriteId): Reply {
    this.reload();
    return outcomeIn(this.apply({ kind: 'clock', id, isInquiry: true }));
  }

  private apply(command: WriteCommand): Reply {
    return this.store.apply(this.store.lastApplied + 1, encodeCommand(command, this.nowMs));
  }

  private reload(): void {
    if (!this.reloads) return;
    const loader = new SnapshotLoader();
    const bytes = snapshotOf(this.store);
    const half = bytes.length - 10;
    for (const piece of [bytes.subarray(0, half), bytes.subarray(half)]) loader.add(piece);
    this.store = new Store();
    this.store.replace(loader.finish());
  }
}

describe.each([
  ['in memory', false],
  ['after a snapshot', true],
])('%s', (_, reloads) => {
  it('each open write has its reply, and a given-up one is not called undone', () => {
    const log = new Log(reloads);
    log.write(idOf(1, 10), 'INCR', 'k');
    log.write(idOf(1, 12, 10), 'SET', 'k', 'text');
    log.write(idOf(1, 11, 10), 'INCR', 'k');
    expect([10, 11, 12, 13].map((number) => log.inquire(idOf(1, number, 10)))).toMatchObject([
      1,
      { code: 'ERR' },
      { text: 'OK' },
      NOT_DONE,
    ]);
    log.write(idOf(1, 14), 'DEL', 'k');
    expect(log.inquire(idOf(1, 10))).toMatchObject(EXPIRED);
    expect(log.store.receipts.ofClients.recordOf(1).receipts).toHaveLength(1);
  });

  it("a receipt expires by the log's time, and stays expired when its sender returns", () => {
    const log = new Log(reloads);
    log.write(idOf(1, 10), 'INCR', 'k');
    log.nowMs += RECEIPT_MS - 1;
    log.write(null, 'INCR', 'k');
    expect(log.inquire(idOf(1, 10))).toBe(1);
    log.nowMs += 1;
    log.write(null, 'INCR', 'k');
    expect(log.inquire(idOf(1, 10))).toMatchObject(EXPIRED);
    log.write(idOf(1, 11, 10), 'INCR', 'k');
    expect([log.inquire(idOf(1, 10)), log.inquire(idOf(1, 12, 10))]).toMatchObject([EXPIRED, NOT_DONE]);
  });

  it("a receipt expires in time after the log's clock was set back", () => {
    const log = new Log(reloads);
    log.nowMs += 1e8;
    log.write(idOf(1, 10), 'INCR', 'k');
    log.nowMs = -START_MS;
    log.write(null, 'INCR', 'k');
    log.nowMs = START_MS + RECEIPT_MS - 1;
    expect(log.inquire(idOf(1, 10))).toBe(1);
    log.nowMs += 1;
    log.write(null, 'INCR', 'k');
    expect(log.inquire(idOf(1, 10))).toMatchObject(EXPIRED);
  });

  it('a late write is refused after the receipt of its inquiry has expired', () => {
    const log = new Log(reloads);
    log.inquire(idOf(1, 10));
    log.nowMs += RECEIPT_MS;
    log.write(null, 'INCR', 'k');
    log.inquire(idOf(2, 20));
    expect(log.store.receipts.refusalOf(idOf(1, 10))?.message).toBe(`${NUMBER_TOO_LOW}10`);
    expect(log.store.receipts.refusalOf(idOf(1, 11))).toBeNull();
  });

  it('the senders that have been silent the longest make room', () => {
    const log = new Log(reloads);
    for (let sender = 1; sender <= SENDERS_MAX; sender += 1) log.write(idOf(sender, sender), 'INCR', 'k');
    log.write(idOf(1, 5000, 1), 'INCR', 'k');
    log.write(idOf(9000, 9000), 'INCR', 'k');
    expect([1, 2, 3].map((each) => log.inquire(idOf(each, each)))).toMatchObject([1, EXPIRED, 3]);
  });
});

it('long replies are kept only up to a bound for each, and one for all', () => {
  const log = new Log(false);
  log.write(null, 'SETRANGE', 'long', String(KEPT_REPLY_BYTES_MAX), 'x');
  log.write(null, 'SETRANGE', 'kept', String(KEPT_REPLY_BYTES_MAX - 100), 'x');
  log.write(idOf(1, 1), 'GETDEL', 'long');
  expect(log.inquire(idOf(1, 1))).toMatchObject({ message: REPLY_NOT_KEPT.message });
  for (let sender = 2; sender <= 10; sender += 1) log.write(idOf(sender, sender), 'GETEX', 'kept', 'PERSIST');
  expect(log.inquire(idOf(2, 2))).toMatchObject({ message: REPLY_NOT_KEPT.message });
  expect(replyBytesMax(log.inquire(idOf(10, 10)))).toBeGreaterThan(KEPT_REPLY_BYTES_MAX - 100);
  expect(log.store.receipts.bytes).toBeLessThanOrEqual(RECEIPT_BYTES_MAX);
});

describe('the stores of a node share one bound', () => {
  const DATA_BYTES_MAX = 400_000;

  it('for which long replies make room, and not the knowledge that a write was done', () => {
    const budget = new ReceiptBudget(DATA_BYTES_MAX);
    const logs = [new Log(false), new Log(false), new Log(false)];
    for (const log of logs) {
      log.write(null, 'SETRANGE', 'long', '40000', 'x');
      log.write(idOf(1, 1), 'INCR', 'k');
      log.write(idOf(1, 2, 1), 'GETEX', 'long', 'PERSIST');
      budget.note(log.store);
    }
    expect(logs.reduce((bytes, { store }) => bytes + store.receipts.bytes, 0)).toBe(budget.bytes);
    expect(budget.bytes).toBeLessThan(DATA_BYTES_MAX / 4);
    expect(logs.map((log) => log.inquire(idOf(1, 1)))).toEqual([1, 1, 1]);
    expect(logs[0]?.inquire(idOf(1, 2, 1))).toMatchObject({ message: REPLY_NOT_KEPT.message });
    for (const { store } of logs) budget.remove(store);
    expect(budget.bytes).toBe(0);
  });

  it('which also holds for very many short replies', () => {
    const budget = new ReceiptBudget(DATA_BYTES_MAX);
    const log = new Log(false);
    for (let number = 1; number <= 3000; number += 1) log.write(idOf(1, number, 1), 'INCR', 'k');
    log.write(idOf(2, 4000), 'INCR', 'k');
    budget.note(log.store);
    expect([budget.bytes < DATA_BYTES_MAX / 4, budget.clientHorizon]).toEqual([true, 3000]);
    expect([log.inquire(idOf(1, 5, 1)), log.inquire(idOf(2, 4000))]).toMatchObject([EXPIRED, 3001]);
  });
});
