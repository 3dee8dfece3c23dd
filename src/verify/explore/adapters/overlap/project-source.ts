/** Decides which files the hooks of all runners transform. The parser loads with the first of them. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isInstalled, realPath } from '../selection.js';
import type { instrument } from './instrument.js';
import { RUNTIME_NAME } from './protocol.js';

export const SOURCE_FILE = /(?<!\.d)\.[cm]?[jt]sx?$/;

const ADAPTERS = dirname(fileURLToPath(import.meta.url));

/** The path of the bundle that is built from a file of this folder. */
export const overlapBundle = (name: string): string => join(ADAPTERS, `overlap-${name}`);

export function isProjectSource(path: string): boolean {
  if (!SOURCE_FILE.test(path) || !isAbsolute(path) || !existsSync(path)) return false;
  const file = realPath(path);
  return !isInstalled(file) && dirname(file) !== ADAPTERS;
}

/** Returns null if the file is to stay as it is. */
export function instrumented(source: string, path: string): string | null {
  // A Vitest project that extends the main configuration gets the plugin twice.
  if (!isProjectSource(path) || source.includes(RUNTIME_NAME)) return null;
  const parser: { instrument: typeof instrument } = createRequire(import.meta.url)(
    overlapBundle('instrument.cjs'),
  );
  return parser.instrument(source, realPath(path));
}

/** For compilers that check types, since the inserted code has none. The comment needs a line of its own. */
export const withoutTypeCheck = (code: string): string => `// @ts-nocheck\n${code.replace(/^#!/, '//')}`;
