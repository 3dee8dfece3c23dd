/** The faults that FAULT begins, in the words of `conclave fault`, so that the tools list and replace them like their own. */

import type { LinkRule } from '../../../../contracts/faults/link-rule.js';
import { ALL_PEERS, type Peers } from '../../../../contracts/faults/node-fault.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { LinkDirection } from '../../faults/link-faults.js';
import type { NewFault } from '../../faults/node-faults.js';

/** One direction of the link with a peer; null: with all peers. */
export interface Link {
  readonly node: NodeId;
  readonly peer: NodeId | null;
  readonly direction: LinkDirection;
}

export function isolationOf(node: NodeId): NewFault {
  const text = `isolate ${node}`;
  return {
    text,
    slot: text,
    parts: [{ of: 'links', peers: ALL_PEERS, directions: 'both', rule: { type: 'cut' } }],
  };
}

export function linkFaultOf(link: Link, rule: LinkRule): NewFault {
  const { from, to } = endsOf(link);
  const options = [from === null ? '' : ` --from ${from}`, to === null ? '' : ` --to ${to}`];
  const peers: Peers = link.peer === null ? ALL_PEERS : { type: 'only', nodes: [link.peer] };
  return {
    text: `${wordsOf(rule)}${options.join('')}`,
    slot: `${rule.type}${slotEndOf(link)}`,
    parts: [{ of: 'links', peers, directions: link.direction, rule }],
  };
}

/** The slots of all rules of a link end with it. */
export function slotEndOf(link: Link): string {
  const { from, to } = endsOf(link);
  return ` ${from ?? ''}>${to ?? ''}`;
}

function endsOf({ direction, node, peer }: Link): {
  readonly from: NodeId | null;
  readonly to: NodeId | null;
} {
  return direction === 'out' ? { from: node, to: peer } : { from: peer, to: node };
}

function wordsOf(rule: LinkRule): string {
  switch (rule.type) {
    case 'cut':
      return 'drop --probability 1';
    case 'drop':
    case 'duplicate':
      return `${rule.type} --probability ${rule.probability}`;
    case 'delay':
      return `delay ${rule.delayMs}ms${rule.jitterMs === 0 ? '' : ` --jitter ${rule.jitterMs}ms`}`;
    case 'reorder':
      return `reorder ${rule.withinMs}ms`;
    case 'throttle':
      return `throttle ${rule.bytesPerSecond}B/s`;
  }
}
