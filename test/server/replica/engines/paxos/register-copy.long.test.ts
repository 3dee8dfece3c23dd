/** A backup of a Paxos cluster: each key as of its own moment, and none that was acknowledged before is missing. */
import { afterEach, expect, it } from 'vitest';
import { ErrorReply } from '../../../../../src/base/resp/reply.js';
import { type ArchivedKey, readRecords } from '../../../../../src/contracts/archive/record.js';
import { Register } from '../../../../../src/protocols/paxos/register.js';
import type { KeyCopy } from '../../../../../src/server/replica/contract/engine.js';
import { PaxosCluster } from '../../paxos-cluster.js';

const ALL = ['n1', 'n2', 'n3'];
let cluster: PaxosCluster;

afterEach(() => cluster.remove());

async function running(): Promise<void> {
  cluster = new PaxosCluster(ALL);
  await cluster.start(...ALL);
}

function copyFrom(id: string): Promise<KeyCopy> {
  return new Promise((resolve) => cluster.replicas.get(id)!.engine.copyKeys(resolve));
}

function readPiece(copy: KeyCopy): Promise<Parameters<Parameters<KeyCopy['read']>[0]>[0]> {
  return new Promise((resolve) => copy.read(resolve));
}

async function readAll(copy: KeyCopy): Promise<ReadonlyMap<string, ArchivedKey>> {
  const keys = new Map<string, ArchivedKey>();
  for (let piece = await readPiece(copy); piece !== null; piece = await readPiece(copy)) {
    if (piece instanceof ErrorReply) throw new Error(piece.message);
    for (const one of readRecords(piece.bytes)) {
      expect(keys.has(one.key)).toBe(false);
      keys.set(one.key, one);
    }
  }
  return keys;
}

it('contains every key with its expiry time, whichever node is asked', async () => {
  await running();
  const names = Array.from({ length: 2500 }, (_, number) => `key${number}`);
  await Promise.all(names.map((name, number) => cluster.ask(ALL[number % 3]!, 'SET', name, `of ${name}`)));
  const expiresAtMs = Date.now() + 100_000;
  await cluster.ask('n1', 'PEXPIREAT', 'key7', String(expiresAtMs));
  await cluster.ask('n2', 'DEL', 'key8');
  const keys = await readAll(await copyFrom('n3'));
  expect(keys.size).toBe(2499);
  expect(keys.get('key7')).toEqual({ database: 0, key: 'key7', value: 'of key7', expiresAtMs });
  expect(keys.get('key9')?.value).toBe('of key9');
  expect(keys.has('key8')).toBe(false);
});

it('does not take the word of a node that has missed the newest write', async () => {
  await running();
  await cluster.ask('n1', 'SET', 'k', 'old');
  const old = cluster.replicas.get('n3')!.core.register('\0k')!;
  await cluster.ask('n1', 'SET', 'k', 'new');
  // As if the last messages to n3 had been lost. It still knows that the old value was chosen.
  cluster.replicas
    .get('n3')!
    .core.durable.registers.set('\0k', new Register(old.promised, old.accepted, true));
  expect((await readAll(await copyFrom('n3'))).get('k')?.value).toBe('new');
});

it('can be continued after an error', async () => {
  await running();
  await cluster.ask('n1', 'SET', 'k', 'v');
  const copy = await copyFrom('n1');
  await cluster.stop('n2', 'n3');
  expect(await readPiece(copy)).toBeInstanceOf(ErrorReply);
  await cluster.start('n2', 'n3');
  expect([...(await readAll(copy)).keys()]).toEqual(['k']);
});

it('a requested snapshot replaces the log, and the node restarts from it', async () => {
  await running();
  for (let number = 0; number < 20; number += 1)
    await cluster.ask('n1', 'SET', `k${number}`, 'v'.repeat(500));
  const { engine } = cluster.replicas.get('n1')!;
  const taken = await new Promise<Parameters<Parameters<typeof engine.takeSnapshot>[0]>[0]>((resolve) =>
    engine.takeSnapshot(resolve),
  );
  if (taken instanceof ErrorReply) throw new Error(taken.message);
  expect(taken.logBytesBefore).toBeGreaterThan(10_000);
  // Only what was written after the snapshot began is left.
  expect(taken.logBytesAfter).toBeLessThan(taken.logBytesBefore / 2);
  await cluster.stop(...ALL);
  await cluster.start('n1', 'n2');
  expect(await cluster.ask('n1', 'GET', 'k19')).toBe('v'.repeat(500));
});
