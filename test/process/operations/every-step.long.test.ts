/** Kills each operation at each of its steps, follows the printed advice, and looks for every acknowledged key. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { Operation } from '../../../src/cluster/api/operation.js';
import { operationOf } from '../../../src/cluster/api/operation.js';
import { readClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { releasedProgram } from '../../compatibility/previous-release.js';
import { Site } from './site.js';

/** Choose another one with CONCLAVE_TEST_ENGINE=paxos. */
const ENGINE = `--engine ${process.env.CONCLAVE_TEST_ENGINE ?? 'raft'}`;
/** Keys of each database are copied in a step of their own. */
const WRITES = 'SET a first\nSELECT 1\nSET b second\n';
/** A case runs about a hundred commands, and may first have to build a release. */
const TIMEOUT_MS = 600_000;

interface Case {
  readonly kind: Operation['kind'];
  readonly line: (site: Site) => string;
  /** Runs once, and leaves "default" stopped, if it exists. Every attempt begins with a copy of its files. */
  readonly prepare: (site: Site) => Promise<unknown>;
  readonly start?: (site: Site) => Promise<unknown>;
  readonly nodes: readonly string[];
}

async function stopped(site: Site, nodes: number): Promise<void> {
  await site.run(`up --nodes ${nodes} ${ENGINE}`);
  await site.script(WRITES);
  await site.run('down');
}

async function source(site: Site): Promise<void> {
  await site.run('up --nodes 1 -c source');
  await site.script(WRITES, 'source');
  await site.run(`backup ${site.backup} -c source`);
}

async function upWithRelease({ env }: Site): Promise<void> {
  const program = await releasedProgram();
  await execa(process.execPath, [program, 'up', '--nodes', '2', ...ENGINE.split(' ')], { env });
}

const up = (site: Site): Promise<unknown> => site.run('up --no-endpoint');

const CASES: readonly Case[] = [
  {
    kind: 'node add',
    line: () => 'node add',
    prepare: (site) => stopped(site, 1),
    start: up,
    nodes: ['n1', 'n2'],
  },
  {
    kind: 'node replace',
    line: () => 'node replace n1',
    prepare: (site) => stopped(site, 1),
    start: up,
    nodes: ['n2'],
  },
  {
    kind: 'node remove',
    line: () => 'node remove n1',
    prepare: (site) => stopped(site, 2),
    start: up,
    nodes: ['n2'],
  },
  {
    kind: 'recover',
    line: () => 'recover --yes',
    prepare: (site) => stopped(site, 2).then(() => site.lose('n1')),
    nodes: ['n2'],
  },
  {
    kind: 'restore',
    line: ({ backup }) => `restore ${backup} --nodes 1 ${ENGINE}`,
    prepare: source,
    nodes: ['n1'],
  },
  {
    kind: 'move',
    line: () => 'move --from source --to default',
    prepare: source,
    start: (site) => site.run(`up --nodes 1 ${ENGINE}`),
    nodes: ['n1'],
  },
  {
    kind: 'upgrade',
    line: () => 'upgrade',
    prepare: (site) =>
      upWithRelease(site)
        .then(() => site.script(WRITES))
        .then(() => site.run('down')),
    start: upWithRelease,
    nodes: ['n1', 'n2'],
  },
];

test.each(CASES)(
  '$kind loses nothing, at whichever step it is killed',
  async ({ kind, line, nodes, prepare, start }) => {
    const site = new Site();
    await prepare(site);
    const [folder, copy] = [site.home.clusterFolder('default'), join(site.home.folder, 'copy')];
    const exists = readClusterRecord(site.home, 'default') !== null;
    // Node.js cannot copy the sockets that killed nodes have left.
    if (exists) cpSync(folder, copy, { recursive: true, filter: (path) => !path.endsWith('.socket') });
    let unfinished = 0;
    for (let step = 1; ; step += 1) {
      await start?.(site);
      if (!(await site.killAt(step, line(site)))) break;
      if (operationOf(readClusterRecord(site.home, 'default') ?? {}, kind) !== undefined) {
        unfinished += 1;
        expect(await site.run('status')).toContain(`To finish it: conclave ${kind}`);
      } else if (unfinished === 0) await site.run(line(site));
      await site.followAdvice();
      expect(await site.nodes(), `step ${step}`).toEqual(nodes);
      expect(await site.script('GET a\nSELECT 1\nGET b\n'), `step ${step}`).toEqual([
        'first',
        expect.anything(),
        'second',
      ]);
      await site.run('down --wipe --yes');
      if (exists) cpSync(copy, folder, { recursive: true });
    }
    expect(unfinished).toBeGreaterThan(2);
  },
  TIMEOUT_MS,
);
