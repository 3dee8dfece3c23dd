/**
 * Lets Node.js itself load the product in tests, from one compiled file for each source file. Vitest would rewrite every use of an
 * import into a call of a getter, which makes the simulator and the store several times slower, and takes long for so many files.
 */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { transformSync } from 'rolldown/utils';
import type { Plugin } from 'vitest/config';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const OUTPUT = join(ROOT, 'dist', 'modules');
const FOLDERS = ['src', 'commands'];
const TYPESCRIPT = /\.tsx?$/;

/** Escaping templates is for scripts inside pages, and would need a helper library. */
const OPTIONS = { sourcemap: true, plugins: { taggedTemplateEscape: false } };

/** Matches the compiled files, which Vitest must leave to Node.js. */
export const NATIVE_SOURCES = /\/dist\/modules\//;

/** Compiles what has changed, and returns the plugin that leads the imports of tests there. */
export function nativeSources(): Plugin {
  const sources = FOLDERS.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => TYPESCRIPT.test(file))
      .map((file) => join(ROOT, folder, file)),
  );
  const compiled = new Map(sources.map((source) => [source, compile(source)]));
  return {
    name: 'native-sources',
    enforce: 'pre',
    async resolveId(id, importer, options) {
      const resolved = await this.resolve(id, importer, options);
      return compiled.get(resolved?.id ?? '') ?? resolved;
    },
  };
}

function compile(source: string): string {
  const output = join(OUTPUT, relative(ROOT, source)).replace(TYPESCRIPT, '.js');
  const compiledMs = statSync(output, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (compiledMs > statSync(source).ctimeMs) return output;
  const { code, errors, map } = transformSync(source, readFileSync(source, 'utf8'), OPTIONS);
  if (errors.length > 0) throw errors[0];
  const encodedMap = Buffer.from(JSON.stringify({ ...map, sourcesContent: undefined })).toString('base64');
  mkdirSync(dirname(output), { recursive: true });
  writeFileSync(output, `${code}\n//# sourceMappingURL=data:application/json;base64,${encodedMap}\n`);
  return output;
}
