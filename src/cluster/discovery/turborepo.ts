/** Decides which variables Turborepo keeps from the tasks of a command. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../base/errors/user-error.js';
import { fieldOf, foldersUp, readJson, type Step } from './command-steps.js';
import { DEV_REACH } from './limits.js';

const FILES = ['turbo.json', 'turbo.jsonc'];
/** Such tasks often run before the application or its tests, and need no Redis. */
const WITHOUT_REDIS =
  /^(build|compile|clean|lint|format|type-?check|check-types|check|codegen|generate)([:_-]|$)|:generate$/;
const TAKES_VALUE = /^(-F|--(filter|concurrency|cache-dir|cache|cwd|env-mode|log-\w+|output-logs|ui))$/;

/** Those of `names` that a task of this step does not get. */
export function droppedByTurbo(
  { assigned, folder, words }: Step,
  names: readonly string[],
): readonly string[] {
  const root = foldersUp(folder).find((one) => {
    const config = turboConfigIn(one);
    return config !== undefined && fieldOf(config, 'extends') === undefined;
  });
  if (root === undefined) return [];
  const config = turboConfigIn(root);
  const own = words.slice(1, words.includes('--') ? words.indexOf('--') : undefined);
  const mode =
    /--env-mode[= ](\w+)/.exec(own.join(' '))?.[1] ??
    assigned.TURBO_ENV_MODE ??
    process.env.TURBO_ENV_MODE ??
    fieldOf(config, 'envMode') ??
    fieldOf(config, 'global', 'envMode') ??
    // Version 1 has this key, and passes everything on.
    (fieldOf(config, 'pipeline') === undefined ? 'strict' : 'loose');
  if (mode !== 'strict') return [];
  const configs = [config, ...workspaceConfigs(root)];
  const lists = tasksOf(own, config).map((task) => configs.flatMap((one) => listsFor(task, one)));
  // One task that gets a variable may be the only one that needs it.
  return lists.length === 0 ? [] : names.filter((name) => !lists.flat().some((list) => covers(list, name)));
}

/** Undefined if the folder has no configuration. */
export function turboConfigIn(folder: string): unknown {
  const file = FILES.find((name) => existsSync(join(folder, name)));
  return file === undefined ? undefined : (readJson(folder, file) ?? {});
}

function tasksOf(words: readonly string[], config: unknown): readonly string[] {
  const named = words.filter((word, at) => !word.startsWith('-') && !TAKES_VALUE.test(words[at - 1] ?? ''));
  const [first = '', ...rest] = named;
  // Without "run", the word may be another command, such as "prune".
  const tasks = /^(run|watch)$/.test(first) ? rest : definitionsOf(first, config).length > 0 ? named : [];
  return tasks.filter((task) => !WITHOUT_REDIS.test(withoutPackage(task)));
}

function definitionsOf(task: string, config: unknown): readonly unknown[] {
  return Object.entries(fieldOf(config, 'tasks') ?? {}).flatMap(([name, definition]) =>
    withoutPackage(name) === withoutPackage(task) ? [definition] : [],
  );
}

function withoutPackage(task: string): string {
  return task.slice(task.indexOf('#') + 1);
}

function listsFor(task: string, config: unknown): readonly (readonly string[])[] {
  const places = [fieldOf(config, 'global'), ...definitionsOf(task, config)];
  return [
    fieldOf(config, 'globalEnv'),
    fieldOf(config, 'globalPassThroughEnv'),
    ...places.flatMap((place) => [fieldOf(place, 'env'), fieldOf(place, 'passThroughEnv')]),
  ].flatMap((list) => (Array.isArray(list) ? [list.map(String)] : []));
}

/** A pattern may have `*`, and excludes names if it begins with `!`. */
function covers(patterns: readonly string[], name: string): boolean {
  const matching = patterns.filter((pattern) => fits(pattern.replace(/^!/, ''), name));
  return matching.length > 0 && !matching.some((pattern) => pattern.startsWith('!'));
}

/** A regular expression with many stars could take very long. */
function fits(pattern: string, name: string): boolean {
  const [start = '', ...parts] = pattern.split('*');
  const end = parts.pop();
  if (end === undefined || !name.startsWith(start)) return pattern === name;
  let at = start.length;
  for (const part of parts) {
    if (!name.includes(part, at)) return false;
    at = name.indexOf(part, at) + part.length;
  }
  return name.slice(at).endsWith(end);
}

/** A workspace such as `apps/web` can add to the lists of the root. */
function workspaceConfigs(root: string): readonly unknown[] {
  const below = (folder: string): readonly string[] =>
    (attempt(() => readdirSync(folder, { withFileTypes: true })) ?? []).flatMap((entry) =>
      entry.isDirectory() && !/^(\.|node_modules$)/.test(entry.name) ? join(folder, entry.name) : [],
    );
  const near = below(root).slice(0, DEV_REACH.foldersMax);
  return [...near, ...near.flatMap(below)].slice(0, DEV_REACH.foldersMax).map(turboConfigIn);
}
