/**
 * The messages of publish/subscribe in etcd. A gateway puts those of one transaction into one key, outside the
 * databases, and all gateways see each value of that key in their watch streams. Gateways of different versions
 * share it, so never change this layout: each message is `m`, or `s` if it is sharded, the lengths of its channel
 * and its payload in decimal, each followed by a colon, and then both.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import type { Publication } from '../../store/publication.js';

/** After the prefix. */
export const MESSAGES_NAME = 'pubsub/messages';

export function encodeMessage({ channel, isSharded, payload }: Publication): BinaryString {
  return `${isSharded ? 's' : 'm'}${channel.length}:${payload.length}:${channel}${payload}`;
}

/** Ends at the first bytes that are no message: another program may have written the key. */
export function* decodeMessages(list: BinaryString): Iterable<Publication> {
  const head = /([ms])(\d{1,4}):(\d{1,9}):/y;
  for (let match = head.exec(list); match !== null; match = head.exec(list)) {
    const start = head.lastIndex;
    const middle = start + Number(match[2]);
    const end = middle + Number(match[3]);
    if (end > list.length) return;
    head.lastIndex = end;
    yield {
      isSharded: match[1] === 's',
      channel: list.slice(start, middle),
      payload: list.slice(middle, end),
    };
  }
}
