import { describe, expect, it } from 'vitest';
import {
  BytesReply,
  DoubleReply,
  ErrorReply,
  MapReply,
  NULL_ARRAY,
  OK,
  PushReply,
  type Reply,
  SetReply,
  VerbatimReply,
} from '../../../../src/base/resp/reply.js';
import { replyBytesMax } from '../../../../src/base/resp/reply-size.js';
import { bytesOf, ReplyWriter } from '../../../../src/base/resp/reply-writer.js';
import { InvariantError } from '../../../../src/protocols/consensus/invariant.js';
import { ReplyQueue } from '../../../../src/server/redis/replies/reply-queue.js';

function text(queue: ReplyQueue): string {
  return bytesOf(queue.take()).toString('latin1');
}

describe('a queue of replies', () => {
  it('returns them in the order of the requests', () => {
    const queue = new ReplyQueue(console, 1000, 1000);
    const [first, second, third] = [queue.reserve(), queue.reserve(), queue.reserve()];
    queue.fill(third, 3, 2);
    queue.fill(first, 1, 2);
    expect(text(queue)).toBe(':1\r\n');
    expect(queue.waiting).toBe(2);
    queue.fill(queue.reserve(), 4, 2);
    queue.fill(second, 2, 2);
    expect(text(queue)).toBe(':2\r\n:3\r\n:4\r\n');
    expect(queue.waiting).toBe(0);
  });

  it('encodes what fits, and the rest after that was taken', () => {
    const queue = new ReplyQueue(console, 1000, 10);
    const slots = Array.from({ length: 5 }, () => queue.reserve());
    for (const slot of slots) queue.fill(slot, 'abcdef', 2);
    expect([text(queue), text(queue), text(queue), text(queue)]).toEqual([
      '$6\r\nabcdef\r\n',
      '$6\r\nabcdef\r\n',
      '$6\r\nabcdef\r\n',
      '$6\r\nabcdef\r\n',
    ]);
    expect(queue.hasOverflowed).toBe(false);
  });

  it('holds any number of plain strings, but replies built for reads only up to its limit', () => {
    const texts = new ReplyQueue(console, 1000, 10);
    const built = new ReplyQueue(console, 1000, 10);
    const changes = new ReplyQueue(console, 1000, 10);
    for (let at = 0; at < 100; at += 1) {
      texts.fill(texts.reserve(), 'x'.repeat(100), 2, true);
      built.fill(built.reserve(), ['x'.repeat(100)], 2, true);
      changes.fill(changes.reserve(), ['x'.repeat(100)], 2, false);
    }
    const refusals = (queue: ReplyQueue): number => {
      let all = '';
      for (let taken = text(queue); taken !== ''; taken = text(queue)) all += taken;
      return all.split('-TRYAGAIN').length - 1;
    };
    expect(refusals(built)).toBeGreaterThan(90);
    expect([refusals(texts), refusals(changes)]).toEqual([0, 0]);
    expect([texts.bytes, built.bytes, changes.bytes]).toEqual([0, 0, 0]);
  });

  it('does not encode a reply until there is room', () => {
    let room = 50;
    const queue = new ReplyQueue(console, 1000, 1000, (bytes) => bytes <= room);
    queue.fill(queue.reserve(), 'x'.repeat(100), 2);
    queue.fill(queue.reserve(), 1, 2);
    expect([text(queue), queue.waiting, queue.bytes]).toEqual(['', 2, 100]);
    room = 1000;
    expect(text(queue)).toBe(`$100\r\n${'x'.repeat(100)}\r\n:1\r\n`);
  });

  it('does not count the long values in a reply, which belong to the store', () => {
    const queue = new ReplyQueue(console, 1000, 10, () => false);
    queue.fill(queue.reserve(), [new BytesReply(Buffer.alloc(100_000)), 'short'], 2);
    queue.fill(queue.reserve(), new BytesReply(Buffer.alloc(100_000)), 2);
    expect(queue.bytes).toBeLessThan(200);
  });

  it('counts the objects of short replies that wait, and the long values that writes have taken', () => {
    const overheadOf = (reply: Reply, isRead: boolean): number => {
      const queue = new ReplyQueue(console, 1 << 20, 10, () => false);
      queue.fill(queue.reserve(), reply, 2, isRead);
      return queue.overheadBytes;
    };
    const long = new BytesReply(Buffer.alloc(100_000));
    expect(overheadOf(1, false)).toBeGreaterThan(100);
    expect(overheadOf(Array(1000).fill('ab'), true)).toBeGreaterThan(16_000);
    expect([overheadOf(long, true) < 1000, overheadOf(long, false) > 100_000]).toEqual([true, true]);
  });

  it('overflows when too much out-of-band data is not taken', () => {
    const queue = new ReplyQueue(console, 1000, 1000);
    queue.push(new PushReply(['x'.repeat(500)]), 3);
    expect(queue.hasOverflowed).toBe(false);
    queue.push(new PushReply(['x'.repeat(500)]), 3);
    expect(queue.hasOverflowed).toBe(true);
  });

  it('keeps the order over many thousand replies', () => {
    const queue = new ReplyQueue(console, 1 << 20, 1 << 20);
    let sent = '';
    let next = 0;
    const open = Array.from({ length: 5000 }, () => queue.reserve());
    for (let round = 0; round < 20_000; round += 1) {
      const slot = open.shift();
      if (slot !== undefined) queue.fill(slot, next, 2);
      next += 1;
      open.push(queue.reserve());
      if (round % 100 === 0) sent += text(queue);
    }
    sent += text(queue);
    expect(sent).toBe(Array.from({ length: 20_000 }, (_, at) => `:${at}\r\n`).join(''));
  });
});

describe('the size of a reply', () => {
  const replies: readonly Reply[] = [
    '',
    'x'.repeat(100_000),
    0,
    Number.MIN_SAFE_INTEGER,
    -(2n ** 63n),
    true,
    null,
    NULL_ARRAY,
    OK,
    new ErrorReply('ERR no'),
    new VerbatimReply('text'),
    new DoubleReply(-1.7976931348623157e308),
    new MapReply([
      ['a', 1],
      ['b', new SetReply([1, 2, 'c'])],
    ]),
    new PushReply(['events', '{}']),
    [],
    [[['deep', null]], OK],
  ];

  it.each([2, 3] as const)('is never too low in version %i, and only slightly too high', (protocol) => {
    for (const reply of replies) {
      const writer = new ReplyWriter();
      writer.write(reply, protocol);
      const size = replyBytesMax(reply);
      expect(size).toBeGreaterThanOrEqual(writer.length);
      expect(size).toBeLessThan(writer.length + 400);
    }
  });
});

it('a second reply to one request is a bug', () => {
  const queue = new ReplyQueue(console, 1000, 1000);
  const slot = queue.reserve();
  queue.fill(slot, 1, 2);
  expect(() => queue.fill(slot, 2, 2)).toThrow(InvariantError);
});
