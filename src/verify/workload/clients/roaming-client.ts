/**
 * Behaves like the client of an application: it is connected to one node, sends one command at a time, and moves to the
 * next node if its own is lost, does not answer or has no majority. It never retries.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { UserError } from '../../../base/errors/user-error.js';
import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { ClientError, type ClientErrorCode } from '../../../cluster/api/client-error.js';
import type { CallOptions, Keys } from '../../../cluster/api/keys.js';
import type { CommandWords, HistoryCommand } from '../../check/history.js';
import type { Outcome } from '../../torture/run.js';

const CONNECT_MS_MAX = 500;
/** Pause after a failed attempt to connect, to avoid a tight loop. */
const PAUSE_MS = 10;
/** Never reached. A shorter limit would cause a status check of the cluster before each write. */
const OPERATION_MS_MAX = 60_000;
/** These errors answer the command itself; all others say why the cluster did not run it. */
const ANSWERS: ReadonlySet<string | null> = new Set(['ERR', 'WRONGTYPE', null]);
const SAME_CONNECTION: CallOptions = { isBound: true };

export interface Answer {
  readonly outcome: Outcome;
  /** Unless acknowledged, an error. */
  readonly response: Reply;
}

export class RoamingClient {
  private keys: Keys | null = null;
  /** The last reply of the node. */
  private reply: Reply = null;
  private isClosed = false;

  constructor(
    private readonly backend: Backend,
    /** Position of the node to start with. */
    private next: number,
  ) {}

  /** The node that it is connected to; null while it is connecting. */
  get node(): string | null {
    return this.keys?.connectedTo ?? null;
  }

  /** The node that it is connected to, after connecting if necessary. Null if the next node is unreachable. */
  async connect(): Promise<string | null> {
    if (this.keys !== null) return this.node;
    const { nodes } = this.backend;
    const node = nodes[this.next % nodes.length];
    if (node === undefined) throw new Error('The cluster has no nodes.');
    const keys = await this.backend.keys({
      nodes: [node.id],
      consistency: 'linearizable',
      timeoutMs: OPERATION_MS_MAX,
    });
    this.keys = keys;
    keys.watcher = () => (reply) => {
      this.reply = reply;
    };
    try {
      await closingAfter(CONNECT_MS_MAX, keys, () => keys.send(['PING']));
      if (this.isClosed) this.leave();
      return this.node;
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      this.leave();
      await sleep(PAUSE_MS);
      return null;
    }
  }

  /** Must be connected. Gives up after `answerMsMax`. */
  async send(command: HistoryCommand, answerMsMax: number): Promise<Answer> {
    const { keys } = this;
    if (keys === null) throw new Error('The client is not connected.');
    if (command.kind === 'single') return this.answer(keys, command.words, answerMsMax);
    try {
      await closingAfter(answerMsMax, keys, async () => {
        await keys.send(['MULTI']);
        for (const words of command.commands) await keys.send(words, SAME_CONNECTION);
      });
    } catch (error) {
      const { response } = this.failed(error);
      // What was queued is discarded with the connection.
      this.leave();
      const isLost = error instanceof ClientError;
      return { outcome: 'refused', response: isLost ? errorOf(error.code, 'EXEC was not sent') : response };
    }
    return this.answer(keys, ['EXEC'], answerMsMax);
  }

  private async answer(keys: Keys, words: CommandWords, answerMsMax: number): Promise<Answer> {
    const startedMs = performance.now();
    try {
      const response = await closingAfter(answerMsMax, keys, () => keys.send(words, SAME_CONNECTION));
      return { outcome: 'acknowledged', response };
    } catch (error) {
      const answer = this.failed(error);
      const isLate = performance.now() - startedMs >= answerMsMax;
      return isLate
        ? { ...answer, response: errorOf('TIMEOUT', `no answer within ${answerMsMax} ms`) }
        : answer;
    }
  }

  /** Closes the connection, abandoning the current command. The next one is to the next node. */
  leave(): void {
    if (this.keys === null) return;
    this.keys.close();
    this.keys = null;
    this.next += 1;
  }

  /** Like `leave`, for good. */
  close(): void {
    this.isClosed = true;
    this.leave();
  }

  private failed(error: unknown): Answer {
    if (error instanceof UserError && this.reply instanceof ErrorReply) {
      const outcome = ANSWERS.has(this.reply.code) ? 'acknowledged' : 'refused';
      return { outcome, response: this.reply };
    }
    if (!(error instanceof ClientError)) throw error;
    // An overloaded node recovers soon; other errors may last.
    if (error.code !== 'OVERLOADED') this.leave();
    const outcome = error.code === 'UNKNOWN_OUTCOME' ? 'unknown' : 'refused';
    return { outcome, response: errorOf(error.code, error.message) };
  }
}

function errorOf(code: ClientErrorCode, message: string): ErrorReply {
  return new ErrorReply(`${code} ${message}`, 'received');
}

/** Closes the connection if `work` takes longer. */
async function closingAfter<T>(msMax: number, keys: Keys, work: () => Promise<T>): Promise<T> {
  const timer = setTimeout(() => keys.close(), msMax);
  try {
    return await work();
  } finally {
    clearTimeout(timer);
  }
}
