/** Whatever the manual links to or names exists: pages, headings, files, commands and flags. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { codeBlocksOf, proseOf, ROOT } from './pages.js';

const PAGES = ['README.md', 'CONTRIBUTING.md', 'CHANGELOG.md', ...filesIn('docs', /\.md$/)];
const SOURCE_FILES = ['src', 'commands'].flatMap((folder) => filesIn(folder, /./));
const SOURCE_PATH = new RegExp(`^(src|commands|test|bin|lint|${readdirSync(join(ROOT, 'src')).join('|')})/`);

interface ManifestCommand {
  readonly args: object;
  readonly flags: Record<
    string,
    { readonly char?: string; readonly aliases?: string[]; readonly allowNo?: boolean }
  >;
}

const { commands } = JSON.parse(readFileSync(join(ROOT, 'oclif.manifest.json'), 'utf8')) as {
  commands: Record<string, ManifestCommand>;
};

function filesIn(folder: string, name: RegExp): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : filesIn(path, name);
    return name.test(entry.name) ? [path] : [];
  });
}

function capturesOf(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map(([, capture = '']) => capture);
}

/** As GitHub makes them from headings. */
function anchorsOf(page: string): string[] {
  return capturesOf(proseOf(page), /^#+ (.*)$/gm).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

function resolves(page: string, link: string): boolean {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? page : join(dirname(page), path);
  return existsSync(join(ROOT, target)) && (anchor === undefined || anchorsOf(target).includes(anchor));
}

/** What follows each `conclave` that begins a command of the shell, up to the end of that command or to `--`. */
function commandLinesOf(page: string): string[] {
  const spans = capturesOf(proseOf(page), /`([^`]+)`/g).map((span) => span.replace(/\s+/g, ' '));
  return [...spans, ...codeBlocksOf(page).flatMap(({ lines }) => lines)]
    .flatMap((line) => capturesOf(line, /(?<=^|\$ |\$\(|[|;&:] | -- )conclave (?=(.*))/g))
    .map((line) => line.replace(/"[^"]*"|'[^']*'/g, 'VALUE').replace(/( -- | #|[|;&)"']).*/, ''));
}

function flagsOf({ flags }: ManifestCommand): string[] {
  return Object.entries(flags).flatMap(([name, { char, aliases = [], allowNo }]) => [
    ...[name, ...aliases, ...(allowNo ? [`no-${name}`] : [])].map((one) => `--${one}`),
    ...(char === undefined ? [] : [`-${char}`]),
  ]);
}

function exists(commandLine: string): boolean {
  const words = commandLine
    .replace(/^((-c|--cluster|--timeout) \S+ |--json )+/, '')
    .trim()
    .split(/\s+/);
  const [first = '', second = ''] = words;
  const isWord = (word: string): boolean => /^[a-z]/.test(word);
  const flags = words.flatMap((word) => capturesOf(word, /^(--?[a-z][\w-]*)/g));
  const subcommand = commands[`${first}:${second}`];
  const command = subcommand ?? commands[first];
  if (command !== undefined) {
    const isSurplus = subcommand === undefined && isWord(second) && Object.keys(command.args).length === 0;
    return !isSurplus && flags.every((flag) => flag === '--help' || flagsOf(command).includes(flag));
  }
  // What remains is a group of commands such as `fault`, or a placeholder such as COMMAND.
  const isGroup = Object.keys(commands).some((id) => id.startsWith(`${first}:`));
  return (
    (isGroup ? !isWord(second) : !isWord(first)) && flags.every((flag) => /^--(help|version)$/.test(flag))
  );
}

test.each(PAGES)('every relative link in %s resolves', (page) => {
  const links = capturesOf(proseOf(page).replace(/`[^`]+`/g, ''), /\]\((?!\w+:)([^)]+)\)/g);
  expect(links.filter((link) => !resolves(page, link))).toEqual([]);
});

test('every page that the code names exists', () => {
  const missing = ['src', 'commands', 'test']
    .flatMap((folder) => filesIn(folder, /\.(ts|tsx|js)$/))
    .flatMap((file) =>
      capturesOf(readFileSync(join(ROOT, file), 'utf8'), /\b(docs\/[A-Z]+\.md(#[\w-]+)?)/g)
        .filter((link) => !resolves('README.md', link))
        .map((link) => `${file}: ${link}`),
    );
  expect(missing).toEqual([]);
});

test('every command line in the manual names a command and flags that exist', () => {
  const lines = PAGES.flatMap((page) => commandLinesOf(page).map((line) => ({ page, line })));
  expect(lines.length).toBeGreaterThan(100);
  expect(lines.filter(({ line }) => !exists(line))).toEqual([]);
});

test.each(['stats', 'fault jam', 'sim rewind', 'up --node 3', 'node kill n1 -z'])(
  'the check of command lines refuses "%s"',
  (line) => expect(exists(line)).toBe(false),
);

/** Pages give paths from the root, from `src/`, or from the module that a paragraph describes. So any end of a real path counts. */
test.each(['CONTRIBUTING.md', ...filesIn('docs', /\.md$/)])(
  'every path of the source in %s exists',
  (page) => {
    const paths = capturesOf(proseOf(page), /`([a-z][a-z\d./-]*)`/g).filter((path) =>
      page === 'docs/ARCHITECTURE.md'
        ? /\/$|\.tsx?$/.test(path) || SOURCE_PATH.test(path)
        : SOURCE_PATH.test(path),
    );
    const isReal = (path: string): boolean =>
      path.startsWith('dist/') ||
      (/^(test|bin|lint)\//.test(path)
        ? existsSync(join(ROOT, path))
        : SOURCE_FILES.some((file) => `/${file}/`.includes(join('/', path, '/'))));
    expect(paths.filter((path) => !isReal(path))).toEqual([]);
  },
);
