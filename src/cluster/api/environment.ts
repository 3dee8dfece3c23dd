/** The environment variables through which programs in any language find a cluster. */

import { type Backend, countedNodesOf } from './backend.js';
import { schemeOf } from './tls.js';

/** Where a cluster is reached. One that does not exist yet has no nodes. */
export type ClusterAddress = Pick<
  Backend,
  'endpointHost' | 'endpointPort' | 'name' | 'nodes' | 'password' | 'tls'
>;

/** The values of `env` in a project's file, by the names of their variables. Null leaves one of the `PLACEHOLDERS` unset. */
export type VariableTemplates = Readonly<Record<string, string | null>>;

export const PLACEHOLDERS = ['REDIS_URL', 'REDIS_HOST', 'REDIS_PORT', 'REDIS_PASSWORD'] as const;

/** Placeholders for the seed nodes of a cluster client, separated by commas: as `host:port`, and as URLs. */
export const NODE_LISTS = ['CONCLAVE_NODES', 'CONCLAVE_NODE_URLS'] as const;

/** The placeholder for the authority. A variable that has it is not set unless the cluster has conclave's certificate. */
export const CA_PLACEHOLDER = `\${REDIS_CA_FILE}`;

/** By these, a program trusts conclave's certificate. */
export const TRUST_VARIABLES: readonly string[] = ['REDIS_CA_FILE', 'NODE_EXTRA_CA_CERTS'];

/** It says which variables `env` or `dev` has set, and where. If it is empty, the cluster counts in every folder. */
export const ORIGIN_VARIABLE = 'CONCLAVE_ENV';

/** `home`: the folder of conclave, for commands that the program runs. */
export function environmentOf(
  cluster: ClusterAddress,
  home: string,
  templates: VariableTemplates = {},
): Readonly<Record<string, string>> {
  const [first] = cluster.nodes;
  const address: Readonly<Record<(typeof PLACEHOLDERS)[number], string>> = {
    REDIS_URL: urlOf(cluster),
    REDIS_HOST: hostFor(cluster),
    REDIS_PORT: String(cluster.endpointPort ?? first?.clientPort ?? ''),
    REDIS_PASSWORD: decodeURIComponent(percentEncoded(cluster.password ?? '')),
  };
  // Before the first start, only the address of the endpoint is known. It tells a client about the nodes too.
  const seeds = first
    ? countedNodesOf(cluster).map(({ clientPort, host }) => ({
        nodes: [],
        password: cluster.password,
        tls: cluster.tls,
        endpointHost: host,
        endpointPort: clientPort,
      }))
    : [cluster];
  const lists: Readonly<Record<(typeof NODE_LISTS)[number], string>> = {
    CONCLAVE_NODES: seeds.map((seed) => `${bracketed(hostFor(seed))}:${seed.endpointPort}`).join(),
    CONCLAVE_NODE_URLS: seeds.map(urlOf).join(),
  };
  const values = { ...address, ...lists, REDIS_CA_FILE: cluster.tls?.caFile ?? '' };
  const caInQuery = encodeURIComponent(values.REDIS_CA_FILE).replaceAll('%2F', '/');
  // Before a port, an IPv6 address needs its brackets.
  const fill = (template: string): string =>
    template
      .replaceAll(/(?<=\?.*=)\$\{REDIS_CA_FILE\}/g, caInQuery)
      .replaceAll(/\$\{(\w+)\}(:?)/g, (_, name: keyof typeof values, colon: string) =>
        name === 'REDIS_HOST' && colon ? `${bracketed(values[name])}:` : values[name] + colon,
      );
  return {
    ...Object.fromEntries(Object.entries(address).filter(([name]) => templates[name] !== null)),
    ...Object.fromEntries(
      Object.entries(templates).flatMap(([name, template]) =>
        template === null || (template.includes(CA_PLACEHOLDER) && !values.REDIS_CA_FILE)
          ? []
          : [[name, fill(template)]],
      ),
    ),
    ...(first && { CONCLAVE_NODES: lists.CONCLAVE_NODES }),
    ...(cluster.tls?.caFile !== undefined && { REDIS_CA_FILE: cluster.tls.caFile }),
    CONCLAVE_CLUSTER: cluster.name,
    CONCLAVE_HOME: home,
  };
}

/** For a program that conclave starts. One in Node.js then trusts the authority of the cluster, beside those that it trusted before. */
export function programEnvironmentOf(
  backend: Backend,
  home: string,
  templates?: VariableTemplates,
): Readonly<Record<string, string>> {
  const variables = environmentOf(backend, home, templates);
  const trusted = backend.tls?.caFile && backend.trustFile?.(variables.NODE_EXTRA_CA_CERTS);
  return { ...variables, ...(trusted && { NODE_EXTRA_CA_CERTS: trusted }), [ORIGIN_VARIABLE]: '' };
}

/** The same cluster, for clients that know this machine by another name. */
export function withHost(
  { endpointPort, name, nodes, password, tls }: ClusterAddress,
  endpointHost: string,
): ClusterAddress {
  return {
    endpointHost,
    endpointPort,
    name,
    nodes,
    password,
    tls: tls && { ...tls, needsLocalhost: false },
  };
}

/**
 * `CONCLAVE_NODES` is also the number of nodes in new clusters. Where it lists addresses instead, it does not choose that number.
 */
export function isAddressList(text: string): boolean {
  return /:\d+(,|$)/.test(text);
}

/** The endpoint or else the first node, as Redis clients expect it. Every node accepts every command. */
export function urlOf(cluster: Omit<ClusterAddress, 'name'>): string {
  const { endpointPort, nodes, password, tls } = cluster;
  // Without the user, redis-cli sends an empty name, which is rejected.
  const access = password === null ? '' : `default:${percentEncoded(password)}@`;
  return `${schemeOf(tls)}://${access}${bracketed(hostFor(cluster))}:${endpointPort ?? nodes[0]?.clientPort}`;
}

function hostFor({ endpointHost, nodes, tls }: Omit<ClusterAddress, 'name'>): string {
  return tls?.needsLocalhost ? 'localhost' : (endpointHost ?? nodes[0]?.host ?? '');
}

/** A host as it is written before a port. */
export function bracketed(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}

/** `bytes` has one character per byte. */
function percentEncoded(bytes: string): string {
  return bytes.replaceAll(/[^\w.~-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}
