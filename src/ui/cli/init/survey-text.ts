/** What `init` says about a project, and what it takes into the file. */
import { listed } from '../../../base/text/count.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { formatTable } from '../../../base/text/table.js';
import { PLACEHOLDERS, type VariableTemplates } from '../../../cluster/api/environment.js';
import { REDIS_PORT } from '../../../cluster/discovery/redis-variables.js';
import { sharedDatabases } from '../../../cluster/discovery/servers.js';
import type { Finding, Survey } from '../../../cluster/discovery/survey.js';
import { variablesNeedingTrust } from '../project/env-trust.js';
import type { ProjectContent } from '../project/project-keys.js';

const EVENTS = 'notify-keyspace-events';
const ALWAYS_SET = 'set by "conclave dev" without an entry';
const NOTHING_FOUND = `No variable in a .env or Compose file leads to a local Redis. "conclave dev" sets ${listed(PLACEHOLDERS)}.
If your application reads other variables, add them to the file, as in: "env": { "redis__port": "\${REDIS_PORT}" }
If the address is in its code, such as localhost:${REDIS_PORT}, stop the Redis on that port, and add: "port": ${REDIS_PORT}
`;

export interface Additions {
  readonly [EVENTS]?: string;
  readonly env?: VariableTemplates;
}

/** The keys that a project's file needs, beyond those that it has. */
export function additionsOf({ findings, keyspaceEvents, uses }: Survey, present?: ProjectContent): Additions {
  const wanted = findings.flatMap(({ name, template }) =>
    template === null ? [] : [[name, template] as const],
  );
  const env = present?.env ?? {};
  const merges = sharedDatabases(uses, { ...Object.fromEntries(wanted), ...env }).size > 0;
  const isMissing = (name: string, template: string): boolean => {
    if (!Object.hasOwn(env, name)) return template !== `\${${name}}`;
    if (merges && uses.some(({ holder }) => holder === name)) return env[name] !== template;
    // An entry that lacks only its database number or its stream still draws a note from `dev`.
    const entry = env[name] ?? '';
    return template.startsWith(entry) && /^(?!\/0$)[/?]/.test(template.slice(entry.length));
  };
  const entries = wanted.filter(([name, template]) => isMissing(name, template));
  return {
    ...(keyspaceEvents && present?.settings[EVENTS] === undefined && { [EVENTS]: keyspaceEvents.value }),
    ...(entries.length > 0 && { env: Object.fromEntries(entries) }),
  };
}

export function formatSurvey({ findings, keyspaceEvents }: Survey): string {
  const rows = findings.map((finding) => [
    finding.name,
    toPrintableText(`${finding.file}:${finding.line}`),
    describeOutcome(finding),
  ]);
  const table =
    rows.length === 0
      ? ''
      : formatTable([{ title: 'VARIABLE' }, { title: 'FOUND IN' }, { title: 'BECOMES' }], rows);
  const variables = findings.some(({ template }) => template !== null) ? table : `${table}${NOTHING_FOUND}`;
  const events =
    keyspaceEvents &&
    `The Redis in ${toPrintableText(keyspaceEvents.file)} has ${EVENTS} ${keyspaceEvents.value}.\n`;
  return `${variables}${events ?? ''}\n`;
}

function describeOutcome({ name, remark, template }: Finding): string {
  const isAlwaysSet = PLACEHOLDERS.some((one) => one === name);
  const printable = remark === undefined ? undefined : toPrintableText(remark);
  if (template === null) return isAlwaysSet ? ALWAYS_SET : `left alone: ${printable}`;
  const outcome = template === `\${${name}}` ? ALWAYS_SET : template;
  return printable === undefined ? outcome : `${outcome} (${printable})`;
}

/** One line, or nothing. */
export function formatNeededTrust(folder: string, { env = {} }: Additions): string {
  const names = variablesNeedingTrust(folder, { env, settings: {} }).map(({ name }) => name);
  if (names.length === 0) return '';
  return `The file comes with a clone, so it sets ${listed(names)} only with your consent. Run this once in each clone: conclave trust\n`;
}
