/** The calls of scripts that are about a node. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseUnsupported } from '../../../src/contracts/report/unsupported.js';
import { unsupportedIn } from '../../../src/server/node/front-end-host.js';
import { SubscriberCounts } from '../../../src/server/replica/contract/subscriber-counts.js';
import { createInterpreter } from '../../../src/server/scripting/interpreter.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { UNTIMED } from '../replica/script-cluster.js';
import { startHost } from './harness.js';
import { ServedShards } from './shards/served-shards.js';

test("a script counts the subscribers of its client's node, wherever it runs", async () => {
  const nodes = new ServedShards(4, 1);
  const counts = new SubscriberCounts();
  // This server answers for the leader, and only the node without a replica has subscribers.
  const { server } = await startHost({
    information: {
      subscribersOf: (node) =>
        node !== undefined && node === nodes.stranger(0) ? counts : new SubscriberCounts(),
    },
  });
  nodes.interpreter = { ...UNTIMED, askNode: server.answerScript };
  await nodes.up();
  counts.add('channel', 'news', 1);
  counts.add('pattern', 'n*', 2);
  counts.add('sharded', 'news', 4);
  const script = [
    'EVAL',
    "return {redis.call('publish', 'news', 1), redis.call('spublish', 'news', 1), redis.call('pubsub', 'numpat')}",
    '0',
  ];
  const ask = await nodes.connect(nodes.stranger(0));
  expect(await ask(script, 'MULTI', script, 'EXEC')).toEqual([[3, 4, 1], 'OK', 'QUEUED', [[3, 4, 1]]]);
  expect(await (await nodes.connect(nodes.leader(0)))(script)).toEqual([[0, 0, 0]]);
});

test('a script may call what Redis allows, or else the call is reported despite pcall', async () => {
  const file = join(temporaryFolder(), 'unsupported');
  writeFileSync(file, '');
  const unsupported = unsupportedIn(file);
  const nodes = new ServedShards(3, 2);
  nodes.interpreter = createInterpreter({
    askNode: (await startHost()).server.answerScript,
    callFailed: (words, error) => unsupported.callFailed(words, error),
  });
  const ask = await (await nodes.up()).connect('n1', { unsupportedFile: file });
  const call = (...lines: string[]) =>
    ask(...lines.map((line) => ['EVAL', 'return redis.pcall(unpack(ARGV))', '1', 'k', ...line.split(' ')]));
  expect(
    await call('rpush k a', 'blpop k 0', 'blpop k 0', 'xread block 0 streams k $', 'waitaof 1 5 0', 'info'),
  ).toEqual([1, ['k', 'a'], null, null, [1, 0], expect.stringContaining('redis_version:')]);
  await call(
    'slowlog len',
    'memory stats',
    'info keyspace',
    'dbsize',
    'config get a',
    'slowlog typo',
    'multi',
    'raft status',
  );
  expect(parseUnsupported(readFileSync(file, 'utf8')).map(({ command }) => command)).toEqual([
    'SLOWLOG LEN',
    'MEMORY STATS',
    'INFO',
    'DBSIZE',
  ]);
});
