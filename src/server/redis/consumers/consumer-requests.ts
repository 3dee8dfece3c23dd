/**
 * The commands of one connection that concern the consumers of streams. A poll is first tried as a read, so an idle consumer writes
 * nothing. Once a poll has found entries, the next ones go straight to the log, until one finds none.
 *
 * Inside MULTI, a script does not see what the other commands do to sightings, and a command between two scripts counts as if it came after
 * both.
 */

import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import { type BinaryString, ErrorReply, isError, type Reply } from '../../../base/resp/reply.js';
import type { Answer } from '../../replica/contract/engine.js';
import type { WriteRequest } from '../../replica/services/dispatch.js';
import { askEach } from '../../replica/shared/ask-all.js';
import type { SingleCommand } from '../../store/command.js';
import type { ConsumerCall } from '../../store/commands/scripts/interpreter.js';
import { concernsConsumers, pollRead } from '../../store/commands/streams/polls.js';
import { commandFor } from '../../store/revised-commands.js';
import { singleKeyOf } from '../../store/single-key.js';
import type { Request } from '../context/request.js';
import type { Uses } from '../context/server-context.js';
import { questionsFor, unservedIn, withSightings } from './sighted-replies.js';

type Done = (replies: readonly Reply[]) => void;

export class ConsumerRequests {
  private isBusy = false;
  private followedCount = 0;

  constructor(private readonly client: Uses<'stale', 'engine' | 'sightings'>) {}

  /** A script changes sightings as it runs, and other commands when they are answered. So it must wait for those before it. */
  holdsBack(request: Request): boolean {
    return this.followedCount > 0 && request.type === 'write' && request.isScript;
  }

  /** For a write with the third mark. */
  poll(write: WriteRequest): Request {
    const { engine } = this.client.server;
    const { command } = write;
    const isRefused = !engine.hasTransactions && singleKeyOf(command.arguments) === null;
    if (this.isBusy || isRefused) return write;
    const run = (answer: Answer): void =>
      this.tryAsRead(command, answer, () => engine.write(command, answer));
    return { type: 'alone', subject: command, run };
  }

  /** Call it when a command has begun to block, and the returned function when it is answered. */
  blocked({ arguments: words, database, isQuiet }: SingleCommand): () => void {
    const names = isQuiet ? unservedIn({ database, words, reply: null }) : [];
    const ends = names.map((name) => this.client.server.sightings.wait(name));
    return () => {
      for (const end of ends) end();
    };
  }

  /** Returns what to call with the reply of the engine. */
  follow(command: SingleCommand, answer: Answer): Answer {
    this.followedCount += 1;
    const pass: Answer = (reply) => {
      const call: ConsumerCall = { database: command.database, words: command.arguments, reply };
      if (command.isQuiet) this.isBusy = !(reply instanceof ErrorReply) && unservedIn(call).length === 0;
      this.complete([call], [], ([completed = null]) => {
        this.followedCount -= 1;
        answer(completed);
      });
    };
    return (reply) => {
      if (this.isBusy && command.isQuiet && isError(reply, 'MISCONF'))
        this.tryAsRead(command, pass, () => pass(reply));
      else pass(reply);
    };
  }

  /** Like `follow`, for a transaction. The commands before its first script are timed now, so that they do not undo what scripts do. */
  followAll(commands: readonly SingleCommand[]): (replies: readonly Reply[], done: Done) => void {
    if (!commands.some(({ arguments: [name = ''] }) => concernsConsumers(name)))
      return (replies, done) => done(replies);
    const firstScript = commands.findIndex(({ arguments: [name = ''] }) => scriptTraits(name) !== undefined);
    const timesMs = commands
      .slice(0, Math.max(firstScript, 0))
      .map((command) => this.timeOf(command.arguments));
    return (replies, done) => {
      const calls = commands.map(
        ({ arguments: words, database }, at): ConsumerCall => ({
          database,
          words,
          reply: replies[at] ?? null,
        }),
      );
      this.complete(calls, timesMs, done);
    };
  }

  private timeOf([name = '']: readonly BinaryString[]): number {
    return concernsConsumers(name) ? this.client.server.sightings.nextMs() : 0;
  }

  private tryAsRead(command: SingleCommand, answer: Answer, otherwise: () => void): void {
    this.client.server.engine.read(pollRead(command), 'linearizable', (reply) => {
      if (!Array.isArray(reply)) answer(reply);
      else if (reply.length === 0) otherwise();
      else answer(reply[0]);
    });
  }

  /** `timesMs` has the times of the first calls. The others are timed now. */
  private complete(calls: readonly ConsumerCall[], timesMs: readonly number[], done: Done): void {
    const { sightings } = this.client.server;
    const timed = calls.map((call, at) => ({ call, timeMs: timesMs[at] ?? this.timeOf(call.words) }));
    const finish = (): void =>
      this.askStore(calls, (read) => {
        const replies = timed.map(({ call, timeMs }) =>
          withSightings(sightings, call, timeMs, (words) => read(call.database, words)),
        );
        sightings.settle(() => done(replies));
      });
    const needsOthers = calls.some(
      ({ reply, words: [name] }) => (name === 'XINFO' || name === 'XGROUP') && !(reply instanceof ErrorReply),
    );
    if (needsOthers && !this.client.stale) sightings.catchUp(finish);
    else finish();
  }

  private askStore(
    calls: readonly ConsumerCall[],
    done: (read: (database: number, words: readonly BinaryString[]) => Reply) => void,
  ): void {
    const { server, stale } = this.client;
    const idOf = (database: number, words: readonly BinaryString[]): string =>
      JSON.stringify([database, words]);
    const reads = calls.flatMap((call) =>
      questionsFor(server.sightings, call).map((words) => commandFor(call.database, words)),
    );
    askEach<SingleCommand, readonly [string, Reply]>(
      reads,
      (read, answered) =>
        server.engine.read(read, stale ? 'stale' : 'linearizable', (reply) =>
          answered([idOf(read.database, read.arguments), reply]),
        ),
      (answers) => {
        const replies = new Map(answers);
        done((database, words) => replies.get(idOf(database, words)) ?? null);
      },
    );
  }
}
