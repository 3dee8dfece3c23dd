/** Copies of two shards, from replicas that fail as the test says. */
import { expect, test } from 'vitest';
import { MapReply, type Reply } from '../../../../src/base/resp/reply.js';
import { ClientError } from '../../../../src/cluster/api/client-error.js';
import type { Keys, KeysOptions } from '../../../../src/cluster/api/keys.js';
import { ShardCopies } from '../../../../src/cluster/transfer/backup/shard-copies.js';
import { BACKUP_FIELDS, WRITTEN_FIELDS } from '../../../../src/contracts/report/backup-report.js';
import { writeFields } from '../../../../src/contracts/report/fields.js';

const REPLICAS = [
  ['n1', 'n2'],
  ['n2', 'n3'],
];

/** Each shard has two pieces, which name their shard, node and place. */
class Replicas {
  readonly nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, host: '', clientPort: 0 }));
  readonly answerTimeoutMs = 60_000;
  /** The node of this piece is gone once it is asked for it. */
  failing = '';
  readonly gone = new Set<string | undefined>();
  /** It does not answer a PING, and writes at each of the next `silentWrites` copies. */
  silent = '';
  silentWrites = 0;
  /** So many releases find their hold over. */
  lapses = 0;
  token = 7;
  open = 0;
  /** For each copy that was read, the nodes that held their writes when it began, and the number of writes before it. */
  readonly moments: string[] = [];
  private writes = 0;
  private readonly holding = new Set<string | undefined>();

  async keys({ nodes }: KeysOptions): Promise<Keys> {
    const node = nodes?.find((id) => !this.gone.has(id)) ?? nodes?.[0];
    let [shard, piece, moment, isOpen] = ['', 0, '', true];
    const send = async ([command, subcommand, argument = '']: readonly string[]): Promise<Reply> => {
      if (`${shard} ${node} ${piece + 1}` === this.failing && subcommand === 'NEXT') this.gone.add(node);
      if (this.gone.has(node) || (command === 'PING' && node === this.silent))
        throw new ClientError('UNREACHABLE', `${node} is gone`, 'start it');
      if (subcommand === 'SELECT') shard = argument;
      if (subcommand === 'HOLD' || subcommand === 'RELEASE') return this.hold(node, subcommand === 'HOLD');
      if (subcommand === 'BEGIN') {
        if (this.holding.size > 0 && this.silentWrites-- > 0) this.writes += 1;
        moment = `${[...this.holding].join()} after ${this.writes}`;
        const report = { index: Number(node?.[1]), term: 1, keyCount: 2, highestToken: this.token };
        return writeFields({ ...BACKUP_FIELDS, ...WRITTEN_FIELDS }, { ...report, lastWritten: this.writes });
      }
      if (subcommand !== 'NEXT') return null;
      piece += 1;
      if (piece === 1) this.moments.push(moment);
      return piece > 2 ? null : [1, `${shard} ${node} ${piece}`];
    };
    const close = (): void => {
      if (isOpen) this.open -= 1;
      if (isOpen && shard === '') this.holding.delete(node);
      isOpen = false;
    };
    this.open += 1;
    return { send, connectedTo: node, close } as unknown as Keys;
  }

  copies(options: { heldBytesMax?: number; nodes?: string[] } = {}): ShardCopies {
    const send = async () => REPLICAS.map((replicas) => new MapReply([['replicas', replicas]]));
    const { signal } = new AbortController();
    return new ShardCopies(this, { send }, { shards: 2, nodes: null, timeoutMs: 60_000, signal, ...options });
  }

  private hold(node: string | undefined, isHeld: boolean): Reply {
    if (isHeld) this.holding.add(node);
    else this.holding.delete(node);
    if (isHeld || this.lapses-- <= 0) return null;
    this.writes += 1;
    throw new ClientError('OVERLOADED', 'the time of the hold is over', 'try again');
  }
}

async function namesOf(pieces: AsyncIterable<{ bytes: Buffer }>): Promise<string[]> {
  const names = [];
  for await (const { bytes } of pieces) names.push(String(bytes));
  return names;
}

test.each([
  ['all copies begin while every node holds its writes', {}, 'n1,n2,n3 after 0'],
  ['the copies begin again if a hold has not lasted', { lapses: 1 }, 'n1,n2,n3 after 1'],
  [
    'the copies begin again while a node that does not answer writes',
    { silent: 'n3', silentWrites: 3 },
    'n1,n2 after 3',
  ],
])('%s', async (_, state, moment) => {
  const replicas = Object.assign(new Replicas(), state);
  const { close, pieces } = await replicas.copies().open();
  await namesOf(pieces);
  close();
  expect([replicas.moments, replicas.open]).toEqual([[moment, moment], 0]);
});

test('a shard whose replica fails is copied again, all of it from another one', async () => {
  const replicas = new Replicas();
  replicas.failing = '1 n2 2';
  const { close, ending, pieces, report } = await replicas.copies().open();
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
  close();
  expect(replicas.open).toBe(0);
});

test('a copy fails if a replica does after keys of its shard were passed on', async () => {
  const replicas = new Replicas();
  replicas.failing = '1 n2 2';
  const { close, pieces } = await replicas.copies({ heldBytesMax: 1 }).open();
  await expect(namesOf(pieces)).rejects.toMatchObject({
    shard: 1,
    message: 'shard 1 could not be copied: n2 is gone',
  });
  close();
  expect(replicas.open).toBe(0);
});

test('only a node with all shards can be the sole source', async () => {
  const from = (node: string) => new Replicas().copies({ nodes: [node] }).open();
  await expect(from('n1')).rejects.toThrow('n1 has no replica of shard 1');
  expect(await namesOf((await from('n2')).pieces)).toEqual(['0 n2 1', '0 n2 2', '1 n2 1', '1 n2 2']);
});
