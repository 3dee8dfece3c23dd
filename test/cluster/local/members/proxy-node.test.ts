/** The node that keeps the connections of the endpoint comes and goes with its setting, and only its name strikes it. */

import { expect, test } from 'vitest';
import { faultCluster } from '../../../../src/cluster/api/faults/begin-fault.js';
import { planFault } from '../../../../src/contracts/faults/plan-fault.js';
import { knownNames } from '../../../../src/ui/cli/completion/known-names.js';
import { scheduleOf } from '../../../../src/ui/cli/torture/run-torture.js';
import { dies } from '../memory/behaviours.js';
import { deskAfter } from '../memory/desk.js';
import { INSTALLED_RELEASE } from '../memory/node.js';

const KEEPING = 'up --keep-connections';

test.for(['', '--shards 2', '--engine paxos'])(
  'the endpoint of "up %s" has a proxy unless that is turned off',
  async (flags) => {
    const desk = await deskAfter(`up --endpoint ${flags}`.trim());
    const { endpoint, nodes } = await desk.json('status');
    expect([nodes.length, endpoint?.proxy]).toMatchObject([
      3,
      { id: 'p1', process: 'running', reachable: true },
    ]);
    expect(await desk.output('down')).toContain('3 nodes stopped');
    await desk.output('up --no-keep-connections', 'down', 'up --no-endpoint', 'up --endpoint');
    expect(desk.members()).toEqual(['n1', 'n2', 'n3']);
  },
);

test('the proxy takes no port that the endpoint or the next node would get', async () => {
  const desk = await deskAfter('up --nodes 1 --base-port 4000', 'up --endpoint', 'node add');
  const { endpoint, nodes } = await desk.json('status');
  expect([endpoint?.port, nodes[1]?.port, endpoint?.proxy?.port]).toEqual([4001, 4002, 4009]);
  await desk.output('up -c other --nodes 1 --base-port 5000 --port 5009');
  expect((await (await deskAfter()).type('up --endpoint')).stderr).toBe('');
});

test('a release that has no proxy under Paxos must refuse the record', async () => {
  const desk = await deskAfter('up --endpoint --engine paxos --nodes 1');
  expect(desk.stored()).toMatchObject({ version: 7, proxy: 'p1' });
});

test('status shows the proxy, which counts neither as one of the nodes nor for a majority', async () => {
  const desk = await deskAfter(KEEPING, 'up --nodes 3');
  expect(await desk.output('status')).toMatch(/\nendpoint .* keeps connections\n/);
  expect(await desk.output('status', 'ls')).not.toContain('p1');
  expect((await desk.json<Record<string, string>>('env')).CONCLAVE_NODES?.split(',')).toHaveLength(3);
  expect(await desk.outcomes('node add')).toBe('n4 added');
  await desk.output('node kill n3,n4');
  expect((await desk.json('status')).quorum).toBe(false);
});

test('with shards, the proxy has no replicas', async () => {
  const desk = await deskAfter(`${KEEPING} --nodes 2 --shards 2`);
  expect((await desk.json('status')).shards.flatMap(({ replicas }) => replicas)).not.toContain('p1');
});

test('no list of the status has the proxy', async () => {
  const { endpoint: _, ...status } = await (await deskAfter(KEEPING, 'node add --learner')).json('status');
  expect(status.shards[0]?.learners).toEqual(['n4']);
  expect(JSON.stringify(status)).not.toContain('"p1"');
});

test.for(['p2', 'endpoint'])('no new node can be called %s', async (name) => {
  await (await deskAfter('up --nodes 1')).fails(`node add --name ${name}`, 'BAD_NODE_NAME', 2);
});

test('words for nodes leave the proxy alone, unless they bring it back', async () => {
  const desk = await deskAfter(`${KEEPING} --nodes 2`);
  expect((await desk.fails('node restart all --rolling', 'RESTART_REFUSED')).hint).toContain('node add 1');
  expect(await desk.outcomes('node restart all')).toBe('n1 restarted, n2 restarted');
  await desk.output('wait --for healthy');
  expect(await desk.outcomes('node demote followers')).toMatch(/^n\d demoted$/);
  expect(await desk.outcomes('node promote all')).not.toContain('p1');
  expect(await desk.outcomes('node pause all')).toBe('n1 paused, n2 paused');
  await desk.fails('node pause random', 'NO_NODE_MATCHES');
  expect(await desk.outcomes('node kill all')).toBe('n1 killed, n2 killed');
  expect(await desk.outcomes('node kill p1')).toBe('p1 killed');
  expect(await desk.outcomes('node start all')).toBe('n1 started, n2 started, p1 started');
});

test('the proxy cannot be promoted, removed or replaced behind the back of its setting', async () => {
  const desk = await deskAfter(`${KEEPING} --nodes 1`);
  for (const action of ['promote', 'remove', 'replace'])
    expect((await desk.fails(`node ${action} p1`, 'CHANGE_REFUSED')).hint).toContain('--no-keep-connections');
});

test.for(['up', 'doctor --fix'])('%s repairs the proxy', async (repair) => {
  const desk = await deskAfter(`${KEEPING} --nodes 1`);
  for (const action of ['kill', 'stop', 'pause']) {
    await desk.output(`node ${action} p1`);
    expect((await desk.findings()).map(({ kind }) => kind)).toEqual(['failed proxy']);
    expect(await desk.output('status')).toContain('does not keep connections. Run: conclave up');
    await desk.output(repair);
    expect((await desk.json('status')).endpoint?.proxy).toMatchObject({ reachable: true });
  }
  await desk.output('node kill p1');
  desk.lose('p1');
  await desk.output(repair);
  expect([desk.members(), desk.stored().proxy, await desk.findings()]).toEqual([['n1', 'p2'], 'p2', []]);
});

test('a new cluster whose proxy cannot start is taken back', async () => {
  const desk = await deskAfter();
  desk.behave({ p1: dies });
  await desk.fails(`${KEEPING} --nodes 1`, 'NODE_DID_NOT_START');
  expect([desk.pids(), desk.clusters.names()]).toEqual([[], []]);
});

test('a lost record is restored with its proxy', async () => {
  const desk = await deskAfter(`${KEEPING} --nodes 1`);
  desk.files.remove(desk.home.recordFile('default'));
  await desk.output('doctor --fix');
  expect(desk.stored()).toMatchObject({ version: 6, keepsConnections: true, proxy: 'p1', learners: ['p1'] });
});

test('each member has a role, which no file stores with the member', async () => {
  const desk = await deskAfter(`${KEEPING} --nodes 1`, 'node add --learner');
  expect(desk.record().members.map(({ role }) => role)).toEqual(['voter', 'proxy', 'learner']);
  expect(desk.stored()).toMatchObject({ learners: ['p1', 'n2'], proxy: 'p1' });
  expect(JSON.stringify([desk.stored(), desk.node('n2').configuration])).not.toMatch(/"role"|"state"/);
  const { voters } = faultCluster(desk.clusters.open('default'), 1000);
  expect(voters).toEqual(['n1']);
});

test('a recovered cluster gets a new proxy', async () => {
  const desk = await deskAfter(KEEPING, 'node kill all');
  desk.lose('n2', 'n3');
  expect(await desk.output('recover --from n1 --yes')).toContain('node add 2');
  expect(await desk.column('role')).toEqual(['leader']);
  expect((await desk.json('status')).endpoint?.proxy).toMatchObject({ role: 'learner' });
});

test('a proxy from which the cluster is recovered becomes a node', async () => {
  const desk = await deskAfter(KEEPING, 'node kill n1,n2,n3,proxy');
  desk.lose('n1', 'n2', 'n3');
  expect(await desk.output('recover --yes')).toContain('node replace p1');
  expect(await desk.json('status')).toMatchObject({
    leader: 'p1',
    nodes: [{ id: 'p1' }],
    endpoint: { proxy: { id: 'p2' } },
  });
});

test('upgrade restarts the proxy too', async () => {
  const desk = await deskAfter(`${KEEPING} --nodes 1`);
  for (const id of ['n1', 'p1']) desk.node(id).release = { ...INSTALLED_RELEASE, version: '0.11.9' };
  await desk.output('upgrade');
  expect(desk.node('p1').release).toBe(INSTALLED_RELEASE);
});

test('the advice to stop an ephemeral cluster names the proxy', async () => {
  const desk = await deskAfter(`${KEEPING} --nodes 1 --ephemeral`);
  expect((await desk.fails('up --no-sync', 'CLUSTER_DIFFERS', 2)).hint).toContain('node stop n1,p1');
});

test('a proxy that has outlived the nodes restarts only for a change of settings', async () => {
  const desk = await deskAfter(`${KEEPING} --nodes 1`);
  const proxy = desk.node('p1');
  await desk.output('node stop all', 'up');
  expect(desk.node('p1')).toBe(proxy);
  await desk.output('node stop all', 'up --no-sync');
  for (const id of ['n1', 'p1']) expect(desk.node(id).configuration.sync).toBe(false);
});

test('torture draws no fault for the proxy of an existing cluster', async () => {
  const desk = await deskAfter(`${KEEPING} --nodes 1`);
  const plan = { durationMs: 600_000, faults: ['kill'], schedule: null, seed: 1 };
  const steps = await scheduleOf(plan, desk.clusters.open('default'));
  expect(new Set(steps.map(({ words }) => words[1]))).toEqual(new Set(['leader', 'n1']));
});

test.each(['', '1s start n1'])('torture refuses the schedule %j, which has no fault', async (schedule) => {
  const desk = await deskAfter('up --nodes 1');
  const plan = { durationMs: 1000, faults: [], schedule, seed: 1 };
  await expect(scheduleOf(plan, desk.clusters.open('default'))).rejects.toMatchObject({ code: 'NO_FAULT' });
});

test('torture kills and pauses the proxy of its own cluster, as far as those faults are allowed', async () => {
  const backend = (await deskAfter(`${KEEPING} --nodes 1`)).clusters.open('default');
  const atProxy = async (...faults: string[]) => {
    const steps = await scheduleOf({ durationMs: 60_000, faults, schedule: null, seed: 1 }, backend, true);
    return new Set(steps.flatMap(({ words }) => (words[1] === 'proxy' ? words[0] : [])));
  };
  expect(await atProxy('kill', 'pause', 'delay')).toEqual(new Set(['kill', 'pause']));
  expect(await atProxy('pause', 'delay')).toEqual(new Set(['pause']));
  expect(await atProxy('delay')).toEqual(new Set());
});

test('"proxy" names the proxy, whatever it is called by now', async () => {
  const desk = await deskAfter(`${KEEPING} --nodes 2`, 'up --no-keep-connections', KEEPING);
  expect((await desk.fails('node kill p1', 'UNKNOWN_NODE', 2)).hint).toContain('Did you mean proxy?');
  expect(await desk.outcomes('node pause Proxy')).toBe('p2 paused');
  expect(await desk.outcomes('node resume proxy')).toBe('p2 resumed');
  for (const action of ['promote', 'remove', 'replace'])
    expect((await desk.fails(`node ${action} proxy`, 'CHANGE_REFUSED')).message).toContain('p2');
  expect(await desk.outcomes('node kill proxy,n1')).toBe('n1 killed, p2 killed');
  expect(
    knownNames(
      () => desk.clusters,
      () => 'default',
    ).nodes(null),
  ).toEqual(['n1', 'n2', 'p2', 'proxy']);
});

test('"proxy" in a cluster without one says how to get one', async () => {
  const desk = await deskAfter('up');
  for (const command of ['kill', 'remove', 'replace', 'rebuild --yes'])
    expect((await desk.fails(`node ${command} proxy`, 'UNKNOWN_NODE', 2)).hint).toContain(
      '--keep-connections',
    );
});

test('a node that is called "proxy" keeps that name', async () => {
  const desk = await deskAfter(KEEPING, 'node add --name proxy');
  expect(await desk.outcomes('node kill proxy')).toBe('proxy killed');
});

test('a fault strikes the proxy if a selector is "proxy"', async () => {
  const desk = await deskAfter(KEEPING);
  const cluster = faultCluster(desk.clusters.open('default'), 1000);
  const partsOf = async (line: string) => (await planFault(line.split(' '), cluster)).parts;
  expect(await partsOf('isolate proxy')).toEqual(await partsOf('isolate p1'));
  expect(await partsOf('partition n1,proxy')).toEqual(await partsOf('partition n1,p1'));
});

test('the nodes that an error lists do not include the proxy', async () => {
  const desk = await deskAfter(KEEPING);
  const cluster = faultCluster(desk.clusters.open('default'), 1000);
  await expect(planFault(['isolate', 'n9'], cluster)).rejects.toMatchObject({
    hint: expect.stringContaining('Known nodes: n1, n2, n3. Or'),
  });
});
