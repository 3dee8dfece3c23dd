/** Decides what a project's file takes from a survey. */
import type { ClusterSettings } from '../../contracts/settings/cluster-settings.js';
import type { VariableTemplates } from '../api/environment.js';
import { isSetByDev } from './redis-variables.js';
import { isOfOtherServer, type Survey } from './survey.js';

const EVENTS = 'notify-keyspace-events';

/** Like the smallest Redis Cluster, it has three masters that redirect their clients. */
export const CLUSTER_LAYOUT = { shards: 3, redirects: true } as const;

export interface Additions {
  readonly shards?: number;
  readonly redirects?: true;
  readonly [EVENTS]?: string;
  readonly tls?: true;
  readonly env?: VariableTemplates;
}

/** The keys that a project's file needs, beyond those that it has. */
export function additionsOf(
  { cluster, findings, keyspaceEvents, tls }: Survey,
  present?: { readonly env: VariableTemplates; readonly settings: ClusterSettings },
): Additions {
  const wanted = findings.flatMap(({ name, template }) =>
    template === null ? [] : [[name, template] as const],
  );
  const env = present?.env ?? {};
  const isMissing = (name: string, template: string): boolean => {
    if (!Object.hasOwn(env, name)) return template !== `\${${name}}`;
    // An entry that lacks only its database number, its stream or its options still draws a note from `dev`.
    const entry = env[name];
    return (
      typeof entry === 'string' &&
      template.startsWith(entry) &&
      /^(?!\/0$)[/?&,]/.test(template.slice(entry.length))
    );
  };
  // `dev` would lead these to the cluster unless the file stops it.
  const unset = findings
    .filter(isOfOtherServer)
    .flatMap(({ name }) => (name === 'REDIS_HOST' ? [name, 'REDIS_PORT', 'REDIS_PASSWORD'] : name))
    .filter((name) => isSetByDev(name) && !Object.hasOwn(env, name));
  const entries = [
    ...wanted.filter(([name, template]) => isMissing(name, template)),
    ...unset.map((name) => [name, null] as const),
  ];
  return {
    ...(cluster && present?.settings.shards === undefined && CLUSTER_LAYOUT),
    ...(keyspaceEvents && present?.settings[EVENTS] === undefined && { [EVENTS]: keyspaceEvents.value }),
    ...(tls?.isKept && present?.settings.tls === undefined && { tls: true }),
    ...(entries.length > 0 && { env: Object.fromEntries(entries) }),
  };
}

/** The entries of a project's file that lead a second server to the cluster. */
export function mergingEntries({ findings }: Survey, env: VariableTemplates): readonly string[] {
  return findings
    .filter(isOfOtherServer)
    .map(({ name }) => name)
    .filter((name) => Object.hasOwn(env, name) && env[name]?.includes('${'));
}
