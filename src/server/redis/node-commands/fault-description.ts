/** The faults that FAULT begins, in the words of `conclave fault`, so that the tools list and replace them like their own. */

import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import type { ClientRule } from '../../../contracts/faults/client-rule.js';
import { RATE_MAX, RATE_MIN } from '../../../contracts/faults/clock-rule.js';
import type { LinkRule } from '../../../contracts/faults/link-rule.js';
import {
  ALL_PEERS,
  type LinkDirection,
  type NodeFault,
  type Peers,
} from '../../../contracts/faults/node-fault.js';
import type { NewFault } from '../../../contracts/faults/saved-fault.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import { SYNTAX_ERROR } from '../../store/errors.js';
import { BAD_DELAY, delayMsOf, shiftMsOf } from './fault-arguments.js';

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

const BAD_RATE = new ErrorReply(`ERR rate must be a number from ${RATE_MIN} to ${RATE_MAX}`);
const BAD_SHIFT = new ErrorReply('ERR the shift must be an integer number of milliseconds');

const CLIENT_RULES: ReadonlyMap<string, ClientRule> = new Map([
  ['CUT', { type: 'cut' }],
  ['RESET', { type: 'reset' }],
  ['REFUSE', { type: 'refuse' }],
  ['HALF-OPEN', { type: 'half-open' }],
]);

type MakeFault = (node: NodeId, name: string, value: BinaryString | undefined) => NewFault | ErrorReply;

/** By subcommand. `value`: the word after the name of the rule, if there is one. */
export const OWN_FAULTS: ReadonlyMap<string, MakeFault> = new Map([
  ['DISK', diskFault],
  ['CLOCK', clockFault],
  ['CLIENT', clientFault],
]);

function diskFault(node: NodeId, name: string, value: BinaryString | undefined): NewFault | ErrorReply {
  if (name === 'SLOW' && value !== undefined) {
    const delayMs = delayMsOf(value);
    if (delayMs === null) return BAD_DELAY;
    return faultOf('slow-disk', node, ` ${delayMs}ms`, { of: 'disk', rule: { type: 'slow', delayMs } });
  }
  if (value !== undefined) return SYNTAX_ERROR;
  if (name === 'FULL') return faultOf('full-disk', node, '', { of: 'disk', rule: { type: 'full' } });
  if (name !== 'FAILING') return SYNTAX_ERROR;
  return faultOf('failing-disk', node, '', { of: 'disk', rule: { type: 'failing' } });
}

function clockFault(node: NodeId, name: string, value: BinaryString = ''): NewFault | ErrorReply {
  if (name === 'SHIFT') {
    const byMs = shiftMsOf(value);
    if (byMs === null) return BAD_SHIFT;
    const text = `clock ${node} ${byMs < 0 ? '' : '+'}${byMs}ms`;
    return { text, slot: `shift ${node}`, parts: [{ of: 'clock', rule: { type: 'shift', byMs } }] };
  }
  if (name !== 'DRIFT') return SYNTAX_ERROR;
  const rate = /^\d+(\.\d+)?$/.test(value) ? Number(value) : Number.NaN;
  if (!(rate >= RATE_MIN && rate <= RATE_MAX)) return BAD_RATE;
  const text = `clock ${node} --drift ${rate}`;
  return { text, slot: `drift ${node}`, parts: [{ of: 'clock', rule: { type: 'drift', rate } }] };
}

function clientFault(node: NodeId, name: string, value: BinaryString | undefined): NewFault | ErrorReply {
  if (name === 'DELAY' && value !== undefined) {
    const delayMs = delayMsOf(value);
    return delayMs === null ? BAD_DELAY : clientFaultOf(node, { type: 'delay', delayMs }, ` ${delayMs}ms`);
  }
  const rule = value === undefined ? CLIENT_RULES.get(name) : undefined;
  return rule === undefined ? SYNTAX_ERROR : clientFaultOf(node, rule, '');
}

function clientFaultOf(node: NodeId, rule: ClientRule, time: string): NewFault {
  const text = `client ${node} ${rule.type}${time}`;
  return { text, slot: `client ${rule.type} ${node}`, parts: [{ of: 'clients', rule }] };
}

function faultOf(kind: string, node: NodeId, value: string, part: NodeFault): NewFault {
  return { text: `${kind} ${node}${value}`, slot: `${kind} ${node}`, parts: [part] };
}
