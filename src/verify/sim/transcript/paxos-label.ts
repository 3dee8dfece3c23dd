/** The label of a Paxos message's arrow: its content in a few words. */

import { registerText } from '../../../contracts/trace/register-text.js';
import { type Ballot, ballotText } from '../../../protocols/paxos/ballot.js';
import type { PaxosMessage } from '../../../protocols/paxos/messages.js';
import type { RegisterValue } from '../../../protocols/paxos/register.js';

export function paxosLabel(message: PaxosMessage, isDelivered: boolean): string {
  const remark = (text: string): string => (isDelivered ? ` (${text})` : '');
  switch (message.type) {
    case 'prepare':
      return `prepare ${registerText(message.key)} ${marked(message.ballot)}`;
    case 'promise': {
      const { accepted, ballot, key } = message;
      const state =
        accepted === null
          ? 'nothing accepted'
          : `accepted ${valueText(accepted.value)} ${marked(accepted.ballot)}`;
      return `promise ${registerText(key)} ${marked(ballot)}${remark(state)}`;
    }
    case 'accept':
      return `accept ${registerText(message.key)} = ${valueText(message.value)} ${marked(message.ballot)}`;
    case 'accepted':
      return `accepted ${registerText(message.key)} ${marked(message.ballot)}`;
    case 'rejected': {
      const { ballot, key, promised } = message;
      const why = promised === null ? 'outdated age' : `promised ${marked(promised)}`;
      return `rejected ${registerText(key)} ${marked(ballot)}${remark(why)}`;
    }
    case 'chosen':
      return `chosen: ${message.registers.map(({ key, ballot }) => `${registerText(key)} ${marked(ballot)}`).join(', ')}`;
    case 'invalidate':
      return `invalidate ${message.registers.map(({ key }) => registerText(key)).join(', ')}`;
    case 'invalidated':
      return `invalidated, age ${message.age}`;
    case 'raiseAges':
      return `ages ${message.ages.map(({ nodeId, age }) => `${nodeId}:${age}`).join(' ')}`;
    case 'agesRaised':
      return 'ages raised';
    case 'remove':
      return `remove ${message.registers.map(({ key }) => registerText(key)).join(', ')}`;
    case 'removed':
      return 'removed';
    case 'recall':
      return 'which counters are used?';
    case 'recalled':
      return `counters through ${message.counter}`;
    case 'raiseFloor':
      return `reject ballots below ${marked(message.floor)}`;
    case 'floorRaised':
      return 'floor raised';
    case 'configured':
      return `configuration ${message.membership.version}`;
    case 'scan':
      return 'list registers';
    case 'scanned':
      return `${message.registers.length} registers`;
  }
}

function marked(ballot: Ballot): string {
  return `#${ballotText(ballot)}`;
}

/** The state of a key begins with a byte for its encoding, then its expiry time if it has one. */
function valueText({ state }: RegisterValue): string {
  if (state === null) return 'tombstone';
  const text = state.slice(state.charCodeAt(0) >= 4 ? 9 : 1);
  return text.length > 16 ? `${text.slice(0, 15)}~` : text.replace(/[^\x20-\x7e]/g, '?');
}
