/**
 * Lets Node.js itself load the product in tests, from one compiled file for each source file. Vitest would rewrite every use of an
 * import into a call of a getter, which makes the simulator and the store several times slower, and takes long for so many files.
 */
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'rolldown';
import type { Plugin } from 'vitest/config';

/** `npm run reach` bundles this file into another folder. */
const ROOT = process.cwd();
const OUTPUT = join(ROOT, 'dist', 'modules');
const TYPESCRIPT = /\.tsx?$/;

const PACKAGE = /^(?!@oxc-project\/runtime|src\/|commands\/|test\/)[\w@#]/;
/** These are compiled too, as for the package: Ink loads hundreds of files that it does not use, and React's development build is slow. */
const INK_AND_REACT = /^(ink|ink-testing-library|react)(\/|$)/;
const INK_FOR_TESTS = 'test/ui/ink.ts';

/** Matches the compiled files, which Vitest must leave to Node.js. */
export const NATIVE_SOURCES = /\/dist\/modules\//;

function isLeftOut(id: string, importer = ''): boolean {
  // Ink loads this file only for those who develop Ink.
  if (importer.includes('/node_modules/')) return id === './devtools.js';
  return PACKAGE.test(id) && !INK_AND_REACT.test(id);
}

/** Compiles the sources and these further files into `dist/modules`. Returns the paths of all, relative to the project. */
export async function compileSources(further: readonly string[]): Promise<readonly string[]> {
  const sources = ['src', 'commands']
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((file) =>
        join(folder, file),
      ),
    )
    .filter((file) => TYPESCRIPT.test(file))
    .concat(further);
  await build({
    cwd: ROOT,
    input: sources,
    platform: 'node',
    external: isLeftOut,
    transform: { define: { 'process.env.NODE_ENV': '"production"' } },
    logLevel: 'silent',
    output: {
      dir: OUTPUT,
      preserveModules: true,
      preserveModulesRoot: ROOT,
      // Within a folder of that name, Node.js would take the files for CommonJS.
      entryFileNames: ({ name }) => `${name.replaceAll('node_modules', 'packages')}.js`,
      sourcemap: true,
      sourcemapExcludeSources: true,
    },
  });
  return sources;
}

/** Compiles the sources, and returns the plugin that leads the imports of tests to the result. */
export async function nativeSources(): Promise<Plugin> {
  const sources = await compileSources([INK_FOR_TESTS]);
  const compiled = new Map(
    sources.map((file) => [join(ROOT, file), join(OUTPUT, file.replace(TYPESCRIPT, '.js'))]),
  );
  return {
    name: 'native-sources',
    enforce: 'pre',
    async resolveId(id, importer, options) {
      // Most imports name a source by a relative path, which needs no search.
      const named =
        id.startsWith('.') && compiled.get(join(dirname(importer ?? ''), id.replace(/\.js$/, '.ts')));
      if (named) return named;
      const resolved = await this.resolve(id, importer, options);
      return compiled.get(resolved?.id ?? '') ?? resolved;
    },
  };
}
