/** A new cluster starts completely or not at all. In an existing one, a node that cannot start is reported, and the others start anyway. */

import { describe, expect, test, vi } from 'vitest';
import { dies, failsWith, hangs, once } from '../memory/behaviours.js';
import { Desk, deskAfter } from '../memory/desk.js';

describe('a new cluster', () => {
  test('skips the ports of other programs and of stopped clusters', async () => {
    const desk = await deskAfter('up --nodes 1', 'down');
    const port = desk.record().members[0]!.clientPort;
    expect(port).toBe(Number(process.env.CONCLAVE_BASE_PORT));
    desk.occupy(port + 1);
    expect((await desk.json('up --nodes 1 -c second')).nodes[0]?.port).toBe(port + 2);
  });

  test('moves to other ports if one is taken before its node listens', async () => {
    const desk = new Desk();
    desk.behave({ n2: once(({ configuration }) => desk.occupy(configuration.members[1]!.clientPort)) });
    expect(await desk.output('up --endpoint')).toContain('3 new nodes');
    expect([desk.pids().length, desk.record().portsFixed]).toEqual([5, false]);
  });

  test('never leaves the ports that the user chose', async () => {
    const desk = new Desk();
    desk.behave({ n2: once(failsWith('PORT_TAKEN')) });
    expect((await desk.fails('up --base-port 4000', 'PORT_TAKEN')).message).toContain('n2');
    await desk.fails('up --base-port 4000 --port 4001', 'BAD_PORT', 2);
    for (const port of [4001, 4100]) {
      const program = desk.occupy(port);
      expect((await desk.fails('up --base-port 4000', 'PORT_TAKEN')).message).toContain(port);
      expect((await desk.fails(`up --port ${port}`, 'PORT_TAKEN')).message).toContain('Nothing was started');
      program.signal('SIGKILL');
    }
    expect([desk.pids(), desk.clusters.names()]).toEqual([[], []]);
  });

  test('is removed if a node is killed during its start', async () => {
    const desk = new Desk();
    desk.behave({ n3: (node) => node.after(5, () => node.signal('SIGKILL')) });
    expect((await desk.fails('up', 'NODE_DID_NOT_START')).message).toContain(
      'Node n3 exited during startup (SIGKILL)',
    );
    expect([desk.pids(), desk.clusters.names()]).toEqual([[], []]);
  });

  test('is created once by two commands, and beside another one', async () => {
    const desk = new Desk();
    const outputs = await Promise.all(['a', 'a', 'b'].map((name) => desk.output(`up --nodes 2 -c ${name}`)));
    expect(outputs.filter((text) => text.includes('already running'))).toHaveLength(1);
    expect(desk.pids()).toHaveLength(4);
  });
});

describe('up of an existing cluster', () => {
  test('starts the other nodes, and reports why one exited', async () => {
    const desk = await deskAfter('up', 'down');
    desk.behave({ n3: dies });
    expect(await desk.json('up')).toMatchObject({
      failed: [{ id: 'n3', code: 'NODE_DID_NOT_START', message: expect.stringContaining('terribly wrong') }],
    });
    expect(await desk.column('process')).toEqual(['running', 'running', 'crashed']);
    expect(await desk.type('up')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('No node could be started'),
      stderr: expect.stringContaining('n3 is not running'),
    });
    desk.behave({});
    expect(await desk.type('up')).toMatchObject({
      stdout: expect.stringContaining('Started n3;'),
      stderr: '',
    });
  });

  test('fails with every reason if there is no quorum, even a late one, and keeps the others running', async () => {
    const desk = await deskAfter('up', 'down');
    desk.behave({ n1: dies, n2: failsWith('DAMAGED_LOG', 700), n3: dies });
    expect(await desk.fails('up', 'NO_QUORUM')).toMatchObject({
      message: expect.stringContaining('None of the 3 nodes'),
      hint: expect.stringContaining('node rebuild n2'),
      failed: [{ id: 'n1' }, { id: 'n2', code: 'DAMAGED_LOG' }, { id: 'n3' }],
    });
    expect(await desk.column('process')).toEqual(['crashed', 'crashed', 'crashed']);
    desk.behave({ n3: dies });
    desk.occupy(desk.record().members[0]!.clientPort);
    expect(await desk.fails('up', 'NO_QUORUM')).toMatchObject({
      message: expect.stringMatching(/1 of the 3 nodes.*n1: .*is taken.*n3: .*terribly wrong/s),
      failed: [
        { id: 'n1', code: 'PORT_TAKEN' },
        { id: 'n3', code: 'NODE_DID_NOT_START' },
      ],
    });
    expect(desk.running()).toEqual(['n2']);
  });

  test('keeps a node running that does not answer in time', async () => {
    const desk = await deskAfter('up', 'node stop n2');
    desk.behave({ n2: hangs });
    expect(await desk.json('up --timeout 100ms')).toMatchObject({ failed: [{ id: 'n2', code: 'TIMEOUT' }] });
    expect(desk.running()).toEqual(['n1', 'n2', 'n3']);
  });

  test('reports a node that exits right after its first answer', async () => {
    const desk = await deskAfter('up', 'node stop n2');
    desk.onNode = (node) => {
      const answer = node.answer.bind(node);
      node.answer = (words, reply) => {
        answer(words, reply);
        node.after(1, () => node.exit('exit code 4'));
      };
    };
    expect(await desk.json('up')).toMatchObject({ failed: [{ id: 'n2' }] });
    expect(await desk.column('process')).toEqual(['running', 'crashed', 'running']);
  });

  test('leaves out a node whose data is lost', async () => {
    const desk = await deskAfter('up --engine paxos', 'down');
    desk.lose('n2');
    expect(await desk.json('up --no-wait')).toMatchObject({ failed: [{ id: 'n2', code: 'DATA_LOST' }] });
    expect(desk.running()).toEqual(['n1', 'n3']);
  });

  test('keeps its ports if one is taken, and its nodes if only the endpoint fails', async () => {
    const desk = await deskAfter('up --nodes 1 --port 4000', 'down');
    const program = desk.occupy(desk.record().members[0]!.clientPort);
    expect((await desk.fails('up', 'PORT_TAKEN')).hint).toContain('doctor --fix');
    expect(desk.pids()).toEqual([]);
    program.ports = [4000];
    await desk.fails('up', 'PORT_TAKEN');
    expect(desk.running()).toEqual(['n1', 'p1']);
  });
});

describe('node start and node restart', () => {
  test('fail if no node starts or there is no quorum, and otherwise report each failure', async () => {
    const desk = await deskAfter('up', 'down');
    desk.behave({ n1: dies, n2: once(dies) });
    expect((await desk.fails('node start all', 'NO_QUORUM')).failed).toMatchObject([
      { id: 'n1' },
      { id: 'n2' },
    ]);
    expect(desk.running()).toEqual(['n3']);
    expect((await desk.json('node start all')).nodes).toMatchObject([
      { id: 'n1', outcome: 'did not start', pid: null, failure: { id: 'n1', code: 'NODE_DID_NOT_START' } },
      { id: 'n2', outcome: 'started' },
    ]);
    expect((await desk.fails('node start n1', 'NODE_DID_NOT_START')).message).toContain('terribly wrong');
    expect(await desk.outcomes('node restart n1,n3')).toBe('n1 did not start, n3 restarted');
    expect(await desk.column('process')).toEqual(['crashed', 'running', 'running']);
  });

  test('report a node that does not answer', async () => {
    const desk = await deskAfter('up', 'node stop followers');
    desk.behave({ n2: hangs });
    expect((await desk.json('node start all --timeout 200ms')).nodes).toMatchObject([
      { outcome: 'did not start', failure: { code: 'TIMEOUT' } },
      { outcome: 'started' },
    ]);
  });

  test('do not stop a node whose disk is full', async () => {
    const desk = await deskAfter('up --nodes 1');
    const pids = desk.pids();
    vi.spyOn(desk.home.machine, 'isFull').mockReturnValue(true);
    await desk.fails('node restart n1', 'DISK_FULL');
    expect(desk.pids()).toEqual(pids);
  });
});

test.for(['up', 'node start n2'])('%s returns only once the node has applied its log', async (line) => {
  const desk = await deskAfter('up', 'node stop n2');
  desk.onNode = (node) => {
    node.reported = { lastApplied: 0 };
    node.after(200, () => Object.assign(node, { reported: {} }));
  };
  await desk.output(line);
  expect(await desk.column('lag')).toEqual([0, 0, 0]);
});
