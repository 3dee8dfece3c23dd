import { expect, it } from 'vitest';
import { COMMAND_NAMES, redisSyntax } from '../../../../src/base/resp/catalog/catalog.js';
import { MapReply, type Reply, SetReply, SimpleString } from '../../../../src/base/resp/reply.js';
import { documentedArguments } from '../../../../src/server/redis/descriptions/syntax-arguments.js';

/** Converts maps to objects, sets to lists and simple strings to text, at every depth. */
function plain(reply: Reply): unknown {
  if (reply instanceof MapReply) {
    return Object.fromEntries(reply.entries.map(([name, value]) => [String(name), plain(value)]));
  }
  if (reply instanceof SetReply) return reply.items.map((item) => plain(item));
  if (reply instanceof SimpleString) return reply.text;
  return Array.isArray(reply) ? reply.map((item) => plain(item)) : reply;
}

it('parses words, tokens with a value, and optional and repeated parts', () => {
  expect(plain(documentedArguments('key … [COUNT number]'))).toEqual([
    { name: 'key', type: 'key', flags: ['multiple'] },
    { name: 'number', type: 'integer', token: 'COUNT', flags: ['optional'] },
  ]);
});

it('parses alternatives, and repeated pairs', () => {
  expect(plain(documentedArguments('key value … [NX|EX seconds]'))).toEqual([
    {
      name: 'data',
      type: 'block',
      flags: ['multiple'],
      arguments: [
        { name: 'key', type: 'key' },
        { name: 'value', type: 'string' },
      ],
    },
    {
      name: 'option',
      type: 'oneof',
      flags: ['optional'],
      arguments: [
        { name: 'nx', type: 'pure-token', token: 'NX' },
        { name: 'seconds', type: 'integer', token: 'EX' },
      ],
    },
  ]);
});

it('leaves no syntax characters in the names of any command', () => {
  const namesIn = (reply: Reply): Reply[] => {
    if (reply instanceof MapReply) {
      return reply.entries.flatMap(([field, value]) => (field === 'name' ? [value] : namesIn(value)));
    }
    if (reply instanceof SetReply) return reply.items.flatMap(namesIn);
    return Array.isArray(reply) ? reply.flatMap(namesIn) : [];
  };
  const names = COMMAND_NAMES.flatMap((name) => namesIn(documentedArguments(redisSyntax(name) ?? '')));
  expect(names.filter((name) => !/^[a-z-]+$/.test(String(name)))).toEqual([]);
});
