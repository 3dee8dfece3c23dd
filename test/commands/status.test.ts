/** The commands that only look at clusters, on a computer in memory. */

import { expect, test } from 'vitest';
import { isDeaf } from '../cluster/local/memory/behaviours.js';
import { Desk, deskAfter } from '../cluster/local/memory/desk.js';
import { testFlagCoverage } from './flag-coverage.js';

testFlagCoverage(['status', 'wait', 'leader show', 'ls', 'logs']);

/** n3 lacks the last two of three entries. */
async function laggingCluster(): Promise<Desk> {
  const desk = await deskAfter('up', 'wait --for converged');
  isDeaf(desk.node('n3'));
  for (const key of ['a', 'b']) await desk.ask('n1', 'SET', key, '1');
  await desk.system.sleep(60);
  return desk;
}

test('status shows how far a node lags, as text and with --json', async () => {
  const desk = await laggingCluster();
  const { clientPort: port, peerPort } = desk.record().members[2]!;
  const { pid } = desk.node('n3').identity;
  expect(await desk.json('status')).toMatchObject({
    leader: 'n1',
    term: 1,
    commitIndex: 3,
    quorum: true,
    nodes: [
      { role: 'leader', lag: 0 },
      { role: 'follower', lag: 0 },
      { lastApplied: 1, lag: 2, pid, port, peerPort },
    ],
  });
  // An entry that is committed counts only once it is applied.
  desk.node('n3').reported = { commitIndex: 3 };
  const text = (await desk.output('status')).replaceAll(/ +/g, ' ');
  expect(text).toContain('cluster default engine raft leader n1 term 1 commit 3 quorum\n');
  expect(text).toContain(
    'NODE PROCESS ROLE TERM COMMIT APPLIED LAG PORT PEER PORT PID UP\nn1 running leader 1 3 3 0 ',
  );
  expect(text).toContain(`n3 running follower 1 3 1 2 ${port} ${peerPort} ${pid} `);
});

test('status tells running, paused, crashed and stopped nodes apart, even if a process file is lost', async () => {
  const desk = await deskAfter('up --nodes 5', 'node stop n4', 'node pause n2', 'node kill n3');
  desk.files.remove(desk.home.nodeProcessFile('default', 'n5'));
  const status = await desk.json('status');
  expect(status).toMatchObject({ leader: 'n1', quorum: false, term: 1, commitIndex: 1 });
  expect(status.nodes.map(({ reachable }) => reachable)).toEqual([true, false, false, false, true]);
  expect(status.nodes[2]).toMatchObject({ role: null, term: null, pid: null, lag: null, faults: [] });
  const { stdout, tookMs } = await desk.type('status');
  expect(stdout).toMatch(/no quorum.*n1 +running.*n2 +paused.*n3 +crashed.*n4 +stopped.*n5 +running/s);
  expect(tookMs).toBeLessThan(5);
});

test('status waits up to --timeout for a node of its --cluster', async () => {
  const desk = await deskAfter('up --nodes 1 -c other');
  desk.node('n1', 'other').answer = () => undefined;
  const { stdout, tookMs } = await desk.type('status --cluster other --timeout 250ms');
  expect(stdout).toMatch(/cluster other .*n1 +no answer/s);
  expect(tookMs).toBeCloseTo(250, -2);
});

test.each<[number, ...string[]]>([
  [0, 'up', 'node kill n3'],
  [1, 'up', 'node kill n2,n3'],
  [1, 'up', 'down'],
  [0, 'up --engine paxos', 'node kill n3'],
  [1, 'up --engine paxos', 'node pause n2,n3'],
  [0, 'up --shards 3', 'node kill n3', 'wait --for leader'],
  [1, 'up --shards 3 --replicas 1', 'node kill n3'],
])('status --check prints the same, and exits with %i after "%s" and "%s"', async (code, ...lines) => {
  const desk = await deskAfter(...lines);
  const { stdout } = await desk.type('status');
  expect(await desk.type('status --check')).toMatchObject({ code, stdout, stderr: '' });
});

test('status --check fails without the endpoint, also with --json, and refuses --watch', async () => {
  const desk = await deskAfter('up --nodes 1 --port 4000', 'status --check');
  desk.system.listenerOn(4000)?.signal('SIGKILL');
  const { code, stdout } = await desk.type('status --check --json');
  expect([code, JSON.parse(stdout).quorum]).toEqual([1, true]);
  expect((await desk.type('status --check --watch')).code).toBe(2);
});

test('status --watch prints a change', async () => {
  const desk = await deskAfter('up --nodes 1');
  const lines = await desk.follow('status --watch --json', () => desk.node('n1').signal('SIGKILL'));
  expect(lines.map((line) => JSON.parse(line).nodes[0].process)).toEqual(['running', 'crashed']);
});

test('wait --for returns only once its condition holds', async () => {
  const desk = await laggingCluster();
  expect(await desk.output('wait --for leader', 'wait --for commit>=3')).toBe(
    'commit>=3: leader n1, term 1, commit index 3\n',
  );
  for (const [condition, missing] of [
    ['commit>=4', 'the commit index is 3'],
    ['converged', 'n3 has not applied index 3'],
    ['healthy', 'n3 does not'],
  ])
    expect((await desk.fails(`wait --for ${condition} --timeout 20ms`, 'TIMEOUT')).message).toContain(
      missing,
    );
  desk.node('n3').isDeaf = false;
  expect((await desk.json('wait --for converged')).nodes[2]?.lag).toBe(0);
});

test('wait gives the endpoint of its --cluster up to --timeout, and reports it with --json', async () => {
  const desk = await deskAfter('up --nodes 1 --port 4000 -c other', 'wait --for healthy -c other');
  desk.system.listenerOn(4000)?.signal('SIGKILL');
  const { message, tookMs } = await desk.fails(
    'wait --for healthy --cluster other --timeout 250ms',
    'TIMEOUT',
  );
  expect(message).toContain('endpoint');
  expect(tookMs).toBeCloseTo(250, -2);
});

test('leader show names the leader of each --shard of its --cluster, as text and with --json', async () => {
  const desk = new Desk();
  const { shards } = await desk.json('up --nodes 2 --shards 2 --replicas 1 -c other');
  expect(shards.map(({ leader }) => leader)).toEqual(['n1', 'n2']);
  for (const { id, leader, term } of shards)
    expect(await desk.output(`leader show --cluster other --shard ${id}`)).toBe(
      `${leader} leads shard ${id} in term ${term}\n`,
    );
  expect(await desk.json('leader show -c other')).toEqual({ leader: 'n1', term: 1 });
});

test('leader show does not name a leader that no majority confirms, nor wait beyond --timeout for a node', async () => {
  const desk = await deskAfter('up --nodes 2');
  expect(await desk.output('leader show')).toBe('n1 leads in term 1\n');
  await desk.output('node pause n2');
  expect((await desk.fails('leader show --timeout 100ms', 'NO_LEADER')).hint).toContain('node resume n2');
  desk.node('n1').answer = () => undefined;
  expect((await desk.fails('leader show --timeout 100ms', 'NO_LEADER')).tookMs).toBeLessThan(200);
});

test('ls counts running and paused nodes, as text and with --json', async () => {
  const desk = await deskAfter('up --base-port 4000');
  expect(await desk.output('ls')).toMatch(/default +running +3\/3 +raft +4000-4002\n/);
  expect(await desk.output('node pause n1', 'ls')).toMatch(/default +1 paused +2\/3/);
  expect(await desk.json('ls')).toMatchObject({ clusters: [{ running: 2, paused: 1, nodes: 3 }] });
  expect(await desk.output('node pause all', 'ls')).toMatch(/default +paused +0\/3/);
  expect(await desk.output('node kill all', 'ls')).toMatch(/default +stopped +0\/3/);
});

test('ls warns that --cluster and --timeout have no effect', async () => {
  expect((await new Desk().type('ls --cluster other --timeout 1s')).stderr).toMatch(/--cluster.*--timeout/s);
});

test('logs merges the nodes of its --cluster for --json, and filters by node, --grep, --since and --limit', async () => {
  const desk = await deskAfter('up --nodes 2 -c other');
  const line = (msg: string, hours: number) =>
    `${JSON.stringify({ level: 30, time: Date.now() - hours * 3_600_000, msg })}\n`;
  desk.files.save(desk.home.nodeLogFile('other', 'n1'), line('first', 5) + line('third', 1));
  desk.files.save(desk.home.nodeLogFile('other', 'n2'), line('second', 3));
  for (const [words, expected] of [
    ['n1 n2', 'first,second,third'],
    ['followers', 'second'],
    ['--grep ir[sd]', 'first,third'],
    ['--since 4h', 'second,third'],
    ['--limit 1', 'third'],
  ]) {
    const lines = await desk.json<{ message: string }[]>(`logs ${words} --cluster other`);
    expect(lines.map(({ message }) => message).join(), words).toBe(expected);
  }
});

test('logs exits with 1 if it cuts a long file for a pipe, unless --limit asks for a part', async () => {
  const desk = await deskAfter('up --nodes 1');
  desk.files.save(desk.home.nodeLogFile('default', 'n1'), `${'x'.repeat(32 * 2 ** 20)}\nlast\n`);
  expect(await desk.type('logs n1')).toMatchObject({ code: 1, stderr: expect.stringContaining('left out') });
  expect(await desk.type('logs n1 --limit 1')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('last'),
  });
});

test('logs --timeout limits the search for the leader', async () => {
  const desk = await deskAfter('up --nodes 1');
  desk.node('n1').answer = () => undefined;
  expect((await desk.fails('logs leader --timeout 100ms', 'NO_LEADER')).tookMs).toBeLessThan(400);
});

test('logs --follow prints new lines', async () => {
  const desk = await deskAfter('up --nodes 1');
  expect((await desk.follow('logs --follow', () => desk.logFailure('n1', 'OTHER'))).join('')).toMatch(
    /n1.*started\n.*it failed/,
  );
});
