/** A node that has run before never starts with an empty or old data folder. */
import { cpSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { actOnNodes } from '../../../src/cluster/local/nodes/node-actions.js';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { checkDataFolders, claimDataFolders } from '../../../src/cluster/local/registry/data-folders.js';
import { saveClusterRecord } from '../../../src/cluster/local/registry/registry.js';
import type { EngineName } from '../../../src/contracts/report/engines.js';
import { World } from './world.js';

let world: World;
beforeEach(() => {
  world = new World();
});
afterEach(() => world.remove());

const WAIT = { timeoutMs: 5000 };
const LOST = expect.objectContaining({ code: 'DATA_LOST', kind: 'refused' });

const up = (engine: EngineName, ephemeral = false) => world.up({ engine, ephemeral, wait: false });
const record = () => requireClusterRecord(world.home, 'default');
const folderOf = (node: string) => join(world.home.nodeFolder('default', node), 'data');
const act = (action: 'start' | 'restart' | 'stop', node: string) =>
  actOnNodes(world.home, 'default', action, node, WAIT);

describe('under Paxos', () => {
  it('a node that has run before does not start without its data', async () => {
    await up('paxos');
    await act('stop', 'all');
    rmSync(folderOf('n3'), { recursive: true });
    await expect(act('start', 'n3')).rejects.toEqual(LOST);
    expect(world.pids()).toEqual([]);
    // A second attempt fails the same way: the first one must not have created a folder that passes for the
    // lost one.
    await expect(act('start', 'n3')).rejects.toMatchObject({
      message: expect.stringContaining(folderOf('n3')),
      hint: expect.stringMatching(/conclave node replace n3$/),
    });
    expect(() => checkDataFolders(world.home, record(), ['n1', 'n2'])).not.toThrow();
  });

  it('restart does not stop a running node whose data is lost', async () => {
    await up('paxos');
    rmSync(folderOf('n2'), { recursive: true });
    const before = world.pids();
    await expect(act('restart', 'n2')).rejects.toEqual(LOST);
    expect(world.pids()).toEqual(before);
  });

  it('a node accepts only its own folder, not that of another node', async () => {
    await up('paxos');
    await act('stop', 'all');
    renameSync(folderOf('n1'), `${folderOf('n1')}-aside`);
    cpSync(folderOf('n2'), folderOf('n1'), { recursive: true });
    expect(() => checkDataFolders(world.home, record(), ['n1'])).toThrow(LOST);
    rmSync(folderOf('n1'), { recursive: true });
    renameSync(`${folderOf('n1')}-aside`, folderOf('n1'));
    expect(() => checkDataFolders(world.home, record(), ['n1'])).not.toThrow();
  });

  it('the data of an ephemeral cluster may be lost', async () => {
    await up('paxos', true);
    expect(record().runs).toBeUndefined();
  });
});

describe.each(['raft', 'paxos'] as const)('under %s', (engine) => {
  it('the registry counts the runs of each node, even if one was interrupted before it was saved', async () => {
    await up(engine);
    expect(record().runs).toEqual({ n1: 1, n2: 1, n3: 1 });
    await act('stop', 'n2');
    // The folder is claimed, but the registry is not saved.
    claimDataFolders(world.home, record(), ['n2']);
    expect(claimDataFolders(world.home, record(), ['n2']).runs).toEqual({ n1: 1, n2: 3, n3: 1 });
  });

  it('a node does not start with an older copy of its folder', async () => {
    await up(engine);
    await act('stop', 'n2');
    cpSync(folderOf('n2'), `${folderOf('n2')}-copy`, { recursive: true });
    saveClusterRecord(world.home, claimDataFolders(world.home, record(), ['n2']));
    rmSync(folderOf('n2'), { recursive: true });
    renameSync(`${folderOf('n2')}-copy`, folderOf('n2'));
    await expect(act('start', 'n2')).rejects.toMatchObject({
      code: 'DATA_LOST',
      message: expect.stringMatching(/old copy: .*data is from run 1 .* last run was 2/),
    });
  });

  it('a node does not start with an older copy of its log; a missing log is left to the node itself', async () => {
    await up(engine);
    await act('stop', 'n2');
    const log = join(folderOf('n2'), 'log');
    cpSync(log, `${log}-copy`, { recursive: true });
    saveClusterRecord(world.home, claimDataFolders(world.home, record(), ['n2']));
    rmSync(log, { recursive: true });
    // As after `rm -r data/log*`.
    expect(() => checkDataFolders(world.home, record(), ['n2'])).toThrow(LOST);
    writeFileSync(join(folderOf('n2'), 'log-begun'), '');
    expect(() => checkDataFolders(world.home, record(), ['n2'])).not.toThrow();
    renameSync(`${log}-copy`, log);
    await expect(act('start', 'n2')).rejects.toMatchObject({
      code: 'DATA_LOST',
      message: expect.stringMatching(/old copy: .*log is from run 1 .* last run was 2/),
    });
  });
});

it.each(['raft', 'paxos'] as const)('%s: the only node of a cluster cannot be rebuilt', async (engine) => {
  await world.up({ engine, nodes: 1, wait: false });
  await act('stop', 'n1');
  rmSync(folderOf('n1'), { recursive: true });
  await expect(act('start', 'n1')).rejects.toMatchObject({
    code: 'DATA_LOST',
    hint: expect.stringMatching(/Restore the data folder.*conclave down --wipe/),
  });
});

it('under Raft, a node without its data does not start, and the hint says how to rebuild it', async () => {
  await up('raft');
  await act('stop', 'n3');
  rmSync(folderOf('n3'), { recursive: true });
  await expect(act('start', 'n3')).rejects.toMatchObject({
    code: 'DATA_LOST',
    hint: expect.stringContaining('conclave node rebuild n3'),
  });
});
