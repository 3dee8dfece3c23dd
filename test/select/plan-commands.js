/** Decides what `npm run test:file` runs. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { isBuildCurrent } from '../../bin/build/build-record.js';
import { TEST_FILE } from './dependencies.js';
import { readModule } from './module.js';

const OPTIONS = { testNamePattern: { type: 'string', short: 't' }, update: { type: 'boolean', short: 'u' } };
/** These give a test no means to read a file or to start a program. */
const PURE_PACKAGES =
  /^(vitest|fast-check|valibot|node:(assert|buffer|crypto|events|path|timers|util|zlib)(\/.*)?)$/;
/** The ways to load a module without a static import. */
const DYNAMIC_LOADING = /\b(import\(|import\.meta|require\(|getBuiltinModule|vi\.import)/;

/** Returns the commands, each as its words. Throws unless `args` name one test file, from `folder` or from the root. */
export function planCommands(root, folder, args) {
  const { positionals } = parseArgs({ args, options: OPTIONS, allowPositionals: true });
  if (positionals.length !== 1) throw new Error(`Expected one test file, but got ${positionals.length}.`);
  const [name] = positionals;
  const found = [resolve(folder, name), resolve(root, name)].find(existsSync);
  if (found === undefined) throw new Error(`"${name}" does not exist.`);
  const file = realpathSync(found);
  if (!TEST_FILE.test(relative(root, file))) throw new Error(`"${name}" is not a test file.`);

  const test = ['vitest', 'run', file, ...args.filter((word) => word !== name)];
  return mayUseBuild(file) && !isBuildCurrent(root) ? [['npm', 'run', 'build'], test] : [test];
}

/** False only if all that the test imports, directly or not, is TypeScript source or a pure package. */
function mayUseBuild(test) {
  const files = new Set([test]);
  for (const file of files) {
    if (!file.endsWith('.ts') || !existsSync(file)) return true;
    const source = readFileSync(file, 'utf8');
    if (DYNAMIC_LOADING.test(source)) return true;
    for (const name of readModule(file, source).imports) {
      if (name.startsWith('.')) files.add(resolve(dirname(file), name.replace(/\.js$/, '.ts')));
      else if (!PURE_PACKAGES.test(name)) return true;
    }
  }
  return false;
}
