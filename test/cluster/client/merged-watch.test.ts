/** The positions of a watch of two shards, against a node that sends both of them the same changes. */
import { expect, onTestFinished, test } from 'vitest';
import { OK, PushReply } from '../../../src/base/resp/reply.js';
import { bytesOf, ReplyWriter } from '../../../src/base/resp/reply-writer.js';
import { processHost } from '../../../src/base/system/process-host.js';
import { MergedWatch } from '../../../src/cluster/client/watch/merged-watch.js';
import { greeting, ListeningNode } from './listening-node.js';

/** They arrive in one piece, so the first batch has all changes of both shards. */
function pushes(): Buffer {
  const writer = new ReplyWriter();
  const puts = (...keys: string[]) => keys.map((key) => ['put', key, '1']);
  writer.write(new PushReply(['following', 7, 'history']), 3);
  writer.write(new PushReply(['changes', 8, puts('a', 'b')]), 3);
  writer.write(new PushReply(['changes', 9, puts('c')]), 3);
  return bytesOf(writer.take());
}

test('a position passes a revision of a shard only once all its changes are delivered', async () => {
  const node = await ListeningNode.start(
    'n1',
    greeting(([name]) => (name === 'CHANGES' ? pushes() : OK)),
  );
  const ending = new AbortController();
  onTestFinished(async () => {
    ending.abort();
    await node.stop();
  });
  const members = () => [node.address];
  const watch = new MergedWatch(
    { host: processHost, members, password: null, consistency: 'linearizable', timeoutMs: 20_000 },
    { prefix: '' },
    [undefined, undefined],
    ending.signal,
  );
  const changes = [...((await watch.next()) ?? [])];
  expect(changes.map(({ key, position, shard }) => [shard, key, position])).toEqual([
    [0, 'a', [8, 8]],
    [0, 'b', [9, 8]],
    [0, 'c', [10, 8]],
    [1, 'a', [10, 8]],
    [1, 'b', [10, 9]],
    [1, 'c', [10, 10]],
  ]);
});
