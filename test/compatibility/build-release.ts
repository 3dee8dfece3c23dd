/** Builds an earlier commit of conclave, so that it can write data or run nodes. */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';

const PROJECT = fileURLToPath(new URL('../..', import.meta.url));
/** A release borrows the packages of the project or of one of these releases if it can, because installing takes longer than building. */
const LENDING_RELEASES = ['268bf2bdf', '7c832f9b', '925ddaf8'];
/**
 * These packages build, check or test a release, so their versions may differ. A release also loads ioredis to move keys to or
 * from Redis, but no test has an earlier release do that.
 */
const TOOLS = /^(@biomejs\/.*|@types\/.*|fast-check|ioredis|knip|oxc-parser|redis|rolldown|typescript)$/;

/**
 * Returns the folder of the build, whose program is `bin/run.js`. It has no type declarations, which take longest to build.
 * The first call needs the Git history, and may need the npm registry. Builds are kept in the folder that `CONCLAVE_RELEASES`
 * names, by default in .releases. Within node_modules, the compiler could not add the declarations.
 */
export async function buildRelease(commit: string): Promise<string> {
  const cache = process.env.CONCLAVE_RELEASES || join(PROJECT, '.releases');
  const folder = join(cache, commit);
  if (existsSync(folder)) return folder;
  const draft = `${folder}.${process.pid}`;
  mkdirSync(draft, { recursive: true });
  try {
    await extractRelease(commit, draft);
    const lender = await lenderOf(commit, draft);
    if (lender !== null) symlinkSync(resolve(lender, 'node_modules'), join(draft, 'node_modules'));
    else
      await execa('npm', ['ci', '--ignore-scripts', '--include=dev'], {
        cwd: draft,
      });
    // Older commits have these scripts at the top of bin.
    const scripts = existsSync(join(draft, 'bin/build')) ? 'bin/build' : 'bin';
    for (const script of ['bundle.js', 'make-manifest.js'])
      await execa(process.execPath, [join(scripts, script)], { cwd: draft });
    if (!existsSync(folder)) renameSync(draft, folder);
    return folder;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/** Writes the files of a commit into an existing folder. */
async function extractRelease(commit: string, folder: string): Promise<void> {
  await execa('git', ['archive', commit], { cwd: PROJECT, buffer: { stdout: false } }).pipe('tar', [
    '-xC',
    folder,
  ]);
}

async function lenderOf(commit: string, release: string): Promise<string | null> {
  if (hasSameDependencies(release, PROJECT)) return PROJECT;
  if (LENDING_RELEASES.includes(commit)) return null;
  for (const other of LENDING_RELEASES) {
    const lender = await buildRelease(other);
    if (hasSameDependencies(release, lender)) return lender;
  }
  return null;
}

/** Whether the lender has every library of the release in the same version. */
function hasSameDependencies(release: string, lender: string): boolean {
  const [theirs, ours] = [release, lender].map(
    (root) => JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')).packages,
  );
  const { dependencies, devDependencies } = theirs[''];
  return Object.keys({ ...dependencies, ...devDependencies })
    .filter((name) => !TOOLS.test(name))
    .map((name) => `node_modules/${name}`)
    .every((path) => theirs[path].version === ours[path]?.version);
}
