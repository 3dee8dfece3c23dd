/** The commands that change the members of a running cluster, as users run them. */

import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { whileCatchingUp } from '../../src/cluster/local/members/catching-up.js';
import { requestContext } from '../../src/cluster/local/members/request-change.js';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { parseMembers } from '../../src/contracts/report/member-report.js';
import { connectToNode } from '../connect-to-node.js';
import { Cluster } from './cluster.js';

const ANSWER_MS_MAX = 20_000;

/** The present members with their roles, as the leader or the first node knows them: `n1 voter`. */
async function roles(cluster: Cluster, engine = 'raft'): Promise<readonly string[]> {
  const id = engine === 'raft' ? (await cluster.leader()).id : cluster.ids[0]!;
  const connection = await connectToNode(cluster.member(id), { password: null, timeoutMs: ANSWER_MS_MAX });
  const members = parseMembers(await connection.call([engine.toUpperCase(), 'MEMBERS'], ANSWER_MS_MAX)) ?? [];
  connection.close();
  return members.filter(({ role }) => role !== 'removed').map(({ id: name, role }) => `${name} ${role}`);
}

async function errorOf(
  cluster: Cluster,
  ...words: string[]
): Promise<{ code: string; message: string; hint: string }> {
  const { stdout } = await cluster.run(...words, '--json');
  return JSON.parse(stdout).error;
}

test('nodes are added, demoted, promoted, replaced and removed while the cluster serves', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 1 });
  await cluster.command('put', 'key', 'value');
  expect(await cluster.command('node', 'add', '2')).toMatch(/^n2 added \(pid \d+\)\nn3 added \(pid \d+\)\n$/);
  expect(await cluster.command('node', 'add', '--learner', '--name', 'copy')).toMatch(/^copy added/);
  expect(await roles(cluster)).toEqual(['n1 voter', 'n2 voter', 'n3 voter', 'copy learner']);
  expect(await cluster.command('get', 'key', '--at', 'copy')).toBe('value');
  expect(await errorOf(cluster, 'leader', 'transfer', 'copy')).toMatchObject({
    hint: expect.stringContaining('conclave node promote copy'),
  });
  expect(await cluster.command('node', 'promote', 'copy')).toBe('copy promoted\n');
  expect(await cluster.command('node', 'demote', 'n1')).toBe('n1 demoted\n');
  expect(await cluster.command('node', 'replace', 'n2')).toMatch(/^n4 added \(pid \d+\)\nn2 removed\n$/);
  expect(await cluster.command('node', 'remove', 'leader')).toMatch(/ removed\n/);
  expect(await cluster.command('node', 'remove', 'n1')).toBe('n1 removed\n');
  expect(await roles(cluster)).toHaveLength(2);
  expect(cluster.ids).toHaveLength(2);
  for (const id of cluster.ids) expect(await cluster.command('get', 'key', '--at', id)).toBe('value');
  expect(await cluster.command('leader', 'step-down')).toMatch(/leads in term/);
  expect((await cluster.run('doctor')).stdout).not.toMatch(/member|failed|crashed/);
});

test('a learner that is down gets no vote: the cluster could not do without it', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 1 });
  await cluster.command('node', 'add', '--learner');
  await cluster.command('node', 'stop', 'n2');
  expect(await errorOf(cluster, 'node', 'promote', 'n2')).toMatchObject({
    code: 'NODE_ENDED',
    hint: expect.stringContaining('conclave node start n2'),
  });
  await cluster.command('put', 'key', 'value');
  await cluster.command('node', 'start', 'n2');
  expect(await cluster.command('node', 'promote', 'n2')).toBe('n2 promoted\n');
});

test('a change ends as soon as a node that has to catch up exits', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 1 });
  await cluster.command('node', 'add', '--learner');
  const record = requireClusterRecord(cluster.home, 'default');
  const scene = requestContext(cluster.home, record, { timeoutMs: ANSWER_MS_MAX });
  const change = whileCatchingUp(
    scene,
    ['n2'],
    () => undefined,
    ({ signal }) => sleep(ANSWER_MS_MAX, undefined, { signal }),
  );
  const outcome = change.catch((error) => error);
  await cluster.command('node', 'kill', 'n2');
  expect(await outcome).toMatchObject({ code: 'NODE_ENDED', message: expect.stringContaining('n2 crashed') });
});

test('impossible changes are refused with the reason, and change nothing', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
  const { id: leader } = await cluster.leader();
  expect(await errorOf(cluster, 'node', 'remove', 'all')).toMatchObject({
    code: 'CHANGE_REFUSED',
    message: expect.stringContaining('at least one voter'),
    hint: expect.stringContaining('conclave down --wipe'),
  });
  expect(await errorOf(cluster, 'node', 'add', '7')).toMatchObject({ code: 'TOO_MANY_NODES' });
  expect(await errorOf(cluster, 'node', 'add', '--name', 'Leader')).toMatchObject({ code: 'BAD_NODE_NAME' });
  expect(await errorOf(cluster, 'node', 'rebuild', 'n9')).toMatchObject({ code: 'UNKNOWN_NODE' });
  expect(await cluster.command('node', 'promote', 'n2')).toBe('n2 was already a voter\n');
  const follower = cluster.ids.find((id) => id !== leader && id !== 'n3') ?? '';
  await cluster.command('node', 'pause', follower);
  // The leader may not have noticed yet, and begin the change; it then ends once the node is back.
  expect(await errorOf(cluster, 'node', 'remove', 'n3', '--timeout', '1s')).toMatchObject({
    hint: `Run: conclave node resume ${follower}`,
  });
  await cluster.command('node', 'resume', follower);
  await cluster.command('node', 'remove', 'n3');
  expect(await errorOf(cluster, 'node', 'add', '--name', 'n3')).toMatchObject({
    code: 'BAD_NODE_NAME',
    message: expect.stringContaining('is or was the name of a node'),
  });
  expect(await errorOf(cluster, 'recover', '--from', 'n1', '--yes')).toMatchObject({ code: 'HAS_MAJORITY' });
  await cluster.command('node', 'pause', 'n2');
  expect(await errorOf(cluster, 'node', 'add', '--timeout', '1s')).toMatchObject({
    code: 'NO_QUORUM',
    message: expect.stringContaining('n2 is paused'),
  });
  // Nothing was started, so nothing is left.
  expect(cluster.ids).toEqual(['n1', 'n2']);
  await cluster.command('node', 'resume', 'n2');
  expect(await roles(cluster)).toEqual(['n1 voter', 'n2 voter']);
});

test.each(['raft', 'paxos'])(
  'under %s, one node continues alone after the others are lost for good',
  async (engine) => {
    const cluster = await Cluster.up({ timing: 'default', nodes: 3, flags: ['--engine', engine] });
    await cluster.command('put', 'key', 'value');
    await cluster.healthy();
    expect(await cluster.command('get', 'key', '--at', 'n1')).toBe('value');
    const former = cluster.configuration('n3');
    for (const id of ['n2', 'n3']) {
      await cluster.signal(id, 'SIGKILL');
      rmSync(cluster.configuration(id).dataFolder, { recursive: true });
    }
    // Whatever the user tries first, the way out is named.
    for (const words of ['doctor', 'up', 'node start all', 'node start n2', 'put key other', 'node add']) {
      const { stderr, stdout } = await cluster.run(...words.split(' '));
      expect(`${stdout}${stderr}`, words).toContain('conclave recover --from n1');
    }
    expect(await errorOf(cluster, 'recover', '--from', 'n2', '--yes')).toMatchObject({
      code: 'DATA_LOST',
      hint: expect.stringContaining('conclave recover --from n1'),
    });
    const unasked = await cluster.run('recover', '--from', 'n1');
    expect(unasked).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/ater writes .*lost/),
    });
    expect(await cluster.command('recover', '--from', 'n1', '--yes')).toContain('continues with n1 alone');
    expect(await roles(cluster, engine)).toEqual(['n1 voter']);
    expect(cluster.configuration('n1').clusterId).not.toBe(former.clusterId);
    expect(cluster.configuration('n1').clusterSecret).not.toBe(former.clusterSecret);
    // Under Paxos, the write above may have happened.
    expect(await cluster.command('get', 'key')).toMatch(/^(value|other)$/);
    await cluster.command('node', 'add', '2');
    expect(await roles(cluster, engine)).toEqual(['n1 voter', 'n4 voter', 'n5 voter']);
  },
);
