/**
 * Lets Node.js itself load the product in tests, from one compiled file for each source file. Vitest would rewrite every use of an
 * import into a call of a getter, which makes the simulator and the store several times slower, and takes long for so many files.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import type { Plugin } from 'vitest/config';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const OUTPUT = join(ROOT, 'dist', 'modules');
const TYPESCRIPT = /\.tsx?$/;

/** Matches the compiled files, which Vitest must leave to Node.js. */
export const NATIVE_SOURCES = /\/dist\/modules\//;

/** Compiles the sources, and returns the plugin that leads the imports of tests to the result. */
export async function nativeSources(): Promise<Plugin> {
  const sources = ['src', 'commands']
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((file) =>
        join(folder, file),
      ),
    )
    .filter((file) => TYPESCRIPT.test(file));
  await build({
    cwd: ROOT,
    input: sources,
    platform: 'node',
    external: /^(?!@oxc-project\/runtime|src\/|commands\/)[\w@#]/,
    treeshake: false,
    logLevel: 'silent',
    output: {
      dir: OUTPUT,
      preserveModules: true,
      preserveModulesRoot: ROOT,
      sourcemap: true,
      sourcemapExcludeSources: true,
    },
  });
  const compiled = new Map(
    sources.map((file) => [join(ROOT, file), join(OUTPUT, file.replace(TYPESCRIPT, '.js'))]),
  );
  return {
    name: 'native-sources',
    enforce: 'pre',
    async resolveId(id, importer, options) {
      const resolved = await this.resolve(id, importer, options);
      return compiled.get(resolved?.id ?? '') ?? resolved;
    },
  };
}
