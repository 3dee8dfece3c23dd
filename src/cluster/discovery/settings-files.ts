/** Finds and reads the files in which a project keeps its variables. They come with a clone, so everything here has a bound. */
import { type Dirent, existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { attempt, UserError, usageError } from '../../base/errors/user-error.js';
import { readFailure } from '../../base/input/read-failure.js';
import { decodeText } from '../../base/input/text-encoding.js';
import { PROJECT_FILE } from '../api/settings.js';
import { FILE_BYTES_MAX, FILES_MAX, type Reach } from './limits.js';

const CODE = 'BAD_SETTINGS_FILE';

const DOTENV = /^\.?env([._-].+)?$|.[._-]env([._-].+)?$|^\.(envrc|flaskenv)([._-].+)?$/i;
const NOT_DOTENV =
  /\.([cm]?[jt]sx?|py[ci]?|rb|go|rs|php|java|exs?|sh|json|ya?ml|toml|md|html|png|vault|enc|gpg|bak|old|orig|swp)$|~$/i;
const COMPOSE = /compose.*\.ya?ml([._-](example|sample|template|dist))?$|^(local|dev|development)\.ya?ml$/i;
const FOR_CI = /(^|[._-])ci([._-]|$)/i;
/** These hold other people's code, the output of a build, or settings that are not those of the application. */
const SKIPPED_FOLDER =
  /^(node_modules|vendor|venv|site-packages|dist|target|tmp|coverage|docs?|examples?|samples?|fixtures?|tests?|testdata|__\w+__|spec|e2e)$|^\.(?!(devcontainer|docker|envs?|config|local|dev)$)/i;

/** What a file is for. */
export type Purpose = 'local' | 'example' | 'compose' | 'deployment' | 'test';

/** What a command does with the cluster. */
export type Use = 'dev' | 'tests';

/** The names of the files that loaders read, from the one that wins. */
const LOADED: Readonly<Record<Use, readonly RegExp[]>> = {
  dev: [
    /^\.env\.dev(elopment)?\.local$/,
    /^\.env\.local$/,
    /^\.env\.dev(elopment)?$/,
    /^\.env$/,
    /^\.(envrc|flaskenv)$/,
  ],
  tests: [
    /^\.env[._-]test(s|ing)?\.local$/,
    /^(\.env[._-]test(s|ing)?|\.?test(s|ing)?\.env)$/,
    /^\.env\.local$/,
    /^\.env$/,
    /^\.(envrc|flaskenv)$/,
  ],
};

export interface FoundFiles {
  /** Relative to the project, the nearest first. */
  readonly dotenv: readonly string[];
  readonly compose: readonly string[];
  /** The first of the files `package.json`. They do not count among the others. */
  readonly manifests: readonly string[];
  /** False if a limit on the number of folders or files has ended the search. */
  readonly isComplete: boolean;
}

export function findSettingsFiles(root: string, { depthMax, foldersMax }: Reach): FoundFiles {
  const dotenv: string[] = [];
  const compose: string[] = [];
  const manifests: string[] = [];
  const queue = [{ folder: '', depth: 0 }];
  for (const [position, { depth, folder }] of queue.entries()) {
    if (position === foldersMax) return { dotenv, compose, manifests, isComplete: false };
    const entries = attempt(() => readdirSync(join(root, folder), { withFileTypes: true })) ?? [];
    // A worktree or another project has a cluster of its own.
    if (depth > 0 && entries.some(({ name }) => name === '.git' || name === PROJECT_FILE)) continue;
    for (const entry of entries.sort(byName)) {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) {
        if (depth < depthMax && !SKIPPED_FOLDER.test(entry.name))
          queue.push({ folder: path, depth: depth + 1 });
        continue;
      }
      if (entry.name === 'package.json' && manifests.length < FILES_MAX) manifests.push(path);
      const list = isCompose(path) ? compose : isDotenv(entry.name) ? dotenv : null;
      if (list === null || (list === compose && purposeOf(path) === 'test') || FOR_CI.test(entry.name))
        continue;
      // Monorepos commit links to a `.env` that a new clone does not have yet.
      if (entry.isSymbolicLink() && !existsSync(join(root, path))) continue;
      if (dotenv.length + compose.length === FILES_MAX)
        return { dotenv, compose, manifests, isComplete: false };
      list.push(path);
    }
  }
  return { dotenv, compose, manifests, isComplete: true };
}

export function purposeOf(path: string): Purpose {
  const name = basename(path).toLowerCase();
  if (/(^|[._-])(test|tests|testing|ci|e2e|cypress)([._-]|$)/.test(name)) return 'test';
  if (/(^|[/._-])(prod|production|staging|stage)([/._-]|$)/i.test(path)) return 'deployment';
  if (LOADED.dev.some((pattern) => pattern.test(name))) return 'local';
  return isCompose(path) || /docker/.test(name) ? 'compose' : 'example';
}

/** Those of the files that a program in the folder loads, from the one that wins. */
export function loadedFiles(files: readonly string[], folder: string, use: Use): readonly string[] {
  const near = files.filter((path) => dirname(path) === folder && purposeOf(path) !== 'deployment');
  return LOADED[use].flatMap((pattern) => near.filter((path) => pattern.test(basename(path).toLowerCase())));
}

/** Throws a usage error that says why the file is not read. */
export function readSettingsFile(root: string, path: string): string {
  const refusal = (problem: string): UserError => usageError(CODE, `${path} ${problem}.`);
  let bytes: Buffer;
  try {
    const real = realpathSync.native(join(root, path));
    if (relative(root, real).split('/')[0] === '..') throw refusal('leads outside the project');
    const facts = statSync(real);
    // Reading a pipe or a device might never end.
    if (!facts.isFile()) throw refusal('is not a regular file');
    if (facts.size > FILE_BYTES_MAX) throw refusal(`is longer than ${FILE_BYTES_MAX / 1024} KiB`);
    bytes = readFileSync(real);
  } catch (error) {
    throw readFailure(error, path, CODE);
  }
  // Text that was copied from a web page has no-break spaces and the like.
  return decodeLeniently(bytes, path).normalize('NFKC');
}

function decodeLeniently(bytes: Buffer, path: string): string {
  try {
    return decodeText(bytes, path);
  } catch (error) {
    if (!(error instanceof UserError) || bytes.includes(0)) throw error;
    // Names and addresses are ASCII, so the encoding of a comment cannot change them.
    return decodeText(Buffer.from(bytes.toString()), path);
  }
}

function isDotenv(name: string): boolean {
  return DOTENV.test(name) && !NOT_DOTENV.test(name);
}

function isCompose(path: string): boolean {
  return COMPOSE.test(basename(path)) || (/compose$/.test(dirname(path)) && /\.ya?ml$/.test(path));
}

/** What is meant for this machine or for development comes first, such as `compose.dev.yml` before `compose.yml`. */
function byName({ name: one }: Dirent, { name: other }: Dirent): number {
  const rank = (name: string): number =>
    [/\.local$/, /[.-](dev|development|override)(\.ya?ml)?$/, /^/].findIndex((pattern) => pattern.test(name));
  return rank(one) - rank(other) || one.length - other.length || (one < other ? -1 : 1);
}
