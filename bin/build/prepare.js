/**
 * Gets a clone ready to be built. With NODE_ENV=production, npm does not install the build tools and the bundled libraries itself.
 * `npm install` runs this as `postprepare`, since npm reports a `prepare` script to the users of the tarball as an install script.
 */
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { requireNode } from '../node-version.js';

requireNode(process);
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
