/** The contract of a machine. The tests of lifecycles are worth as much as the machine in memory agrees here with the real one. */

import { realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { launchNode } from '../../../src/cluster/local/launch/launch.js';
import { explainEnd } from '../../../src/cluster/local/launch/node-exit.js';
import { readNodeProcess, writeNodeConfiguration } from '../../../src/cluster/local/processes/node-files.js';
import { realHome } from '../../../src/cluster/local/real-machine/real-machine.js';
import { nodeDataFolder } from '../../../src/cluster/local/registry/cluster-record.js';
import {
  ENDPOINT,
  endpointFile,
  IN_USE,
  LISTENING,
  writeEndpoint,
} from '../../../src/cluster/local/registry/endpoint-file.js';
import { LOOPBACK } from '../../../src/cluster/local/registry/node-ports.js';
import { saveClusterRecord } from '../../../src/cluster/local/registry/registry.js';
import { clusterStatus } from '../../../src/cluster/local/state/status.js';
import { parseMembers } from '../../../src/contracts/report/member-report.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { clusterRecord } from './cluster-record.js';
import { freeBasePort, freePort } from './free-ports.js';
import { Computer } from './memory/computer.js';

const PATIENCE = { timeoutMs: 60_000 };
const HOMES = {
  'the real machine': () => realHome(realpathSync(temporaryFolder())),
  'the machine in memory': () => {
    const { home } = new Computer();
    home.machine.makeFolder(home.folder);
    return home;
  },
};
const withCode = (code: string) => expect.objectContaining({ code });

describe.each(Object.entries(HOMES))('%s', (_, newHome) => {
  function setUp() {
    const home = newHome();
    const { folder, machine } = home;
    const end = () => {
      for (const { identity } of machine.findServers(folder, 'here'))
        machine.signalProcess(identity, 'SIGKILL');
      return machine.findServers(folder, 'here').length === 0;
    };
    const until = async (holds: () => boolean | Promise<boolean>) =>
      expect(await machine.pollUntil(PATIENCE, holds)).toBe(true);
    onTestFinished(() => until(end));
    return { home, machine, until, at: (path: string) => join(folder, path) };
  }

  test('what does not exist reads as nothing, and can be removed', () => {
    const { at, machine } = setUp();
    const { factsOf, readBytes, readJson, readText } = machine;
    for (const read of [factsOf, readBytes, readJson, readText]) expect(read(at('a/b'))).toBeNull();
    expect([machine.listFolder(at('a')), machine.listSubfolders(at('a'))]).toEqual([[], []]);
    machine.remove(at('a/b'));
    expect([machine.isThere(at('a')), machine.isFull(at('a'))]).toEqual([false, false]);
  });

  test('a file needs its folder, and is replaced without a trace of the draft', () => {
    const { at, machine } = setUp();
    expect(() => machine.save(at('a/file'), '')).toThrow(withCode('ENOENT'));
    machine.makeFolder(at('a/b'));
    machine.save(at('a/file'), 'a longer text');
    machine.save(at('a/file'), '[1', { sync: 'folder' });
    expect(() => machine.readJson(at('a/file'))).toThrow(withCode('DAMAGED_FILE'));
    machine.append(at('a/file'), ',2]');
    expect(machine.readJson(at('a/file'))).toEqual([1, 2]);
    expect([1, 4, 9].map((start) => String(machine.readBytes(at('a/file'), start, 2)))).toEqual([
      '1,',
      ']',
      '',
    ]);
    expect(machine.factsOf(at('a/file'))?.size).toBe(5);
    expect(['a', 'a/file'].map((path) => machine.factsOf(at(path))?.isFile())).toEqual([false, true]);
    expect([machine.listFolder(at('a')), machine.listSubfolders(at('a'))]).toEqual([['b', 'file'], ['b']]);
    expect(() => machine.makeFolder(at('a/file/c'))).toThrow(withCode('ENOTDIR'));
  });

  test('a folder moves and goes with its content, but never replaces other content', () => {
    const { at, machine } = setUp();
    for (const path of ['a/b', 'other/c']) machine.makeFolder(at(path));
    expect(() => machine.move(at('a'), at('other'))).toThrow(withCode('ENOTEMPTY'));
    machine.move(at('a'), at('new/a'));
    machine.removeIfEmpty(at('new'));
    expect(['a', 'new/a/b'].map((path) => machine.isThere(at(path)))).toEqual([false, true]);
    machine.remove(at('new/a'));
    machine.removeIfEmpty(at('new'));
    expect(machine.listFolder(at(''))).toEqual(['other']);
  });

  test('a lock is created once, and its holder is not mistaken for a later process with its pid', () => {
    const { at, machine } = setUp();
    const holder = machine.newHolder(machine.ownIdentity());
    expect(machine.createLock(at('locks/one'), 'first', holder)).toBe(true);
    expect(machine.createLock(at('locks/one'), 'second')).toBe(false);
    expect(machine.readText(at('locks/one'))).toBe('first');
    expect(machine.isAlive(at('locks'), holder)).toBe(true);
    expect(machine.isAlive(at('locks'), { ...holder, startTime: '1' })).toBe(false);
    machine.withdraw(at('locks'), holder);
    expect(machine.listFolder(at('locks'))).toEqual(['one']);
  });

  test('a port is held by one at a time', async () => {
    const { machine, until } = setUp();
    const port = await freePort();
    const look = async () => [
      await machine.isPortFree(port),
      await machine.obstacleAt({ port }),
      await machine.acceptsConnections(LOOPBACK, port, PATIENCE.timeoutMs),
    ];
    expect(await look()).toEqual([true, null, false]);
    const release = await machine.holdPort(port);
    expect([await machine.holdPort(port), ...(await look())]).toEqual([null, false, IN_USE, true]);
    release?.();
    await until(() => machine.isPortFree(port));
  });

  test('other clusters see a claim until it or its home is removed', async () => {
    const { at, machine } = setUp();
    const [port, own] = [await freePort(), at('home/clusters/one')];
    const isSeenBy = (folder: string) => machine.portClaims(folder).rivals(port).includes(own);
    machine.makeFolder(own);
    const claims = machine.portClaims(own);
    for (const end of [
      () => claims.remove(port),
      () => claims.removeAll(),
      () => machine.remove(at('home')),
    ]) {
      claims.add(port);
      claims.removeAll([port]);
      expect([isSeenBy(own), isSeenBy(at('two'))]).toEqual([false, true]);
      end();
      expect(isSeenBy(at('two'))).toBe(false);
    }
  });

  test('a wait ends with its condition, its deadline or its signal', async () => {
    const { machine, until } = setUp();
    let count = 0;
    const stop = machine.every(1, () => {
      count += 1;
    });
    await until(() => count > 1);
    stop();
    expect(await machine.pollUntil({ timeoutMs: 3 }, () => false)).toBe(false);
    await expect(
      machine.pollUntil({ ...PATIENCE, signal: AbortSignal.abort() }, () => false),
    ).rejects.toMatchObject({ name: 'AbortError' });
  });

  test('a node and its endpoint are found, answer, hold their folders and obey signals', async () => {
    const { home, machine, until } = setUp();
    const clientPort = await freeBasePort(2);
    const address = { id: 'n1', host: LOOPBACK, clientPort };
    const record = clusterRecord([address], { clusterSecret: '0'.repeat(64), password: 'secret' });
    const open = (password: string) => machine.connectToNode(address, { ...PATIENCE, password });
    saveClusterRecord(home, record);
    await expect(open('secret')).rejects.toMatchObject({ code: 'UNREACHABLE' });

    const release = await machine.holdPort(clientPort);
    const refused = await launchNode(home, record, 'n1', undefined);
    await until(() => refused.ended() !== null);
    expect([refused.ended(), explainEnd(home, record, refused)?.code]).toEqual(['exit code 1', 'PORT_TAKEN']);
    release?.();

    const node = await launchNode(home, record, 'n1', undefined);
    const identity = node.identity!;
    await until(async () => (await clusterStatus(home, record)).leader === 'n1');
    expect(machine.findServers(home.folder, 'here')).toEqual([{ identity, cluster: 'default', node: 'n1' }]);
    expect(await machine.isLocked(nodeDataFolder(home, record, 'n1'))).toBe(true);
    await expect(open('wrong')).rejects.toMatchObject({ code: 'WRONG_PASSWORD' });
    const connection = await open('secret');
    expect(parseMembers(await connection.call(['RAFT', 'MEMBERS'], PATIENCE.timeoutMs))).toMatchObject([
      { id: 'n1', role: 'voter' },
    ]);

    writeEndpoint(home, 'default', { port: clientPort + 1, standalone: false });
    const endpoint = await machine.startEndpoint(
      endpointFile(home, 'default'),
      home.nodeLogFile('default', ENDPOINT),
    );
    const answers = (pid: number) =>
      machine.isEndpointAnswering(LOOPBACK, clientPort + 1, pid, PATIENCE.timeoutMs);
    expect([endpoint.answer, await answers(endpoint.identity!.pid), await answers(1)]).toEqual([
      LISTENING,
      true,
      false,
    ]);
    machine.signalProcess(endpoint.identity!, 'SIGKILL');
    await until(() => machine.stateOf(endpoint.identity!) === 'ended');

    expect(machine.signalProcess({ ...identity, startTime: '1' }, 'SIGKILL')).toBe(false);
    machine.signalProcess(identity, 'SIGSTOP');
    await until(() => machine.stateOf(identity) === 'paused');
    machine.signalProcess(identity, 'SIGTERM');
    await expect(connection.call(['EXISTS', 'key'], 5)).rejects.toMatchObject({ code: 'TIMEOUT' });
    machine.signalProcess(identity, 'SIGCONT');
    await until(() => node.ended() !== null && !connection.isOpen);
    expect([node.ended(), machine.stateOf(identity)]).toEqual(['exit code 0', 'ended']);
    expect(readNodeProcess(home, 'default', 'n1')?.isStopping).toBe(true);
    expect(await machine.isLocked(nodeDataFolder(home, record, 'n1'))).toBe(false);
    expect(machine.findServers(home.folder, 'here')).toEqual([]);
  });
});

test('on the real machine, only the owner may read the files that hold secrets', () => {
  const home = realHome(temporaryFolder());
  const record = clusterRecord([{ id: 'n1', host: LOOPBACK, clientPort: 7000 }]);
  saveClusterRecord(home, record);
  writeNodeConfiguration(home, record, 'n1');
  const paths = [
    home.recordFile('default'),
    home.nodeConfigurationFile('default', 'n1'),
    nodeDataFolder(home, record, 'n1'),
  ];
  expect(paths.map((path) => statSync(path).mode & 0o777)).toEqual([0o600, 0o600, 0o700]);
});
