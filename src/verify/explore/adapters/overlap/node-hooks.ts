/** Has Node.js transform the project's files that it loads itself. */
import { readFileSync } from 'node:fs';
import Module, { type LoadHookSync } from 'node:module';
import { fileURLToPath } from 'node:url';
import { instrumented, isProjectSource, withoutTypeCheck } from './project-source.js';
import { installOverlapRuntime } from './runtime.js';

/** The flags with which Node.js has started name the project's compiler if it has one. */
const usesTsNode = [...process.execArgv, process.env.NODE_OPTIONS].join(' ').includes('ts-node');

const load: LoadHookSync = (url, context, next) => {
  const loaded = next(url, context);
  const file = url.startsWith('file:') ? fileURLToPath(url) : '';
  if (!isProjectSource(file)) return loaded;
  const original = readFileSync(file, 'utf8');
  // A compiler that has come first has moved the lines.
  if (loaded.source && typeof loaded.source === 'string' && loaded.source !== original) return loaded;
  const code = instrumented(original, file);
  return code === null ? loaded : { ...loaded, source: usesTsNode ? withoutTypeCheck(code) : code };
};

/** Call it before the project's loaders register. Then they are further from the file, and get the transformed source. */
export function hookNodeTest(): void {
  installOverlapRuntime(globalThis);
  Module.registerHooks({ load });
}

/** Vitest leaves `require` to Node.js, so its plugin does not see those files. */
export function hookVitestWorker(): void {
  installOverlapRuntime(globalThis);
  try {
    Module.registerHooks({ load });
  } catch {
    // The vm pools have a `require` of their own, and refuse hooks.
  }
}
