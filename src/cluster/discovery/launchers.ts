/** Launchers that drop or replace the variables of `dev` and `run`, each with a command that works there. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { attempt } from '../../base/errors/user-error.js';
import { PLACEHOLDERS, TRUST_VARIABLES } from '../api/environment.js';
import { programOf, type Step, stepsOf } from './command-steps.js';
import { DEV_REACH } from './limits.js';
import { isSetByDev } from './redis-variables.js';
import { readSettingsFile } from './settings-files.js';
import { surveyProject } from './survey.js';
import { droppedByTurbo } from './turborepo.js';
import { parseDotenv } from './variables.js';

type Cause =
  | { readonly launcher: 'turbo'; readonly dropped: readonly string[] }
  | { readonly launcher: 'artisan' }
  | { readonly launcher: 'foreman'; readonly file: string };

/** The problem is avoided if `outer` runs conclave, and conclave runs `inner`. */
export interface LauncherProblem {
  readonly cause: Cause;
  readonly outer: readonly string[];
  readonly inner: readonly string[];
}

interface Occasion {
  readonly root: string;
  /** Of the variables that must arrive. */
  readonly names: readonly string[];
  /** Advice for a whole team cannot depend on one person's `.env` or `php.ini`. */
  readonly isForAnyMachine: boolean;
}

/** What goes wrong in one step, and what cures it. */
interface Loss {
  readonly cause: Cause;
  /** The launcher needs these. */
  readonly flags: readonly string[];
  /** This has the same effect, and passes through any script. */
  readonly assignment?: string;
  /** This runs conclave. */
  readonly outer?: readonly string[];
  /** The step itself, for a line that passes no flags on. */
  readonly direct: readonly string[];
}

type Launcher = (step: Step, occasion: Occasion) => Loss | null;

const LAUNCHERS: readonly Launcher[] = [turboLoss, artisanLoss, foremanLoss];
const PHP_ANSWER_MS = 2000;

/**
 * For each launcher that the command goes through, and that would lose one of the variables in `names`. The command runs in the working
 * directory if that is within `folder`, and otherwise in `folder`.
 */
export function launcherProblems(
  folder: string,
  command: readonly string[],
  names: readonly string[] = PLACEHOLDERS,
): readonly LauncherProblem[] {
  const ours = names.filter((name) => !name.startsWith('CONCLAVE_'));
  return problemsOf(command, { root: folder, names: ours, isForAnyMachine: false });
}

/** Like `launcherProblems`, but also with those that only another clone or machine may have. */
export function possibleLauncherProblems(
  folder: string,
  command: readonly string[],
  names: readonly string[],
): readonly LauncherProblem[] {
  return problemsOf(command, { root: folder, names, isForAnyMachine: true });
}

function problemsOf(command: readonly string[], occasion: Occasion): readonly LauncherProblem[] {
  const isWithin = relative(occasion.root, process.cwd()).split('/')[0] !== '..';
  const folder = isWithin ? process.cwd() : occasion.root;
  return LAUNCHERS.flatMap((launcher) => {
    const lossIn = (words: readonly string[]): Loss | undefined =>
      stepsOf(words, folder).flatMap((step) => launcher(step, occasion) ?? [])[0];
    const loss = lossIn(command);
    if (loss === undefined) return [];
    const { assignment, cause, direct, flags, outer = [] } = loss;
    // Whether a flag reaches the launcher depends on every script on its way, so each line is followed in turn.
    const cured = [
      withFlags(command, flags),
      [...command, ...(command.includes('--') ? [] : ['--']), ...flags],
      ...(assignment === undefined ? [] : [['env', assignment, ...command]]),
    ].find((words) => lossIn(words) === undefined);
    return { cause, outer, inner: cured ?? withFlags(direct, flags) };
  });
}

/** What follows `--` is for another program. */
function withFlags(words: readonly string[], flags: readonly string[]): readonly string[] {
  return words.toSpliced(words.includes('--') ? words.indexOf('--') : words.length, 0, ...flags);
}

function turboLoss(step: Step, { names, root }: Occasion): Loss | null {
  if (programOf(step) !== 'turbo') return null;
  const dropped = droppedByTurbo(step, names);
  const lost = dropped.filter((name) => !isSetByDev(name));
  // An application reads either the URL or its parts, or only names of its own.
  const lacksAddress =
    dropped.includes('REDIS_URL') && dropped.some((name) => /^REDIS_(HOST|PORT)$/.test(name));
  if (lacksAddress) {
    const { findings } = surveyProject(root, DEV_REACH);
    const used = dropped.filter((name) => isSetByDev(name) && findings.some((one) => one.name === name));
    const hasOwnNames = names.some((name) => !isSetByDev(name) && !TRUST_VARIABLES.includes(name));
    lost.unshift(...(used.length === 0 && !hasOwnNames ? ['REDIS_URL'] : used));
  }
  if (lost.length === 0) return null;
  const words = step.words
    .slice(1)
    .filter((word, at) => !/^--env-mode/.test(word) && step.words[at] !== '--env-mode');
  return {
    cause: { launcher: 'turbo', dropped: lost },
    flags: ['--env-mode=loose'],
    assignment: 'TURBO_ENV_MODE=loose',
    direct: ['npx', 'turbo', ...words],
  };
}

function artisanLoss({ folder, words }: Step, { isForAnyMachine }: Occasion): Loss | null {
  const at = words.findIndex((word) => basename(word) === 'artisan');
  const isDirect = at === 0 || /^php[\d.]*$/.test(basename(words[0] ?? ''));
  if (at < 0 || !isDirect || words[at + 1] !== 'serve' || words.includes('--no-reload')) return null;
  // It drops variables only to load `.env` anew, and only those that PHP has put into $_ENV.
  if (!isForAnyMachine && (!existsSync(join(folder, '.env')) || (at <= 1 && !phpFillsEnv()))) return null;
  return {
    cause: { launcher: 'artisan' },
    flags: ['--no-reload'],
    direct: words,
  };
}

/** True also if PHP does not say. */
function phpFillsEnv(): boolean {
  const { stdout } = spawnSync('php', ['-r', 'echo ini_get("variables_order");'], {
    encoding: 'utf8',
    timeout: PHP_ANSWER_MS,
    killSignal: 'SIGKILL',
  });
  return !/^[GPCS]+$/.test(stdout ?? '');
}

function foremanLoss(step: Step, { isForAnyMachine, names }: Occasion): Loss | null {
  const program = programOf(step);
  const { folder, words } = step;
  if (!/^(foreman|nf)$/.test(program) || !words.some((word) => /^(start|run)$/.test(word))) return null;
  const chosen = [...words.join(' ').matchAll(/ (?:-e|--env)[= ](\S+)/g)].at(-1)?.[1];
  const files = (chosen ?? '.env').split(',').filter((file) => file !== '/dev/null');
  const setsOurs = (file: string): boolean => {
    const { values } = parseDotenv(attempt(() => readSettingsFile(folder, file)) ?? '', file);
    return names.some((name) => values.has(name));
  };
  const file = files.find((one) => isForAnyMachine || setsOurs(one));
  if (file === undefined) return null;
  const loading = ['run', ...(chosen === undefined ? [] : ['-e', chosen])];
  const isRun = words[1] === 'run';
  const own = words.filter(
    (word, at) => !/^(-e|--env)(=|$)/.test(word) && !/^(-e|--env)$/.test(words[at - 1] ?? ''),
  );
  return {
    cause: { launcher: 'foreman', file },
    // The outer foreman loads the file, and the inner one then loads nothing.
    outer: program === 'nf' ? ['npx', 'nf', ...loading, '--'] : ['foreman', ...loading],
    flags: isRun ? [] : ['-e', '/dev/null'],
    direct: isRun ? own.slice(own[2] === '--' ? 3 : 2) : own,
  };
}
