/** Takes a message out of a wrapper, such as serde's `{"type": "raft", "msg": {"PreVote": {…}}}`. */

import { isObject } from '../../../base/text/json.js';
import type { Body } from './reading.js';
import { isRaftType } from './spellings.js';

const TAG_FIELD = /^((msg|message|rpc)_?)?(type|kind|tag|t)$/i;
const PROTOCOL_FIELDS = ['type', 'msg_id', 'in_reply_to'];
const DEPTH_MAX = 2;

/** The fields of the wrapper and of its content, with the tag as their type. A body without a tag of Raft stays as it is. */
export function unwrap(body: Body): Body {
  return contentOf(body, 0) ?? body;
}

function contentOf(body: Body, depth: number): Body | null {
  if (isRaftType(body.type)) return body;
  const fields = Object.entries(body).filter(([name]) => !PROTOCOL_FIELDS.includes(name));
  const tag = fields.find(([name, value]) => TAG_FIELD.test(name) && isRaftType(value));
  if (tag !== undefined) return { ...body, type: tag[1] };
  const capitalized = fields.filter(([name]) => /^[A-Z]/.test(name));
  for (const [name, value] of fields) {
    if (!isObject(value) || depth === DEPTH_MAX) continue;
    // An ordinary field may be called "vote" or "snapshot" too.
    const isVariant = fields.length === 1 || (capitalized.length === 1 && capitalized[0]?.[0] === name);
    const content = isVariant && isRaftType(name) ? { ...value, type: name } : contentOf(value, depth + 1);
    const { [name]: _content, ...wrapper } = body;
    if (content !== null) return { ...content, ...wrapper, type: content.type };
  }
  return null;
}
