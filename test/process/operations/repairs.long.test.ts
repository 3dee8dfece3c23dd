/** Advice, prompts and repairs on real clusters: none of them loses what a node still has. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { saveClusterRecord } from '../../../src/cluster/local/registry/registry.js';
import { hasEtcd } from '../../server/etcd/etcd-cluster.js';
import { RUN, Site } from './site.js';

const MOVE = { kind: 'move', command: 'conclave move', from: 'another cluster', prefix: '\xff' } as const;
/** The step of a restore after the keys of its first database. */
const HALF_RESTORED = 5;

test.for(['raft', 'paxos', 'etcd'])(
  'under %s, the advice after a lost majority keeps what any intact node has',
  async (engine, { skip }) => {
    if (engine === 'etcd' && !hasEtcd) skip('etcd is not installed');
    const site = new Site();
    await site.run(
      `up --nodes 4 --engine ${engine}`,
      'put gone 1',
      // The write needs only three of the nodes, and n3 must have it.
      'wait --for healthy',
      'node stop n3',
      'put b 2 --at n4',
      'del gone --at n4',
      'down',
    );
    site.lose('n1', 'n2');
    expect((await site.error('node start n1')).hint).toMatch(/conclave recover$/);
    if (engine !== 'paxos') {
      expect(await site.advice()).toEqual(['conclave recover --from n4']);
      expect((await site.error('recover --from n3')).message).toMatch(
        /ends with entry [1-9].*n4 has newer data/,
      );
    }
    await site.followAdvice();
    expect(await site.script('GET b\nGET gone')).toEqual(['2', null]);
  },
);

test('a partition ends with a recovery, and is named if it keeps a new node out', async () => {
  const site = new Site();
  await site.run('up --nodes 2', 'fault partition n1', 'down');
  site.lose('n2');
  await site.run('recover --yes', 'node add', 'node demote n3', 'fault partition n1', 'node remove n3');
  expect((await site.error('node add --timeout 3s')).hint).toContain('conclave fault heal');
});

test('half a restore is not healthy and not copied, and finishing it keeps later writes', async () => {
  const site = new Site();
  await site.run('up --nodes 1 -c source', `backup ${site.backup}.other -c source`);
  await site.script('SET a old\nSELECT 1\nSET b old', 'source');
  await site.run(`backup ${site.backup} -c source`);
  await site.killAt(HALF_RESTORED, `restore ${site.backup} --nodes 1 --no-endpoint`);
  expect((await site.error('wait --for healthy --timeout 500ms')).hint).toContain('conclave restore');
  for (const line of [`backup ${site.backup}`, 'move --from default --to source --wipe --yes']) {
    expect(await site.error(line)).toMatchObject({ code: 'UNFINISHED_OPERATION' });
  }
  expect(await site.error(`restore ${site.backup}.other`)).toMatchObject({ code: 'CLUSTER_EXISTS' });
  expect(await site.script('GETSET a new\nSELECT 1\nGET b')).toEqual(['old', expect.anything(), null]);
  await site.run(`restore ${site.backup}`, 'wait --for healthy');
  expect(await site.script('GET a\nSELECT 1\nGET b')).toEqual(['new', expect.anything(), 'old']);
});

test('a backup goes through pipes, and a restore warns if it drops the password', async () => {
  const site = new Site();
  const { env, home } = site;
  writeFileSync(join(home.folder, 'password'), 'secret');
  await site.run(`up --nodes 1 --password-file ${home.folder}/password`, `put a ${'v'.repeat(500_000)}`);
  const shell = (line: string): Promise<{ exitCode?: number; stderr: string }> =>
    execa('bash', ['-o', 'pipefail', '-c', line.replaceAll('conclave', '"$0" "$1"'), process.execPath, RUN], {
      env,
      cwd: home.folder,
      reject: false,
    });
  expect(
    await shell('conclave backup - | gzip | gunzip | conclave restore - --nodes 1 -c copy'),
  ).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('had a password') });
  expect(await site.run('get a -c copy')).toHaveLength(500_000);
  expect(existsSync(join(home.folder, '-'))).toBe(false);
  expect(await shell('conclave backup - | head -c 1000 > cut')).toMatchObject({ exitCode: 1 });
  expect(await shell('conclave restore - -c cut < cut')).toMatchObject({ exitCode: 2 });
  expect(await site.error('backup -')).toMatchObject({ code: 'FILE_FAILED' });
});

test('a later change overrules an unfinished one, and a backup warns of an unfinished move', async () => {
  const site = new Site();
  await site.run('up --nodes 1');
  const removal = {
    kind: 'node remove',
    command: 'conclave node remove n1',
    joining: [],
    nodes: ['n1'],
  } as const;
  saveClusterRecord(site.home, {
    ...requireClusterRecord(site.home, 'default'),
    operations: [removal, MOVE],
  });
  await site.run('node promote n1');
  expect(await site.advice()).toEqual([MOVE.command]);
  expect(await site.run(`backup ${site.backup}`)).toContain('keys may be missing');
});
