/** A handler can touch only what its type names. The type check of the tests holds this. */
import { expect, expectTypeOf, it } from 'vitest';
import { immediately, type NodeBehaviour } from '../../../../src/server/redis/context/node-command.js';
import type { Client, Uses } from '../../../../src/server/redis/context/server-context.js';
import { echo, select } from '../../../../src/server/redis/node-commands/connection.js';

it('has only the named members of the client and of its server', () => {
  type Caller = Uses<'name', 'engine'>;
  expectTypeOf<keyof Caller>().toEqualTypeOf<'name' | 'server'>();
  expectTypeOf<keyof Caller['server']>().toEqualTypeOf<'engine'>();
  expectTypeOf<Client>().toExtend<Caller>();
});

it('does not take a function that uses more than the handler names', () => {
  const run = immediately((client: Uses<'database' | 'name'>) => client.name);
  expectTypeOf({ run }).not.toExtend<NodeBehaviour<Uses<'name'>>>();
  expectTypeOf({ run }).toExtend<NodeBehaviour<Client>>();
});

it('runs a handler with no more than it names', () => {
  const client = { database: 0, server: {} };
  const replies: unknown[] = [];
  select.run(client, ['SELECT', '3'], () => replies.push(client.database));
  echo.run(undefined, ['ECHO', 'x'], (reply) => replies.push(reply));
  expect(replies).toEqual([3, 'x']);
});
