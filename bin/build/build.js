/** Builds the package: `npm run build`. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { recordBuild } from './build-record.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const STEPS = [
  'tsc -p tsconfig.build.json',
  'node bin/build/finish-types.js',
  'node bin/build/bundle.js',
  'node bin/build/make-manifest.js',
];

recordBuild(root, () => {
  const { status } = spawnSync(STEPS.join(' && '), { cwd: root, shell: true, stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
});
