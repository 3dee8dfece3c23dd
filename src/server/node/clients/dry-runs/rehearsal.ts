/** Dry runs (`server/replica/dry-runs/`) of the requests of a client, with the replies that the client would get. */
import type { Reply } from '../../../../base/resp/reply.js';
import { shardOfSlot } from '../../../../contracts/shards/slots.js';
import { type DryRun, dryRun, type KeyWrite, withoutChange } from '../../../replica/dry-runs/dry-run.js';
import { nearestOf } from '../../../replica/shards/command-router.js';
import { slotOfCommand } from '../../../replica/shards/command-shard.js';
import { commandTable } from '../../../store/commands/command-table.js';
import type { ScriptShard } from '../../../store/commands/scripts/script-slots.js';
import { requestFailed } from '../../../store/request-bugs.js';
import { withReceivers } from '../pubsub/pubsub.js';
import type { Request } from '../requests/request.js';
import type { Client } from '../server-context.js';
import { coveredShards, shardsOf } from '../shards/shard-scope.js';

export interface RehearsalOptions {
  /** As on a replica of Redis: the first write of a script fails with `READONLY`. Other writes are the caller's to refuse. */
  readonly isReplica?: boolean;
}

/** What a request has the engine write; null for a read, a transaction of reads, or a command of the node. */
export function writeOf(request: Request): KeyWrite | null {
  const subject =
    request.type === 'alone' ? request.subject : request.type === 'write' ? request.command : null;
  if (subject === undefined || subject === null) return null;
  const commands = subject.kind === 'single' ? [subject] : subject.commands;
  const writes = commands.some(({ arguments: [name = ''] }) => commandTable.get(name)?.kind === 'write');
  return writes ? subject : null;
}

/**
 * The same request with the same reply, but without effect on the data. It waits for earlier requests, and so sees their writes.
 * A blocking command does not block. A request without a write stays as it is.
 */
export function withoutEffect(client: Client, request: Request, options: RehearsalOptions = {}): Request {
  const write = writeOf(request);
  if (write === null) return request;
  const replyOf = async (): Promise<Reply> => (await rehearse(client, write, options)).reply;
  return {
    type: 'alone',
    run: (answer) => {
      if (request.type === 'alone' && request.runWith !== undefined)
        request.runWith((_transaction, done) => void replyOf().then(done), answer);
      else {
        const words = write.kind === 'single' ? write.arguments : [];
        void replyOf().then((reply) => answer(withReceivers(client.server.subscriptions, words, reply)));
      }
    },
  };
}

/** Never rejects. Call it once the earlier requests of the client are answered. */
export async function rehearse(
  client: Client,
  write: KeyWrite,
  { isReplica = false }: RehearsalOptions = {},
): Promise<DryRun> {
  const { engine, information, interpreter, log } = client.server;
  try {
    return await dryRun(write, {
      engine,
      interpreter,
      isReplica,
      clusterVersion: information.clusterVersion(),
      shard: shardFor(client, write),
      wallMs: () => Date.now() + information.clockAheadMs(),
      random: Math.random,
    });
  } catch (error) {
    const name = write.kind === 'single' ? (write.arguments[0] ?? '') : 'EXEC';
    return withoutChange(requestFailed(log, name, error));
  }
}

function shardFor(client: Client, write: KeyWrite): ScriptShard | undefined {
  const { configuration, engine } = client.server;
  const all = shardsOf(engine)?.all;
  if (all === undefined) return undefined;
  const slot = slotOfCommand(write);
  const count = all.length;
  if (typeof slot === 'number') return { id: shardOfSlot(slot, count), count };
  const covered = client.shardScope === 'LED' ? all : coveredShards(client);
  return { id: nearestOf(covered, configuration.nodeId).id, count };
}
