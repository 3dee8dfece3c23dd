/** Checks what kind of endpoint a cluster is to have. */
import { usageError } from '../../base/errors/user-error.js';
import type { ClusterSettings } from '../../contracts/settings/cluster-settings.js';

/** Shows a setting as the user would write it, for errors. */
export type Spelling = (name: string, value?: boolean | number | string) => string;

export const asFlag: Spelling = (name, value = true) =>
  typeof value === 'boolean' ? `--${value ? '' : 'no-'}${name}` : `--${name} ${value}`;

/** What is undefined does not change. */
export type EndpointChoice = Pick<ClusterSettings, 'endpoint' | 'standalone' | 'port' | 'bind'> & {
  /** The endpoint gives up its port for one that conclave chooses. */
  readonly takesFreePort?: true;
};

/** The proxy is reached through the endpoint. */
type WithProxy = EndpointChoice & Pick<ClusterSettings, 'keep-connections'>;

/** Such a choice brings back an endpoint that was turned off. */
export function asksForEndpoint(choice: WithProxy): boolean {
  const { bind, endpoint, port, standalone } = choice;
  return (
    Boolean(endpoint || standalone || choice['keep-connections']) || port !== undefined || bind !== undefined
  );
}

/** Throws usage errors. */
export function checkEndpointChoice(choice: WithProxy, hasShards: boolean, written: Spelling = asFlag): void {
  const { bind, endpoint, port, standalone } = choice;
  if (endpoint === false && choice['keep-connections']) {
    throw usageError(
      'USAGE',
      `${written('keep-connections', true)} needs the endpoint, whose connections it keeps.`,
      `Leave out ${written('endpoint', false)}.`,
    );
  }
  if (endpoint === false && (port ?? bind) !== undefined) {
    throw usageError(
      'USAGE',
      `${written(port === undefined ? 'bind' : 'port')} says where the endpoint listens, so it needs the endpoint.`,
      `Leave out ${written('endpoint', false)}.`,
    );
  }
  if (standalone !== true) return;
  if (hasShards) {
    throw usageError(
      'USAGE',
      'A cluster with shards cannot be standalone: a single Redis combines any keys in a command, transaction or script, and shards cannot combine keys of several slots.',
      `Leave out ${written('standalone', true)}, or use a cluster without shards.`,
    );
  }
  if (endpoint === false) {
    throw usageError(
      'USAGE',
      `${written('standalone', true)} needs the endpoint, which is what answers as a single Redis.`,
      `Leave out ${written('endpoint', false)}.`,
    );
  }
}
