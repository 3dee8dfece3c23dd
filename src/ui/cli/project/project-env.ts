/** Checks the variables that a project's file declares in `env`, and decides which of them a clone may set without trust. */
import { suggest } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { PLACEHOLDERS } from '../../../cluster/api/environment.js';

/** Only such names are safe without quotes in every shell, and dash drops all others. */
export const VARIABLE_NAME = '^[A-Za-z_][A-Za-z0-9_]*$';

const SAYS_REDIS = /REDIS|VALKEY|CELERY|BROKER|_(URL|URI|DSN)$/i;
/** Even a port number is dangerous where it names a file or a program of the clone. */
const NAMES_FILE = /(PATH|FILE|DIR|FOLDER|MODULE|COMMAND|CMD|SCRIPT)$/i;

/**
 * The values that only hand over the cluster's address, each with the names that may have it. A number in a variable for a host would be
 * another host. So would the password, which the clone can choose. A URL without the port leads to another Redis, and its options can name another server or a class to load.
 */
const OWN_ADDRESS: readonly (readonly [value: RegExp, name: RegExp])[] = [
  [/^\$\{REDIS_URL\}(\/\d*)?$/, /./],
  [/^((redis|valkey|tcp):\/\/)?\$\{REDIS_HOST\}:\$\{REDIS_PORT\}(\/\d*)?$/, /./],
  [/^\$\{REDIS_HOST\}$/, /(?<!URL|URI|DSN)$/i],
  [/^\$\{REDIS_PORT\}$/, /PORT(_?(NUMBER|NUM|\d+))?$|(^|_)PORT_(?!.*(HOST|ADDR|SERVER|URL|URI|DSN))/i],
  [
    /^\$\{REDIS_PASSWORD\}$/,
    /(PASS|PASSWD|PASSWORD|PWD|AUTH|SECRET)$|PASSWORD_(?!.*(HOST|ADDR|SERVER|URL|URI|DSN))/i,
  ],
  [/^\d{1,2}$/, /(DB|DATABASE)(_?(INDEX|NUMBER|NUM|ID))?$/i],
];

export function needsTrust(name: string, template: string): boolean {
  const isAddress = OWN_ADDRESS.some(([value, names]) => value.test(template) && names.test(name));
  return !isAddress || !SAYS_REDIS.test(name) || NAMES_FILE.test(name);
}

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
  for (const [found, braced, bare] of template.matchAll(/\$\{([^}]*)\}?|\$(REDIS\w*)/g)) {
    const written = PLACEHOLDERS.map((name) => `\${${name}}`);
    if (written.includes(found)) continue;
    throw usageError(
      'USAGE',
      `There is no placeholder ${quoted(found)}.`,
      suggest(`\${${braced ?? bare}}`, written),
    );
  }
}
