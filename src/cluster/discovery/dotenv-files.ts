/**
 * The `.env` files of a project, with the references between them resolved. A reference means the value that wins among the files of
 * its folder. If none of them has the name, the folder's example is asked, and then the folders above. `init` passes no environment,
 * because the file that it writes must not depend on one person's shell.
 */
import { basename, dirname } from 'node:path';
import { REDIS_PORT } from './redis-variables.js';
import { loadedFiles, purposeOf, type Use } from './settings-files.js';
import {
  type DotenvFile,
  DotenvStack,
  type Lookup,
  NOTHING,
  parseDotenv,
  type Variable,
} from './variables.js';

/** Undefined if the file cannot be read or parsed. */
export type Reader = <Content>(file: string, parse: (text: string) => Content) => Content | undefined;

const DEFAULTS = new Map([
  ['REDIS_URL', `redis://localhost:${REDIS_PORT}`],
  ['REDIS_HOST', 'localhost'],
  ['REDIS_PORT', String(REDIS_PORT)],
]);
/** A file may build on the variables that `dev` sets, without defining them. */
export const givenByDev: Lookup = (name) => DEFAULTS.get(name);

export class DotenvFiles {
  /** Those that have a file, the nearest first. */
  readonly folders: readonly string[];
  private readonly parsed = new Map<string, DotenvFile | undefined>();

  constructor(
    readonly paths: readonly string[],
    private readonly read: Reader,
  ) {
    this.folders = [...new Set(paths.map(dirname))];
  }

  /** Empty if the file cannot be read. */
  content(path: string): DotenvFile {
    if (!this.parsed.has(path))
      this.parsed.set(
        path,
        this.read(path, (text) => parseDotenv(text, path)),
      );
    return this.parsed.get(path) ?? parseDotenv('', path);
  }

  /** What a program in the folder gets from its files. In references, `environment` overrides them. */
  loaded(folder: string, use: Use, environment: Lookup): readonly Variable[] {
    return this.stack(folder, use, environment).variables();
  }

  /** The variables of a file that programs do not load by themselves, such as an example. */
  alone(path: string): readonly Variable[] {
    const { lookup } = this.stack(dirname(path), purposeOf(path) === 'test' ? 'tests' : 'dev', NOTHING);
    return new DotenvStack([this.content(path)], NOTHING, lookup).variables();
  }

  /** The `.env` of the folder, which a new clone has only as an example. */
  plain(folder: string): readonly DotenvFile[] {
    const path = [/^\.env$/, /^\.?env([._-](example|sample|template|dist))?$|^(example|sample)\.env$/]
      .flatMap((pattern) =>
        this.paths.filter((one) => dirname(one) === folder && pattern.test(basename(one))),
      )
      .at(0);
    return path === undefined ? [] : [this.content(path)];
  }

  private stack(folder: string, use: Use, environment: Lookup): DotenvStack {
    // The workspaces of a monorepo often load the files of its root too.
    const above = folder === '.' ? givenByDev : this.stack(dirname(folder), use, environment).lookup;
    const example = new DotenvStack(this.plain(folder), environment, above);
    const files = loadedFiles(this.paths, folder, use).map((path) => this.content(path));
    return new DotenvStack(files, environment, example.lookup);
  }
}
