/** Gets a clone ready to be built. For a global installation from a git URL, npm does not install the build tools itself. */
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { requireNode, TO_BUILD } from './node-version.js';

requireNode(process, TO_BUILD);
try {
  for (const tool of ['rolldown', 'typescript'])
    createRequire(import.meta.url).resolve(`${tool}/package.json`);
} catch {
  // The flags undo the settings of the npm that runs this script, which are inherited.
  const here = ['--global=false', '--location=project', '--prefix', process.cwd(), '--dry-run=false'];
  execFileSync('npm', ['install', ...here, '--include=dev', '--ignore-scripts', '--no-save'], {
    stdio: ['ignore', 2, 2],
  });
}
