/** A fault as one node carries it out. A fault of the cluster may have parts at several nodes. */

import { isProxyName, processName } from '../members/proxy-name.js';
import type { CertificateFault } from './certificate-rule.js';
import { type ClientRule, describeClientRule } from './client-rule.js';
import { type ClockRule, describeClockRule } from './clock-rule.js';
import { type CommandRule, describeCommandRule } from './command-rule.js';
import { type DiskRule, describeDiskRule } from './disk-rule.js';
import { describeRule, hasEffect, type LinkRule } from './link-rule.js';
import { describeMigrationRule, type MigrationRule } from './migration-rule.js';
import { describeRedisRule, type RedisRule } from './redis-rule.js';

/** The peers that a fault concerns. Nodes that join later are among those of `except`. */
export type Peers =
  | { readonly type: 'only'; readonly nodes: readonly string[] }
  | { readonly type: 'except'; readonly nodes: readonly string[] };

export const ALL_PEERS: Peers = { type: 'except', nodes: [] };

/** What the node sends (`out`), what it receives (`in`), or both. */
export type LinkDirections = LinkDirection | 'both';

/** What a node sends to a peer (`out`), or receives from it (`in`). */
export type LinkDirection = 'out' | 'in';

export interface LinkFault {
  readonly of: 'links';
  readonly peers: Peers;
  readonly directions: LinkDirections;
  readonly rule: LinkRule;
}

export type NodeFault =
  | LinkFault
  | { readonly of: 'disk'; readonly rule: DiskRule }
  | { readonly of: 'clock'; readonly rule: ClockRule }
  | { readonly of: 'clients'; readonly rule: ClientRule }
  | { readonly of: 'commands'; readonly rule: CommandRule }
  | { readonly of: 'redis'; readonly rule: RedisRule }
  | { readonly of: 'slots'; readonly rule: MigrationRule }
  | { readonly of: 'certificate'; readonly rule: CertificateFault };

/** Whether conclave injects the fault where a node talks to its peers, its disk or its clock. Gateways to etcd do not. */
export function needsOwnData({ of }: NodeFault): boolean {
  return of === 'links' || of === 'disk' || of === 'clock';
}

/** Whether every node needs the fault, also one that joins later, since a client may connect to any. */
export function isForEveryNode(fault: NodeFault): boolean {
  return !needsOwnData(fault) && fault.of !== 'clients';
}

export function concerns(peers: Peers, peer: string): boolean {
  return peers.nodes.includes(peer) === (peers.type === 'only');
}

/** Whether the fault affects the node. A probability or delay of 0 does not. */
export function isEffective(fault: NodeFault): boolean {
  switch (fault.of) {
    case 'links':
      return hasEffect(fault.rule);
    case 'disk':
      return fault.rule.type !== 'slow' || fault.rule.delayMs > 0;
    case 'clock':
      return fault.rule.type === 'shift' ? fault.rule.byMs !== 0 : fault.rule.rate !== 1;
    case 'clients':
      return fault.rule.type !== 'delay' || fault.rule.delayMs > 0;
    case 'commands':
      return fault.rule.probability > 0;
    case 'redis':
    case 'slots':
    case 'certificate':
      return true;
  }
}

/** As shown in the status of the node: `isolated`, `link to n2 is cut`, `disk is full`. */
export function describeNodeFault(fault: NodeFault): string {
  switch (fault.of) {
    case 'links':
      return describeLinks(fault);
    case 'disk':
      return `disk ${describeDiskRule(fault.rule)}`;
    case 'clock':
      return `clock ${describeClockRule(fault.rule)}`;
    case 'clients':
      return `clients ${describeClientRule(fault.rule)}`;
    case 'commands':
      return `command ${describeCommandRule(fault.rule)}`;
    case 'redis':
      return describeRedisRule(fault.rule);
    case 'slots':
      return describeMigrationRule(fault.rule);
    case 'certificate':
      return `certificate ${fault.rule}`;
  }
}

/** Whether this is the description of a fault of links. */
export function describesLinks(description: string): boolean {
  return description === ISOLATED || Object.values(LINK_NAMES).some((name) => description.startsWith(name));
}

/** Whether this is the description of a node that is cut off from all others, or from all but its group. */
export function describesCutOff(description: string): boolean {
  const isOfAll = description.startsWith(`${LINK_NAMES.both} ${ALL_NODES}`);
  return description === ISOLATED || (isOfAll && description.endsWith(describeRule({ type: 'cut' })));
}

const ISOLATED = 'isolated';
const ALL_NODES = 'all nodes';
const LINK_NAMES: Readonly<Record<LinkDirections, string>> = {
  in: 'link from',
  out: 'link to',
  both: 'link with',
};

function describeLinks({ directions, peers, rule }: LinkFault): string {
  // The faults of the proxy say on which side it is.
  const shown =
    peers.type === 'only' ? peers.nodes.map(processName) : peers.nodes.filter((id) => !isProxyName(id));
  const isAll = peers.type === 'except' && shown.length === 0;
  if (isAll && directions === 'both' && rule.type === 'cut') return ISOLATED;
  const names = shown.join(', ');
  const concerned = isAll ? ALL_NODES : peers.type === 'only' ? names : `${ALL_NODES} except ${names}`;
  return `${LINK_NAMES[directions]} ${concerned} ${describeRule(rule)}`;
}
