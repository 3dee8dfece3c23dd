/** Whatever the manual links to or names exists: pages, headings, files, commands and flags. And every page can be found. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { idOfShortName } from '../../src/ui/cli/command-entry.js';
import { COMMANDS_BY_PAGE, pagesOf } from '../../src/ui/cli/manual-pages.js';
import {
  capturesOf,
  codeBlocksOf,
  filesIn,
  type Link,
  linksOf,
  pagesNamedIn,
  proseOf,
  ROOT,
} from './pages.js';

const MANUAL = filesIn('docs', /\.md$/);
const INDEX = 'docs/README.md';
const GENERATED = ['docs/reference/commands.md', 'docs/reference/errors.md'];
/** As `wc -w` counts them. A longer page has more than one task. */
const WORDS_MAX = 2000;
const PAGES = ['README.md', 'CONTRIBUTING.md', 'CHANGELOG.md', ...MANUAL];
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

/** As GitHub makes them from headings. */
function anchorsOf(page: string): string[] {
  return capturesOf(proseOf(page), /^#+ (.*)$/gm).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

function resolves({ path, anchor }: Link): boolean {
  return existsSync(join(ROOT, path)) && (anchor === undefined || anchorsOf(path).includes(anchor));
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
  const command = subcommand ?? commands[idOfShortName(first) ?? first];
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
  expect(linksOf(page).filter((link) => !resolves(link))).toEqual([]);
});

test('every page that the code names exists', () => {
  // The tests of test/select make up their pages.
  const links = ['src', 'commands', 'test', 'bin', 'examples', '.ci']
    .flatMap((folder) => filesIn(folder, /^[\w-]+$|\.(ts|tsx|js|py|rb)$/))
    .filter((file) => !file.startsWith('test/select/'))
    .flatMap(pagesNamedIn);
  expect(links.length).toBeGreaterThan(50);
  expect(links.filter((link) => !resolves(link))).toEqual([]);
});

test('the index links to every page', () => {
  const listed = [INDEX, ...linksOf(INDEX).map(({ path }) => path)];
  expect(MANUAL.filter((page) => !listed.includes(page))).toEqual([]);
});

test(`no page that is written by hand has more than ${WORDS_MAX} words`, () => {
  const counts = ['README.md', ...MANUAL]
    .filter((page) => !GENERATED.includes(page))
    .map((page) => ({ page, words: capturesOf(readFileSync(join(ROOT, page), 'utf8'), /(\S+)/g).length }));
  expect(counts.filter(({ words }) => words > WORDS_MAX)).toEqual([]);
});

test('every command has a page, and every name with a page is a command or a topic', () => {
  const ids = Object.keys(commands);
  expect(ids.filter((id) => pagesOf(id).length === 0)).toEqual([]);
  const names = ids.flatMap((id) => [id.replace(':', ' '), id.split(':')[0]]);
  const declared = Object.values(COMMANDS_BY_PAGE).flat();
  expect(declared.filter((name) => !names.includes(name))).toEqual([]);
});

test('no description names a page, since the manifest cannot know where the package is installed', () => {
  expect(JSON.stringify(commands).match(/\S+\.md\b/g)).toBeNull();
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

/** On these pages, every folder and TypeScript file is one of the source. */
const ARCHITECTURE = /^docs\/internals\/(architecture|decisions|node|read|start|write)\.md$/;

/** Pages give paths from the root, from `src/`, or from the module that a paragraph describes. So any end of a real path counts. */
test.each(['CONTRIBUTING.md', ...MANUAL])('every path of the source in %s exists', (page) => {
  const paths = capturesOf(proseOf(page), /`([a-z][a-z\d./-]*)`/g).filter((path) =>
    ARCHITECTURE.test(page) ? /\/$|\.tsx?$/.test(path) || SOURCE_PATH.test(path) : SOURCE_PATH.test(path),
  );
  const isReal = (path: string): boolean =>
    path.startsWith('dist/') ||
    (/^(test|bin|lint)\//.test(path)
      ? existsSync(join(ROOT, path))
      : SOURCE_FILES.some((file) => `/${file}/`.includes(join('/', path, '/'))));
  expect(paths.filter((path) => !isReal(path))).toEqual([]);
});
