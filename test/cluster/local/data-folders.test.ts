/** A node that has run before never starts with an empty or old data folder. */
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { actOnNodes } from '../../../src/cluster/local/nodes/node-actions.js';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { checkDataFolders, claimDataFolders } from '../../../src/cluster/local/registry/data-folders.js';
import { saveClusterRecord } from '../../../src/cluster/local/registry/registry.js';
import type { EngineName } from '../../../src/contracts/report/engines.js';
import { Desk } from './memory/desk.js';

let desk: Desk;
beforeEach(() => {
  desk = new Desk();
});

const WAIT = { timeoutMs: 5000 };
const LOST = expect.objectContaining({ code: 'DATA_LOST', kind: 'refused' });

const up = (engine: EngineName, ephemeral = false) =>
  desk.output(`up --engine ${engine} --no-wait${ephemeral ? ' --ephemeral' : ''}`);
const record = () => requireClusterRecord(desk.home, 'default');
const folderOf = (node: string) => join(desk.home.nodeFolder('default', node), 'data');
const act = (action: 'start' | 'restart' | 'stop', node: string) =>
  actOnNodes(desk.home, 'default', action, node, WAIT);

/** The manager judges a folder by its text files alone. */
function copy(from: string, to: string): void {
  const text = desk.files.readText(from);
  if (text === null) desk.files.makeFolder(to);
  else desk.files.save(to, text);
  for (const name of desk.files.listFolder(from)) copy(join(from, name), join(to, name));
}

describe('under Paxos', () => {
  it('a node that has run before does not start without its data', async () => {
    await up('paxos');
    await act('stop', 'all');
    desk.files.remove(folderOf('n3'));
    await expect(act('start', 'n3')).rejects.toEqual(LOST);
    expect(desk.pids()).toEqual([]);
    // A second attempt fails the same way: the first one must not have created a folder that passes for the
    // lost one.
    await expect(act('start', 'n3')).rejects.toMatchObject({
      message: expect.stringContaining(folderOf('n3')),
      hint: expect.stringMatching(/conclave node replace n3$/),
    });
    expect(() => checkDataFolders(desk.home, record(), ['n1', 'n2'])).not.toThrow();
  });

  it('restart does not stop a running node whose data is lost', async () => {
    await up('paxos');
    desk.files.remove(folderOf('n2'));
    const before = desk.pids();
    await expect(act('restart', 'n2')).rejects.toEqual(LOST);
    expect(desk.pids()).toEqual(before);
  });

  it('a node accepts only its own folder, not that of another node', async () => {
    await up('paxos');
    await act('stop', 'all');
    desk.files.move(folderOf('n1'), `${folderOf('n1')}-aside`);
    copy(folderOf('n2'), folderOf('n1'));
    expect(() => checkDataFolders(desk.home, record(), ['n1'])).toThrow(LOST);
    desk.files.remove(folderOf('n1'));
    desk.files.move(`${folderOf('n1')}-aside`, folderOf('n1'));
    expect(() => checkDataFolders(desk.home, record(), ['n1'])).not.toThrow();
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
    claimDataFolders(desk.home, record(), ['n2']);
    expect(claimDataFolders(desk.home, record(), ['n2']).runs).toEqual({ n1: 1, n2: 3, n3: 1 });
  });

  it('a node does not start with an older copy of its folder', async () => {
    await up(engine);
    await act('stop', 'n2');
    copy(folderOf('n2'), `${folderOf('n2')}-copy`);
    saveClusterRecord(desk.home, claimDataFolders(desk.home, record(), ['n2']));
    desk.files.remove(folderOf('n2'));
    desk.files.move(`${folderOf('n2')}-copy`, folderOf('n2'));
    await expect(act('start', 'n2')).rejects.toMatchObject({
      code: 'DATA_LOST',
      message: expect.stringMatching(/old copy: .*data is from run 1 .* last run was 2/),
    });
  });

  it('a node does not start with an older copy of its log; a missing log is left to the node itself', async () => {
    await up(engine);
    await act('stop', 'n2');
    const log = join(folderOf('n2'), 'log');
    copy(log, `${log}-copy`);
    saveClusterRecord(desk.home, claimDataFolders(desk.home, record(), ['n2']));
    desk.files.remove(log);
    // As after `rm -r data/log*`.
    expect(() => checkDataFolders(desk.home, record(), ['n2'])).toThrow(LOST);
    desk.files.save(join(folderOf('n2'), 'log-begun'), '');
    expect(() => checkDataFolders(desk.home, record(), ['n2'])).not.toThrow();
    desk.files.move(`${log}-copy`, log);
    await expect(act('start', 'n2')).rejects.toMatchObject({
      code: 'DATA_LOST',
      message: expect.stringMatching(/old copy: .*log is from run 1 .* last run was 2/),
    });
  });
});

it.each(['raft', 'paxos'] as const)('%s: the only node of a cluster cannot be rebuilt', async (engine) => {
  await desk.output(`up --engine ${engine} --nodes 1`);
  await act('stop', 'n1');
  desk.files.remove(folderOf('n1'));
  await expect(act('start', 'n1')).rejects.toMatchObject({
    code: 'DATA_LOST',
    hint: expect.stringMatching(/Restore the data folder.*conclave down --wipe/),
  });
});

it('under Raft, a node without its data does not start, and the hint says how to rebuild it', async () => {
  await up('raft');
  await act('stop', 'n3');
  desk.files.remove(folderOf('n3'));
  await expect(act('start', 'n3')).rejects.toMatchObject({
    code: 'DATA_LOST',
    hint: expect.stringContaining('conclave node rebuild n3'),
  });
});
