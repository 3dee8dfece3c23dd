/** The ring commands without a cluster. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { movementBetween, Ring } from '../../src/protocols/ring/index.js';
import type { Comparison } from '../../src/ui/cli/ring/compare.js';
import type { Simulation } from '../../src/ui/cli/ring/simulate.js';
import { temporaryFolder } from '../temporary-folder.js';
import { commandLines } from './command-lines.js';
import { Conclave } from './conclave.js';
import { testFlagCoverage } from './flag-coverage.js';

const conclave = new Conclave();
const { failure, json, output, run } = commandLines(conclave);

afterAll(() => conclave.remove());

const NODES = ['--nodes', 'n1,n2,n3'];

describe('without a cluster', () => {
  test('ring lookup --json prints one line for each key', async () => {
    const text = await conclave.output('ring', 'lookup', 'user:1001', '', ...NODES, '--json');
    const lines = text.trimEnd().split('\n');
    expect(lines).toHaveLength(2);
    expect(JSON.parse(lines[0] ?? '')).toEqual({
      key: 'user:1001',
      hash: 2593701824,
      token: expect.any(Number),
      owner: expect.stringMatching(/^n[123]$/),
      preferenceList: expect.arrayContaining(['n1', 'n2', 'n3']),
    });
  });

  test('show and diff print JSON and text', async () => {
    const shown = await conclave.json('ring', 'show', ...NODES);
    expect(shown).toMatchObject({ hash: 'murmur3', tokens: 450, virtualNodes: 150 });
    const diff = await conclave.json('ring', 'diff', ...NODES, '--add', 'n4');
    expect(diff).toMatchObject({ fairMinimum: expect.closeTo(0.25, 10) });
    expect(await conclave.output('ring', 'show', ...NODES)).toContain('3 nodes');
  });

  test('diff warns of names with space around them in a file, and takes them as they are', async () => {
    const file = join(temporaryFolder(), 'ring.json');
    writeFileSync(
      file,
      JSON.stringify({ nodes: ['n1', ' n2 ', { name: 'n3\u00a0' }, '\u200bn4', 'rack 5'] }),
    );
    const { code, stderr, stdout } = await conclave.run(['ring', 'diff', ...NODES, '--to', file, '--json']);
    expect([code, stderr.match(/(?<=is not the node )"\w+"/g)]).toEqual([0, ['"n2"', '"n3"', '"n4"']]);
    expect(stdout).toContain('" n2 "');
  });

  test.each([
    [['lookup', 'k'], 'UNKNOWN_CLUSTER'],
    [['lookup', 'k', '--nodes', 'a,a'], 'DUPLICATE_NODE'],
    [['lookup', 'k', '--nodes', 'a:0'], 'BAD_WEIGHT'],
    [['lookup', 'k', '--nodes', 'a:x'], 'BAD_WEIGHT'],
    [['lookup', 'k', '--nodes', ''], 'BAD_NODES'],
    [['lookup', 'k', '-', ...NODES], 'BAD_KEYS'],
    [['lookup', 'k', ...NODES, '--hash', 'sha1'], 'USAGE'],
    [['diff', ...NODES], 'NO_CHANGE'],
    [['diff', ...NODES, '--remove', 'n9'], 'UNKNOWN_NODE'],
    [['diff', ...NODES, '--to', '/nowhere'], 'FILE_NOT_READABLE'],
    [['compare', '--keys', 'x'], 'BAD_KEY_COUNT'],
    [['simulate', ...NODES, '--excess', '0'], 'BAD_EXCESS'],
  ])('ring %j is wrong usage', async (args, code) => {
    expect(await conclave.failure('ring', ...args)).toMatchObject({ exit: 2, code });
  });
});

testFlagCoverage(['ring']);

describe('the flags that describe a ring', () => {
  const flags = '--nodes a,b,c:2,d --hash crc32 --virtual-nodes 7';
  // The library has tests of its own, so it can tell what the commands must print.
  const ring = Ring.of(['a', 'b', { name: 'c', weight: 2 }, 'd'], { hash: 'crc32', virtualNodes: 7 });

  test('ring lookup places each key by --nodes, --hash and --virtual-nodes', async () => {
    const rows = ['tea', 'café'].map((key) => {
      const { hash, owner, token } = ring.locate(key);
      return [key, String(hash), String(token), owner, ring.preferenceList(key, 3).join(', ')];
    });
    const lines = Buffer.from(await output(`ring lookup tea café ${flags}`), 'latin1')
      .toString()
      .trim()
      .split('\n');
    expect(lines.map((line) => line.split(/ {2,}/))).toEqual([
      ['KEY', 'HASH', 'TOKEN', 'OWNER', 'PREFERENCE LIST'],
      ...rows,
    ]);
  });

  test('ring lookup --replicas is the length of the preference list', async () => {
    expect(await json(`ring lookup tea ${flags} --replicas 2`)).toMatchObject({
      preferenceList: ring.preferenceList('tea', 2),
    });
  });

  test('ring lookup --raw keeps every byte of a line from standard input', async () => {
    const key = ' tea\r';
    const { code, stdout } = await run(`ring lookup - ${flags} --raw --replicas 2 --json`, {
      input: `${key}\n`,
    });
    expect([code, JSON.parse(stdout)]).toEqual([
      0,
      { key, ...ring.locate(key), preferenceList: ring.preferenceList(key, 2) },
    ]);
  });

  test('ring show --json has the tokens of --nodes, --hash and --virtual-nodes', async () => {
    const nodes = Object.entries({ a: 7, b: 7, c: 14, d: 7 }).map(([name, tokens]) => ({ name, tokens }));
    expect(await json(`ring show ${flags}`)).toMatchObject({ hash: 'crc32', virtualNodes: 7, nodes });
  });

  test('ring show --key marks the way of that key', async () => {
    const { hash, owner, token } = ring.locate('teapot');
    expect(await json(`ring show ${flags} --key teapot`)).toMatchObject({
      marked: { key: 'teapot', hash, token, node: owner },
    });
    expect(await output(`ring show ${flags} --key teapot`)).toContain('teapot');
  });

  test('ring diff --add and --remove change the ring of --nodes, --hash and --virtual-nodes, also with --json', async () => {
    const { moved } = movementBetween(ring, ring.remove('b').add({ name: 'e', weight: 3 }));
    const line = `ring diff ${flags} --add e:3 --remove b`;
    expect(await json(line)).toMatchObject({ moved });
    expect(Number.parseFloat(await output(line))).toBeCloseTo(100 * moved);
  });

  test('ring diff --to compares with the ring that show has printed', async () => {
    const file = join(temporaryFolder(), 'ring.json');
    writeFileSync(file, await output(`ring show ${flags.replace('a,b', 'a')} --json`));
    expect(await json(`ring diff ${flags} --to`, file)).toMatchObject({
      moved: movementBetween(ring, ring.remove('b')).moved,
    });
  });

  test('ring simulate --json counts the --keys of each node by --nodes, --hash and --virtual-nodes', async () => {
    const owners = Array.from({ length: 100 }, (_, number) => ring.lookup(`key:${number}`));
    const nodes = ring.nodes.map(({ name }) => ({
      name,
      plain: owners.filter((owner) => owner === name).length,
    }));
    expect(await json(`ring simulate ${flags} --keys 100`)).toMatchObject({ keys: 100, excess: 0.25, nodes });
  });

  test('ring simulate --excess limits the load of a node', async () => {
    const line = `ring simulate ${flags} --keys 99 --excess 0.5`;
    const { nodes }: Simulation = await json(line);
    expect(nodes.map(({ capacity }) => capacity)).toEqual([30, 30, 60, 30]);
    expect(await output(line)).toMatch(/^99 keys, no node above 1\.50* times/);
  });
});

test('ring compare --json measures --nodes with --keys and --virtual-nodes', async () => {
  const { methods, nodes }: Comparison = await json('ring compare --nodes 1 --keys 10 --virtual-nodes 7');
  const { tableBytes } = Ring.of(['n1'], { virtualNodes: 7 });
  expect(nodes).toBe(1);
  expect(methods).toContainEqual(expect.objectContaining({ method: 'ring murmur3', keys: 10, tableBytes }));
});

test('ring compare prints a table, and warns that --cluster and --timeout have no effect', async () => {
  const { code, stderr, stdout } = await run('ring compare --nodes 1 --keys 10 --cluster shop --timeout 1s');
  expect([code, stderr.match(/--\w+(?= is ignored)/g)]).toEqual([0, ['--cluster', '--timeout']]);
  expect(stdout).toMatch(/^ring murmur3 .*^maglev /ms);
});

describe.each([
  ['ring lookup', 'ring lookup k'],
  ['ring show', 'ring show'],
  ['ring diff', 'ring diff --add n4'],
  ['ring simulate', 'ring simulate --keys 10'],
])('the global flags of %s', (name, line) => {
  test(`${name} --cluster looks for that cluster`, async () => {
    expect(await failure(`${line} --cluster shop`)).toMatchObject({
      exit: 2,
      code: 'UNKNOWN_CLUSTER',
      message: expect.stringContaining('"shop"'),
    });
  });

  test(`${name} warns that --timeout has no effect without a cluster`, async () => {
    expect(await run(`${line} --nodes 3 --timeout 1s`)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('--timeout is ignored'),
    });
  });
});

describe('with zones', () => {
  const ZONED = '--nodes 6 --zones a,b,c';

  test('ring lookup --zones lists a node of each zone', async () => {
    expect(await output(`ring lookup user:23 ${ZONED}`)).toContain('n2 (b), n3 (c), n4 (a)');
  });

  test('ring show --zones writes them into a file that diff reads', async () => {
    const file = join(temporaryFolder(), 'ring.json');
    writeFileSync(file, await output(`ring show ${ZONED} --json`));
    const change = (ring: string) => conclave.json('ring', 'diff', ...ring.split(' '), '--to', file);
    expect(await change(ZONED)).toMatchObject({ moved: 0, replicasMoved: 0 });
    expect(await change('--nodes 6')).toMatchObject({ moved: 0, replicasMoved: expect.closeTo(0.25, 0.7) });
  });

  test('ring diff --zones --zone gives a new node a share of the replicas of its zone', async () => {
    const moved = (zone: string) => json(`ring diff --nodes 4 --zones a,b,c --add n5 --zone ${zone}`);
    expect(await moved('a')).toMatchObject({ replicasMoved: expect.closeTo(1 / 9, 1.4) });
    expect(await moved('b')).toMatchObject({ replicasMoved: expect.closeTo(1 / 6, 1.4) });
  });
});
