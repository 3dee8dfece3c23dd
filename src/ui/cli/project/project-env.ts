/** Checks the variables that a project's file declares in `env`. */
import { suggest } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { CA_PLACEHOLDER, NODE_LISTS, PLACEHOLDERS } from '../../../cluster/api/environment.js';

/** Only such names are safe without quotes in every shell, and dash drops all others. */
export const VARIABLE_NAME = '^[A-Za-z_][A-Za-z0-9_]*$';

/** Throws a usage error. */
export function checkVariableName(name: string): void {
  if (!new RegExp(VARIABLE_NAME).test(name))
    throw usageError(
      'USAGE',
      `${quoted(name)} is not the name of a variable.`,
      'Use letters, digits and underscores, and no digit first.',
    );
  if (/^CONCLAVE_/i.test(name))
    throw usageError(
      'USAGE',
      `This file cannot set ${name}, because conclave itself reads such variables.`,
      'Remove it.',
    );
}

/** Throws a usage error. */
export function checkTemplate(template: string): void {
  if (template.includes('\0')) throw usageError('USAGE', 'A variable cannot contain a zero byte.');
  for (const [found, braced, bare] of template.matchAll(/\$\{([^}]*)\}?|\$((?:REDIS|CONCLAVE_NODE)\w*)/g)) {
    const written = [...PLACEHOLDERS, ...NODE_LISTS].map((name) => `\${${name}}`).concat(CA_PLACEHOLDER);
    if (written.includes(found)) continue;
    throw usageError(
      'USAGE',
      `There is no placeholder ${quoted(found)}.`,
      suggest(`\${${braced ?? bare}}`, written),
    );
  }
}
