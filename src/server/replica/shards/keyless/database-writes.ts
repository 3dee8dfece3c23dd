/** FLUSHALL, FLUSHDB and SWAPDB over several shards. Each shard commits on its own. */
import { ErrorReply, isError, OK, type Reply } from '../../../../base/resp/reply.js';
import type { SingleCommand } from '../../../store/command.js';
import { askEach } from '../../ask-all.js';
import type { Answer, Shard } from '../../engine.js';

/** Repeating a flush completes it, but repeating a swap would undo the part that was done. */
const NO_SWAP = new ErrorReply('ERR SWAPDB is not allowed in cluster mode');

export function writeDatabases(command: SingleCommand, covered: readonly Shard[], answer: Answer): void {
  const [name = ''] = command.arguments;
  if (name === 'SWAPDB' && covered.length > 1) {
    answer(NO_SWAP);
    return;
  }
  askEach(
    covered,
    (shard, done) => shard.write(command, done),
    (replies) => answer(outcomeOf(name, covered, replies)),
  );
}

/** Only `UNKNOWNOUTCOME` admits that something was done. */
function outcomeOf(name: string, covered: readonly Shard[], replies: readonly Reply[]): Reply {
  const errors = replies.filter((reply) => reply instanceof ErrorReply);
  const [first] = errors;
  if (first === undefined) return OK;
  if (errors.length === replies.length)
    return errors.find((error) => isError(error, 'UNKNOWNOUTCOME')) ?? first;
  const failed = covered.filter((_, at) => replies[at] instanceof ErrorReply).map(({ id }) => id);
  const shards = `${failed.length === 1 ? 'shard' : 'shards'} ${failed.join(', ')}`;
  return new ErrorReply(
    `UNKNOWNOUTCOME ${name} was done in all but ${shards}; repeat it later. The first error: ${first.message}`,
  );
}
