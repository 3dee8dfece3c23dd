/** Processes that run another version of conclave than the installed one, and what an upgrade reports. */

import type { GatewayReport } from '../../contracts/report/etcd-report.js';
import type { ClusterSettings } from '../../contracts/settings/cluster-settings.js';
import type { PrefixGateways } from './gateways.js';

export const UNKNOWN_VERSION = 'unknown';

export interface OtherVersion {
  /** `UNKNOWN_VERSION` for an endpoint of a release before 0.13.0. */
  readonly version: string;
  /** Of an attached cluster, the gateway to it. */
  readonly nodes: readonly string[];
  /** Present if it is the endpoint that runs this version. There are no nodes then. */
  readonly endpoint?: true;
  readonly installed: string;
  /** The command that upgrades them; null if they are newer than the installed version. */
  readonly command: string | null;
}

export interface UpgradedNode {
  readonly id: string;
  /** `started`: it was down. */
  readonly outcome: 'upgraded' | 'started';
  readonly pid: number | null;
}

/** It has the gateways if `collections` is known. */
export interface UpgradeResult extends Partial<PrefixGateways> {
  readonly cluster: string;
  /** The installed version. */
  readonly version: string;
  readonly outcome: 'upgraded' | 'up to date' | 'not running';
  /** Why clients were not served for a moment; null if the cluster kept serving. */
  readonly downtime: string | null;
  /** In the order in which they were started. */
  readonly nodes: readonly UpgradedNode[];
  /** Present if the endpoint was restarted. */
  readonly endpointChange?: 'restarted';
  /** How etcd now stores large collections. Left out for other engines, and if the layout was to be kept. */
  readonly collections?: 'parts' | 'whole' | 'unknown';
  /** Whether the prefix now allows hash fields that expire. Present if `collections` is known. */
  readonly expiringFields?: boolean;
  /** Present if the prefix cannot be upgraded, because these gateways would not read it. */
  readonly heldBackBy?: readonly GatewayReport[];
  /** The command that upgrades a shared prefix, if that step was not confirmed. */
  readonly remaining?: string;
}

export interface UpgradeOptions {
  /** On etcd, upgrades only the gateways, because those of other machines may still be older. */
  readonly keepsLayout?: boolean | undefined;
  /** The user has confirmed `PREFIX_REQUIREMENT`. Without that, the prefix of an attached cluster keeps its layout. */
  readonly isConfirmed?: boolean | undefined;
  /** Those of the file of the cluster's project, some of which an earlier release may have ignored. */
  readonly projectSettings?: ClusterSettings | undefined;
}

export const PREFIX_REQUIREMENT =
  'Every gateway that uses this prefix, also on other machines,\nmust run conclave 0.10.0 or later.';

/** Receives a sentence before each step. */
export type OnUpgradeStep = (text: string) => void;

export function describeDataUpgrade(cluster: string, version: string): string {
  return `Upgraded the data of "${cluster}" to conclave ${version}.\nEarlier releases can no longer open it.`;
}

export function describeOtherVersion(cluster: string, other: OtherVersion): string {
  const { command, endpoint, installed, nodes, version } = other;
  const who = endpoint ? 'The endpoint' : nodes.join(', ');
  const release = endpoint && version === UNKNOWN_VERSION ? 'an earlier conclave' : `conclave ${version}`;
  const text = `${who} of "${cluster}" ${nodes.length > 1 ? 'run' : 'runs'} ${release}, but ${installed} is installed.`;
  return command === null ? `${text} Install ${version} or later.` : text;
}
