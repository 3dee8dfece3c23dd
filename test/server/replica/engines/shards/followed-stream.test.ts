/** The reader's end of a stream whose source is on another node. */
import { expect, it } from 'vitest';
import { KEYS_REQUEST } from '../../../../../src/server/replica/contract/stream.js';
import { FollowedStream } from '../../../../../src/server/replica/engines/shards/streams/followed-stream.js';
import type { Sources } from '../../../../../src/server/replica/engines/shards/streams/sources.js';
import {
  type StreamParts,
  streamMessage,
} from '../../../../../src/server/replica/engines/shards/streams/stream-parts.js';

it('passes on nothing after a lost message, and opens again on another replica', () => {
  const sent: string[] = [];
  const items: unknown[] = [];
  let streamId = 0;
  const parts: StreamParts = {
    self: 'n1',
    host: { defer: () => {}, nowMs: () => 0 },
    route: { leader: 'n2', replicas: ['n2', 'n3'], local: null },
    silenceMs: 1000,
    awaitTick: () => {},
    sources: { newStreamId: () => ++streamId } as Sources,
    send: (to, { step }) => {
      sent.push(`${step} ${to}`);
      return true;
    },
  };
  const reader = { request: () => KEYS_REQUEST, item: (item: unknown) => void items.push(item) };
  const stream = new FollowedStream(parts, reader, new Map(), () => {});
  stream.update();
  for (const sequence of [1, 2, 4, 5]) {
    stream.receive('n2', streamMessage('items', streamId, { sequence, items: [sequence] }));
  }
  stream.update();
  expect(items).toEqual([1, 2]);
  expect(sent).toEqual(['open n2', 'close n2', 'open n3']);
});
