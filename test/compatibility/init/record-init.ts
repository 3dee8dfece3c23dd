/** Runs the `init` of a release in each sample project, and then a command that prints its variables. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { buildRelease } from '../build-release.js';
import { comparable, PROJECTS, type Recording } from './projects.js';

const [commit] = process.argv.slice(2);
if (commit === undefined) throw new Error('Name the commit of a release.');
const program = join(await buildRelease(commit), 'bin/run.js');
const recordings: Recording[] = [];
for (const [project, files] of Object.entries(PROJECTS)) {
  const cwd = mkdtempSync(join(tmpdir(), 'init-'));
  const env = { PATH: process.env.PATH ?? '', CONCLAVE_HOME: join(cwd, '.home') };
  const conclave = (...words: string[]) => execa('node', [program, ...words], { cwd, env, extendEnv: false });
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
    await conclave('init');
    const config = readFileSync(join(cwd, 'conclave.config.json'), 'utf8');
    const { stdout } = await conclave('dev', '--', 'node', '-p', 'JSON.stringify(process.env)');
    recordings.push({ project, config, variables: comparable(JSON.parse(stdout), config) });
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
// This script runs from dist/scripts.
writeFileSync(
  new URL(`../../test/compatibility/init/recorded/${commit}.json`, import.meta.url),
  `${JSON.stringify(recordings, null, 2)}\n`,
);
