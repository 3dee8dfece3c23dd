/**
 * Bundles the commands with their libraries into a few files in dist/cli, the node process into one file in
 * dist/node, the libraries that programs import into dist/library, the adapters for test runners into dist/adapters,
 * and the scripts of the pages that show a torture run and a scenario into dist/timeline and dist/slides.
 * Loading about two hundred small modules took longer than everything else in `conclave get`,
 * and half of a node's startup time.
 */
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, parse, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import { minifySync } from 'rolldown/utils';
import { LIBRARIES } from './libraries.js';
import { licensesOf } from './licenses.js';
import { HELPERS, SERVERS, SIGNING, SIMULATOR, SOURCES_BY_FOLDER, WORKERS } from './programs.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const commands = readdirSync(join(root, 'commands'), { recursive: true })
  .filter((file) => file.endsWith('.ts'))
  .map((file) => join(parse(file).dir, parse(file).name));

/**
 * A library is either bundled or a dependency. Those that are bundled are in `devDependencies`. Only the main thread of a command
 * may load a dependency: other threads and processes start without the loader that Yarn's Plug'n'Play needs to find one.
 */
const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const installed = Object.keys(dependencies).map((name) => new RegExp(`^${name}(/|$)`));

/** oclif loads only plugins that are dependencies, so the commands of these are bundled like ours. */
const PLUGINS = [import.meta.resolve('@oclif/plugin-help')];

/** The entry points for the commands in the manifest of a plugin. `main`: the URL of its lib/index.js. */
function commandsOfPlugin(main) {
  const folder = dirname(dirname(fileURLToPath(main)));
  const manifest = JSON.parse(readFileSync(join(folder, 'oclif.manifest.json'), 'utf8'));
  return Object.values(manifest.commands).map(({ id, relativePath }) => [
    `commands/${id.replaceAll(':', '/')}`,
    join(folder, ...relativePath),
  ]);
}

/**
 * The only warnings that are expected say that a lazy import of one of these files saves nothing. The groups below put them into
 * the same file as their importer on purpose.
 */
const LOADED_EARLY = [
  'src/ui/cli/error-report.ts',
  'src/base/resp/catalog/catalog.ts',
  'src/cluster/api/selectors.ts',
  'src/cluster/client/cluster-keys.ts',
].map((file) => join(root, file));

/** Any other warning fails the build: an import that is not found, for one, would otherwise fail only when a command runs. */
function rejectUnexpected({ code, id, message }) {
  if (code === 'INEFFECTIVE_DYNAMIC_IMPORT' && LOADED_EARLY.includes(id)) return;
  console.error(`${message}\nFix this warning, or name it as expected in bin/build/bundle.js.`);
  process.exitCode = 1;
}

/** How all bundles read their sources. */
const INPUT = {
  cwd: root,
  platform: 'node',
  // Only developers need the first two: Ink loads the first if DEV is set, oclif the second for plugins in TypeScript.
  external: ['./devtools.js', 'typescript', ...installed],
  // The development build of React runs extra checks and keeps every measurement in memory.
  transform: { define: { 'process.env.NODE_ENV': '"production"' } },
  // Its main file is a UMD module, whose imports a bundler cannot follow. This is the file that its `module` field names.
  resolve: { alias: { 'jsonc-parser': fileURLToPath(import.meta.resolve('jsonc-parser/lib/esm/main.js')) } },
  // This warning depends on how busy the machine is.
  checks: { pluginTimings: false },
  onwarn: rejectUnexpected,
};

/** Halves the download. Lines and function names stay, so stack traces can be read. */
const SMALLER = {
  // V8 parses ASCII faster.
  charset: 'ascii',
  // Annotations only help a bundler, and none reads these files again.
  comments: { jsdoc: false, annotation: false },
  minify: {
    mangle: { keepNames: true },
    compress: { keepNames: { function: true, class: true } },
    codegen: { removeWhitespace: false },
  },
};

/** The least share of other projects' code in a file that `withoutLayout` takes. */
const FOREIGN_SHARE_MIN = 0.8;
/** A plugin that removes the layout of files that are nearly all other projects' code, whose lines tell little in a stack trace. */
const withoutLayout = {
  name: 'without-layout',
  generateBundle(_, chunks) {
    for (const chunk of Object.values(chunks)) {
      let [own, foreign] = [0, 0];
      for (const [file, { renderedLength }] of Object.entries(chunk.modules ?? {})) {
        if (relative(root, file).includes('node_modules')) foreign += renderedLength;
        else own += renderedLength;
      }
      if (foreign <= FOREIGN_SHARE_MIN * (own + foreign)) continue;
      const options = { compress: false, mangle: false, codegen: { asciiOnly: true } };
      chunk.code = minifySync(chunk.fileName, chunk.code, options).code;
    }
  },
};

/**
 * Bundles entry points into a folder in dist, and returns the source files that it contains. Each of `inputs` is bundled on its
 * own; the entry points within one share files.
 */
async function bundle(folder, inputs, formats, plugins = []) {
  const output = join(root, 'dist', folder);
  const [draft, old] = [`${output}.new-${process.pid}`, `${output}.old-${process.pid}`];
  const modules = [];
  for (const input of inputs) {
    const made = await rolldown({
      ...INPUT,
      input,
      plugins: typeof plugins === 'function' ? plugins(input) : plugins,
    });
    for (const format of [typeof formats === 'function' ? formats(input) : formats].flat()) {
      const written = await made.write({
        dir: draft,
        format: 'esm',
        chunkFileNames: 'chunks/[name]-[hash].js',
        ...format,
      });
      modules.push(...written.output.flatMap((chunk) => Object.entries(chunk.modules ?? {})));
    }
    await made.close();
  }
  // Replaced as a whole, so that a command running at the same time finds either all old files or all new
  // ones.
  if (existsSync(output)) renameSync(output, old);
  renameSync(draft, output);
  rmSync(old, { recursive: true, force: true });
  return modules.filter(([, { renderedLength }]) => renderedLength > 0).map(([file]) => file);
}

const cli = {
  execute: 'src/ui/cli/execute.ts',
  help: 'src/ui/cli/help.ts',
  'command-not-found': 'src/ui/cli/command-not-found.ts',
  ...SIMULATOR,
  ...Object.fromEntries(PLUGINS.flatMap(commandsOfPlugin)),
  ...Object.fromEntries(commands.map((name) => [`commands/${name}`, `commands/${name}.ts`])),
};
const COMMON = /\/(base-command|error-report|cluster-keys|cluster-access|key-flags|key-operations)\.ts$/;
const IN_SIMULATOR = /\/sim\/campaigns\/worker\.ts$/;

/** Whether a module matches `pattern`, or one that does imports it, directly or not. */
function isNeededBy(pattern, id, graph) {
  const found = new Set([id]);
  for (const each of found) for (const importer of graph.getModuleInfo(each).importers) found.add(importer);
  return [...found].some((each) => pattern.test(each));
}

/**
 * Two files for what `get` imports, like most commands, since opening many files takes longer than parsing them. The first has what the
 * simulator needs too.
 */
const FEWER_FILES = {
  codeSplitting: {
    groups: [
      {
        name: (id, graph) =>
          isNeededBy(IN_SIMULATOR, id, graph) && isNeededBy(COMMON, id, graph) ? 'basics' : null,
      },
      { name: 'common', test: COMMON },
    ],
  },
};

const IN_LIBRARY = /\/cluster\/library\/worker\.ts$/;
const IN_COMPLETION = /\/cli\/completion\/main\.ts$/;
/** The same for what the library's thread imports, since each small file takes a block of the disk. Completion loads only the first. */
const FEWER_WORKER_FILES = {
  codeSplitting: {
    groups: [
      {
        name: (id, graph) =>
          isNeededBy(IN_LIBRARY, id, graph) && isNeededBy(IN_COMPLETION, id, graph) ? 'worker-basics' : null,
      },
      {
        name: (id, graph) =>
          isNeededBy(IN_LIBRARY, id, graph) && !IN_LIBRARY.test(id) ? 'worker-common' : null,
      },
    ],
  },
};

/** In a file of its own, the large client for etcd can do without its layout. */
const GRPC_APART = { codeSplitting: { groups: [{ name: 'grpc', test: /node_modules\/@grpc\// }] } };

/** A plugin that puts files of a source folder next to a bundle, as they are. */
const copying = (folder, names) => ({
  name: 'copying',
  generateBundle() {
    for (const fileName of names) {
      this.emitFile({ type: 'asset', fileName, source: readFileSync(resolve(root, folder, fileName)) });
    }
  },
});

/** It starts faster than an ES module, and its bytecode can be cached. */
const COMMON_JS = {
  format: 'cjs',
  exports: 'named',
  strict: true,
  entryFileNames: '[name].cjs',
  chunkFileNames: 'chunks/[name]-[hash].cjs',
  dynamicImportInCjs: false,
};
const helpers = Object.entries(HELPERS).map(([name, source]) => ({ [name]: source }));
/** It runs before the libraries of the commands load, so it shares no chunk with them. */
const launch = { launch: 'src/ui/cli/launch.ts' };
const ink = { ink: 'src/ui/dashboard/terminal/ink-packages.ts' };
const INK_PACKAGES = ['ink', 'react', 'react/jsx-runtime'];
/** A plugin that leaves Ink out of the commands, and lists the files that need it: see `launch.ts`. */
const withoutInk = {
  name: 'without-ink',
  resolveId: (name) => (INK_PACKAGES.includes(name) ? { id: name, external: true } : null),
  generateBundle(_, chunks) {
    const needy = new Set(INK_PACKAGES);
    for (const name of needy)
      for (const { fileName, imports } of Object.values(chunks))
        if (imports?.includes(name)) needy.add(fileName);
    const files = [...needy].filter((name) => name in chunks);
    for (const file of files)
      if (chunks[file].isEntry) this.error(`${file} must load Ink late, with import().`);
    this.emitFile({ type: 'asset', fileName: 'needs-ink.json', source: JSON.stringify(files) });
  },
};

const LUA = fileURLToPath(import.meta.resolve('wasmoon-lua5.1/dist/liblua5.1.wasm'));
/** A plugin that adds NAME.js, which starts NAME.cjs through the code cache. All releases recognize servers by those names. */
const launchers = {
  name: 'launchers',
  generateBundle() {
    this.emitFile({ type: 'asset', fileName: 'package.json', source: '{ "type": "commonjs" }\n' });
    for (const name of Object.keys(SERVERS)) {
      const source = `new (require('./code-cache.cjs').CachedBundle)(__dirname).require(__dirname + '/${name}.cjs');\n`;
      this.emitFile({ type: 'asset', fileName: `${name}.js`, source });
    }
  },
};

const { adapters: ADAPTERS, slides: SLIDES, timeline: TIMELINE } = SOURCES_BY_FOLDER;
const adapters = [
  'preload.cjs',
  'mocha.cjs',
  'node-test.cjs',
  'node-places.cjs',
  'jest-runner.cjs',
  'jest-sequencer.cjs',
  'vitest-reporter.mjs',
  'vitest-runner.mjs',
  'overlap-instrument.cjs',
  'overlap-node-hooks.cjs',
  'overlap-jest-setup.cjs',
  'overlap-jest-transformer.cjs',
  'overlap-vitest-config.mjs',
].map((file) => ({
  [file]: `${ADAPTERS}/${parse(file).name.replace(/^overlap-/, 'overlap/')}.ts`,
}));
/** With -p, Bash reads no start-up file and takes no options from the environment. */
const SHELLS = { sh: '/bin/sh', bash: '/bin/bash -p' };
/** A plugin that installs the stand-ins for programs. Files that Rolldown emits cannot be executable. */
const standIns = {
  name: 'stand-ins',
  writeBundle({ dir }) {
    const script = readFileSync(join(root, ADAPTERS, 'stand-in.sh'), 'utf8');
    for (const [shell, line] of Object.entries(SHELLS)) {
      for (const name of ['node', 'python', 'python3', 'pytest']) {
        const folder = join(dir, 'stand-ins', shell, name);
        mkdirSync(folder, { recursive: true });
        writeFileSync(join(folder, name), script.replace(SHELLS.sh, line), { mode: 0o755 });
      }
    }
  },
};
/** A plugin that keeps Python from leaving compiled adapters in the package: a file takes the name of their folder. */
const noBytecode = {
  name: 'no-bytecode',
  generateBundle() {
    this.emitFile({ type: 'asset', fileName: '__pycache__', source: '' });
  },
};
const formatByExtension = (input) => ({
  format: Object.keys(input)[0].endsWith('.cjs') ? 'cjs' : 'esm',
  entryFileNames: '[name]',
  strict: true,
  // This one is mostly a parser. The others stay readable, because they appear in the stack traces of users' tests.
  ...('overlap-instrument.cjs' in input && SMALLER),
});

const libraries = Object.entries(LIBRARIES).map(([name, source]) => ({ [name]: source }));
const BOTH_FORMATS = [{ format: 'esm' }, { format: 'cjs', entryFileNames: '[name].cjs', strict: true }].map(
  // Editors take the comments from the types.
  (format) => ({ ...format, comments: { jsdoc: false } }),
);
const modules = [
  LUA,
  ...(await bundle(
    'cli',
    [cli, WORKERS, launch, ink, ...helpers],
    (input) => ({
      ...SMALLER,
      ...(input === cli && { ...COMMON_JS, ...FEWER_FILES }),
      ...(input === WORKERS && FEWER_WORKER_FILES),
      ...(input === launch && { ...COMMON_JS, dynamicImportInCjs: true }),
      ...(helpers.includes(input) && COMMON_JS),
    }),
    (input) => (input === cli ? [withoutInk, withoutLayout] : [withoutLayout]),
  )),
  ...(await bundle(
    'node',
    Object.entries({ ...SERVERS, ...SIGNING, 'code-cache': 'src/base/system/code-cache.ts' }).map(
      ([name, source]) => ({
        [name]: source,
      }),
    ),
    (input) => ({ ...SMALLER, ...COMMON_JS, ...('main' in input && GRPC_APART) }),
    [withoutLayout, launchers, copying(dirname(LUA), [basename(LUA)])],
  )),
  ...(await bundle('library', libraries, BOTH_FORMATS)),
  // `#string-width` is loaded on demand with `require`, which in some test runners takes only CommonJS.
  ...(await bundle('string-width', [{ index: 'string-width' }], {
    format: 'cjs',
    entryFileNames: '[name].cjs',
  })),
  ...(await bundle('timeline', [{ page: `${TIMELINE}/main.ts` }], { format: 'iife' }, [
    copying(TIMELINE, ['style.css']),
  ])),
  ...(await bundle('slides', [{ page: `${SLIDES}/main.ts` }], { format: 'iife' }, [
    copying(SLIDES, ['style.css']),
  ])),
  ...(await bundle(
    'task-runners',
    [{ 'preload.cjs': `${SOURCES_BY_FOLDER['task-runners']}/preload.ts` }],
    formatByExtension,
  )),
  ...(await bundle('adapters', adapters, formatByExtension, [
    copying(ADAPTERS, [
      'conclave_pytest.py',
      'conclave_pytest-1.dist-info/METADATA',
      'conclave_pytest-1.dist-info/entry_points.txt',
      'sitecustomize.py',
      'conclave_places.py',
      'conclave_frames.rb',
      'conclave_places.rb',
      'conclave_connection.rb',
      'conclave_minitest.rb',
      'conclave_rspec.rb',
      'conclave_rspec_options.rb',
      'minitest/conclave_plugin.rb',
    ]),
    withoutLayout,
    standIns,
    noBytecode,
  ])),
];
cpSync(join(root, SOURCES_BY_FOLDER['shell-scripts']), join(root, 'dist', 'shell-scripts'), {
  recursive: true,
});
rmSync(join(root, 'dist', 'code-cache'), { recursive: true, force: true, maxRetries: 3 });
writeFileSync(join(root, 'dist', 'LICENSES.txt'), licensesOf(modules));
