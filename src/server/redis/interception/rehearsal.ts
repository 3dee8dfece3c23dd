/** Dry runs (`server/replica/services/dry-runs/`) of the requests of a client, with the replies that the client would get. */

import type { Reply } from '../../../base/resp/reply.js';
import { shardOfSlot } from '../../../contracts/shards/slots.js';
import type { Answer } from '../../replica/contract/engine.js';
import {
  type DryRun,
  type DryRunContext,
  dryRun,
  withoutChange,
} from '../../replica/services/dry-runs/dry-run.js';
import { slotOfCommand } from '../../replica/shared/command-shard.js';
import { nearestOf } from '../../replica/shared/shard-choices.js';
import type { ClientCommand } from '../../store/command.js';
import { commandTable } from '../../store/commands/command-table.js';
import type { Interpreter } from '../../store/commands/scripts/interpreter.js';
import type { ScriptShard } from '../../store/commands/scripts/script-slots.js';
import { requestFailed } from '../../store/request-bugs.js';
import type { LoneTask, Request } from '../context/request.js';
import type { Client } from '../context/server-context.js';
import { withReceivers } from '../pubsub/publishing.js';
import { coveredShards } from '../shards/shard-scope.js';

/** What a request has the engine write; null for a read, a transaction of reads, or a command of the node. */
export function writeOf(request: Request): ClientCommand | null {
  const subject =
    request.type === 'alone' ? request.subject : request.type === 'write' ? request.command : null;
  if (subject === undefined || subject === null) return null;
  const commands = subject.kind === 'single' ? [subject] : subject.commands;
  const writes = commands.some(({ arguments: [name = ''] }) => commandTable.get(name)?.kind === 'write');
  return writes ? subject : null;
}

/** The request of a write in a form that waits for earlier requests, as a dry run before it must. */
export function asLoneTask(client: Client, request: Request, write: ClientCommand): LoneTask {
  if (request.type === 'alone') return request;
  return {
    type: 'alone',
    subject: write,
    run: (answer) =>
      client.server.engine.write(write, (reply) => answerWith(client, { subject: write }, reply, answer)),
  };
}

/** Completes a write as if the engine had given this reply. The node's own commands in a transaction do run. */
export function answerWith(
  client: Client,
  { runWith, subject }: Pick<LoneTask, 'runWith' | 'subject'>,
  reply: Reply,
  answer: Answer,
): void {
  if (runWith !== undefined) runWith((_transaction, done) => done(reply), answer);
  else
    answer(
      withReceivers(client.server.subscriptions, subject?.kind === 'single' ? subject.arguments : [], reply),
    );
}

/** Never rejects. Call it once the earlier requests of the client are answered. */
export async function rehearse(
  client: Client,
  write: ClientCommand,
  interpreter: Interpreter = client.server.interpreter,
): Promise<DryRun> {
  try {
    return await dryRun(write, { ...dryRunContext(client, write), interpreter });
  } catch (error) {
    const name = write.kind === 'single' ? (write.arguments[0] ?? '') : 'EXEC';
    return withoutChange(requestFailed(client.server.log, name, error));
  }
}

export function dryRunContext(client: Client, write: ClientCommand): DryRunContext {
  const { engine, information, interpreter } = client.server;
  return {
    engine,
    interpreter,
    shard: shardFor(client, write),
    wallMs: () => client.server.scheduler.wallMs() + information.clockAheadMs(),
    random: client.server.random,
  };
}

function shardFor(client: Client, write: ClientCommand): ScriptShard | undefined {
  const { configuration, engine } = client.server;
  const all = engine.shards?.all;
  if (all === undefined) return undefined;
  const slot = slotOfCommand(write);
  const count = all.length;
  if (typeof slot === 'number') return { id: shardOfSlot(slot, count), count };
  const covered = client.shardScope === 'LED' ? all : coveredShards(client);
  return { id: nearestOf(covered, configuration.nodeId).id, count };
}
