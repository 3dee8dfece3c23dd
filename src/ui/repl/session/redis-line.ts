/**
 * Sends Redis commands to the cluster over a separate connection, since some of them change its state: MULTI,
 * WATCH, SELECT. If the connection is lost, so is that state, and the user is notified.
 */

import { UserError } from '../../../base/errors/user-error.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { ClientError } from '../../../cluster/api/client-error.js';
import type { Keys, KeysOptions } from '../../../cluster/api/keys.js';
import { routeKeyOf } from './open-keys.js';
import { refuseUnanswered } from './unanswered-commands.js';

/** Commands that affect all later commands on the connection. */
const CHANGING_CONNECTION = new Set(['AUTH', 'HELLO', 'READONLY', 'READWRITE', 'SELECT']);
/** Commands that end the transaction and stop watching keys, whatever the reply. */
const ENDING_TRANSACTION = new Set(['DISCARD', 'EXEC', 'RESET']);

/** Where a command is sent, and how. */
export interface Route {
  readonly backend: Backend;
  readonly options: KeysOptions;
}

export class RedisLine {
  inTransaction = false;
  database = 0;
  /** The queued commands of the transaction, in order. */
  private queued: (readonly BinaryString[])[] = [];
  private isWatching = false;
  private isChanged = false;
  private current: { readonly route: Route; readonly keys: Keys } | null = null;

  /** Throws `ClientError`, or a `UserError` if the node rejects the command. */
  async call(route: Route, words: readonly BinaryString[]): Promise<Reply> {
    refuseUnanswered(words);
    const name = nameOf(words);
    const keys = await this.keysFor(route);
    if (this.hasState && keys.connectedTo === null) throw this.lost();
    const reply = await keys.send(words, { isBound: this.hasState }).catch((error: unknown) => {
      throw this.failed(error, name, keys);
    });
    this.remember(words, reply);
    return reply;
  }

  /**
   * The route of the current connection if it has state that would be lost with it; null if another
   * connection will do.
   */
  get boundTo(): Route | null {
    return this.hasState && this.current !== null ? this.current.route : null;
  }

  close(): void {
    this.current?.keys.close();
    this.current = null;
    this.forget();
  }

  private get hasState(): boolean {
    return this.inTransaction || this.isWatching || this.isChanged;
  }

  private async keysFor(route: Route): Promise<Keys> {
    const { current } = this;
    const isSame =
      current !== null &&
      routeKeyOf(current.route.backend, current.route.options) === routeKeyOf(route.backend, route.options);
    if (isSame) return current.keys;
    this.close();
    const keys = await route.backend.keys(route.options);
    this.current = { route, keys };
    return keys;
  }

  private remember(words: readonly BinaryString[], reply: Reply): void {
    const name = nameOf(words);
    const { queued } = this;
    this.rememberEnd(name);
    // Queued commands take effect only with EXEC.
    if (this.inTransaction) queued.push(words);
    else if (name !== 'EXEC') this.rememberChange(words);
    else if (Array.isArray(reply)) {
      const isDone = (_: unknown, position: number): boolean => !(reply[position] instanceof ErrorReply);
      for (const command of queued.filter(isDone)) this.rememberChange(command);
    }
  }

  private rememberChange(words: readonly BinaryString[]): void {
    const name = nameOf(words);
    if (CHANGING_CONNECTION.has(name)) this.isChanged = true;
    if (name === 'SHARD' && nameOf(words.slice(1)) === 'SELECT') this.isChanged = true;
    if (name === 'SELECT') this.database = Number(words[1]);
    if (name === 'MULTI') this.inTransaction = true;
    if (name === 'WATCH') this.isWatching = true;
    if (name === 'UNWATCH') this.isWatching = false;
    // Open a new connection, which is set up according to the settings.
    if (name === 'RESET') this.close();
  }

  private rememberEnd(name: string): void {
    if (!ENDING_TRANSACTION.has(name)) return;
    this.inTransaction = false;
    this.queued = [];
    this.isWatching = false;
  }

  /** The error to report for a command that failed with `error`. */
  private failed(error: unknown, name: string, keys: Keys): unknown {
    const isLost = error instanceof ClientError && keys.connectedTo === null;
    // Until EXEC, a node only queues commands.
    if (isLost && this.inTransaction && name !== 'EXEC') return this.lost();
    this.rememberEnd(name);
    if (isLost) this.forget();
    return error;
  }

  private lost(): UserError {
    const what = this.inTransaction
      ? 'the transaction. None of its commands were run.'
      : 'the state set by WATCH, SELECT and similar commands. This command was not sent.';
    this.forget();
    return new UserError(
      'CONNECTION_LOST',
      `The connection was lost, and with it ${what}`,
      'The next command uses a new connection.',
    );
  }

  private forget(): void {
    this.inTransaction = false;
    this.queued = [];
    this.isWatching = false;
    this.isChanged = false;
    this.database = 0;
  }
}

function nameOf([name = '']: readonly BinaryString[]): string {
  return name.toUpperCase();
}
