/** The node's end of `RAFT ONCE` and `RAFT OUTCOME`: see `contracts/versions/write-ids.ts`. */
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { ID_WORDS, ONCE, OUTCOME } from '../../../contracts/versions/write-ids.js';
import type { Answer } from '../../replica/contract/engine.js';
import { slotOfCommand } from '../../replica/shared/command-shard.js';
import type { SingleCommand, TransactionCommand, WriteId } from '../../store/command.js';
import { takeCalls } from '../../store/commands/scripts/shown-calls.js';
import { outcomeIn } from '../../store/receipts/receipts.js';
import { answered, type Request, type TransactionWrite } from '../context/request.js';
import type { Client } from '../context/server-context.js';
import { isPublishing, withReceivers } from '../pubsub/publishing.js';

export interface Identity {
  readonly id: WriteId;
  readonly isInquiry: boolean;
}

export const NO_RECEIPT = new ErrorReply(
  'UNKNOWNOUTCOME the cluster does not remember the reply to such a command; it may or may not have happened',
);

/** Null unless the words are a command with an id, which begins at `ID_WORDS`. */
export function identityIn({ server }: Client, words: readonly BinaryString[]): Identity | null {
  if (words[0] !== 'RAFT' || words.length <= ID_WORDS || (words[1] !== ONCE && words[1] !== OUTCOME))
    return null;
  if (server.engine.kind !== 'raft') return null;
  const [sender = 0, number = 0, firstOpen = 0] = words.slice(2, ID_WORDS).map(Number);
  if (![sender, number, firstOpen].every((each) => Number.isSafeInteger(each) && each > 0)) return null;
  return firstOpen > number ? null : { id: { sender, number, firstOpen }, isInquiry: words[1] === OUTCOME };
}

/** With shards, only a key or a message tells which log has the write, whichever node is asked. */
export function mayHaveId({ server }: Client, command: SingleCommand | TransactionCommand): boolean {
  if (server.engine.shards === null) return true;
  if (command.kind === 'single')
    return isPublishing(command.arguments[0] ?? '') || slotOfCommand(command) !== null;
  // An inquiry about a transaction has none of its watched keys.
  return slotOfCommand({ ...command, watched: [] }) !== null;
}

/** The request that asks about a single command. */
export function inquiryAbout(client: Client, command: SingleCommand, id: WriteId): Request {
  if (!mayHaveId(client, command)) return answered(NO_RECEIPT);
  const run = (answer: Answer): void =>
    inquire(client, command, id, answer, (reply) =>
      answer([withReceivers(client.server.subscriptions, command.arguments, withoutCalls(reply))]),
    );
  return { type: 'free', run };
}

/** The request that asks about a transaction. `exec` is the one that would run it, and adds what the node answers itself. */
export function inquiryAboutExec(client: Client, exec: Request, id: WriteId): Request {
  if (exec.type !== 'alone' || exec.subject?.kind !== 'transaction' || !mayHaveId(client, exec.subject))
    return answered(NO_RECEIPT);
  const { runWith, subject } = exec;
  if (runWith === undefined || subject.commands.length === 0) return answered(NO_RECEIPT);
  const run = (answer: Answer): void =>
    inquire(client, subject, id, answer, (reply) => {
      const write: TransactionWrite = (_, done) =>
        done(Array.isArray(reply) ? reply.map(withoutCalls) : reply);
      runWith(write, (merged) => answer([merged]));
    });
  return { type: 'alone', run };
}

function inquire(
  { server }: Client,
  command: SingleCommand | TransactionCommand,
  id: WriteId,
  failed: Answer,
  found: Answer,
): void {
  server.engine.write({ ...command, id, isInquiry: true }, (reply) => {
    if (reply instanceof ErrorReply) failed(reply);
    else found(outcomeIn(reply));
  });
}

/** A client of the lost node may have been monitoring. */
function withoutCalls(reply: Reply): Reply {
  const taken = takeCalls(reply);
  return taken === null ? reply : taken.reply;
}
