/** The lines with which `init` ends: how to run this project's application and its tests. */

import type { Paint } from '../../../base/text/paint.js';
import { PLACEHOLDERS } from '../../../cluster/api/environment.js';
import { possibleLauncherProblems } from '../../../cluster/discovery/launchers.js';
import type { Use } from '../../../cluster/discovery/settings-files.js';
import { usualCommand } from '../../../cluster/discovery/usual-command.js';
import { describeLauncher, launchLine } from '../notes/launcher-text.js';

const LABELS: Readonly<Record<Use, string>> = {
  dev: 'Run your application with:',
  tests: 'Run your tests with:      ',
};

/** `mapped` has the names in `env` of the project's file. */
export function formatNextStep(folder: string, mapped: readonly string[], paint: Paint): string {
  const names = [...new Set([...PLACEHOLDERS, ...mapped])];
  const problems = new Set<string>();
  const lines = (['dev', 'tests'] as const).map((use) => {
    const inner = (usualCommand(folder, use) ?? 'COMMAND').split(' ');
    const found = possibleLauncherProblems(folder, inner, names);
    for (const problem of found) problems.add(describeLauncher(problem));
    return `${LABELS[use]} ${paint('cyan', launchLine(found[0] ?? { inner, outer: [] }, use))}`;
  });
  return `${[...problems, ...lines].join('\n')}\n`;
}
