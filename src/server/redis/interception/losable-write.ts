/** The effect `lose-write`: the client gets the reply of a dry run, and its connection closes. */
import { NULL_ARRAY, type Reply } from '../../../base/resp/reply.js';
import type { Answer } from '../../replica/contract/engine.js';
import { waitOf } from '../../replica/services/blocking/parse-wait.js';
import { isNothing } from '../../replica/services/blocking/wait.js';
import { UNBLOCKED } from '../../replica/services/blocking/waiting-room.js';
import type { ClientCommand } from '../../store/command.js';
import { NO_REPLY, type Request } from '../context/request.js';
import type { Client } from '../context/server-context.js';
import { answerWith, asLoneTask, rehearse } from './rehearsal.js';

const POLL_MS = 50;
const ENDINGS = { TIMEOUT: NULL_ARRAY, ERROR: UNBLOCKED, LEFT: NO_REPLY } as const;

export class LosableWrite {
  /** Undefined unless the write is lost. */
  private lostReply: Reply | undefined;

  constructor(
    private readonly client: Client,
    private readonly write: ClientCommand,
  ) {}

  /**
   * The request, which is lost if `strikes` returns true. That is asked only if `hasRun` accepts the reply of the dry run, so a
   * refusal such as NOSCRIPT uses up no strike.
   */
  decide(request: Request, hasRun: (reply: Reply) => boolean, strikes: () => boolean): Request {
    const { client, write } = this;
    const task = asLoneTask(client, request, write);
    // Without a feed of changes, the node refuses blocking commands.
    if (task.isBlocking && client.server.engine.changes === null) return task;
    const run = async (answer: Answer): Promise<void> => {
      const { reply } = await rehearse(client, write);
      if (!hasRun(reply)) answerWith(client, task, reply, answer);
      else if (!strikes()) task.run(answer);
      else {
        const awaited = task.isBlocking && isNothing(reply) ? await this.awaitElement() : reply;
        answerWith(client, task, awaited, (merged) => {
          this.lostReply = merged;
          // Client-side caching sees this answer, and knows from it that nothing was done.
          answer(NULL_ARRAY);
        });
      }
    };
    return { ...task, run: (answer) => void run(answer) };
  }

  /** The reply to send if the write was lost; otherwise undefined. */
  finish(): Reply | undefined {
    if (this.lostReply !== undefined) this.client.closeWhenAnswered();
    return this.lostReply;
  }

  /** A blocking command waits as usual, but takes no place among the waiters, since it will take nothing. */
  private awaitElement(): Promise<Reply> {
    const { client, write } = this;
    const timeoutMs = write.kind === 'single' ? waitOf(write)?.timeoutMs : undefined;
    const { scheduler } = client.server;
    const untilMs = scheduler.nowMs() + (timeoutMs || Number.POSITIVE_INFINITY);
    return new Promise((resolve) => {
      const end = (reply: Reply): void => {
        if (client.blocked === unblock) client.blocked = null;
        resolve(reply);
      };
      const unblock: Client['blocked'] = (reason) => end(ENDINGS[reason]);
      const look = async (): Promise<void> => {
        const { reply } = await rehearse(client, write);
        if (client.blocked !== unblock) return;
        if (!isNothing(reply)) end(reply);
        else if (scheduler.nowMs() >= untilMs || client.inputEnded || client.isClosed) end(NULL_ARRAY);
        else scheduler.after(POLL_MS, look, false);
      };
      client.blocked = unblock;
      client.interceptor?.failures.blocked();
      void look();
    });
  }
}
