/** The lines with which `init` ends: how to run this project's application and its tests. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Paint } from '../../../base/text/paint.js';
import { PLACEHOLDERS } from '../../../cluster/api/environment.js';
import { fieldOf, readJson } from '../../../cluster/discovery/command-steps.js';
import { CONCLAVE_FOR, possibleLauncherProblems } from '../../../cluster/discovery/launchers.js';
import type { Use } from '../../../cluster/discovery/settings-files.js';
import { turboConfigIn } from '../../../cluster/discovery/turborepo.js';

const LOCK_FILES = { pnpm: ['pnpm-lock.yaml'], yarn: ['yarn.lock'], bun: ['bun.lock', 'bun.lockb'] };
const SCRIPTS: Readonly<Record<Use, readonly string[]>> = {
  dev: ['dev', 'start:dev', 'develop', 'start', 'serve'],
  tests: ['test'],
};
const LABELS: Readonly<Record<Use, string>> = {
  dev: 'Run your application with:',
  tests: 'Run your tests with:      ',
};

/** `mapped` has the names in `env` of the project's file. */
export function formatNextStep(folder: string, mapped: readonly string[], paint: Paint): string {
  const names = [...new Set([...PLACEHOLDERS, ...mapped])];
  const problems = new Set<string>();
  const lines = (['dev', 'tests'] as const).map((use) => {
    const command = usualCommand(folder, use);
    const found = possibleLauncherProblems(folder, command.split(' '), use, names);
    for (const { problem } of found) problems.add(problem);
    return `${LABELS[use]} ${paint('cyan', found[0]?.command ?? `${CONCLAVE_FOR[use]} ${command}`)}`;
  });
  return `${[...problems, ...lines].join('\n')}\n`;
}

function usualCommand(folder: string, use: Use): string {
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
  return script ?? (fieldOf(turboConfigIn(folder), 'tasks', task) ? `npx turbo run ${task}` : 'COMMAND');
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
