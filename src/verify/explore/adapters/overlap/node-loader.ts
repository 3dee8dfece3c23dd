/** The `load` hooks for Node.js: one for `module.register`, which runs it in another thread, and one for `module.registerHooks`. */
import { readFileSync } from 'node:fs';
import type { LoadFnOutput, LoadHook, LoadHookContext } from 'node:module';
import { fileURLToPath } from 'node:url';
import { isTakenByHook, withFullRequire } from './node-require.js';
import { instrumented, isProjectSource, withoutTypeCheck } from './project-source.js';

/** The flags with which Node.js has started, which name the project's compiler if it has one. */
let flags = '';

export function initialize(given: string): void {
  flags = given;
}

function projectFileOf(url: string): string | null {
  const file = url.startsWith('file:') ? fileURLToPath(url) : '';
  return isProjectSource(file) ? file : null;
}

function codeOf(file: string, { source }: LoadFnOutput): string | null {
  const original = readFileSync(file, 'utf8');
  // A compiler that has come first has moved the lines.
  if (source && typeof source === 'string' && source !== original) return null;
  const code = instrumented(original, file);
  return code !== null && flags.includes('ts-node') ? withoutTypeCheck(code) : code;
}

export const load: LoadHook = async (url, context, next) => {
  const loaded = await next(url, context);
  const file = projectFileOf(url);
  const isCommonJs = loaded.format?.startsWith('commonjs');
  if (file === null || (isCommonJs && !isTakenByHook(file, flags))) return loaded;
  const code = codeOf(file, loaded);
  return code === null ? loaded : { ...loaded, source: isCommonJs ? withFullRequire(code) : code };
};

export function loadSync(
  url: string,
  context: LoadHookContext,
  next: (url: string, context: LoadHookContext) => LoadFnOutput,
): LoadFnOutput {
  const loaded = next(url, context);
  const file = projectFileOf(url);
  const source = file === null ? null : codeOf(file, loaded);
  return source === null ? loaded : { ...loaded, source };
}
