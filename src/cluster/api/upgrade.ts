/** Processes that run another version of conclave than the installed one, and what an upgrade reports. */

export interface OtherVersion {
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

export interface UpgradeResult {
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
}

/** Receives a sentence before each step. */
export type OnUpgradeStep = (text: string) => void;

export function describeDataUpgrade(cluster: string, version: string): string {
  return `Upgraded the data of "${cluster}" to conclave ${version}.\nEarlier releases can no longer open it.`;
}

export function describeOtherVersion(cluster: string, other: OtherVersion): string {
  const { command, endpoint, installed, nodes, version } = other;
  const who = endpoint ? 'The endpoint' : nodes.join(', ');
  const text = `${who} of "${cluster}" ${nodes.length > 1 ? 'run' : 'runs'} conclave ${version}, but ${installed} is installed.`;
  return command === null ? `${text} Install ${version} or later.` : text;
}
