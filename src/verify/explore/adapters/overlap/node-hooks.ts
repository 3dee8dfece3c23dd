/** Has Node.js transform the project's files that it loads itself. */
import Module from 'node:module';
import { pathToFileURL } from 'node:url';
import { EMPTY_IMPORT, usesSyncHooks } from './node-entry.js';
import { initialize, loadSync } from './node-loader.js';
import { provideFullRequire } from './node-require.js';
import { overlapBundle } from './project-source.js';
import { installOverlapRuntime } from './runtime.js';

const { env, execArgv } = process;
const flags = [...execArgv, env.NODE_OPTIONS].join(' ');

function registerSyncHook(): void {
  initialize(flags);
  Reflect.get(Module, 'registerHooks')?.({ load: loadSync });
}

/** Call it before the project's loaders register. Then they are further from the file, and get the transformed source. */
export function hookNodeTest(): void {
  installOverlapRuntime(globalThis);
  if (usesSyncHooks()) {
    registerSyncHook();
    return;
  }
  // The programs that a test starts do not need it.
  env.NODE_OPTIONS &&= env.NODE_OPTIONS.replace(` ${EMPTY_IMPORT}`, '');
  provideFullRequire(flags);
  Module.register(pathToFileURL(overlapBundle('node-loader.mjs')), { data: flags });
}

/** Vitest leaves `require` to Node.js, so its plugin does not see those files. */
export function hookVitestWorker(): void {
  installOverlapRuntime(globalThis);
  if (!usesSyncHooks() && /--(import|(experimental-)?loader)\b/.test(flags)) return;
  try {
    registerSyncHook();
  } catch {
    // The vm pools have a `require` of their own, and refuse hooks.
  }
}
