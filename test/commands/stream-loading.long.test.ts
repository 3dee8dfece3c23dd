/** Clients that wait for a stream while a tool writes it get only its real entries. */

import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { flatReply } from '../../src/base/resp/flat-reply.js';
import { ErrorReply } from '../../src/base/resp/reply.js';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { connectToNode } from '../connect-to-node.js';
import { Conclave } from './conclave.js';

const ANSWER_MS_MAX = 60_000;
const ENTRIES = 150;

const conclave = new Conclave();
const backup = join(conclave.home.folder, 'stream.backup');
const text = join(conclave.home.folder, 'stream.redis');

function connect(cluster: string): Promise<NodeConnection> {
  const [node] = requireClusterRecord(conclave.home, cluster).members;
  return connectToNode(node!, { password: null, timeoutMs: ANSWER_MS_MAX });
}

/** All entries but the last are delivered. The first is acknowledged, and the second is pending although it is deleted. */
beforeAll(async () => {
  await conclave.output('up', '--nodes', '1');
  const connection = await connect('default');
  const lines = [
    ...Array.from({ length: ENTRIES }, (_, at) => `XADD s ${at + 1}-0 job ${at + 1}`),
    'XGROUP CREATE s g 0',
    `XREADGROUP GROUP g ada COUNT ${ENTRIES - 1} STREAMS s >`,
    'XACK s g 1-0',
    'XDEL s 2-0',
  ];
  await connection.callAll(
    lines.map((line) => line.split(' ')),
    ANSWER_MS_MAX,
  );
  connection.close();
  await conclave.output('backup', backup);
  await conclave.output('export', text);
});
afterAll(() => conclave.remove());

/** Asks again while the stream or its group is missing, as a worker does, and resolves to the first entry that it gets. */
async function firstEntry(cluster: string, line: string): Promise<{ readonly entry: Promise<unknown> }> {
  const connection = await connect(cluster);
  onTestFinished(() => connection.close());
  const read = async (): Promise<unknown> => {
    for (;;) {
      const reply = flatReply(await connection.call(line.split(' '), ANSWER_MS_MAX));
      if (reply instanceof ErrorReply && !/^(NOGROUP|UNBLOCKED)/.test(reply.message)) return reply;
      if (Array.isArray(reply)) return reply.flat(Number.POSITIVE_INFINITY as 1).slice(1);
    }
  };
  return { entry: read() };
}

describe.each(['raft', 'paxos'])('under %s', (engine) => {
  // Under Paxos, clients cannot block, so they keep asking.
  const block = engine === 'raft' ? ' BLOCK 0' : '';
  beforeAll(() => conclave.output('up', '-c', engine, '--engine', engine, '--nodes', '1'));

  test.each([
    ['an import of a backup', ['import', backup, '-c', engine]],
    ['an import of an export', ['import', text, '-c', engine]],
    ['a move', ['move', '--from', 'default', '--to', engine]],
  ])('%s hands waiting clients no placeholder, and no entry that was delivered', async (_, words) => {
    await conclave.output('exec', '-c', engine, 'DEL', 's');
    const reader = await firstEntry(engine, `XREAD COUNT 1${block} STREAMS s 0`);
    // A worker would change the stream, which a move takes for a key of someone else.
    const worker =
      words[0] === 'move'
        ? null
        : await firstEntry(engine, `XREADGROUP GROUP g bob COUNT 1${block} NOACK STREAMS s >`);
    await conclave.output(...words);
    expect.soft(await reader.entry).toEqual(['1-0', 'job', '1']);
    if (worker !== null) expect.soft(await worker.entry).toEqual([`${ENTRIES}-0`, 'job', String(ENTRIES)]);
    const pending = ['exec', 'XPENDING', 's', 'g'];
    expect(await conclave.output(...pending, '-c', engine)).toBe(await conclave.output(...pending));
  });
});
