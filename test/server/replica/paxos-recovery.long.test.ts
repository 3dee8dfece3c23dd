/** A Paxos replica that lost the end of its log does not count towards a majority until it has recovered. */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { ErrorReply, OK, type Reply } from '../../../src/base/resp/reply.js';
import type { PaxosEngine } from '../../../src/server/replica/engines/paxos/paxos-engine.js';
import type { PaxosReplicaSettings } from '../../../src/server/replica/engines/paxos/paxos-parts.js';
import { registerOf } from '../../../src/server/replica/engines/paxos/register-table.js';
import { INTERNAL_DATABASE } from '../../../src/server/store/keyspace/keyspace.js';
import { DamagedLogError, LostWritesError } from '../../../src/server/wal/errors.js';
import { nodeFileSystem } from '../../../src/server/wal/files/node-file-system.js';
import { SEGMENT_HEADER_BYTES, segmentSequence } from '../../../src/server/wal/log/segment-header.js';
import { addLoss, LOSS_FILE } from '../../../src/server/wal/loss.js';
import { wipeLastBatch } from '../../../src/server/wal/wipe-last-batch.js';
import { eventually } from '../../eventually.js';
import { PaxosCluster, TUNING } from './paxos-cluster.js';

const ALL = ['n1', 'n2', 'n3'];
const SOON: Partial<PaxosReplicaSettings> = { requestTimeoutMs: 200 };
/** Only for requests that must fail, because a busy disk can take longer than this. */
const IMPATIENT: Partial<PaxosReplicaSettings> = { ...SOON, paxos: { ...TUNING, requestTicks: 100 } };
let cluster: PaxosCluster;

afterEach(() => cluster.remove());

/** Writes `k` to one node and n2 while the third is down, stops all nodes and damages the last write of n2. */
async function withLoss(holder = 'n1'): Promise<void> {
  cluster = new PaxosCluster(ALL, SOON);
  await cluster.start(holder, 'n2');
  expect(await cluster.ask(holder, 'SET', 'k', 'gold')).toBe(OK);
  await eventually(() => expect(valueAt('n2', 'k')).not.toBeNull());
  await cluster.stop(holder, 'n2');
  expect(wipeLastBatch(join(cluster.folder, 'n2', 'log'), 0.5)).toBe(true);
}

function engineOf(id: string): PaxosEngine {
  return cluster.replicas.get(id)!.engine;
}

function valueAt(id: string, key: string, database = 0): string | null {
  return cluster.replicas.get(id)!.core.register(registerOf(database, key))?.accepted?.value.state ?? null;
}

function write(id: string, database: number, ...words: string[]): Promise<Reply> {
  return new Promise((resolve) => {
    engineOf(id).write({ kind: 'single', database, arguments: words }, resolve);
  });
}

async function isWhole(id: string): Promise<void> {
  await eventually(() => expect(engineOf(id).status().recovering).toBeNull());
}

describe('a node that lost the end of its log', () => {
  it('does not count towards a majority while the node that has the write is down', async () => {
    await withLoss();
    cluster.settings = IMPATIENT;
    await cluster.start('n2', 'n3');
    expect(valueAt('n2', 'k')).toBeNull();
    for (const id of ['n2', 'n3']) {
      const reply = await cluster.ask(id, 'GET', 'k');
      expect((reply as ErrorReply).message).toMatch(/^CLUSTERDOWN /);
    }
    expect(engineOf('n2').status().recovering).toMatch(/was fsynced but is damaged/);
    expect(engineOf('n3').status().recovering).toBeNull();
  });

  it.each([
    ['n1', 'n3'],
    ['n3', 'n1'],
  ])('recovers the write from %s and counts again once all other nodes are up', async (holder, other) => {
    await withLoss(holder);
    await cluster.start(...ALL);
    await isWhole('n2');
    await cluster.stop(holder);
    expect(await cluster.ask(other, 'GET', 'k')).toBe('gold');
    const recoveryEvents = cluster.events.filter(({ type }) => type.startsWith('recovery'));
    const reason = expect.stringMatching(/was fsynced but is damaged/);
    expect(recoveryEvents).toEqual([
      { type: 'recoveryStarted', term: null, reason },
      { type: 'recoveryEnded', term: null },
    ]);
    expect(existsSync(join(cluster.folder, 'n2', LOSS_FILE))).toBe(false);
  });

  it('still has the record of the loss after a restart', async () => {
    await withLoss();
    cluster.settings = IMPATIENT;
    await cluster.start('n2');
    await cluster.stop('n2');
    await cluster.start('n2', 'n3');
    expect(engineOf('n2').status().recovering).not.toBeNull();
    expect(await cluster.ask('n3', 'GET', 'k')).toBeInstanceOf(ErrorReply);
  });

  it('also receives the internal database', async () => {
    await withLoss();
    await cluster.start('n1', 'n3');
    const register = registerOf(INTERNAL_DATABASE, 'k');
    cluster.replicas.get('n1')!.core.request(-1, register, () => ({ state: '\0kept', reply: null }));
    await eventually(() => expect(valueAt('n3', 'k', INTERNAL_DATABASE)).not.toBeNull());
    await cluster.start('n2');
    await isWhole('n2');
    expect(valueAt('n2', 'k', INTERNAL_DATABASE)).toBe('\0kept');
  });

  it('does not answer stale reads', async () => {
    await withLoss();
    cluster.settings = IMPATIENT;
    await cluster.start('n2');
    const command = { kind: 'single', database: 0, arguments: ['GET', 'k'] } as const;
    const reply = await new Promise<Reply>((resolve) => engineOf('n2').read(command, 'stale', resolve));
    expect(reply).toBeInstanceOf(ErrorReply);
  });

  it('also receives everything written since, in every database and over many pages', async () => {
    await withLoss();
    await cluster.start('n1', 'n3');
    const writes = Array.from({ length: 1_200 }, (_, count) => write('n1', 0, 'SET', `k:${count}`, 'v'));
    writes.push(write('n3', 15, 'SET', 'last', 'v'));
    expect(new Set(await Promise.all(writes))).toEqual(new Set([OK]));
    await cluster.start('n2');
    await isWhole('n2');
    for (let count = 0; count < 1_200; count += 1) expect(valueAt('n2', `k:${count}`)).not.toBeNull();
    expect(valueAt('n2', 'last', 15)).not.toBeNull();
    await cluster.stop('n2');
    await cluster.start('n2');
    expect(valueAt('n2', 'k:1199')).not.toBeNull();
  });
});

describe('a node does not start', () => {
  it('if it has no peers and lost the end of its log', async () => {
    cluster = new PaxosCluster(['n1']);
    await cluster.start('n1');
    expect(await cluster.ask('n1', 'SET', 'k', 'gold')).toBe(OK);
    await cluster.stop('n1');
    expect(wipeLastBatch(join(cluster.folder, 'n1', 'log'), 0)).toBe(true);
    await expect(cluster.start('n1')).rejects.toThrow(LostWritesError);
    // The next start fails too.
    await expect(cluster.start('n1')).rejects.toThrow(/Acknowledged writes may be lost: .* is damaged/);
  });

  it('if a segment was wiped, which may have held the deletion of a key', async () => {
    cluster = new PaxosCluster(ALL);
    await cluster.start(...ALL);
    expect(await cluster.ask('n1', 'SET', 'k', 'gold')).toBe(OK);
    const log = join(cluster.folder, 'n2', 'log');
    const segments = (): string[] => readdirSync(log).filter((name) => segmentSequence(name) !== null);
    const countBefore = segments().length;
    while (segments().length === countBefore) await cluster.ask('n1', 'SET', 'other', 'v'.repeat(2_000));
    expect(await cluster.ask('n1', 'DEL', 'k')).toBe(1);
    await eventually(() => {
      for (const { core } of cluster.replicas.values()) expect(core.register(registerOf(0, 'k'))).toBeNull();
    });
    await cluster.stop(...ALL);
    const newest = join(log, segments().sort().at(-1) ?? 'no segment');
    writeFileSync(newest, readFileSync(newest).fill(0, SEGMENT_HEADER_BYTES));
    // The next start fails too.
    for (const _start of [1, 2]) await expect(cluster.start('n2')).rejects.toThrow(DamagedLogError);
    await cluster.start('n1', 'n3');
    expect(await cluster.ask('n3', 'GET', 'k')).toBeNull();
  });

  it('if it lost its whole disk', async () => {
    cluster = new PaxosCluster(ALL);
    await cluster.start('n1');
    await cluster.stop('n1');
    const loss = { of: 'disk', reason: 'its data folder was deleted' } as const;
    await addLoss(nodeFileSystem, join(cluster.folder, 'n1'), loss);
    const refusal = cluster.start('n1');
    await expect(refusal).rejects.toThrow(DamagedLogError);
    await expect(refusal).rejects.toThrow(
      /its data folder was deleted\. Do not wipe the data folder or restore/,
    );
  });
});
