/** Builds an earlier commit of conclave, so that it can write data or run nodes. */
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';

const PROJECT = fileURLToPath(new URL('../..', import.meta.url));

/**
 * Returns the folder of the build, whose program is `bin/run.js`. The first call needs the Git history and the npm registry.
 * Builds are kept in the folder that `CONCLAVE_RELEASES` names, by default in .releases. Within node_modules, the
 * compiler would write no declarations.
 */
export async function buildRelease(commit: string): Promise<string> {
  const cache = process.env.CONCLAVE_RELEASES || join(PROJECT, '.releases');
  const folder = join(cache, commit);
  if (existsSync(folder)) return folder;
  const draft = `${folder}.${process.pid}`;
  mkdirSync(draft, { recursive: true });
  try {
    await execa('git', ['archive', commit], { cwd: PROJECT, buffer: { stdout: false } }).pipe('tar', [
      '-xC',
      draft,
    ]);
    await execa('npm', ['ci', '--ignore-scripts', '--include=dev'], { cwd: draft });
    await execa('npm', ['run', 'build'], { cwd: draft });
    if (!existsSync(folder)) renameSync(draft, folder);
    return folder;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
