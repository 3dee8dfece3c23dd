/**
 * Gives writes an id, so that another node can say what became of one whose own node was lost, hangs or has lost its majority. The write
 * itself is never sent twice under one id: the inquiry either finds its reply, or makes sure that it never happens.
 */

import { replyTimeout } from '../../base/host/client-host.js';
import { pause, settlesWithin } from '../../base/host/waiting.js';
import { blockingMsOf } from '../../base/resp/blocking-time.js';
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { REQUEST_ARGUMENTS_MAX } from '../../base/resp/limits.js';
import { type BinaryString, ErrorReply, type Reply } from '../../base/resp/reply.js';
import { ID_WORDS, NEVER_DONE, NUMBER_TOO_LOW, ONCE, OUTCOME } from '../../contracts/versions/write-ids.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError, unanswered } from '../api/client-error.js';
import { nameOf } from '../api/connection-commands.js';
import type { CallWatcher } from '../api/keys.js';
import { checkIds } from './connect-to-node.js';
import type { Attempt, ClusterClientOptions } from './failover.js';
import { describeAddress } from './node-address.js';
import type { NodeConnection } from './node-connection.js';
import { clusterError } from './translate-errors.js';

type Words = readonly BinaryString[];
type Result = Reply | ClientError;

/** After this long without a reply, a node has as long again to show on a new connection that it still runs. */
const SILENT_MS = 500;
const INQUIRY_PAUSE_MS = 50;
const SENDER_BYTES = 6;
const SENDER_MAX = 2 ** 48 - 2;
const PREPARE_MS_MAX = 200;
/** Adding a node takes longer than this. */
const COUNT_MS_MAX = 50;

/** Connects to one of `nodes`, with the settings of the client. Rejects with `ClientError`. */
type Connect = (nodes: readonly NodeAddress[], timeoutMs: number) => Promise<NodeConnection>;

export interface Write {
  readonly connection: NodeConnection;
  readonly command: Words;
  /** For EXEC: MULTI and the queued commands. */
  readonly transaction: readonly Words[] | undefined;
  /** See `CallOptions`. */
  readonly isBound: boolean;
  readonly attempt: Attempt;
  readonly watcher?: CallWatcher | null;
  /** Sends `words` for the command. It never rejects. */
  send(words: Words): Promise<Result>;
  /** The connection must get no further commands. */
  abandon(): void;
}

interface Inquiries {
  readonly opened: Promise<NodeConnection | null>;
  count: number;
}

/** The write was not done and never will be, so it may be sent to another node. */
export class LostWrite extends ClientError {
  constructor(address: NodeAddress) {
    const message = `${describeAddress(address)} was lost before it carried out the command; nothing was done`;
    super('UNREACHABLE', message, 'try again');
  }
}

export class IdentifiedWrites {
  private readonly sender: number;
  private lastNumber = 0;
  private counted: { readonly atMs: number; readonly members: number } | null = null;
  /** In rising order. */
  private readonly open = new Map<number, { readonly connection: NodeConnection; doubt(): void }>();
  private readonly doubted = new WeakSet<NodeConnection>();
  /** The writes of a connection share one check of its node, and one connection for their inquiries. */
  private readonly checks = new WeakMap<NodeConnection, Promise<boolean>>();
  private readonly inquiries = new WeakMap<NodeConnection, Inquiries>();

  constructor(
    private readonly options: Pick<ClusterClientOptions, 'host' | 'members'>,
    private readonly connect: Connect,
    private readonly closed: AbortSignal,
  ) {
    this.sender = 1 + (options.host.randomBytes(SENDER_BYTES).readUIntBE(0, SENDER_BYTES) % SENDER_MAX);
  }

  /** Call this before a write or a transaction. It asks the node about ids if that is due, but does not wait for one that is slow. */
  async prepare(connection: NodeConnection, attempt: Attempt): Promise<void> {
    if (
      connection.isInTransaction ||
      connection.ids?.takeDue() !== true ||
      this.options.members().length === 1
    )
      return;
    const checked = checkIds(connection, attempt.remainingMs()).catch(unanswered);
    await new Promise<void>((resolve) => {
      const limit = replyTimeout(connection.host, PREPARE_MS_MAX, resolve);
      void checked.then(limit.cancel).then(resolve);
    });
  }

  /** The result of `write.send`. If that is unknown, then what another node says of the write, or `LostWrite`. The write leaves at once. */
  async carryOut(write: Write): Promise<Result> {
    if (!this.needsId(write)) return write.send(write.command);
    const { attempt, connection, transaction } = write;
    const { isWatching } = connection;
    const result = await this.sendWithId(write);
    // The caller sends a single write again by itself. A transaction has to be queued anew, which would lose its watched keys.
    if (!this.noteTooLow(result) || transaction === undefined || isWatching) return result;
    if (await queue(connection, transaction, attempt).catch(unanswered)) return this.sendWithId(write);
    write.abandon();
    return result;
  }

  private async sendWithId(write: Write): Promise<Result> {
    const { connection } = write;
    const number = Math.max(this.lastNumber + 1, connection.ids?.nextNumberMin ?? 0);
    this.lastNumber = number;
    const doubted = new Promise<null>((resolve) => {
      this.open.set(number, { connection, doubt: () => resolve(null) });
    });
    try {
      const sent = write.send(this.withId(ONCE, number, write.command));
      const inquired = doubted
        .then(() => this.inquire(write, number))
        .then((found) => (found === undefined ? sent : found));
      void this.isInDoubt(write, Promise.race([sent, doubted])).then((isSo) => isSo && this.doubtAll(write));
      // The node may yet answer, as when it was only slow.
      return await Promise.race([sent.then((result) => (isUnknown(result) ? inquired : result)), inquired]);
    } finally {
      this.open.delete(number);
    }
  }

  /**
   * Asks about all writes of the connection, the newest first. Its node may still be passing them on in their order. If the oldest were
   * cancelled first, a later one could get through, and the oldest could not be sent again.
   */
  private doubtAll({ abandon, connection }: Write): void {
    if (this.doubted.has(connection)) return;
    this.doubted.add(connection);
    abandon();
    for (const each of [...this.open.values()].reverse()) if (each.connection === connection) each.doubt();
  }

  /** A client that has only one node can ask nobody, and its writes pay nothing. */
  private needsId({ command, connection, isBound, transaction }: Write): boolean {
    if (!connection.ids?.takesIds || command.length > REQUEST_ARGUMENTS_MAX - ID_WORDS) return false;
    // A bound command may only be queued, and then runs without its id.
    const isWrite =
      isBound || connection.isInTransaction
        ? transaction !== undefined && nameOf(command) === 'EXEC'
        : describedCommand(command[0] ?? '')?.kind === 'write';
    return isWrite && blockingMsOf(command) === 0 && this.hasOtherNodes();
  }

  /** Asking for the members reads a file, which costs more than the rest of a write. */
  private hasOtherNodes(): boolean {
    const nowMs = this.options.host.nowMs();
    if (this.counted === null || nowMs - this.counted.atMs > COUNT_MS_MAX)
      this.counted = { atMs: nowMs, members: this.options.members().length };
    return this.counted.members > 1;
  }

  private withId(verb: string, number: number, command: Words): Words {
    const [firstOpen = number] = this.open.keys();
    return [
      'RAFT',
      verb,
      String(this.sender),
      String(number),
      String(Math.min(firstOpen, number)),
      ...command,
    ];
  }

  /** Returns whether the write was refused for its number. */
  private noteTooLow(result: Result): boolean {
    if (!(result instanceof ClientError) || result.code !== 'OVERLOADED') return false;
    const [, least] = result.message.split(new ErrorReply(NUMBER_TOO_LOW).detail);
    if (least !== undefined) this.lastNumber = Math.max(this.lastNumber, Number.parseInt(least, 10));
    return least !== undefined;
  }

  /** True as soon as the node seems to hang, or does not know the outcome. */
  private async isInDoubt({ connection }: Write, sent: Promise<Result>): Promise<boolean> {
    while (!(await settlesWithin(connection.host, sent, SILENT_MS))) {
      if (!(await Promise.race([sent.then(() => true), this.isRunning(connection)]))) return true;
    }
    return isUnknown(await sent);
  }

  private isRunning(connection: NodeConnection): Promise<boolean> {
    const check =
      this.checks.get(connection) ??
      this.connect([connection.address], SILENT_MS)
        .catch(unanswered)
        .then((opened) => {
          opened?.close();
          this.checks.delete(connection);
          return opened !== null;
        });
    this.checks.set(connection, check);
    return check;
  }

  /** Asks until there is an answer. Undefined if there is none in time. */
  private async inquire(write: Write, number: number): Promise<Result | undefined> {
    const { attempt, command, connection } = write;
    const others = this.options.members().filter(({ id }) => id !== connection.address.id);
    for (let turn = 0; this.open.has(number) && !this.closed.aborted; turn += 1) {
      const first = turn % others.length;
      const nodes = [...others.slice(first), ...others.slice(0, first)];
      const reply = await this.ask(write, nodes, this.withId(OUTCOME, number, command));
      // No other node runs, as after `down`.
      if (reply === undefined) return undefined;
      if (Array.isArray(reply)) {
        const [outcome = null] = reply as readonly Reply[];
        if (outcome instanceof ErrorReply && outcome.message === NEVER_DONE)
          return new LostWrite(connection.address);
        return clusterError(outcome, connection.address) ?? outcome;
      }
      if (isFinal(reply) || attempt.remainingMs() <= 2 * INQUIRY_PAUSE_MS) return undefined;
      await pause(connection.host, INQUIRY_PAUSE_MS);
    }
    return undefined;
  }

  /** Undefined if none of the nodes can be reached, and null if the one that was asked fails. */
  private async ask(
    { attempt, command, connection: doubted, transaction, watcher }: Write,
    nodes: readonly NodeAddress[],
    inquiry: Words,
  ): Promise<Reply | undefined> {
    // A transaction is queued again, which needs a connection of its own.
    const isShared = transaction === undefined;
    const inquiries = (isShared ? this.inquiries.get(doubted) : undefined) ?? {
      opened: this.connect(nodes, attempt.remainingMs()).catch(unanswered),
      count: 0,
    };
    if (isShared) this.inquiries.set(doubted, inquiries);
    inquiries.count += 1;
    const connection = await inquiries.opened;
    const close = (): void => connection?.close();
    this.closed.addEventListener('abort', close);
    try {
      if (connection === null || this.closed.aborted) return undefined;
      if (!connection.ids?.takesIds) return null;
      if (transaction !== undefined && !(await queue(connection, transaction, attempt))) return null;
      const { address, localAddress: client } = connection;
      const watched = watcher?.({ node: address.id, client, command, isInquiry: true });
      const reply = await connection.call(inquiry, attempt.remainingMs());
      watched?.(Array.isArray(reply) ? (reply[0] ?? null) : reply);
      return reply;
    } catch (error) {
      return unanswered(error);
    } finally {
      this.closed.removeEventListener('abort', close);
      inquiries.count -= 1;
      if (isShared && inquiries.count === 0) this.inquiries.delete(doubted);
      if (inquiries.count === 0) close();
    }
  }
}

/** Returns false if the node refuses a step. Each waits for its answer, because after a refused MULTI the commands would run. */
async function queue(
  connection: NodeConnection,
  transaction: readonly Words[],
  attempt: Attempt,
): Promise<boolean> {
  for (const words of transaction) {
    if ((await connection.call(words, attempt.remainingMs())) instanceof ErrorReply) return false;
  }
  return true;
}

function isUnknown(result: Result): boolean {
  return result instanceof ClientError && result.code === 'UNKNOWN_OUTCOME';
}

/** Whether asking again would not help. A node that has no majority has already waited for one. */
function isFinal(reply: Reply): boolean {
  return reply instanceof ErrorReply && reply.code !== 'TRYAGAIN';
}
