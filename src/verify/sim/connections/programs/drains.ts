/** A tool that has a node turn its applications away with DRAIN, as the manager does before it changes the node. */

import { ErrorReply } from '../../../../base/resp/reply.js';
import { unanswered } from '../../../../cluster/api/client-error.js';
import type { NodeConnection } from '../../../../cluster/client/node-connection.js';
import { isDraining } from '../../../../contracts/draining/draining.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Actor, ANSWER_MS_MAX } from './actor.js';

const PAUSE_MS_MAX = 6000;
const HOLD_MS_MAX = 1000;

export function startDrains(world: ClientWorld): readonly Client[] {
  // A drain closes connections and takes a node away, which the promises of these runs do not allow for.
  if (world.losesNoReply || world.knowsOutcomes || world.plan.proxy !== undefined) return [];
  const actor = new Actor(world, 'drainer');
  const ask = (connection: NodeConnection | null, ...words: string[]): Promise<boolean> | boolean =>
    connection?.call(words, ANSWER_MS_MAX).then(
      (reply) => !(reply instanceof ErrorReply),
      (error) => unanswered(error) ?? false,
    ) ?? false;
  actor.repeat(PAUSE_MS_MAX, async () => {
    const node = actor.random.pick(actor.access.members);
    const [tool, early] = await Promise.all([actor.connect(node), actor.connect(node)]);
    // A reply shows that the node has accepted the connection before the drain.
    if ((await ask(early, 'PING')) && (await ask(tool, 'DRAIN'))) {
      await actor.sleep(HOLD_MS_MAX);
      const late = await actor.connect(node);
      const isServed = (await ask(early, 'PING')) || (await ask(late, 'PING'));
      // The drain lasts for as long as the connection of the tool does.
      const isHeld = isDraining((await tool?.call(['PING'], ANSWER_MS_MAX).catch(unanswered)) ?? null);
      actor.require(
        !(isServed && isHeld),
        'drained nodes serve nobody',
        `was served by ${node.id} during its drain`,
      );
      late?.close();
    }
    tool?.close();
    early?.close();
  });
  return [actor];
}
