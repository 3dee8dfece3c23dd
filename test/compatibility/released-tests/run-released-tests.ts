/** Runs each release's own tests of commands and examples on this build, and fails unless exactly the listed ones differ. See `run.js`. */
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { DIFFERENCES, REWORDINGS } from './differences.js';
import { judge, OUTCOMES_FILE, type Outcome } from './judge.js';
import { mixWithBuild, REPORTER, type Rewording } from './mixed-tree.js';

const FOLDERS = ['test/commands/', 'test/examples/', 'examples/'];

const { positionals: files, values } = parseArgs({
  allowPositionals: true,
  options: { name: { type: 'string', short: 't' } },
});

async function outcomesOf(commit: string, rewordings: readonly Rewording[]): Promise<readonly Outcome[]> {
  const folder = mkdtempSync(join(tmpdir(), 'released-tests-'));
  // Some tests run commands as another user.
  chmodSync(folder, 0o755);
  try {
    await mixWithBuild(commit, folder, rewordings);
    const chosen = [...(files.length > 0 ? files : FOLDERS), ...(values.name ? ['-t', values.name] : [])];
    await execa('vitest', ['run', '--project=short', '--project=long', `--reporter=${REPORTER}`, ...chosen], {
      cwd: folder,
      preferLocal: true,
      // The list describes the tests as they run outside of the campaigns, with the fixed seed.
      env: { TEST_CAMPAIGN: undefined, TEST_SEED: undefined },
      stdio: 'inherit',
      reject: false,
    });
    const file = join(folder, OUTCOMES_FILE);
    if (!existsSync(file)) throw new Error(`Vitest did not finish the tests of ${commit}.`);
    return JSON.parse(readFileSync(file, 'utf8'));
  } finally {
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

const summaries: string[] = [];
for (const commit of process.env.TEST_RELEASE ? [process.env.TEST_RELEASE] : Object.keys(DIFFERENCES)) {
  console.log(`\nThe tests of ${commit} on this build`);
  // Git takes a commit with any number of digits.
  const listed =
    Object.keys(DIFFERENCES).find((one) => one.startsWith(commit) || commit.startsWith(one)) ?? commit;
  const { problems, summary } = judge(
    await outcomesOf(commit, REWORDINGS[listed] ?? []),
    DIFFERENCES[listed] ?? [],
    files.length === 0,
  );
  for (const problem of problems) console.log(`\n${problem}`);
  if (problems.length > 0) process.exitCode = 1;
  summaries.push(`${commit}: ${summary}`);
}
console.log(`\n${summaries.join('\n')}`);
