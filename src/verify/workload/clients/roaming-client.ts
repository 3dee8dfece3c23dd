/**
 * Behaves like the client of an application: it is connected to one node, and moves to the next of the present members if
 * its own is lost, does not answer or has no majority. It never sends a command twice.
 */

import { UserError } from '../../../base/errors/user-error.js';
import { ErrorReply } from '../../../base/resp/reply.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { ClientError, type ClientErrorCode, isOperatingError } from '../../../cluster/api/client-error.js';
import type { CallOptions, Keys } from '../../../cluster/api/keys.js';
import { isErrorOfCommand } from '../../check/compiled-operation.js';
import type { CommandWords, HistoryCommand } from '../../check/history.js';
import type { Answer } from '../operation-log.js';
import { plainReply } from '../plain-reply.js';

const CONNECT_MS_MAX = 500;
/** Never reached. A shorter limit would cause a status check of the cluster before each write. */
const OPERATION_MS_MAX = 60_000;
const SAME_CONNECTION: CallOptions = { isBound: true };

/** What clients need of a cluster. `nodes` is read for each connection, since the members may change. */
export type Target = Pick<Backend, 'keys' | 'nodes'>;

export interface ClientOptions {
  /** The position of the first node. Given a name instead, the client keeps each node for as long as it can connect. */
  readonly node: number | string;
  /** Read for each connection. */
  readonly answerMsMax: number;
}

export class RoamingClient {
  private keys: Keys | null = null;
  /** The error replies as the node sent them, by command. */
  private readonly errors = new WeakMap<CommandWords, ErrorReply>();
  /** It was closed because an answer was late, which fails the rest of its pipeline too. */
  private abandoned: Keys | null = null;
  private answerMsMax = 0;
  private position = 0;
  private pinned: string | null = null;
  private isLeaving = false;
  private isClosed = false;

  constructor(
    private readonly target: Target,
    private readonly options: ClientOptions,
  ) {
    if (typeof options.node === 'string') this.pinned = options.node;
    else this.position = options.node;
  }

  /** The node that it is connected to; null if it has to connect. */
  get node(): string | null {
    return this.isLeaving ? null : (this.keys?.connectedTo ?? null);
  }

  /** The node that it is connected to, after trying each member once if necessary. Rejects with the first error. */
  async connect(): Promise<string> {
    if (this.node !== null) return this.node;
    const ids = this.target.nodes.map(({ id }) => id);
    const first = this.position % ids.length;
    const inTurn = [...ids.slice(first), ...ids.slice(0, first)];
    let failure: Error | null = null;
    for (const id of new Set(this.pinned === null ? inTurn : [this.pinned, ...inTurn])) {
      this.position += 1;
      try {
        return await this.open(id);
      } catch (error) {
        if (!isOperatingError(error)) throw error;
        failure ??= error;
      }
    }
    throw failure ?? new Error('The cluster has no nodes.');
  }

  /** Must be connected. */
  async send(command: HistoryCommand): Promise<Answer> {
    const { keys } = this;
    if (keys === null) throw new Error('The client is not connected.');
    if (command.kind === 'single') return this.answer(keys, command.words);
    for (const words of [['MULTI'], ...command.commands]) {
      const { error, failure, response } = await this.answer(keys, words);
      if (error === undefined) continue;
      // What was queued is discarded with the connection.
      this.leave();
      const reason = error instanceof ClientError ? errorOf(error.code, 'EXEC was not sent') : response;
      return { outcome: 'refused', response: reason, error, failure };
    }
    return this.answer(keys, ['EXEC']);
  }

  /** The next `connect` replaces the connection. Until then, pipelined commands still get their answers. */
  leave(): void {
    this.isLeaving = true;
  }

  /** Abandons current commands, and never connects again. */
  close(): void {
    this.isClosed = true;
    this.keys?.close();
  }

  private async open(id: string): Promise<string> {
    this.leave();
    this.keys?.close();
    const keys = await this.target.keys({
      nodes: [id],
      consistency: 'linearizable',
      timeoutMs: OPERATION_MS_MAX,
    });
    this.keys = keys;
    if (this.isClosed) keys.close();
    keys.watcher = (call) => (reply) => {
      if (reply instanceof ErrorReply) this.errors.set(call.command, reply);
    };
    this.answerMsMax = this.options.answerMsMax;
    const msMax = id === this.pinned ? this.answerMsMax : CONNECT_MS_MAX;
    await closingAfter(msMax, keys, () => keys.send(['PING']));
    this.isLeaving = false;
    if (this.pinned !== null) this.pinned = id;
    return keys.connectedTo ?? id;
  }

  private async answer(keys: Keys, words: CommandWords): Promise<Answer> {
    try {
      const response = await closingAfter(this.answerMsMax, keys, () => keys.send(words, SAME_CONNECTION));
      return { outcome: 'acknowledged', response: plainReply(response) };
    } catch (error) {
      const response = this.errors.get(words);
      if (error instanceof UserError && response !== undefined) {
        return { outcome: isAnswer(response) ? 'acknowledged' : 'refused', response, error };
      }
      if (!(error instanceof ClientError)) throw error;
      // An overloaded node recovers soon; other errors may last.
      if (error.code !== 'OVERLOADED') this.leave();
      const outcome = error.code === 'UNKNOWN_OUTCOME' ? 'unknown' : 'refused';
      const code = error instanceof LateError ? 'TIMEOUT' : error.code;
      if (error instanceof LateError) this.abandoned = keys;
      const closed = outcome === 'unknown' ? 'in doubt' : 'closed';
      const failure = response ?? (this.isClosed || keys === this.abandoned ? undefined : closed);
      return { outcome, response: errorOf(code, error.message), error, failure };
    }
  }
}

/** Whether the error answers the command itself. All others say why the cluster did not run it. */
function isAnswer(error: ErrorReply): boolean {
  // A script may run out of time on a node that is paused.
  if (error.detail.endsWith('was stopped and changed nothing')) return false;
  return error.code === null || isErrorOfCommand(error);
}

/** The client stopped waiting. The code still says whether the command may have had an effect. */
class LateError extends ClientError {}

function errorOf(code: ClientErrorCode, message: string): ErrorReply {
  return new ErrorReply(`${code} ${message}`, 'received');
}

/** Closes the connection if `work` takes longer. */
async function closingAfter<T>(msMax: number, keys: Keys, work: () => Promise<T>): Promise<T> {
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    keys.close();
  }, msMax);
  try {
    return await work();
  } catch (error) {
    if (!isLate || !(error instanceof ClientError)) throw error;
    throw new LateError(error.code, `no answer within ${msMax} ms`, error.hint);
  } finally {
    clearTimeout(timer);
  }
}
