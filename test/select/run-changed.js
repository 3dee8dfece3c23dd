/** Runs the short and long tests that the changes since a commit can affect: `npm run test:changed -- [COMMIT] [--dry-run] [--keep-going]`. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { isBuildCurrent } from '../../bin/build/build-record.js';
import { CAMPAIGNS_ONLY } from '../campaigns.js';
import { chooseTests } from './choose-tests.js';
import { planRounds, runRounds } from './rounds.js';

const USAGE = 'Usage: npm run test:changed -- [COMMIT] [--dry-run] [--keep-going]';
/** `--bail` names the default. */
const OPTIONS = {
  'dry-run': { type: 'boolean' },
  'keep-going': { type: 'boolean' },
  bail: { type: 'boolean' },
};
const root = fileURLToPath(new URL('../..', import.meta.url));

function git(...words) {
  return execFileSync('git', words, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28, stdio: 'pipe' });
}

const listed = (...words) =>
  git(...words)
    .split('\0')
    .slice(0, -1);
const exists = (file) => existsSync(join(root, file));

/** The working tree against the commit, with files that Git does not know yet. */
function changesSince(commit) {
  const known = new Set(listed('ls-tree', '-rz', '--name-only', commit));
  const changed = listed('diff', '-z', '--name-only', '--no-renames', commit, '--');
  return [...new Set([...changed, ...listed('ls-files', '-zo', '--exclude-standard')])].map((file) => ({
    file,
    before: known.has(file) ? git('show', `${commit}:${file}`) : null,
    after: exists(file) ? readFileSync(join(root, file), 'utf8') : null,
  }));
}

function readArguments() {
  try {
    const { positionals, values } = parseArgs({ options: OPTIONS, allowPositionals: true });
    if (positionals.length > 1)
      throw new Error(`Expected at most one commit, but got ${positionals.length}.`);
    const [commit = 'HEAD'] = positionals;
    if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root }).status !== 0)
      throw new Error(`"${commit}" is not a commit.`);
    return { commit, ...values };
  } catch (error) {
    console.error(`${error.message}\n${USAGE}`);
    return process.exit(2);
  }
}

const count = ({ length }) => `${length} test file${length === 1 ? '' : 's'}`;

/** As in `test/ui (12), test/server (3)`. */
function byFolder(tests) {
  const folders = tests.map((test) => test.split('/').slice(0, -1).slice(0, 2).join('/'));
  return [...new Set(folders)]
    .map((name) => `${name} (${folders.filter((one) => one === name).length})`)
    .join(', ');
}

function run(program, ...words) {
  const { error, status } = spawnSync(program, words, { cwd: root, stdio: 'inherit' });
  if (error) throw error;
  return status ?? 1;
}

function runRound({ tests, title }, flags) {
  console.log(`\n${title}: ${count(tests)}`);
  return run('vitest', 'run', ...flags, ...tests.map((test) => join(root, test)));
}

async function build() {
  if (isBuildCurrent(root)) return 0;
  const [status] = await once(spawn('npm', ['run', 'build'], { cwd: root, stdio: 'inherit' }), 'exit');
  return status ?? 1;
}

function runTests(rounds, keepsGoing) {
  const { left, status } = runRounds(rounds, runRound, keepsGoing);
  if (left.length > 0)
    console.log(`\nStopped at the first failure, before ${count(left)}. To run them all, add --keep-going.`);
  return status;
}

const { commit, 'dry-run': isDryRun, 'keep-going': keepsGoing } = readArguments();
const files = listed('ls-files', '-zco', '--exclude-standard').filter(exists);
const changes = changesSince(commit);
if (changes.length === 0) {
  console.log(
    `Nothing has changed since ${commit}. To test commits, name the one before them, as in: npm run test:changed -- HEAD~1`,
  );
  process.exit(0);
}
// Choosing takes about as long as building, so they run at the same time.
const building = isDryRun ? 0 : build();
const { choices, nearest, tests } = chooseTests(root, files, changes);
const buildStatus = await building;
for (const { file, needs, remark } of choices)
  console.log(`${file}: ${count(needs)}${remark ? `, because ${remark}` : ''}`);
const affected = new Set(choices.flatMap(({ needs }) => needs));
const chosen = [...affected].filter((test) => !CAMPAIGNS_ONLY.includes(test)).sort();
const unaffected = tests.filter((test) => !affected.has(test));
const campaigns = CAMPAIGNS_ONLY.filter((test) => affected.has(test));

const rounds = planRounds(chosen, nearest);
if (isDryRun) for (const round of rounds) console.log(['', `${round.title}:`, ...round.tests].join('\n'));
const status = isDryRun ? 0 : buildStatus || runTests(rounds, keepsGoing);
console.log(`\n${isDryRun ? 'Would run' : 'Chose'} ${count(chosen)} of ${tests.length}.`);
if (unaffected.length > 0) console.log(`Left out as not affected: ${byFolder(unaffected)}.`);
if (campaigns.length > 0) console.log(`Left to npm run test:campaigns: ${campaigns.join(', ')}.`);
console.log('Left to .ci/run: lint, types, the installed package, and other versions of Node.js.');
process.exit(status);
