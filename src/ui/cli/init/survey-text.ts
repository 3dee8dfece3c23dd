/** What `init` says about a project. */

import { listed } from '../../../base/text/count.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { formatTable } from '../../../base/text/table.js';
import { PLACEHOLDERS } from '../../../cluster/api/environment.js';
import { PROJECT_FILE } from '../../../cluster/api/settings.js';
import type { Additions } from '../../../cluster/discovery/additions.js';
import { isSetByDev, REDIS_PORT } from '../../../cluster/discovery/redis-variables.js';
import {
  type Finding,
  isOfOtherServer,
  type Remark,
  type Survey,
} from '../../../cluster/discovery/survey.js';
import { variablesNeedingTrust } from '../project/env-trust.js';

const ALWAYS_SET = 'set by "conclave dev" without an entry';
const NOTHING_FOUND = `No variable in a .env or Compose file leads to a local Redis. "conclave dev" sets ${listed(PLACEHOLDERS)}.
If your application reads other variables, add them to the file, as in: "env": { "redis__port": "\${REDIS_PORT}" }
If the address is in its code, such as localhost:${REDIS_PORT}, stop the Redis on that port, and add: "port": ${REDIS_PORT}
Tests do not take the port from the file, so they then need --port, as shown below.
`;
const SEVERAL_SERVERS = `The cluster replaces only one Redis, or FLUSHALL on one would empty the other.
Keep the servers running whose variables are left alone.
`;
const ONLY_HTTP = `No variable in a .env or Compose file leads to a local Redis.
package.json has only clients for Upstash, which cannot use the cluster.
`;

const PLAIN_REMARKS = {
  comment: 'a comment',
  'for-tests': 'for tests',
  'bad-name': 'a shell cannot set this name',
  remote: 'it belongs to a Redis on another host',
  empty: 'it has no value',
  'commented-out': 'it is commented out',
  placeholder: 'it has a placeholder',
  'not-one-server': 'it is not the address of one server',
  'unused-cluster': 'it is for a Redis Cluster, which development does not use',
  'not-redis': 'it is no Redis here',
  encrypted: 'it is encrypted',
  computed: 'a command computes it',
} as const;

/** As `init --json` prints it. */
export interface DescribedFinding extends Omit<Finding, 'remarks'> {
  readonly remark?: string;
}

export function describeFinding({ remarks, ...finding }: Finding): DescribedFinding {
  return { ...finding, ...(remarks.length > 0 && { remark: remarks.map(describeRemark).join('; ') }) };
}

function hasLead({ findings, suggestions }: Survey): boolean {
  return (
    findings.some((one) => one.template !== null || isOfOtherServer(one)) ||
    Object.keys(suggestions).length > 0
  );
}

/** Whether `formatSurvey` suggests the usual port of Redis for the file. */
export function suggestsPort(survey: Survey): boolean {
  return !hasLead(survey) && !survey.speaksOnlyHttp;
}

export function formatSurvey(survey: Survey): string {
  const { cluster, findings, keyspaceEvents, suggestions } = survey;
  const rows = findings.map((finding) => [
    finding.name,
    toPrintableText(`${finding.file}:${finding.line}`),
    describeOutcome(finding),
  ]);
  const table =
    rows.length === 0
      ? ''
      : formatTable([{ title: 'VARIABLE' }, { title: 'FOUND IN' }, { title: 'BECOMES' }], rows);
  const withoutLead = suggestsPort(survey) ? NOTHING_FOUND : ONLY_HTTP;
  const variables = table + (hasLead(survey) ? formatSuggestions(suggestions) : withoutLead);
  const events =
    keyspaceEvents &&
    `The Redis in ${toPrintableText(keyspaceEvents.file)} has notify-keyspace-events ${keyspaceEvents.value}.\n`;
  const layout =
    cluster &&
    `${toPrintableText(`${cluster.name} in ${cluster.file}`)} shows that the project uses Redis Cluster.\nSo its cluster needs shards, and redirects clients to them.\n`;
  const hasSeveral = findings.some(isOfOtherServer);
  return `${variables}${hasSeveral ? SEVERAL_SERVERS : ''}${layout ?? ''}${events ?? ''}${formatTls(survey.tls)}\n`;
}

function formatTls(tls: Survey['tls']): string {
  if (tls === null) return '';
  const sign = toPrintableText(`${tls.name} in ${tls.file}`);
  return tls.isKept
    ? `${sign} shows that the project's Redis has TLS.\nSo its cluster has TLS too, with a certificate that conclave makes.\n`
    : `${sign} has TLS, but the cluster will speak plain text.\nFor TLS, add to ${PROJECT_FILE}: "tls": true\n`;
}

function formatSuggestions(suggestions: Survey['suggestions']): string {
  const entries = Object.entries(suggestions)
    .filter(([name]) => !isSetByDev(name))
    .map(([name, template]) => `  "${name}": "${template}"`);
  if (entries.length === 0) return '';
  return `If your application needs it for Redis, add to "env" in ${PROJECT_FILE}:\n${entries.join(',\n')}\n`;
}

function describeOutcome(finding: Finding): string {
  const { name, remark, template } = describeFinding(finding);
  const printable = remark === undefined ? undefined : toPrintableText(remark);
  if (template === null)
    return isSetByDev(name) && !isOfOtherServer(finding) ? ALWAYS_SET : `left alone: ${printable}`;
  const outcome = template === `\${${name}}` ? ALWAYS_SET : template;
  return printable === undefined ? outcome : `${outcome} (${printable})`;
}

function describeRemark(remark: Remark): string {
  const place = 'place' in remark ? `${remark.place.file}:${remark.place.line}` : '';
  switch (remark.kind) {
    case 'in-profile':
      return `in the profile "${remark.profile}"`;
    case 'only-in-profile':
      return `only the inactive profile "${remark.profile}" sets it`;
    case 'local-in-tests':
      return `in ${place}, tests have a local one`;
    case 'other-path':
      return `${place} has another path or other options, but gets these`;
    case 'other-server':
      return `${place} has another Redis under this name`;
    case 'other-database':
      return `${place} has database ${remark.database}`;
    case 'other-test-database':
      return `tests get it too, instead of database ${remark.database} in ${place}`;
    case 'database-dropped':
      return `without database ${remark.database}, since "dev" sets it too`;
    case 'open-references':
      return `it refers to ${listed(remark.names.slice(0, 3))}, which no file sets`;
    case 'second-server':
      return `it is another Redis than ${remark.rival}`;
    case 'sentinel':
      return `${remark.rival} chooses Sentinel`;
    case 'options-dropped':
      return `without ${listed(remark.names)}`;
    case 'unknown-options':
      return `conclave does not know ${listed(remark.names)}`;
    case 'guessed-port':
      return `a guess, since ${remark.hostVariable} needs a port`;
    default:
      return PLAIN_REMARKS[remark.kind];
  }
}

/** One line, or nothing. */
export function formatNeededTrust(folder: string, { env = {} }: Additions): string {
  const names = variablesNeedingTrust(folder, { env, settings: {} }).map(({ name }) => name);
  if (names.length === 0) return '';
  return `The file comes with a clone, so it sets ${listed(names)} only with your consent. Run this once in each clone: conclave trust\n`;
}
