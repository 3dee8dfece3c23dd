/** Vitest takes plugins only from a configuration, so it gets one that wraps the project's own. */
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { CommandLine } from '../../../../base/text/command-line.js';
import { overlapBundle } from './project-source.js';
import type { OwnConfig } from './vitest-config.js';

const CONFIG_NAMES = ['vitest', 'vite'].flatMap((name) =>
  ['ts', 'mts', 'cts', 'js', 'mjs', 'cjs'].map((extension) => `${name}.config.${extension}`),
);

function findConfig(folder: string): string | undefined {
  const found = CONFIG_NAMES.map((name) => join(folder, name)).find((file) => existsSync(file));
  return found ?? (dirname(folder) === folder ? undefined : findConfig(dirname(folder)));
}

export function wrapVitestConfig(line: CommandLine, program: string, orderFile: string): void {
  const root = resolve(line.get('root|r') ?? '');
  const given = line.get('config|c');
  const file = given === undefined ? findConfig(root) : resolve(root, given);
  const folder = file === undefined ? root : dirname(file);
  if (!existsSync(file ?? root)) return;
  // Up to version 3, Vitest looks for this file beside the configuration, and would lose it.
  if (readdirSync(folder).some((name) => /^vitest\.(workspace|projects)\./.test(name))) return;
  const own: OwnConfig = { program, root, file, loader: line.get('configloader') };
  // Vite bundles a configuration with all imports that it can follow.
  const source = `const address = ${JSON.stringify(pathToFileURL(overlapBundle('vitest-config.mjs')))};
export default async (mode) => (await import(String(address))).configWithPlugin(mode, ${JSON.stringify(own)});`;
  const wrapper = `${orderFile}.${process.pid}.config.mjs`;
  writeFileSync(wrapper, source);
  line.remove('config|c', 'value');
  line.add(`--config=${wrapper}`);
}
