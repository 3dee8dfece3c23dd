/** Flags that have no effect, and advice for a cluster that does not exist. No node runs here. */
import { readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { LocalClusters } from '../../../src/cluster/local/local-clusters.js';
import { ignoredFlagWarnings } from '../../../src/ui/cli/flags/ignored-flags.js';
import { Conclave } from '../../commands/conclave.js';
import { configInProcess } from './commands-in-process.js';

const conclave = new Conclave();
const { commands } = await configInProcess();
const declared = commands.flatMap(({ flags, id }) =>
  Object.entries(flags).flatMap(([name, flag]) => (Object(flag).ignoredIf?.length ? `${id} --${name}` : [])),
);

afterAll(() => conclave.remove());

test.each([
  ['cluster', /this\.(backend|wokenBackend|clusterName)\(/],
  ['timeout', /this\.timeoutMs\(/],
])('a command that never reads --%s has a rule', (flag, use) => {
  const silent = commands.filter(({ id }) => {
    const source = readFileSync(
      new URL(`../../../commands/${id.replace(':', '/')}.ts`, import.meta.url),
      'utf8',
    );
    return (
      source.includes('extends BaseCommand') && !use.test(source) && !declared.includes(`${id} --${flag}`)
    );
  });
  expect(silent.map(({ id }) => id)).toEqual([]);
});

test.each([
  ['config get nodes', '--cluster shop'],
  ['ls --json', '--cluster shop'],
  ['sim bugs', '--timeout 1s'],
  ['ring lookup a --nodes 3 --json', '--cluster shop'],
  ['ring lookup a --nodes 3', '--raw'],
  ['play --json', '--text'],
])('"%s" warns of %s, and is otherwise the same', async (line, flag) => {
  const plain = await conclave.run(line.split(' '));
  expect(plain).toMatchObject({ code: 0, stderr: '' });
  expect(await conclave.run(`${line} ${flag}`.split(' '))).toEqual({
    ...plain,
    stderr: expect.stringContaining(`Warning: ${flag.split(' ')[0]} is ignored: `),
  });
});

test.each([
  ['torture', 'cluster', {}, { existing: true }],
  ['doctor', 'cluster', { fix: true }, { abandon: true }],
  ['run', 'timeout', {}, { explore: true }],
  ['run', 'sync', { engine: 'etcd' }, {}],
  ['run', 'lease-reads', { 'lease-reads': true, engine: 'paxos' }, { 'lease-reads': true, shards: 2 }],
  ['up', 'etcd-binary', {}, { engine: 'etcd' }],
  ['down', 'yes', {}, { wipe: true }],
  ['fault:command', 'seed', {}, { probability: '1%' }],
  ['lab', 'time', { dash: true }, {}],
  ['lab', 'faults', { dash: true }, {}],
  ['lab', 'seed', { dash: true }, {}],
  ['sim', 'jobs', { seed: 0 }, { seed: 0, runs: 2 }],
  ['attach', 'cacert', { etcd: ['http://a'] }, { etcd: ['https://a'] }],
  ['exec', 'consistency', { command: ['set'] }, { command: ['get'] }],
])('%s ignores --%s with %j, but not with %j', async (command, flag, ignoring, using) => {
  const { flags } = commands.find(({ id }) => id === command)!;
  const clusters = () => LocalClusters.of({ CONCLAVE_HOME: conclave.home.folder });
  expect(
    await ignoredFlagWarnings(flags, [flag], { clusters, flags: ignoring, args: ignoring }),
  ).toHaveLength(1);
  expect(await ignoredFlagWarnings(flags, [flag], { clusters, flags: using, args: using })).toEqual([]);
});

test('down fails on a missing cluster only without --if-exists', async () => {
  expect(await conclave.failure('down', '--wipe', '--yes')).toMatchObject({
    exit: 2,
    code: 'UNKNOWN_CLUSTER',
    hint: expect.stringContaining('--if-exists'),
  });
  expect(await conclave.json('down', '--wipe', '--if-exists')).toEqual({
    cluster: 'default',
    nodes: [],
    wiped: false,
  });
  expect(await conclave.json('down', '--wipe', '--all')).toEqual({ clusters: [], failed: [] });
});

test.each([
  ['shop.backup', 'b', 'UNKNOWN_CLUSTER', 'conclave restore shop.backup'],
  ['LICENSE', 'b', 'UNKNOWN_CLUSTER', 'conclave restore LICENSE'],
  ['./a b', 'b', 'BAD_CLUSTER_NAME', "conclave restore './a b'"],
  ['a', './b', 'BAD_CLUSTER_NAME', 'conclave backup ./b'],
])('move from %s to %s names the command for files', async (from, to, code, advice) => {
  expect(await conclave.failure('move', '--from', from, '--to', to)).toMatchObject({
    code,
    hint: expect.stringContaining(advice),
  });
});

test('a ring without shards says once that it ignores hash tags', async () => {
  const { stderr } = await conclave.run(['ring', 'lookup', '{a}1', '{a}2', '--nodes', '3', '--json']);
  expect(stderr.match(/Hash tags/g)).toHaveLength(1);
});
