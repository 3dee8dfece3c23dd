/** Finds the command that usually runs a project's application or its tests. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fieldOf, readJson } from './command-steps.js';
import type { Use } from './settings-files.js';
import { turboConfigIn } from './turborepo.js';

const LOCK_FILES = { pnpm: ['pnpm-lock.yaml'], yarn: ['yarn.lock'], bun: ['bun.lock', 'bun.lockb'] };
const SCRIPTS: Readonly<Record<Use, readonly string[]>> = {
  dev: ['dev', 'start:dev', 'develop', 'start', 'serve'],
  tests: ['test'],
};

/** Its words contain no spaces. Undefined if the project shows none. */
export function usualCommand(folder: string, use: Use): string | undefined {
  const has = (name: string): boolean => existsSync(join(folder, name));
  if (has('artisan')) return use === 'dev' ? 'php artisan serve' : 'php artisan test';
  const manifest = readJson(folder, 'package.json');
  const script = scriptCommand(manifest, use, has);
  const task = use === 'dev' ? 'dev' : 'test';
  const isFromNpm = ['dependencies', 'devDependencies'].some((key) => fieldOf(manifest, key, 'foreman'));
  // Beside a package's own script, a plain Procfile is most likely for production.
  const needsProcfile = has('Procfile') && (script === undefined || isFromNpm || has('Gemfile'));
  if (use === 'dev' && (has('Procfile.dev') || needsProcfile)) {
    const [program, option] = isFromNpm ? ['nf', '-j'] : ['foreman', '-f'];
    return `${program} start${has('Procfile.dev') ? ` ${option} Procfile.dev` : ''}`;
  }
  return script ?? (fieldOf(turboConfigIn(folder), 'tasks', task) ? `npx turbo run ${task}` : undefined);
}

function scriptCommand(manifest: unknown, use: Use, has: (name: string) => boolean): string | undefined {
  const script = SCRIPTS[use].find((name) => {
    const line = fieldOf(manifest, 'scripts', name);
    // `npm init` writes a script that only fails.
    return typeof line === 'string' && !line.includes('no test specified');
  });
  if (script === undefined) return undefined;
  const [manager = 'npm'] =
    /^(npm|pnpm|yarn|bun)(?=@)/.exec(String(fieldOf(manifest, 'packageManager'))) ??
    Object.entries(LOCK_FILES).find(([, files]) => files.some(has)) ??
    [];
  const needsRun = manager === 'bun' || (manager === 'npm' && !/^(start|test)$/.test(script));
  return `${manager}${needsRun ? ' run' : ''} ${script}`;
}
