/**
 * What each test depends on, by reading the sources. Beside imports, it knows three ways from one file to another:
 * - A source file starts a program of the build, such as a node.
 * - A test runs a command, which it names at the beginning of a text or a line, or after `conclave`.
 * - A test reads a file or a folder that it names. A script or a page that it reads may name commands too.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { LIBRARIES } from '../../bin/build/libraries.js';
import { PROGRAMS, SOURCES_BY_FOLDER } from '../../bin/build/programs.js';
import { readModule, SCRIPT } from './module.js';

export const TEST_FILE = /^(test\/.*\.test\.ts|examples\/.*\.test\.js)$/;
const PRODUCT = /^(src|commands)\//;
/** What a test takes from these, or from a file that they name, is part of the test. */
const TEST_SIDE = /^(test|docs|examples)\/|^[A-Z]+\.md$/;
/** It loads every command, but runs only those that a test names. */
const IN_PROCESS = 'test/ui/cli/commands-in-process.ts';
const TERMINAL = '@lydell/node-pty';
/** With one of these imports, a test can run commands. */
const MEANS = ['node:child_process', 'execa', TERMINAL, IN_PROCESS];
/** These run commands by their names, as a test does. */
const RUNS_COMMANDS = /^src\/ui\/(dashboard|learn)\//;
/** A test with one of these may look at all commands, without naming them. */
const ALL_COMMANDS = /\bcommandsInProcess\((?!\)\)\.run\()|\bconfigInProcess\(|oclif\.manifest/;
/** Every run of `bin/run.js` loads these. */
const COMMAND_LINE = ['execute', 'help', 'command-not-found'].map((name) => `src/ui/cli/${name}.ts`);
const USES_LIBRARY = /^conclave\/(raft|ring)$|dist\/library|(from |require\()'conclave/;
/** A single word names a folder of sources or tests only by chance. */
const CODE_FOLDER = /^(test$|(test|src)\/(?!.*(fixtures|programs|scripts)))/;
const UNREADABLE = /\.(br|gz|png|svg)$/;

export class Dependencies {
  #root;
  #files;
  #filesByFolder = new Map();
  #nodes = new Map();

  /** `files` are all files of the project, as paths from `root`. */
  constructor(root, files) {
    this.#root = root;
    this.#files = new Set(files);
    for (const file of files) {
      for (const folder of foldersOf(file)) {
        if (!this.#filesByFolder.has(folder)) this.#filesByFolder.set(folder, []);
        this.#filesByFolder.get(folder).push(file);
      }
    }
  }

  /** `files` are those that the test may run or read, and `texts` the texts of its own files and of those that it reads. */
  of(test) {
    const isOwn = (file) => TEST_SIDE.test(file) && (file === test || !TEST_FILE.test(file));
    const own = this.#closure([test], isOwn, (file) => this.directlyOf(file));
    const nodes = [...own].map((file) => this.#node(file));
    const imports = nodes.flatMap((node) => node.imports);
    const seesAllCommands = nodes.some((node) => node.seesAllCommands);
    const commands = [
      ...(imports.some((name) => MEANS.includes(name)) ? [...COMMAND_LINE, ...this.#commandsIn(nodes)] : []),
      ...(seesAllCommands ? this.#within('commands') : []),
    ];
    const libraries = nodes.some(({ usesLibrary }) => usesLibrary) ? Object.values(LIBRARIES) : [];
    const texts = nodes.flatMap((node) => node.texts);
    const hasTerminal = imports.includes(TERMINAL) || texts.includes('tmux');
    // Commands draw with Ink only on a terminal.
    const isRun = (file) => hasTerminal || !this.#loadsInk(file);
    const run = [...this.importedBy([...imports, ...libraries]), ...this.importedBy(commands, isRun)];
    const files = new Set([...own, ...run, ...nodes.flatMap(({ named }) => named)]);
    return { files, texts, seesAllCommands };
  }

  /** What the file itself imports or names. */
  directlyOf(file) {
    const { imports, named } = this.#node(file);
    return [...imports, ...named];
  }

  /** The files and all that they import, directly or not. */
  importedBy(files, isFollowed = () => true) {
    return this.#closure(files, isFollowed, (file) => this.#node(file).imports);
  }

  #closure(starts, isFollowed, nextOf) {
    const isNext = (file) => this.#files.has(file) && isFollowed(file);
    const found = new Set(starts.filter(isNext));
    for (const file of found)
      for (const next of nextOf(file)) if (!found.has(next) && isNext(next)) found.add(next);
    return found;
  }

  #loadsInk(file) {
    if (!this.#files.has(file)) return file === 'ink';
    const node = this.#node(file);
    // The lint allows no cycles of imports.
    node.loadsInk ??= node.eagerImports.some((name) => this.#loadsInk(name));
    return node.loadsInk;
  }

  #node(file) {
    if (!this.#nodes.has(file)) this.#nodes.set(file, this.#read(file));
    return this.#nodes.get(file);
  }

  #read(file) {
    const path = join(this.#root, file);
    const source = UNREADABLE.test(file) || !existsSync(path) ? '' : readFileSync(path, 'utf8');
    const isScript = SCRIPT.test(file);
    const module = isScript
      ? readModule(file, source)
      : { imports: [], eagerImports: [], texts: [{ text: source }] };
    const texts = (file === IN_PROCESS ? [] : module.texts)
      .map(({ text }) => text)
      .filter((text) => !module.imports.includes(text));
    const imports = module.imports.map((name) => this.#resolve(file, name));
    const wordsBy = (pattern) => new Set(texts.flatMap((text) => text.match(pattern) ?? []));
    const isSearched = isScript && file !== IN_PROCESS && !PRODUCT.test(file);
    const node = {
      imports,
      eagerImports: module.eagerImports.map((name) => this.#resolve(file, name)),
      texts,
      named: isSearched
        ? this.#named(
            file,
            texts,
            imports.some((name) => name.startsWith('node:fs')),
          )
        : [],
      firstWords: wordsBy(/(?<=^[ \t]*|conclave["']? |run\.js["']? )[a-z]+(?=[\s`'";)]|$)/gm),
      words: wordsBy(/[a-z-]+/g),
      seesAllCommands: isSearched && ALL_COMMANDS.test(source),
      usesLibrary:
        imports.includes('conclave') || [...imports, ...texts].some((text) => USES_LIBRARY.test(text)),
    };
    if (PRODUCT.test(file)) imports.push(...this.#programsOf(file, node));
    return node;
  }

  #resolve(file, name) {
    if (!name.startsWith('.')) return name;
    const path = posix.join(posix.dirname(file), name);
    return (
      ['.ts', '.tsx'].map((ending) => path.replace(/\.js$/, ending)).find((one) => this.#files.has(one)) ??
      path
    );
  }

  #programsOf(file, node) {
    const started = node.texts.flatMap((text) => {
      if (Object.hasOwn(SOURCES_BY_FOLDER, text)) return this.#within(SOURCES_BY_FOLDER[text]);
      const name = /^([a-z-]+)\.c?js$/.exec(text)?.[1];
      return Object.hasOwn(PROGRAMS, name) ? PROGRAMS[name] : [];
    });
    // The built-in scenarios are files of the package.
    if (node.imports.includes('src/base/system/built-file.ts') && node.texts.includes('scenarios'))
      started.push(...this.#within('examples/scenarios'));
    return RUNS_COMMANDS.test(file) ? [...started, ...this.#commandsIn([node])] : started;
  }

  /** A command of two words counts if its topic is named, and its second word stands anywhere. */
  #commandsIn(nodes) {
    return this.#within('commands').filter((file) => {
      const [first, second = 'index'] = file.slice('commands/'.length, -'.ts'.length).split('/');
      const hasSecond = second === 'index' || nodes.some(({ words }) => words.has(second));
      return hasSecond && nodes.some(({ firstWords }) => firstWords.has(first));
    });
  }

  /** The files that the texts of a script name, from its own folder or from one above it. */
  #named(file, texts, readsFolders) {
    const folders = [...foldersOf(file), ''];
    return [...new Set(texts)]
      .filter((text) => /^[./]*\w[\w./-]*$/.test(text))
      .flatMap((text) =>
        folders.flatMap((folder) => {
          const path = posix.join(folder, text).replace(/\/$/, '');
          if (this.#files.has(path)) return path;
          const isPath = text.includes('/') || (readsFolders && !CODE_FOLDER.test(path));
          return isPath ? this.#within(path) : [];
        }),
      );
  }

  #within(folder) {
    return this.#filesByFolder.get(folder) ?? [];
  }
}

/** `a/b/c` is in `a` and `a/b`. */
function foldersOf(file) {
  return [...file.matchAll(/\//g)].map(({ index }) => file.slice(0, index));
}
