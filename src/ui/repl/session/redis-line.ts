/**
 * Sends Redis commands over a connection of their own, and remembers the state that they leave on it. The selected database and
 * options such as READONLY are set again on each new connection. So is a transaction, if another node can take it. WATCH cannot
 * be: once it is lost, its transaction can only be ended, and none of it runs.
 */

import { UserError } from '../../../base/errors/user-error.js';
import { OK, type Reply, type Words } from '../../../base/resp/reply.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { ClientError } from '../../../cluster/api/client-error.js';
import {
  ConnectionSettings,
  isReset,
  nameOf,
  refuseFollowed,
  refuseUnanswered,
} from '../../../cluster/api/connection-commands.js';
import type { Keys, KeysOptions } from '../../../cluster/api/keys.js';
import { routeKeyOf } from './open-keys.js';

/** How many nodes a command of a transaction may lose. */
const MOVES_MAX = 2;

/** Where a command is sent, and how. */
export interface Route {
  readonly backend: Backend;
  readonly options: KeysOptions;
}

export class RedisLine {
  inTransaction = false;
  /** What a lost connection took with it, until the user ends the transaction. */
  lost: 'WATCH' | 'MULTI' | null = null;
  private isLossReported = false;
  private isWatching = false;
  /** MULTI and the commands that the node has queued; null outside a transaction, and once one of them has failed. */
  private queued: Words[] | null = null;
  private readonly settings = new ConnectionSettings();
  private current: { readonly route: Route; readonly keys: Keys } | null = null;

  /** Throws `ClientError`, or a `UserError` if the node rejects the command or the transaction is lost. */
  async call(route: Route, words: Words): Promise<Reply> {
    refuseUnanswered(words);
    refuseFollowed(words, 'End the transaction with EXEC or DISCARD first.');
    const name = nameOf(words);
    // RESET must clear the state even while no node answers.
    if (isReset(words)) this.reset();
    this.noticeLoss();
    const answer = this.lost === null ? null : this.answerAfterLoss(name);
    if (answer !== null) return answer;
    const keys = await this.keysFor(route);
    const reply = await this.send(keys, words).catch((error: unknown) => {
      this.queued = null;
      throw this.failed(error, name, keys);
    });
    if (name === 'MULTI') this.queued = [];
    this.queued?.push(words);
    this.remember(name);
    return reply;
  }

  /** See `Keys.readAhead`, and ask `isPlain` first. */
  async readAhead(route: Route, commands: Iterable<Words>): Promise<readonly Reply[]> {
    return (await this.keysFor(route)).readAhead(commands);
  }

  /** Whether neither a transaction nor WATCH is open, not even a lost one. */
  get isPlain(): boolean {
    return !this.inTransaction && !this.isWatching && this.lost === null;
  }

  /** Whether commands have set options such as READONLY, which conclave's commands do not follow. */
  get hasSetup(): boolean {
    return this.settings.commands.length > 0;
  }

  get database(): number {
    return this.settings.database;
  }

  /** The route of the current connection if a transaction depends on it; null if another connection will do. */
  get boundTo(): Route | null {
    this.noticeLoss();
    return this.isBound && this.current !== null ? this.current.route : null;
  }

  /** Returns a sentence for the user once after each loss, and otherwise null. */
  takeLossNotice(): string | null {
    this.noticeLoss();
    if (this.lost === null || this.isLossReported) return null;
    this.isLossReported = true;
    return this.inTransaction
      ? 'The connection was lost, and with it the transaction. End it with DISCARD, and start again.'
      : 'The connection was lost, and with it WATCH, so the next EXEC will fail. To start again, send UNWATCH.';
  }

  /** Drops the options that `isDropped` chooses by their command, and returns those commands. */
  dropSetup(isDropped: (name: string) => boolean): readonly string[] {
    const dropped = this.settings.drop(isDropped);
    if (dropped.length > 0) this.disconnect();
    return dropped;
  }

  /** Rejects a pending command. The next one opens a new connection. */
  disconnect(): void {
    this.current?.keys.close();
    this.current = null;
    this.noticeLoss();
  }

  private get isBound(): boolean {
    return this.lost === null && (this.inTransaction || this.isWatching);
  }

  /** Whether another node could take over a transaction. */
  private get mayMove(): boolean {
    const route = this.current?.route;
    return !this.isWatching && route !== undefined && (route.options.nodes ?? route.backend.nodes).length > 1;
  }

  /** Until EXEC, a node only queues commands, so they can be queued again on another. */
  private async send(keys: Keys, words: Words): Promise<Reply> {
    const name = nameOf(words);
    const { queued } = this;
    for (let moves = 0; ; moves += 1) {
      let isSent = false;
      try {
        if (queued !== null && this.mayMove && keys.connectedTo === null) await this.queueAgain(keys, queued);
        isSent = true;
        return await keys.send(words, { isBound: this.isBound, transaction: queued ?? undefined });
      } catch (error) {
        const isLost = error instanceof ClientError && keys.connectedTo === null;
        const isUnknown = isLost && isSent && name === 'EXEC' && error.code !== 'UNREACHABLE';
        const isInTransaction = queued !== null || (name === 'MULTI' && !this.inTransaction);
        if (isLost && !isUnknown && isInTransaction && this.mayMove && moves < MOVES_MAX) continue;
        if (isSent) throw error;
        this.disconnect();
        throw this.lossError(name === 'EXEC' ? 'Start it again.' : undefined);
      }
    }
  }

  private async queueAgain(keys: Keys, queued: readonly Words[]): Promise<void> {
    for (const [place, words] of queued.entries()) await keys.send(words, { isBound: place > 0 });
  }

  private async keysFor(route: Route): Promise<Keys> {
    const { current } = this;
    const isSame =
      current !== null &&
      routeKeyOf(current.route.backend, current.route.options) === routeKeyOf(route.backend, route.options);
    if (current !== null && (isSame || this.isBound)) return current.keys;
    this.disconnect();
    const keys = await route.backend.keys({ ...route.options, settings: this.settings });
    this.current = { route, keys };
    return keys;
  }

  private noticeLoss(): void {
    if (!this.isBound || (this.current?.keys.connectedTo ?? null) !== null) return;
    if (this.queued !== null && this.mayMove) return;
    this.queued = null;
    this.lost = this.inTransaction ? 'MULTI' : 'WATCH';
    this.isLossReported = false;
  }

  /** Commands that were meant for the transaction must not run outside of it, as pasted lines would. Null: send the command. */
  private answerAfterLoss(name: string): Reply {
    if (name === (this.inTransaction ? 'DISCARD' : 'UNWATCH')) {
      this.endTransaction();
      return OK;
    }
    if (!this.inTransaction) {
      this.inTransaction = name === 'MULTI';
      return this.inTransaction ? OK : null;
    }
    const error = this.lossError(name === 'EXEC' ? 'Start it again.' : undefined);
    if (name === 'EXEC') this.endTransaction();
    throw error;
  }

  private lossError(hint = 'End it with DISCARD, and start again.'): UserError {
    this.isLossReported = true;
    const what = this.lost === 'WATCH' ? 'the WATCH of this transaction' : 'the transaction';
    const message = `The connection was lost, and with it ${what}. None of its commands were run.`;
    return new UserError('CONNECTION_LOST', message, hint);
  }

  /** The error to report for a command that failed with `error`. */
  private failed(error: unknown, name: string, keys: Keys): unknown {
    if (this.inTransaction && (name === 'EXEC' || name === 'DISCARD')) {
      this.endTransaction();
      // The node may still have the transaction, if it has rejected the arguments.
      this.disconnect();
      return error;
    }
    // The lines after these two count on them, even if they never arrived, or if MULTI was refused.
    if (name === 'MULTI') this.inTransaction = true;
    if (name === 'WATCH' && keys.connectedTo === null) this.isWatching = true;
    this.noticeLoss();
    // Until EXEC, a node only queues commands, so their outcome is known.
    return this.lost !== null && this.inTransaction ? this.lossError() : error;
  }

  private remember(name: string): void {
    if (this.inTransaction) {
      if (name === 'EXEC' || name === 'DISCARD') this.endTransaction();
      return;
    }
    if (name === 'MULTI') this.inTransaction = true;
    if (name === 'WATCH') this.isWatching = true;
    if (name === 'UNWATCH') this.isWatching = false;
  }

  private endTransaction(): void {
    // Keys that were watched after the loss must not stay watched.
    const isStale = this.lost !== null;
    this.inTransaction = false;
    this.isWatching = false;
    this.queued = null;
    this.lost = null;
    if (isStale) this.disconnect();
  }

  private reset(): void {
    this.endTransaction();
    this.settings.reset();
    this.disconnect();
  }
}
