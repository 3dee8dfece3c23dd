/** The ring commands without a cluster. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeAll(() => {
  conclave = new Conclave();
});

afterAll(() => conclave.remove());

const NODES = ['--nodes', 'n1,n2,n3'];

describe('without a cluster', () => {
  test('lookup --json prints one line for each key', async () => {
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
