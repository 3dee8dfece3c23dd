/** Copies of two shards, from replicas that fail as the test says. */
import { expect, test } from 'vitest';
import { MapReply, type Reply } from '../../../../src/base/resp/reply.js';
import { ClientError } from '../../../../src/cluster/api/client-error.js';
import type { Keys, KeysOptions } from '../../../../src/cluster/api/keys.js';
import { ShardCopies } from '../../../../src/cluster/transfer/backup/shard-copies.js';
import { BACKUP_FIELDS } from '../../../../src/contracts/report/backup-report.js';
import { writeFields } from '../../../../src/contracts/report/fields.js';

const REPLICAS = [
  ['n1', 'n2'],
  ['n2', 'n3'],
];

/** Each shard has two pieces, which name their shard, node and place. */
class Replicas {
  failing = '';
  token = 7;
  open = 0;

  async keys({ nodes }: KeysOptions): Promise<Keys> {
    const node = nodes?.[0];
    let [shard, piece] = ['', 0];
    const send = async ([, subcommand, argument = '']: readonly string[]): Promise<Reply> => {
      if (subcommand === 'SELECT') shard = argument;
      if (subcommand !== 'NEXT')
        return writeFields(BACKUP_FIELDS, {
          index: Number(node?.[1]),
          term: 1,
          keyCount: 2,
          highestToken: this.token,
        });
      piece += 1;
      const name = `${shard} ${node} ${piece}`;
      if (name === this.failing) throw new ClientError('UNREACHABLE', `${node} is gone`, 'start it');
      return piece > 2 ? null : [1, name];
    };
    this.open += 1;
    return { send, connectedTo: node, close: () => (this.open -= 1) } as unknown as Keys;
  }

  copies(options: { heldBytesMax?: number; nodes?: string[] } = {}): ShardCopies {
    const send = async () => REPLICAS.map((replicas) => new MapReply([['replicas', replicas]]));
    const { signal } = new AbortController();
    return new ShardCopies(this, { send }, { shards: 2, nodes: null, timeoutMs: 60_000, signal, ...options });
  }
}

async function namesOf(pieces: AsyncIterable<{ bytes: Buffer }>): Promise<string[]> {
  const names = [];
  for await (const { bytes } of pieces) names.push(String(bytes));
  return names;
}

test('a shard whose replica fails is copied again, all of it from another one', async () => {
  const replicas = new Replicas();
  replicas.failing = '1 n2 2';
  const { ending, pieces, report } = await replicas.copies().open();
  expect(report).toEqual({ index: null, term: null, keyCount: 4, highestToken: 7 });
  expect(await namesOf(pieces)).toEqual(['0 n1 1', '0 n1 2', '1 n3 1', '1 n3 2']);
  replicas.token = 9;
  expect(await ending?.()).toEqual({
    highestToken: 9,
    shards: [
      { id: 0, index: 1, term: 1 },
      { id: 1, index: 3, term: 1 },
    ],
  });
  expect(replicas.open).toBe(0);
});

test('a copy fails if a replica does after keys of its shard were passed on', async () => {
  const replicas = new Replicas();
  replicas.failing = '1 n2 2';
  const { pieces } = await replicas.copies({ heldBytesMax: 1 }).open();
  await expect(namesOf(pieces)).rejects.toMatchObject({
    shard: 1,
    message: 'shard 1 could not be copied: n2 is gone',
  });
  expect(replicas.open).toBe(0);
});

test('only a node with all shards can be the sole source', async () => {
  const from = (node: string) => new Replicas().copies({ nodes: [node] }).open();
  await expect(from('n1')).rejects.toThrow('n1 has no replica of shard 1');
  expect(await namesOf((await from('n2')).pieces)).toEqual(['0 n2 1', '0 n2 2', '1 n2 1', '1 n2 2']);
});
