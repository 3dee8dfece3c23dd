/** Chooses the shard and the target of `fault migrate`, as far as the user has left them open. */

import { UserError } from '../../../base/errors/user-error.js';
import type { MigrationChoice } from '../../../contracts/faults/fault-kind.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { Backend } from '../backend.js';
import { clusterOption } from '../clusters.js';

/** `wanted` and `selector` are null if any will do. `resolve` returns the nodes of a selector. */
export async function chooseMigration(
  backend: Pick<Backend, 'describe' | 'name' | 'needsOption'>,
  resolve: (selector: string) => Promise<readonly string[]>,
  wanted: ShardId | null,
  selector: string | null,
): Promise<MigrationChoice> {
  const isRandom = selector?.toLowerCase() === 'random';
  const named = selector === null || isRandom ? null : await resolve(selector);
  // This waits for an election, or says that the shard has no leader.
  if (wanted !== null) await resolve(`leader:${wanted}`);
  const { nodes, shards } = await backend.describe();
  const isUp = (node: string): boolean => nodes.some(({ id, reachable }) => id === node && reachable);
  const possible = shards
    .filter(({ id, leader }) => leader !== null && id === (wanted ?? id))
    .flatMap(({ id, leader, replicas }) =>
      replicas.filter((node) => node !== leader && isUp(node)).map((target) => ({ shard: id, target })),
    );
  const led = ({ target }: MigrationChoice): number =>
    shards.filter(({ leader }) => leader === target).length;
  // Clients know the masters already, so a node that leads nothing comes last.
  const ranked = possible
    .filter(({ target }) => named?.includes(target) ?? true)
    .sort(
      (one, other) =>
        Number(led(one) === 0) - Number(led(other) === 0) || one.shard - other.shard || led(one) - led(other),
    );
  // A node that is drawn may be unable to take the shard, which is no mistake of the user.
  const drawn = isRandom ? await resolve('random') : [];
  const chosen = ranked.find(({ target }) => drawn.includes(target)) ?? ranked[0];
  if (chosen !== undefined) return chosen;
  const others = [...new Set(possible.map(({ target }) => target))].sort();
  const subject = wanted === null ? 'No shard can' : `Shard ${wanted} cannot`;
  throw new UserError(
    'NO_SUCCESSOR',
    `${subject} migrate${named === null ? '' : ` to ${named.join(', ')}`}: the target must be a running follower of the shard.`,
    others.length > 0
      ? `Choose one of ${others.join(', ')}.`
      : `See: conclave status${clusterOption(backend)}`,
  );
}
