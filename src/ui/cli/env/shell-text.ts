/** Commands that set environment variables, in the languages of several shells. */

import { usageError } from '../../../base/errors/user-error.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { clusterOption } from '../../../cluster/api/clusters.js';
import { type ClusterStatus, describeEndpoint, isStopped } from '../../../cluster/api/status.js';

export const SHELLS = ['sh', 'fish', 'powershell', 'dotenv'] as const;
export type Shell = (typeof SHELLS)[number];

/** For applications that would find no one at the address later. */
export function idleWarning({ name, removalCommand }: Pick<Backend, 'name' | 'removalCommand'>): string {
  return `Warning: the gateway to "${name}" stops after a minute without clients.\nTo keep it running for applications: ${removalCommand} ; then attach it again with --gateway.\n`;
}

/** Null while something runs at the address for Redis clients, which is the endpoint or else the first node. */
export function stoppedWarning(
  status: ClusterStatus,
  option = clusterOption({ name: status.cluster }),
): string | null {
  const {
    cluster,
    endpoint,
    nodes: [first],
  } = status;
  const advice = `To start it: conclave up${option}`;
  if (endpoint?.reachable === false) {
    const risk = endpoint.pid === null ? ', so that port may lead to another server' : '';
    return `${describeEndpoint(endpoint)}${risk}.\n${advice}`;
  }
  if (isStopped(status)) return `The cluster "${cluster}" is stopped.\n${advice}`;
  if (endpoint !== undefined || first === undefined || !['stopped', 'crashed'].includes(first.process))
    return null;
  return `REDIS_URL is the address of ${first.id}, which is not running.\n${advice}`;
}

/** One line for each variable. No value can end its quotes. `removed` are unset, where the language can do that. */
export function exportText(
  variables: Readonly<Record<string, string>>,
  shell: Shell,
  removed: readonly string[] = [],
): string {
  const exports = Object.entries(variables).map(([name, value]) => `${EXPORTS[shell](name, value)}\n`);
  return [...removed.map(REMOVALS[shell]), ...exports].join('');
}

const REMOVALS: Readonly<Record<Shell, (name: string) => string>> = {
  sh: (name) => `unset ${name}\n`,
  fish: (name) => `set -e ${name}\n`,
  powershell: (name) => `$env:${name} = $null\n`,
  dotenv: () => '',
};

const EXPORTS: Readonly<Record<Shell, (name: string, value: string) => string>> = {
  sh: (name, value) => `export ${name}='${value.replaceAll("'", "'\\''")}'`,
  fish: (name, value) => `set -gx ${name} '${value.replaceAll(/[\\']/g, '\\$&')}'`,
  powershell: (name, value) => `$env:${name} = ${powerShellWord(value)}`,
  dotenv: (name, value) => `${name}=${dotenvWord(name, value)}`,
};

/** The readers of such files agree on no escape sequence, so the quotes must be ones in which the value needs none. */
function dotenvWord(name: string, value: string): string {
  if (/^[\w.,:/@%+-]*$/.test(value)) return value;
  if (!/['\r]|\\$/.test(value)) return `'${value}'`;
  if (!/["\\$\r]/.test(value)) return `"${value}"`;
  throw usageError(
    'USAGE',
    `${name} has quotes or backslashes that readers of dotenv files would misread.`,
    'Pass the variables directly: conclave dev -- COMMAND',
  );
}

/** What these readers replace even within single quotes. No escape helps, because other readers would keep it. */
const DOTENV_REPLACEMENTS: readonly (readonly [reader: string, replaced: RegExp])[] = [
  ['python-dotenv', /\\\\|\$\{[^}]*\}/],
  ['dotenv-expand', /\\\$|\$[\w{(]/],
];

/** Empty if all known readers of a dotenv file get every value unchanged. It shows no value, since that may be a password. */
export function dotenvWarning(variables: Readonly<Record<string, string>>): string {
  const lines = Object.entries(variables).flatMap(([name, value]) => {
    const readers = DOTENV_REPLACEMENTS.flatMap(([reader, replaced]) => (replaced.test(value) ? reader : []));
    if (readers.length === 0) return [];
    const instead = name === 'REDIS_PASSWORD' ? 'Use REDIS_URL, which has it encoded, or pass' : 'Pass';
    return `Warning: ${readers.join(' and ')} may change ${name}, because it has a $ or a backslash.\n${instead} the variables directly: conclave dev -- COMMAND\n`;
  });
  return lines.join('');
}

/** PowerShell takes typographic quotes for straight ones. */
export function powerShellWord(text: string): string {
  return `'${text.replaceAll(/['\u2018-\u201B]/g, '$&$&')}'`;
}
