/** Events as users see them. The proxy is a part of the endpoint, so its role, its term and its log are no news. */

import { ENDPOINT_WORD, isProxyName, PROXY_WORD } from '../members/proxy-name.js';
import { withoutProxy } from '../report/membership.js';
import { type ClusterEvent, isAboutNode } from './events.js';

/** Null if the event is left out. A cluster that was recovered from its proxy has one of `voters` with such a name. */
export function shownEvent(event: ClusterEvent, voters: readonly string[]): ClusterEvent | null {
  const isProxy = (id: string): boolean => isProxyName(id) && !voters.includes(id);
  const sender = (id: string): string => (isProxy(id) ? ENDPOINT_WORD : id);
  const named = (id: string): string => (isProxy(id) ? PROXY_WORD : id);
  if (event.type === 'operationsChosen') return { ...event, node: sender(event.node) };
  if (event.type === 'ballotConflict') {
    const winner = event.winner && { ...event.winner, nodeId: sender(event.winner.nodeId) };
    return { ...event, node: sender(event.node), winner };
  }
  if (isProxy(event.node) && !isAboutNode(event)) return null;
  const node = named(event.node);
  if ('peer' in event) return { ...event, node, peer: named(event.peer) };
  if (event.type === 'snapshotSendStarted') return { ...event, to: sender(event.to) };
  return 'configuration' in event
    ? { ...event, configuration: withoutProxy(event.configuration) }
    : { ...event, node };
}
