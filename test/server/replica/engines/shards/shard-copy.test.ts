/** Copies of a shard's keys, for backups, while its replicas move. */
import { expect, test } from 'vitest';
import { ErrorReply } from '../../../../../src/base/resp/reply.js';
import { readRecords } from '../../../../../src/contracts/archive/record.js';
import type { KeyCopy } from '../../../../../src/server/replica/contract/engine.js';
import { ShardedNodes } from './sharded-nodes.js';

async function copyOn(nodes: ShardedNodes, id: string): Promise<KeyCopy | ErrorReply> {
  const copies: (KeyCopy | ErrorReply)[] = [];
  nodes
    .node(id)
    .engine.shards.replicaOf(0)
    ?.copyKeys?.((copy) => copies.push(copy));
  await nodes.until(() => copies.length > 0);
  return copies[0]!;
}

function valuesOf(copy: KeyCopy): string[] {
  const values: string[] = [];
  for (let isRead = false; !isRead;) {
    copy.read((piece) => {
      if (piece instanceof ErrorReply) throw new Error(piece.message);
      if (piece === null) isRead = true;
      else values.push(...readRecords(piece.bytes).map(({ value }) => value));
    });
  }
  return values;
}

test('a copy outlives its replica, and a replica that is catching up refuses to copy its stale keys', async () => {
  const nodes = await new ShardedNodes(4, 1).up();
  const [leader = '', leaving = ''] = nodes.state(0).planned;
  const joining = nodes.ids.find((id) => !nodes.state(0).planned.includes(id)) ?? '';
  await nodes.ask(leader, 'SET a old', 'SET b old');
  const copy = (await copyOn(nodes, leaving)) as KeyCopy;
  await nodes.ask(leader, 'SET a new');

  nodes.carries = ({ message, to }) =>
    to !== joining || message.type !== 'raft' || message.message.groupId === 1;
  expect(await nodes.change({ demote: [leaving] })).toBe('OK');
  await nodes.until(() => nodes.node(joining).engine.shards.replicaOf(0) !== null);
  expect(await copyOn(nodes, joining)).toMatchObject({ code: 'TRYAGAIN' });

  nodes.carries = () => true;
  await nodes.settle();
  expect(nodes.node(leaving).engine.shards.replicaOf(0)).toBe(null);
  expect(valuesOf(copy)).toEqual(['old', 'old']);
  expect(valuesOf((await copyOn(nodes, joining)) as KeyCopy).sort()).toEqual(['new', 'old']);
});
