/** Follows a command line through shells, wrappers and the scripts of a project, to the programs that it starts. It runs nothing. */
import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { parse } from 'jsonc-parser';
import { attempt } from '../../base/errors/user-error.js';
import { readSettingsFile } from './settings-files.js';

/** One program with its arguments. */
export interface Step {
  readonly words: readonly string[];
  /** Its working directory. */
  readonly folder: string;
  /** What the line itself sets for it, as in `NAME=value program`. */
  readonly assigned: Readonly<Record<string, string>>;
}

/** Scripts may call each other without end. */
const STEPS_MAX = 200;
const TOKEN = /#.*|[;&|\n()]|(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s;&|()"'\\])+/g;
/** These run the rest of their line. */
const WRAPPER =
  /^(env|exec|time|cross-env|npx|pnpx|bunx|(npm|pnpm|yarn|bun) (exec|dlx|x)|bundle exec|corepack)(?= |$)/;
/** These run what follows `--`. */
const LOADER = /^(dotenv|dotenvx|env-cmd|infisical|doppler)$/;

/** Leaves out what it cannot follow, such as the script of another workspace. */
export function stepsOf(command: readonly string[], folder: string): readonly Step[] {
  const steps: Step[] = [{ words: command, folder, assigned: {} }];
  for (const step of steps) if (steps.length < STEPS_MAX) steps.push(...startedBy(step));
  return steps;
}

/** The name of its program, without a folder or a version. */
export function programOf({ words: [first = ''] }: Step): string {
  return basename(first).replace(/@.*/, '');
}

/** The value at a path of keys in JSON of any shape. */
export function fieldOf(json: unknown, ...keys: readonly string[]): unknown {
  return keys.reduce<unknown>((value, key) => new Map(Object.entries(value ?? {})).get(key), json);
}

/** Undefined if the file cannot be read. */
export function readJson(folder: string, name: string): unknown {
  return attempt(() => parse(readSettingsFile(folder, name)));
}

/** The folder and those above it, the nearest first. */
export function foldersUp(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...foldersUp(dirname(folder))];
}

function startedBy(step: Step): readonly Step[] {
  const [first = '', ...rest] = step.words;
  const program = programOf(step);
  const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(first) ?? [];
  if (name !== undefined) return [{ ...step, words: rest, assigned: { ...step.assigned, [name]: value } }];
  const wrapper = WRAPPER.exec([program, rest[0]].join(' '))?.[0];
  if (wrapper !== undefined)
    return [{ ...step, words: withoutFlags(step.words.slice(wrapper.split(' ').length)) }];
  if (LOADER.test(program) && rest.includes('--'))
    return [{ ...step, words: rest.slice(rest.indexOf('--') + 1) }];
  if (/^(ba|da|z)?sh$/.test(program) && /^-\w*c$/.test(rest[0] ?? '')) return lineSteps(rest[1] ?? '', step);
  if (/^(npm|pnpm|yarn|bun)$/.test(program) || (program === 'node' && rest[0] === '--run'))
    return packageSteps(program, rest, step);
  if (program === 'composer') return composerSteps(rest, step);
  if (/^(run-s|run-p|npm-run-all)$/.test(program))
    return rest.flatMap((script) => lineSteps(`npm run ${script}`, step));
  if (program === 'concurrently')
    return rest.flatMap((line) => lineSteps(line.replace(/^(npm|pnpm|yarn|bun):/, '$1 run '), step));
  return first.includes('/') ? shellScriptSteps(step) : [];
}

/** The commands of a line for the shell. Package managers append `added` to it. */
function lineSteps(line: string, outer: Step, added: readonly string[] = []): readonly Step[] {
  const commands: string[][] = [[]];
  for (const [token] of line.matchAll(TOKEN)) {
    if (/^[;&|\n()]$/.test(token)) commands.push([]);
    else if (!token.startsWith('#')) commands.at(-1)?.push(unquoted(token));
  }
  commands.at(-1)?.push(...added);
  let { assigned, folder } = outer;
  return commands.flatMap((words) => {
    const [first, ...rest] = words;
    if (first === 'cd') folder = resolve(folder, rest[0] ?? '');
    if (first === 'export')
      assigned = { ...assigned, ...Object.fromEntries(rest.map((word) => word.split('='))) };
    return first === undefined ? [] : { words, folder, assigned };
  });
}

function packageSteps(manager: string, all: readonly string[], outer: Step): readonly Step[] {
  const words = all.filter((word) => !/^(-s|--silent|--if-present)$/.test(word));
  const isRun = /^(run|run-script|--run)$/.test(words[0] ?? '');
  const [written = '', ...rest] = words.slice(isRun ? 1 : 0);
  const name = manager === 'npm' && written === 't' && !isRun ? 'test' : written;
  const isOwnCommand =
    manager === 'npm' ? !/^(start|test)$/.test(name) : manager === 'bun' && name === 'test';
  if ((isOwnCommand && !isRun) || name.startsWith('-')) return [];
  // npm and Node.js keep the flags before `--` for themselves.
  const keepsFlags = manager === 'npm' || manager === 'node';
  const end = rest.includes('--') ? rest.indexOf('--') : rest.length;
  if (keepsFlags && rest.slice(0, end).some((word) => /^(-w|-ws|--workspaces?|--prefix)(=|$)/.test(word)))
    return [];
  const folder = foldersUp(outer.folder).find((one) => existsSync(join(one, 'package.json'))) ?? outer.folder;
  const line = fieldOf(readJson(folder, 'package.json'), 'scripts', name);
  if (typeof line === 'string')
    return lineSteps(line, { ...outer, folder }, keepsFlags ? rest.slice(end + 1) : rest);
  // The other managers run an installed program if no script has the name.
  return keepsFlags ? [] : [{ ...outer, words: [name, ...rest] }];
}

function composerSteps(words: readonly string[], outer: Step): readonly Step[] {
  const [name = ''] = words.slice(/^run(-script)?$/.test(words[0] ?? '') ? 1 : 0);
  const lines = [fieldOf(readJson(outer.folder, 'composer.json'), 'scripts', name)].flat();
  return lines.flatMap((line) => (typeof line === 'string' ? lineSteps(line.replace(/^@/, ''), outer) : []));
}

/** As Rails's `bin/dev` ends. An indented line may depend on a condition. */
function shellScriptSteps(outer: Step): readonly Step[] {
  const [path = '', ...added] = outer.words;
  const text = attempt(() => readSettingsFile(outer.folder, path)) ?? '';
  const line = /^#!.*sh\b/.test(text) ? (/^exec .*/m.exec(text)?.[0] ?? '') : '';
  return lineSteps(line, outer).map((step) => ({
    ...step,
    words: step.words.flatMap((word) => (word === '$@' ? added : word)),
  }));
}

function withoutFlags(words: readonly string[]): readonly string[] {
  const start = words.findIndex((word) => !word.startsWith('-'));
  return start < 0 ? [] : words.slice(start);
}

function unquoted(word: string): string {
  return word.replaceAll(
    /"((?:\\.|[^"\\])*)"|'([^']*)'|\\(.)/g,
    (_, double?: string, single?: string, escaped?: string) =>
      double?.replaceAll(/\\(["\\$])/g, '$1') ?? single ?? escaped ?? '',
  );
}
