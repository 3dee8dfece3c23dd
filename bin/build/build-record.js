/** Records the contents of what a build has read and written, so that any later change of either shows. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const RECORD = 'dist/build-record';
const INPUTS = [
  'bin/build',
  'commands',
  'src',
  'package.json',
  'tsconfig.json',
  'tsconfig.build.json',
  // npm lists here what it has installed.
  'node_modules/.package-lock.json',
];

/** Calls `build`, and records its result unless it throws or a source changes meanwhile. */
export function recordBuild(root, build) {
  const inputs = digestOf(root, INPUTS);
  build();
  if (digestOf(root, INPUTS) === inputs) writeFileSync(join(root, RECORD), inputs + digestOfOutputs(root));
}

export function isBuildCurrent(root) {
  const file = join(root, RECORD);
  return existsSync(file) && readFileSync(file, 'utf8') === digestOf(root, INPUTS) + digestOfOutputs(root);
}

/** Only what is packed counts, because tests and nodes keep caches in dist. */
function digestOfOutputs(root) {
  const { files } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return digestOf(root, ['oclif.manifest.json', ...files.filter((path) => path.startsWith('dist/'))]);
}

function digestOf(root, paths) {
  const hash = createHash('sha256');
  const add = (path) => {
    const place = join(root, path);
    const found = statSync(place, { throwIfNoEntry: false });
    if (found?.isDirectory()) for (const name of readdirSync(place).sort()) add(join(path, name));
    else if (found?.isFile()) hash.update(`${path}\0${found.size}\0`).update(readFileSync(place));
  };
  for (const path of paths) add(path);
  return hash.digest('hex');
}
