/** Launchers that drop or replace the variables of `dev`, each with the command that works there. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../../base/errors/user-error.js';
import { readSettingsFile } from './settings-files.js';

export interface Launcher {
  /** A sentence. */
  readonly problem: string;
  readonly command: string;
  /** Matches a command line that already avoids the problem. */
  readonly remedy: RegExp;
}

export function launchersIn(folder: string): readonly Launcher[] {
  const first = (...names: string[]): string | undefined =>
    names.find((name) => existsSync(join(folder, name)));
  const launchers: Launcher[] = [];
  if (first('turbo.json', 'turbo.jsonc'))
    launchers.push({
      problem: 'Turborepo drops the variables that turbo.json does not list.',
      command: 'conclave dev -- npx turbo run dev --env-mode=loose',
      remedy: /--env-mode[= ]loose/,
    });
  if (first('artisan'))
    launchers.push({
      problem: '"php artisan serve" can drop variables unless it has --no-reload.',
      command: 'conclave dev -- php artisan serve --no-reload',
      remedy: /--no-reload/,
    });
  const procfile = first('Procfile.dev', 'Procfile');
  if (procfile !== undefined) {
    const isFromNpm = /"foreman"\s*:/.test(attempt(() => readSettingsFile(folder, 'package.json')) ?? '');
    const [run, program, option] = isFromNpm
      ? ['npx nf run --', 'nf', '-j']
      : ['foreman run', 'foreman', '-f'];
    const start = `${program} start${procfile === 'Procfile' ? '' : ` ${option} ${procfile}`}`;
    launchers.push({
      problem: `With a ${procfile}, foreman lays .env over the variables, so .env must be loaded first.`,
      // `foreman run` loads `.env` if there is one, and the inner foreman then loads nothing.
      command: `${run} conclave dev -- ${start} -e /dev/null`,
      remedy: /(-e|--env)[= ]\/dev\/null/,
    });
  }
  return launchers;
}
