/** WATCH of a missing key, which shares its version with other keys. */
import { expect, it } from 'vitest';
import { NULL_ARRAY } from '../../../../../src/base/resp/reply.js';
import { DELETION_VERSION_COUNT } from '../../../../../src/server/store/keyspace/database.js';
import { KeyBytes } from '../../../../../src/server/store/keyspace/key-bytes.js';
import { single, VirtualCluster } from '../../virtual-cluster.js';

const placeOf = (key: string): number => KeyBytes.of(key).hash % DELETION_VERSION_COUNT;
let other = 0;
while (placeOf(String(other)) !== placeOf('k')) other += 1;

it.each([
  [[], [1]],
  [['SET k 1'], NULL_ARRAY],
  [['SET k 1', 'DEL k'], NULL_ARRAY],
  [['SET k 1', 'DEL k', '#VERSION k'], NULL_ARRAY],
  [['SET k 1 PX 1'], NULL_ARRAY],
  [['SET k 1', 'FLUSHALL'], NULL_ARRAY],
  [['SET k 1', 'SWAPDB 0 1'], NULL_ARRAY],
])('only a change of the key itself aborts: %j', async (changes, reply) => {
  const cluster = await new VirtualCluster('raft').restart();
  const [version] = await cluster.ask('n2', '#VERSION k');
  for (const text of [...changes, `SET ${other} 1`, `DEL ${other}`]) await cluster.ask('n2', text);
  await cluster.pass(50);
  const watched = [{ database: 0, key: 'k', version: Number(version) }];
  const command = { kind: 'transaction', watched, commands: [single('INCR n')] } as const;
  expect(await cluster.call('n2', (engine, done) => engine.write(command, done))).toEqual(reply);
});
