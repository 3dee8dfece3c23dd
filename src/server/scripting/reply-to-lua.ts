/** Turns the reply to a command into the Lua value that a script gets for it in Redis. */

import { countStep } from '../../base/progress/work-meter.js';
import { formatDouble } from '../../base/resp/double.js';
import {
  type BinaryString,
  BytesReply,
  DoubleReply,
  ErrorReply,
  MapReply,
  NestedMapReply,
  NULL_ARRAY,
  PairsReply,
  PushReply,
  type Reply,
  type SetReply,
  SimpleString,
  VerbatimReply,
} from '../../base/resp/reply.js';
import { outOfStack } from './limits.js';
import type { Stack } from './machine/stack.js';

/** Pushes a table with one field, such as `{ok = 'OK'}`. */
export function pushWrapped(lua: Stack, field: string, text: BinaryString): void {
  lua.pushTable(0, 1);
  lua.pushText(field);
  lua.pushText(text);
  lua.setPair();
}

export function pushReply(lua: Stack, reply: Reply, protocol: 2 | 3): void {
  countStep();
  if (typeof reply === 'string') lua.pushText(reply);
  else if (typeof reply === 'number' || typeof reply === 'bigint') lua.pushNumber(Number(reply));
  else if (reply === null || reply === NULL_ARRAY) {
    if (protocol === 2) lua.pushBoolean(false);
    else lua.pushNil();
  } else if (typeof reply === 'boolean') {
    if (protocol === 2) lua.pushNumber(Number(reply));
    else lua.pushBoolean(reply);
  } else if (Array.isArray(reply)) pushArray(lua, reply, protocol);
  else if (reply instanceof SimpleString) pushWrapped(lua, 'ok', reply.text);
  else if (reply instanceof ErrorReply) pushWrapped(lua, 'err', reply.message);
  else if (reply instanceof BytesReply) lua.pushText(reply.bytes);
  else if (reply instanceof PushReply) pushArray(lua, reply.items, protocol);
  else if (protocol === 2) pushReply(lua, inResp2(reply), protocol);
  else if (reply instanceof PairsReply) pushArray(lua, reply.entries, protocol);
  else pushResp3(lua, reply);
}

function pushArray(lua: Stack, items: readonly Reply[], protocol: 2 | 3): void {
  if (!lua.reserve(8)) throw outOfStack();
  lua.pushTable(items.length);
  for (let index = 0; index < items.length; index += 1) {
    pushReply(lua, items[index] as Reply, protocol);
    lua.setItem(index + 1);
  }
}

function inResp2(reply: Reply): Reply {
  if (reply instanceof DoubleReply) return formatDouble(reply.value);
  if (reply instanceof VerbatimReply) return reply.text;
  if (reply instanceof NestedMapReply) return reply.entries;
  return reply instanceof MapReply ? reply.entries.flat() : (reply as SetReply).items;
}

/** A type that only RESP3 has becomes a table with one field, which is named after the type. */
function pushResp3(lua: Stack, reply: Reply): void {
  if (!lua.reserve(8)) throw outOfStack();
  lua.pushTable(0, 1);
  if (reply instanceof DoubleReply) {
    lua.pushNumber(reply.value);
    lua.setField('double');
  } else if (reply instanceof VerbatimReply) {
    lua.pushLibrary({ string: reply.text, format: 'txt' });
    lua.setField('verbatim_string');
  } else {
    const isMap = reply instanceof MapReply;
    lua.pushTable();
    for (const [key, value] of isMap
      ? reply.entries
      : (reply as SetReply).items.map((item) => [item, true])) {
      pushReply(lua, key as Reply, 3);
      pushReply(lua, value as Reply, 3);
      lua.setPair();
    }
    lua.setField(isMap ? 'map' : 'set');
  }
}
