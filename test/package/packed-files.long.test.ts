/** What `npm pack` ships: everything that runs, and nothing that only developers need. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join, posix } from 'node:path';
import { parseSync, Visitor } from 'oxc-parser';
import { expect, test } from 'vitest';
import { filesIn, type Link, linksOf, pagesNamedIn, ROOT } from '../examples/pages.js';

const { bin, exports, imports, dependencies, oclif } = JSON.parse(
  readFileSync(join(ROOT, 'package.json'), 'utf8'),
);
const manifest: {
  readonly commands: Readonly<Record<string, { readonly relativePath: readonly string[] }>>;
} = JSON.parse(readFileSync(join(ROOT, 'oclif.manifest.json'), 'utf8'));
const packed = packedFiles();

/** Ink and oclif load the first two only for those who develop them. The commands get the others from `launch.ts`. */
const LEFT_OUT = /node_modules\/ink\/build\/devtools\.js$|^(typescript|ink|react|react\/jsx-runtime)$/;

function packedFiles(): ReadonlySet<string> {
  const args = ['pack', '--dry-run', '--json', '--ignore-scripts'];
  const output = execFileSync('npm', args, {
    cwd: ROOT,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const report: unknown = JSON.parse(output);
  const [contents] = Object.values(report as Record<string, { files: { path: string }[] }>);
  return new Set(contents?.files.map((file) => file.path));
}

/** The files and packages that the given files import, directly or through others. */
function everythingImportedBy(entries: readonly string[]): { files: Set<string>; packages: Set<string> } {
  const files = new Set(entries);
  const packages = new Set<string>();
  for (const file of files) {
    for (const name of importsOf(file)) {
      if (name.startsWith('.')) files.add(posix.join(posix.dirname(file), name));
      else if (!isBuiltin(name)) packages.add(name);
    }
  }
  return { files, packages };
}

function importsOf(file: string): string[] {
  const text = readFileSync(join(ROOT, file), 'utf8');
  const { module, program } = parseSync(file, text);
  const { staticImports, staticExports, dynamicImports } = module;
  const required: string[] = [];
  const finder = new Visitor({
    CallExpression({ arguments: [name], callee }) {
      if (callee.type === 'Identifier' && callee.name === 'require' && name?.type === 'Literal')
        required.push(String(name.value));
    },
  });
  if (/^(bin|dist\/cli)\//.test(file)) finder.visit(program);
  const names = [
    ...staticImports.map((one) => one.moduleRequest.value),
    ...staticExports.flatMap(({ entries }) => entries.flatMap((entry) => entry.moduleRequest?.value ?? [])),
    ...dynamicImports.flatMap(({ moduleRequest: { start, end } }) => {
      const [, literal] = /^["'`]([^"'`$]+)["'`]$/.exec(text.slice(start, end)) ?? [];
      return literal ?? [];
    }),
    ...required,
  ];
  return names.filter((name) => !LEFT_OUT.test(name));
}

const commands = Object.values(manifest.commands).map(({ relativePath }) => relativePath.join('/'));
const targetsOf = (entry: object | string): string[] =>
  typeof entry === 'string' ? [posix.normalize(entry)] : Object.values(entry).flatMap(targetsOf);
/** Processes and threads, which the source starts by their names. */
const started = readdirSync(join(ROOT, 'src'), { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts'))
  .flatMap((file) => [
    ...readFileSync(join(ROOT, 'src', file), 'utf8').matchAll(
      /(?:builtFile|preloadOption)\('([\w-]+)', '([\w-]+\.c?js)'\)/g,
    ),
  ])
  .map(([, folder, name]) => `dist/${folder}/${name}`);
const entries = [
  ...Object.values<string>(bin),
  ...Object.values<string>(oclif.hooks),
  oclif.helpClass,
  ...targetsOf(exports).filter((file) => file.endsWith('js')),
  ...targetsOf(imports),
  ...started,
  'dist/cli/execute.cjs',
  'dist/slides/page.js',
  'dist/timeline/page.js',
  ...commands,
].map((file) => posix.normalize(file));
const imported = everythingImportedBy(entries);

test('every file that runs is packed, and every package that it imports is a dependency', () => {
  expect([...imported.files].filter((file) => !packed.has(file))).toEqual([]);
  expect([...imported.packages].filter((name) => !(name in dependencies))).toEqual([]);
  expect(commands.length).toBeGreaterThan(20);
});

test('types, licences, styles and the manifest of the commands are packed', () => {
  const types = targetsOf(exports);
  const others = [
    'README.md',
    'LICENSE',
    'conclave.schema.json',
    'dist/LICENSES.txt',
    'oclif.manifest.json',
    'dist/shell-scripts/_conclave',
    'dist/slides/style.css',
    'dist/timeline/style.css',
  ];
  expect([...types, ...others].filter((file) => !packed.has(file))).toEqual([]);
});

/** The test of the manual checks the anchors. */
function isPacked({ path }: Link): boolean {
  return packed.has(path) || [...packed].some((file) => file.startsWith(posix.join(path, '/')));
}

test('the whole manual is packed, with every page that the help or an error names', () => {
  expect(filesIn('docs', /./).filter((file) => !packed.has(file))).toEqual([]);
  const named = ['src', 'commands'].flatMap((folder) => filesIn(folder, /./)).flatMap(pagesNamedIn);
  expect(named.length).toBeGreaterThan(20);
  expect(named.filter((link) => !isPacked(link))).toEqual([]);
});

test('every link of a packed page leads to something that is packed', () => {
  const pages = ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', ...filesIn('docs', /\.md$/)];
  expect([...packed].filter((file) => file.endsWith('.md')).sort()).toEqual(pages.sort());
  const dead = pages.flatMap(linksOf).filter((link) => !isPacked(link));
  expect(
    dead.map(({ from, path }) => `${from}: ${path}`),
    'Name a source file in backticks, without a link',
  ).toEqual([]);
});

test('sources, tests and files that nothing imports are not packed', () => {
  const programs = [...packed].filter(
    (file) => /\.(js|ts|tsx)$|^dist\/cli\/.*\.cjs$/.test(file) && !file.endsWith('.d.ts'),
  );
  const unused = programs.filter((file) => !imported.files.has(file) && !file.startsWith('examples/'));
  expect(unused).toEqual([]);
});
