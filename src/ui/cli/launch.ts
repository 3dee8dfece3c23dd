/**
 * Loads the commands through the cache of bytecode, for bin/run.js. That cache takes only CommonJS, but Ink awaits its layout engine at the top
 * level. So Ink and React are an ES module of their own, which is loaded before the first file that needs it.
 */

import { readFileSync } from 'node:fs';
import { enableCompileCache } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { builtFile } from '../../base/system/built-file.js';
import { CachedBundle } from '../../base/system/code-cache.js';
import { setUserDefaults } from '../../base/system/unknown-user.js';
import { withoutPasswords } from '../../base/text/url-passwords.js';
import type { execute } from './execute.js';

export function launch(): Promise<void> {
  hidePasswords();
  const removeUserDefaults = setUserDefaults(process.env);
  const folder = builtFile('cli');
  const needsInk: readonly string[] = JSON.parse(readFileSync(join(folder, 'needs-ink.json'), 'utf8'));
  let isInkLoaded = false;
  const bundle: CachedBundle = new CachedBundle(folder, process.argv[2], (file) => {
    if (isInkLoaded || !needsInk.some((name) => file.endsWith(name))) return undefined;
    // The cache of Node.js takes ES modules too.
    enableCompileCache();
    // Such a file is only ever loaded by `import()`, whose result may be a promise.
    return import(pathToFileURL(builtFile('cli', 'ink.js')).href).then(({ packages }) => {
      isInkLoaded = true;
      for (const [name, exports] of Object.entries(packages)) bundle.provide(name, exports);
      return bundle.require(file);
    });
  });
  const loaded = bundle.require(join(folder, 'execute.cjs')) as { readonly execute: typeof execute };
  return loaded.execute({ root: dirname(dirname(folder)), removeUserDefaults });
}

/** Every user can read the arguments in the list of processes. The title takes their place there, so it is set before anything is loaded. */
function hidePasswords(): void {
  const words = process.argv.slice(2);
  const line = words.join(' ');
  const shown = withoutPasswords(line, words);
  if (shown !== line) process.title = `conclave ${shown}`;
}
