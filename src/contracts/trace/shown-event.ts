/** Events as users see them. The proxy is a part of the endpoint, so its role, its term and its log are no news. */

import { isProxyName, processName, senderName } from '../members/proxy-name.js';
import { withoutProxy } from '../report/membership.js';
import { type ClusterEvent, isAboutNode } from './events.js';

/** Null if the event is left out. */
export function shownEvent(event: ClusterEvent): ClusterEvent | null {
  if (event.type === 'operationsChosen') return { ...event, node: senderName(event.node) };
  if (event.type === 'ballotConflict') {
    const winner = event.winner && { ...event.winner, nodeId: senderName(event.winner.nodeId) };
    return { ...event, node: senderName(event.node), winner };
  }
  if (isProxyName(event.node) && !isAboutNode(event)) return null;
  const node = processName(event.node);
  if ('peer' in event) return { ...event, node, peer: processName(event.peer) };
  if (event.type === 'snapshotSendStarted') return { ...event, to: senderName(event.to) };
  return 'configuration' in event
    ? { ...event, configuration: withoutProxy(event.configuration) }
    : { ...event, node };
}
