/** Finds the parts of the Jest that is running. */
import { createRequire } from 'node:module';
import { realPath } from './selection.js';

/** The default export of a module. It follows the chain of dependencies, since pnpm shows a package only its own. */
export function requireFromJest(name: string) {
  const cli = createRequire(realPath(process.argv[1] ?? '')).resolve('jest-cli');
  const loaded = createRequire(createRequire(cli).resolve('jest-config'))(name);
  return loaded.default ?? loaded;
}
