/** Faults of links, as tests inject them. */
import type { LinkRule } from '../../../src/contracts/faults/link-rule.js';
import { ALL_PEERS, type LinkDirections, type LinkFault } from '../../../src/contracts/faults/node-fault.js';

export const ISOLATED: LinkFault = {
  of: 'links',
  peers: ALL_PEERS,
  directions: 'both',
  rule: { type: 'cut' },
};

export function linkFault(directions: LinkDirections, peer: string, rule: LinkRule): LinkFault {
  return { of: 'links', peers: { type: 'only', nodes: [peer] }, directions, rule };
}
