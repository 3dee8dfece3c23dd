/**
 * The names of proxies. A proxy can be added and replaced while the other nodes run, so those know it only by its name. To users, it is
 * a part of the endpoint: they see one of two words in place of that name, and no list of members has it.
 */

import type { Ballot } from '../../protocols/paxos/ballot.js';

/** A number follows it, which is higher for each new proxy of a cluster. */
export const PROXY_LETTER = 'p';
/** It stands for the process of the proxy, also in selectors. If a node has this name, a selector means that node. */
export const PROXY_WORD = 'proxy';
/** It stands for the proxy where that sends messages and proposes ballots. */
export const ENDPOINT_WORD = 'endpoint';

const PROXY_NAME = new RegExp(`^${PROXY_LETTER}\\d+$`);

export function isProxyName(name: string): boolean {
  return PROXY_NAME.test(name);
}

export function processName(id: string): string {
  return isProxyName(id) ? PROXY_WORD : id;
}

export function senderName(id: string): string {
  return isProxyName(id) ? ENDPOINT_WORD : id;
}

/** For example `17.n2` or `17.endpoint`. */
export function shownBallot({ counter, nodeId }: Ballot): string {
  return `${counter}.${senderName(nodeId)}`;
}
