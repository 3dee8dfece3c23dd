/** Paxos replicas with real disks: acknowledged data survives restarts, and damaged data is rejected. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { ErrorReply, OK, type Reply } from '../../../../../src/base/resp/reply.js';
import { newConfiguration } from '../../../../../src/protocols/consensus/configuration.js';
import type { PaxosReplicaSettings } from '../../../../../src/server/replica/engines/paxos/paxos-parts.js';
import { PaxosReplica } from '../../../../../src/server/replica/engines/paxos/paxos-replica.js';
import { recoverMachine } from '../../../../../src/server/replica/engines/raft/recover-machine.js';
import { eventually } from '../../../../eventually.js';
import { SimulatedDisk } from '../../../wal/simulated-disk.js';
import { PaxosCluster } from '../../paxos-cluster.js';

const ALL = ['n1', 'n2', 'n3'];
let cluster: PaxosCluster;

async function running(settings: Partial<PaxosReplicaSettings> = {}): Promise<PaxosCluster> {
  cluster = new PaxosCluster(ALL, settings);
  await cluster.start(...ALL);
  return cluster;
}

afterEach(() => cluster.remove());

function logFiles(id: string): string[] {
  const folder = join(cluster.folder, id, 'log');
  return readdirSync(folder).map((name) => join(folder, name));
}

describe('commands', () => {
  it('are accepted by any node and visible on all', async () => {
    await running();
    expect(await cluster.ask('n1', 'SET', 'k', 'a')).toBe(OK);
    expect(await cluster.ask('n2', 'APPEND', 'k', 'b')).toBe(2);
    expect(await cluster.ask('n3', 'GET', 'k')).toBe('ab');
    expect(await cluster.ask('n3', 'DEL', 'k')).toBe(1);
    expect(await cluster.ask('n1', 'GET', 'k')).toBeNull();
  });

  it('from several nodes on the same key are each executed once', async () => {
    await running();
    await Promise.all(
      Array.from({ length: 60 }, (_, place) => cluster.ask(`n${1 + (place % 3)}`, 'INCR', 'c')),
    );
    expect(await cluster.ask('n1', 'GET', 'c')).toBe('60');
  });

  it('on several keys are rejected as not supported', async () => {
    await running();
    for (const words of [
      ['MSET', 'a', '1', 'b', '2'],
      ['DEL', 'a', 'b'],
      ['RENAME', 'a', 'b'],
    ]) {
      const reply = await cluster.ask('n1', ...words);
      expect(reply).toBeInstanceOf(ErrorReply);
      expect((reply as ErrorReply).message).toMatch(/^NOTSUPPORTED .*each key is replicated separately/);
    }
  });

  it('without keys are answered by any single node', async () => {
    await running();
    await cluster.stop('n2', 'n3');
    expect(await cluster.ask('n1', 'OBJECT', 'HELP')).toEqual(expect.arrayContaining([expect.anything()]));
    expect(await cluster.ask('n1', 'FUNCTION', 'FLUSH')).toEqual(OK);
    expect(await cluster.ask('n1', 'FUNCTION', 'FLUSH', 'ASYNC')).toEqual(OK);
    expect(await cluster.ask('n1', 'FUNCTION', 'FLUSH', 'NOW')).toEqual(
      new ErrorReply('ERR FUNCTION FLUSH only supports SYNC|ASYNC option'),
    );
  });

  it('time out without a majority, and the error says that nothing was done', async () => {
    await running({ tickMs: 1 });
    await cluster.stop('n2', 'n3');
    const reply = await cluster.ask('n1', 'GET', 'k');
    expect((reply as ErrorReply).message).toMatch(/^CLUSTERDOWN no majority .*Nothing was done$/);
  });

  it('a stale read sends no requests once the node knows the chosen value', async () => {
    await running();
    await cluster.ask('n1', 'SET', 'k', 'a');
    await cluster.stop('n2', 'n3');
    const command = { kind: 'single', database: 0, arguments: ['GET', 'k'] } as const;
    const answer = vi.fn();
    cluster.replicas.get('n1')!.engine.read(command, 'stale', answer);
    expect(answer).toHaveBeenCalledWith('a');
  });

  it('a stale read never returns a value that may not be chosen', async () => {
    await running({ tickMs: 1 });
    await cluster.ask('n1', 'SET', 'k', 'a');
    await cluster.stop('n2', 'n3');
    const written = cluster.ask('n1', 'SET', 'k', 'b');
    await eventually(() => expect(cluster.replicas.get('n1')!.core.register('\0k')?.isChosen).toBe(false));
    const command = { kind: 'single', database: 0, arguments: ['GET', 'k'] } as const;
    const answer = vi.fn();
    cluster.replicas.get('n1')!.engine.read(command, 'stale', answer);
    expect(answer).not.toHaveBeenCalled();
    expect(((await written) as ErrorReply).message).toMatch(/^UNKNOWNOUTCOME /);
  });
});

describe('expiry', () => {
  it('a key that one node found expired is gone on all nodes, and unread keys are swept', async () => {
    await running();
    await cluster.ask('n1', 'SET', 'asked', 'a', 'PX', '20');
    await cluster.ask('n1', 'SET', 'forgotten', 'a', 'PX', '20');
    await eventually(async () => expect(await cluster.ask('n2', 'GET', 'asked')).toBeNull());
    expect(await cluster.ask('n3', 'EXISTS', 'asked')).toBe(0);
    // Swept, then garbage-collected: no register is left.
    await eventually(() => {
      for (const { core } of cluster.replicas.values()) expect(core.durable.registers.size).toBe(0);
    });
  });

  it('does not delete a key that was written again while its node was down', async () => {
    await running();
    await cluster.ask('n1', 'SET', 'k', 'old', 'EX', '1000');
    await cluster.stop('n1');
    await cluster.ask('n2', 'SET', 'k', 'new');
    cluster.wallAheadMs += 2_000_000;
    await cluster.start('n1');
    const acceptedBy = (id: string) => cluster.replicas.get(id)!.core.register('\0k')?.accepted;
    const { counter } = acceptedBy('n2')!.ballot;
    // n1 finds the old value expired, and changes the key.
    await eventually(() => expect(acceptedBy('n1')?.ballot.counter).toBeGreaterThan(counter));
    expect(await cluster.ask('n2', 'GET', 'k')).toBe('new');
  });
});

describe('the data on disk', () => {
  it('includes a write from the moment it is acknowledged, even if the power fails', async () => {
    cluster = new PaxosCluster(['n1']);
    const startOn = async (fileSystem: SimulatedDisk): Promise<PaxosReplica> => {
      const replica = await PaxosReplica.open(cluster.settingsOf('n1'), {
        ...cluster.host('n1'),
        fileSystem,
      });
      cluster.replicas.set('n1', replica);
      replica.start();
      return replica;
    };
    const disk = new SimulatedDisk();
    const first = await startOn(disk);
    const command = { kind: 'single', database: 0, arguments: ['SET', 'k', 'v'] } as const;
    // Nothing survives that was not synced.
    const later = await new Promise<SimulatedDisk>((resolve) => {
      first.engine.write(command, () => resolve(disk.afterPowerLoss(() => 0)));
    });
    first.stop();
    await startOn(later);
    expect(await cluster.ask('n1', 'GET', 'k')).toBe('v');
  });

  it('is recovered after all nodes restart', async () => {
    await running();
    for (let place = 0; place < 20; place += 1) await cluster.ask('n1', 'SET', `k${place}`, `v${place}`);
    const counter = cluster.replicas.get('n1')!.core.counter;
    await cluster.stop(...ALL);
    await cluster.start(...ALL);
    expect(cluster.replicas.get('n1')!.core.counter).toBeGreaterThanOrEqual(counter);
    for (let place = 0; place < 20; place += 1) {
      expect(await cluster.ask('n2', 'GET', `k${place}`)).toBe(`v${place}`);
    }
  });

  it('is a snapshot instead of a long log, and nodes restart from it', async () => {
    await running({ snapshotLogBytes: 2_000 });
    for (let place = 0; place < 400; place += 1)
      await cluster.ask('n1', 'SET', `k${place % 10}`, `v${place}`.padEnd(200));
    await eventually(() =>
      expect(cluster.events.filter(({ type }) => type === 'snapshotTaken').length).toBeGreaterThan(2),
    );
    expect(logFiles('n1').length).toBeLessThan(6);
    await cluster.stop(...ALL);
    await cluster.start(...ALL);
    expect(await cluster.ask('n3', 'GET', 'k9')).toBe('v399'.padEnd(200));
    const before = cluster.replicas.get('n1')!.core.register('\0k9');
    await cluster.stop('n1');
    await cluster.start('n1');
    expect(cluster.replicas.get('n1')!.core.register('\0k9')).toEqual({ ...before, isChosen: false });
  });

  it('is rejected if it is damaged, with the file, the offset and what to do', async () => {
    await running();
    for (let place = 0; place < 20; place += 1) await cluster.ask('n1', 'SET', 'k', `v${place}`);
    await cluster.stop('n1');
    const [file] = logFiles('n1');
    const bytes = readFileSync(file!);
    bytes[1200] = (bytes[1200] ?? 0) ^ 0xff;
    writeFileSync(file!, bytes);
    const refusal = cluster.start('n1');
    await expect(refusal).rejects.toThrow(/The log is damaged: .* at offset/);
    // Acceptors must not forget: rebuilding the node, as under Raft, would undo chosen values.
    await expect(refusal).rejects.toThrow(/Do not wipe the data folder or restore an older copy/);
    await expect(refusal).rejects.not.toThrow(/rebuild this node from its peers/);
  });

  it('is rejected if the other engine wrote it', async () => {
    await running();
    await cluster.ask('n1', 'SET', 'k', 'a');
    await cluster.stop('n1');
    const { raft: _, ...settings } = {
      ...cluster.settingsOf('n1'),
      raft: null,
      bootstrap: newConfiguration(ALL),
      requestTimeoutMs: 1_000,
    };
    const raft = { ...settings, raft: {} as never };
    await expect(recoverMachine(raft, cluster.host('n1'))).rejects.toThrow(
      /was written by the paxos engine, but this node runs raft/,
    );
    const other = { ...raft, dataFolder: join(cluster.folder, 'other') };
    const { wal } = await recoverMachine(other, cluster.host('n1'));
    const { EntryKind, LogEntry } = await import('../../../../../src/protocols/consensus/types.js');
    const entries = [new LogEntry(1, 1, EntryKind.Noop, new Uint8Array(0))];
    await new Promise<void>((resolve) => wal.append({ sequence: 1, hardState: null, entries }, resolve));
    await wal.close();
    const paxos = { ...cluster.settingsOf('n1'), dataFolder: other.dataFolder };
    await expect(PaxosReplica.open(paxos, cluster.host('n1'))).rejects.toThrow(
      /was written by the raft engine, but this node runs paxos/,
    );
  });
});

describe('a probe', () => {
  const engineOf = (id: string) => cluster.replicas.get(id)!.engine;
  const get = (id: string, key: string): Promise<Reply> =>
    new Promise((resolve) =>
      engineOf(id).read(
        { kind: 'single', database: 0, arguments: ['GET', key], isProbe: true },
        'linearizable',
        resolve,
      ),
    );

  it('reads keys and locks without a round', async () => {
    await running();
    await cluster.stop('n3');
    await cluster.ask('n1', 'SET', 'k', 'a');
    const request = {
      type: 'acquire',
      name: 'l',
      owner: 'me',
      ttlMs: 600_000,
      value: '',
      waitMs: null,
    } as const;
    await new Promise((resolve) => engineOf('n1').locks.run(request, resolve));
    const { chosen, rounds } = engineOf('n2').status();
    expect([await get('n2', 'k'), await get('n2', 'missing')]).toEqual(['a', null]);
    expect(
      await new Promise((resolve) => engineOf('n2').locks.run({ type: 'list', isProbe: true }, resolve)),
    ).toHaveLength(1);
    expect(engineOf('n2').status()).toMatchObject({ chosen, rounds });
  });

  it('sees the writes that its node has missed', async () => {
    await running();
    await cluster.ask('n3', 'SET', 'changed', 'old');
    await cluster.stop('n3');
    for (const key of ['changed', 'created']) await cluster.ask('n1', 'SET', key, 'new');
    await cluster.start('n3');
    expect([await get('n3', 'changed'), await get('n3', 'created')]).toEqual(['new', 'new']);
  });
});
