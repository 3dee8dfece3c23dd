/**
 * Tells the variables that `env` and `dev` have left in an environment from those that the user has set. One more variable says for which
 * project and cluster they were set, and has a checksum of each value, so that a variable which the user changes becomes the user's own.
 */

import { crc32 } from 'node:zlib';
import { attempt } from '../../base/errors/user-error.js';
import type { Clusters } from '../api/clusters.js';
import { environmentOf, isAddressList, ORIGIN_VARIABLE } from '../api/environment.js';

type Variables = Readonly<Record<string, string>>;

export interface LeftVariables {
  /** The cluster of the project in whose folder they were set; empty outside a project. */
  readonly place: string;
  /** The cluster that they lead to. */
  readonly cluster: string;
  /** Those that still have their values. */
  readonly values: Variables;
}

/**
 * `variables` with their origin, which is the working directory. `isChosen`: the cluster counts in other projects too, as that of `run` does.
 * `earlier` were left before, and stay in the environment.
 */
export function withOrigin(
  variables: Variables,
  clusters: Clusters,
  isChosen: boolean,
  earlier: Variables = {},
): Variables {
  const { CONCLAVE_CLUSTER: cluster = '', [ORIGIN_VARIABLE]: _, ...others } = variables;
  if (isChosen && clusters.isTemporary(cluster)) return { ...variables, [ORIGIN_VARIABLE]: '' };
  const values = { ...earlier, ...others, ...(!isChosen && { CONCLAVE_CLUSTER: cluster }) };
  return { ...variables, [ORIGIN_VARIABLE]: originOf({ place: placeOf(clusters), cluster, values }) };
}

/** Null if there are none. Most environments need no call of `clusters`. */
export function findLeftVariables(
  environment: NodeJS.ProcessEnv,
  clusters: () => Clusters,
): LeftVariables | null {
  const origin = environment[ORIGIN_VARIABLE] ?? impliedOrigin(environment, clusters);
  if (!origin) return null;
  const [place = '', cluster = '', ...entries] = origin.split(',');
  const values = entries.flatMap((entry) => {
    // `env` prints these names as words of a shell.
    const [, name = '', checksum] = /^([a-z_]\w*):(\w+)$/i.exec(entry) ?? [];
    const value = environment[name];
    return typeof value === 'string' && checksumOf(value) === checksum ? [[name, value]] : [];
  });
  return { place, cluster, values: Object.fromEntries(values) };
}

/** The user, or an enclosing `run`, has named a cluster in the environment. */
export function isClusterChosen(environment: NodeJS.ProcessEnv, left: LeftVariables | null): boolean {
  return Boolean(environment.CONCLAVE_CLUSTER) && left?.values.CONCLAVE_CLUSTER === undefined;
}

/** Whether the variables have followed the user into a project that has another cluster. They must not count there. */
export function areAstray(left: LeftVariables, environment: NodeJS.ProcessEnv, clusters: Clusters): boolean {
  const here = placeOf(clusters);
  const meant = isClusterChosen(environment, left) ? environment.CONCLAVE_CLUSTER : here;
  return here !== '' && here !== left.place && meant !== left.cluster;
}

/** `CONCLAVE_CLUSTER`, if it counts in the working directory. */
export function clusterNamedBy(environment: NodeJS.ProcessEnv, clusters: Clusters): string | undefined {
  const left = findLeftVariables(environment, () => clusters);
  const isAstray = left?.values.CONCLAVE_CLUSTER !== undefined && areAstray(left, environment, clusters);
  return (!isAstray && environment.CONCLAVE_CLUSTER) || undefined;
}

/** A shell or a dotenv file may have the variables without their origin. Nobody types the list of nodes that belongs to the named cluster. */
function impliedOrigin(environment: NodeJS.ProcessEnv, clusters: () => Clusters): string {
  const { CONCLAVE_CLUSTER: cluster, CONCLAVE_NODES: nodes = '' } = environment;
  if (!cluster || !isAddressList(nodes)) return '';
  const backend = attempt(() => (clusters().isTemporary(cluster) ? null : clusters().find(cluster)));
  const values = backend ? environmentOf(backend, '') : {};
  if (values.CONCLAVE_NODES !== nodes) return '';
  // A project has its own names for the address.
  const address = `${values.REDIS_HOST}:${values.REDIS_PORT}`;
  const own = Object.entries(environment).flatMap(([name, value]) =>
    value?.includes(address) || value === nodes ? [[name, value]] : [],
  );
  return originOf({ place: '', cluster, values: { ...Object.fromEntries(own), ...values } });
}

/** It needs no quotes in a dotenv file. */
function originOf({ cluster, place, values }: LeftVariables): string {
  // The home folder is always the user's choice, and has the clusters of all projects.
  const own = Object.entries(values).filter(([name]) => name !== 'CONCLAVE_HOME');
  return [place, cluster, ...own.map(([name, value]) => `${name}:${checksumOf(value)}`)].join();
}

function placeOf({ settings }: Clusters): string {
  return (settings.project ?? settings.unusableProject)?.cluster ?? '';
}

function checksumOf(value: string): string {
  return crc32(value).toString(36);
}
