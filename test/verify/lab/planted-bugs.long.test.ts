/** `lab` finds the bugs that are planted in its example, and nothing in correct nodes. The runs mostly wait, so several run at once. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, test } from 'vitest';
import { Conclave } from '../../commands/conclave.js';
import { hasProgram } from '../../process/cluster.js';
import { TEST_SEED } from '../../seed.js';
import { PLANTED_BUGS, patchedExample } from './planted-bugs.js';

const SEEDS = 5;
const RUN_MS_MAX = 180_000;

const conclave = new Conclave();
afterAll(() => conclave.remove());

async function lab(
  flags: readonly string[],
  command: readonly string[],
): Promise<{ verdict: string; finding: { kind: string } | null }> {
  return JSON.parse((await conclave.run(['lab', '--json', ...flags, '--', ...command])).stdout);
}

describe.runIf(hasProgram('python3'))('nodes in Python (needs python3)', () => {
  test.concurrent.for(Object.entries(PLANTED_BUGS))(
    '%s is found in four of five seeds',
    { timeout: 2 * SEEDS * RUN_MS_MAX },
    async ([name, { flags = [], patch, rule, otherRule = rule }], { expect }) => {
      const file = join(conclave.home.folder, `${name}.py`);
      writeFileSync(file, patchedExample(patch));
      const others = [];
      for (let seed = TEST_SEED; seed < TEST_SEED + SEEDS; seed += 1) {
        const { finding } = await lab(['--seed', String(seed), ...flags], ['python3', file]);
        if (finding?.kind !== rule && finding?.kind !== otherRule) others.push(finding);
      }
      expect(others.length, JSON.stringify(others)).toBeLessThanOrEqual(1);
    },
  );

  test.concurrent.for([
    ['3', 'python3', 'examples/lab/raft.py'],
    ['5', 'python3', 'examples/lab/raft.py'],
    ['5', process.execPath, 'test/verify/lab/fixtures/library-node.js'],
  ])(
    '%s nodes of %s %s pass under all faults',
    { timeout: 2 * RUN_MS_MAX },
    async ([nodes = '', ...command], { expect }) => {
      const flags = ['--nodes', nodes, '--faults', 'all', '--time', '2m', '--seed', String(TEST_SEED)];
      expect(await lab(flags, command)).toMatchObject({ finding: null, verdict: 'Ok' });
    },
  );
});
