import { expect, test } from 'vitest';
import { ClientMemory } from '../../../../src/server/redis/limits/client-memory.js';
import { ReplyForecast } from '../../../../src/server/redis/limits/reply-forecast.js';
import type { ClientOutput } from '../../../../src/server/redis/replies/client-output.js';
import { ReplyQueue } from '../../../../src/server/redis/replies/reply-queue.js';
import { PutOffReads } from '../../../../src/server/redis/requests/put-off-reads.js';
import type { ReadRequest } from '../../../../src/server/replica/services/dispatch.js';

test('once a read is put off, so are the later ones, even if there is room for them', () => {
  let hasRoom = false;
  const output = { mayKeep: () => hasRoom, flushSoon() {} } as unknown as ClientOutput;
  const memory = new ClientMemory({ inputBytesTotalMax: 1, outputBytesTotalMax: 1 }, () => []);
  const reads = new PutOffReads(() => {}, output, new ReplyForecast(memory));
  const replies = new ReplyQueue({ error() {} }, 1, 1);
  const [earlier, putOff, later] = [replies.reserve(), replies.reserve(), replies.reserve()];
  const takes = (slot: typeof later) => reads.takes({} as ReadRequest, slot, 'value', () => {});
  expect(takes(putOff)).toBe(true);
  hasRoom = true;
  expect([takes(earlier), takes(later)]).toEqual([false, true]);
});
