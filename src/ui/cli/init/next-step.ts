/** The lines with which `init` ends: how to run this project's application and its tests. */

import type { Paint } from '../../../base/text/paint.js';
import { PLACEHOLDERS } from '../../../cluster/api/environment.js';
import { possibleLauncherProblems } from '../../../cluster/discovery/launchers.js';
import { REDIS_PORT } from '../../../cluster/discovery/redis-variables.js';
import type { Use } from '../../../cluster/discovery/settings-files.js';
import { usualCommand } from '../../../cluster/discovery/usual-command.js';
import { describeLauncher, launchLine } from '../notes/launcher-text.js';

const LABELS: Readonly<Record<Use, string>> = {
  dev: 'Run your application with:',
  tests: 'Run your tests with:      ',
};

/** `mapped` has the names in `env` of the project's file. `showsPort` adds a line for tests that expect the usual port of Redis. */
export function formatNextStep(
  folder: string,
  mapped: readonly string[],
  paint: Paint,
  showsPort = false,
): string {
  const names = [...new Set([...PLACEHOLDERS, ...mapped])];
  const problems = new Set<string>();
  const lines = (['dev', 'tests'] as const).flatMap((use) => {
    const inner = (usualCommand(folder, use) ?? 'COMMAND').split(' ');
    const found = possibleLauncherProblems(folder, inner, names);
    for (const problem of found) problems.add(describeLauncher(problem));
    const line = (label: string, ...flags: string[]): string =>
      `${label} ${paint('cyan', launchLine(found[0] ?? { inner, outer: [] }, use, ...flags))}`;
    return use === 'tests' && showsPort
      ? [line(LABELS[use]), line(`If they expect port ${REDIS_PORT}: `, `--port ${REDIS_PORT}`)]
      : line(LABELS[use]);
  });
  return `${[...problems, ...lines].join('\n')}\n`;
}
