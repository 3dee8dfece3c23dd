/**
 * Lets Node.js itself load the product in tests, from one compiled file for each source file. Vitest would rewrite every use of an
 * import into a call of a getter, which makes the simulator and the store several times slower, and takes long for so many files.
 */
import { hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type BuildOptions, build } from 'rolldown';
import type { Plugin } from 'vitest/config';

/** `npm run reach` bundles this file into another folder. */
const ROOT = process.cwd();
const OUTPUT = join(ROOT, 'dist', 'modules');
/** Has the digest of each source as it was compiled. */
const RECORD = join(OUTPUT, 'digests.json');
/** A change of one of these can change every compiled file. */
const TOOLS = ['test/native-sources.ts', 'tsconfig.json', 'node_modules/.package-lock.json'];
const TYPESCRIPT = /\.tsx?$/;

const PACKAGE = /^(?!@oxc-project\/runtime|src\/|commands\/|test\/)[\w@#]/;
/** These are compiled too, as for the package: Ink loads hundreds of files that it does not use, and React's development build is slow. */
const INK_AND_REACT = /^(ink|ink-testing-library|react)(\/|$)/;
const INK_FOR_TESTS = 'test/ui/ink.ts';

/** Matches the compiled files, which Vitest must leave to Node.js. */
export const NATIVE_SOURCES = /\/dist\/modules\//;

function isLeftOut(id: string, importer: string): boolean {
  // Ink loads this file only for those who develop Ink.
  if (importer.includes('/node_modules/')) return id === './devtools.js';
  return PACKAGE.test(id) && !INK_AND_REACT.test(id);
}

/** Compiles those of the sources and of these further files into `dist/modules` that have changed. Returns the paths of all, relative to the project. */
export async function compileSources(further: readonly string[]): Promise<readonly string[]> {
  const sources = ['src', 'commands']
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((file) =>
        join(folder, file),
      ),
    )
    .filter((file) => TYPESCRIPT.test(file))
    .concat(further);
  const digestOf = (file: string): string => hash('sha1', readFileSync(join(ROOT, file)));
  const setUp = [...TOOLS.map(digestOf), ...further].join();
  const digests = Object.fromEntries(sources.map((file) => [file, digestOf(file)]));
  const known = existsSync(RECORD) ? JSON.parse(readFileSync(RECORD, 'utf8')) : {};
  const changed = sources.filter((file) => known.setUp !== setUp || known.digests[file] !== digests[file]);
  if (changed.length === 0) return sources;
  // Without the record, the run after an interruption compiles everything.
  rmSync(RECORD, { force: true });
  // Packages and the compiler's helpers keep only what their users need, so a file that uses them is compiled with all others.
  const isAlone = changed.length < sources.length && !(await needsSharedCode(changed, sources));
  await build(optionsFor(isAlone ? changed : sources, sources));
  // A further file may import files of the tests, of which there are no digests.
  if (further.every((file) => file === INK_FOR_TESTS))
    writeFileSync(RECORD, JSON.stringify({ setUp, digests }));
  return sources;
}

async function needsSharedCode(files: readonly string[], sources: readonly string[]): Promise<boolean> {
  const { output } = await build({ ...optionsFor(files, sources), write: false });
  return output.some((file) => file.type === 'chunk' && !file.isEntry);
}

/** The imports between sources stay as they are written, so that a compiled file depends only on its own source. */
function optionsFor(input: readonly string[], sources: readonly string[]): BuildOptions {
  const imported = new Set(sources.map((file) => join(ROOT, file.replace(TYPESCRIPT, '.js'))));
  return {
    cwd: ROOT,
    input: [...input],
    platform: 'node',
    external: (id, importer = '') => imported.has(join(dirname(importer), id)) || isLeftOut(id, importer),
    makeAbsoluteExternalsRelative: false,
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
  };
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
