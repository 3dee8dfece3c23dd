/** What `init`, `dev` and `run` say about a launcher that loses their variables. */
import { listed } from '../../../base/text/count.js';
import { visible } from '../../../base/text/printable.js';
import { shellWord } from '../../../base/text/shell-word.js';
import type { LauncherProblem } from '../../../cluster/discovery/launchers.js';
import type { Use } from '../../../cluster/discovery/settings-files.js';

const CONCLAVE_FOR: Readonly<Record<Use, string>> = {
  dev: 'conclave dev',
  tests: 'conclave run --project',
};

export function describeLauncher({ cause }: LauncherProblem): string {
  switch (cause.launcher) {
    case 'turbo':
      return `Turborepo drops the variables that turbo.json does not list, such as ${listed(cause.dropped.slice(0, 3))}.`;
    case 'artisan':
      return '"php artisan serve" can drop variables unless it has --no-reload.';
    case 'foreman':
      return visible(`foreman lays ${cause.file} over the variables, so ${cause.file} must be loaded first.`);
  }
}

/** A whole line for the shell. `flags` are for conclave. */
export function launchLine(
  { inner, outer }: Omit<LauncherProblem, 'cause'>,
  use: Use,
  ...flags: readonly string[]
): string {
  return visible(
    [...outer.map(shellWord), CONCLAVE_FOR[use], ...flags, '--', ...inner.map(shellWord)].join(' '),
  );
}
