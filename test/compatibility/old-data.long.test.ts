/** Everything that a release stored opens with the plain command. `record.js` made the fixtures. */
import { basename, dirname, join } from 'node:path';
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test } from 'vitest';
import { endpointFile } from '../../src/cluster/local/registry/endpoint-file.js';
import { Ring } from '../../src/protocols/ring/index.js';
import { readRing } from '../../src/ui/cli/ring/ring-file.js';
import { readPlanFile } from '../../src/ui/cli/sim/plan-file.js';
import type { Conclave } from '../commands/conclave.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { readAllKeys, SAMPLE_KEYS } from './sample-keys.js';
import {
  countVisitors,
  meetCommandFault,
  readCollections,
  readScriptsAndLocks,
  SAMPLE_COLLECTIONS,
  VISITORS,
} from './sample-structures.js';
import { readJson, storedFolders } from './stored-folder.js';
import { filesLike, storedHome } from './stored-home.js';

const FILES = storedFolders().filter((name) => name.endsWith('-files'));
const CLUSTERS = storedFolders().filter((name) => !FILES.includes(name));
const isLater = (name: string): boolean => !name.startsWith('2cb29b9');
const hasStructures = (name: string): boolean => isLater(name) && !name.startsWith('7a08f8db');
const hasCommandFaults = (name: string): boolean => hasStructures(name) && !name.startsWith('925ddaf8');

async function expectFaultContinues(conclave: Conclave): Promise<void> {
  const { faults } = await conclave.json('fault', 'list');
  expect(faults).toContainEqual(expect.objectContaining({ strikes: 2 }));
  expect(await meetCommandFault(conclave.home.folder)).toEqual([true, false]);
}

async function expectStandalone({ home }: Conclave): Promise<void> {
  const { port } = readJson(endpointFile(home, 'default'));
  const client = new Redis({ host: '127.0.0.1', port, password: 'open sesame' });
  expect(await client.info().finally(() => client.disconnect())).toContain('redis_mode:standalone');
}

test.for(CLUSTERS)('the cluster %s starts with all its keys, and works', async (name, { skip }) => {
  const isEtcd = name.endsWith('etcd');
  skip(isEtcd && !hasEtcd, 'needs etcd');
  const isSharded = name.endsWith('shards');
  const conclave = await storedHome(name);
  expect((await conclave.run(['doctor'])).stdout).not.toMatch(/damaged|lost|wipe/);
  const { nodes }: { nodes: { id: string; faults: string[] }[] } = await conclave.json(
    'up',
    '--timeout',
    '60s',
  );
  for (const node of nodes) expect(node).toMatchObject({ process: 'running', reachable: true });
  if (isSharded) expect(nodes.map(({ id }) => id)).toEqual(['n1', 'n3', 'n4', 'spare']);
  else if (!isEtcd) expect(filesLike(conclave, /n[13].*\.snapshot$/)).toHaveLength(2);
  if (!isEtcd && !isSharded && isLater(name)) {
    expect(nodes.map(({ id }) => id)).toEqual(['n1', 'n3', 'spare']);
    expect(nodes[1]?.faults.join()).toContain('delay');
  }
  expect(await readAllKeys(conclave.home.folder)).toEqual(SAMPLE_KEYS);
  if (hasStructures(name)) {
    expect(await readCollections(conclave.home.folder)).toEqual(SAMPLE_COLLECTIONS);
    for (const { granted, phase, renewed, returned } of await readScriptsAndLocks(conclave.home.folder))
      expect({ renewed, returned }).toEqual({ renewed: granted, returned: phase });
  }
  if (hasCommandFaults(name))
    expect(await countVisitors(conclave.home.folder)).toEqual([VISITORS.length, VISITORS.length]);
  if (hasCommandFaults(name) && name.endsWith('raft')) {
    await expectFaultContinues(conclave);
    await expectStandalone(conclave);
  }
  await conclave.output('put', 'greeting', 'hello');
  expect(await conclave.output('get', 'greeting')).toContain('hello');
  expect(await conclave.output('ring', 'lookup', 'greeting')).toMatch(/n\d|spare/);
  const { child, outcome } = conclave.start(['dash', '--json']);
  onTestFinished(() => void child.kill());
  child.stdout?.on('data', (chunk: Buffer) => chunk.includes('"quorum":true') && child.kill());
  expect((await outcome).stdout).toContain('"quorum":true');
  if (isEtcd) await conclave.output('down');
});

test.each(CLUSTERS.filter((name) => isLater(name) && /raft|shards/.test(name)))(
  'the backup of %s is restored',
  async (name) => {
    const conclave = await storedHome(name);
    await conclave.output('down', '--wipe', '--yes');
    await conclave.output('restore', join(conclave.home.folder, 'keys.backup'), '--nodes', '1');
    expect(await readAllKeys(conclave.home.folder)).toEqual(SAMPLE_KEYS);
    if (hasStructures(name)) expect(await readCollections(conclave.home.folder)).toEqual(SAMPLE_COLLECTIONS);
  },
);

describe.each(FILES)('%s', (name) => {
  test('the settings apply', async () => {
    const conclave = await storedHome(name);
    expect(await conclave.output('config', 'list')).toMatch(/nodes +5.*engine +paxos/s);
  });

  test('the ring gives each node the share that it had', async () => {
    const conclave = await storedHome(name);
    const [file] = filesLike(conclave, /ring.json/);
    const ring = readRing(file, Ring.fromJSON({ nodes: ['other'] }));
    const nodes = ring.toJSON().nodes.map((node) => `${node.name}=${node.weight}`);
    expect(await conclave.json('ring', 'show', '--nodes', nodes.join())).toMatchObject({
      nodes: readJson(file).nodes,
    });
  });

  test('the plans keep their faults, and a replay says so if it ends differently', async () => {
    const conclave = await storedHome(name);
    for (const file of filesLike(conclave, /plan.json/)) {
      const { plan, invariant } = readPlanFile(file);
      expect(plan.faults).toEqual(readJson(file).plan.faults);
      if (isLater(name)) expect(invariant).toBe(readJson(file).invariant);
      else expect(invariant, basename(file)).toMatch(/ are (durable|kept)$/);
      const { stdout, stderr } = await conclave.run(['sim', 'replay', '--plan', file]);
      expect(stdout).toContain('of virtual time');
      expect(stderr.includes('differs from the saved one')).toBe(!stdout.includes(invariant));
    }
  });
});

test.each(FILES.filter(isLater))('the torture run of %s gets the same verdict', async (name) => {
  const conclave = await storedHome(name);
  const [file] = filesLike(conclave, /result.json/);
  const { verdict, figures, seed } = readJson(file);
  expect(await conclave.json('torture', 'recheck', dirname(file))).toMatchObject({
    verdict,
    figures,
    seed,
  });
});
