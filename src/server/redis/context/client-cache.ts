/** Client-side caching on one connection: its options, which of its reads are tracked, and where its invalidations go. */
import { type BinaryString, PushReply, type Reply } from '../../../base/resp/reply.js';
import type { ProtocolVersion } from '../../../base/resp/reply-writer.js';
import type { Answer } from '../../replica/contract/engine.js';
import { keyUseOf } from '../../replica/services/tracking/key-use.js';
import type { Tracker } from '../../replica/services/tracking/tracker.js';
import type { Tracking } from '../../replica/services/tracking/tracking.js';
import type { ClientCommand } from '../../store/command.js';
import { isAboutDatabases } from '../../store/fetched-keys.js';
import type { Receiver, Subscriptions } from '../pubsub/subscriptions.js';
import { isBlocking, type Request } from './request.js';

const CHANNEL = '__redis__:invalidate';

/** A connection, as far as caching is concerned. */
export interface CachingClient extends Receiver {
  readonly id: number;
  readonly server: { readonly tracking: Tracking; readonly subscriptions: Subscriptions };
  readonly protocol: ProtocolVersion;
  readonly lastCommand: BinaryString;
  readonly interpreter: { readonly queuedCommands: number };
  readonly isExecuting: boolean;
  /** No more requests are taken. */
  readonly isClosing: boolean;
  /** Like `push`, but after every reply about keys that is known by now. */
  pushBehindReplies(reply: Reply): void;
}

export interface CacheOptions {
  /** Which reads are tracked: all, only those after CLIENT CACHING, or all but those. */
  readonly mode: 'all' | 'optin' | 'optout';
  /** Empty without BCAST. */
  readonly prefixes: readonly BinaryString[];
  readonly skipsOwn: boolean;
  /** The connection that gets the invalidations; null for this one. */
  readonly redirect: CachingClient | null;
}

export class ClientCache {
  /** Null while tracking is off. */
  options: CacheOptions | null = null;
  /** CLIENT CACHING was sent for the next command or transaction. */
  isExcepted = false;
  isRedirectBroken = false;
  private tracker: Tracker | null = null;

  constructor(private readonly client: CachingClient) {}

  /** Turns tracking on, or changes its options. */
  start(options: CacheOptions, done: () => void): void {
    const { tracking } = this.client.server;
    this.tracker ??= tracking.add((keys) => this.send(keys));
    const { tracker } = this;
    this.options = options;
    this.isRedirectBroken = false;
    const configure = (): void => {
      tracking.configure(tracker, options.prefixes, options.skipsOwn);
      done();
    };
    if (this.client.isExecuting) configure();
    else tracking.whenOpen(configure);
  }

  stop(): void {
    if (this.tracker === null) return;
    this.tracker.sendDue();
    this.client.server.tracking.remove(this.tracker);
    this.tracker = null;
    this.options = null;
    this.isExcepted = false;
    this.isRedirectBroken = false;
  }

  /** Call it before a request starts. It returns what must get the reply instead of `answer`. */
  follow(request: Request, answer: Answer): Answer {
    const { client, isExcepted, tracker } = this;
    const { tracking } = client.server;
    const command =
      'command' in request ? request.command : 'subject' in request ? request.subject : undefined;
    this.passRequest();
    if (command === undefined) return answer;
    if (tracker === null) return this.followUntracked(command, answer);
    const isTransaction = command.kind === 'transaction';
    const isCached = (): boolean => {
      // CLIENT CACHING within a transaction runs only after the commands on keys, so it is not known which it precedes.
      const isExceptedInside = isTransaction && this.isExcepted;
      if (isTransaction) this.isExcepted = false;
      const mode = this.options?.mode;
      return mode === 'optin' ? isExcepted || isExceptedInside : mode === 'all' || !isExcepted;
    };
    const followed = tracking.follow(tracker, { command, isBlocking: isBlocking(request), isCached }, answer);
    return isTransaction ? this.followRestart(command, followed) : followed;
  }

  /** As in Redis, CLIENT CACHING outlasts other subcommands of CLIENT, and the commands that MULTI queues. */
  passRequest(): void {
    if (!this.isExcepted) return;
    const { interpreter, lastCommand } = this.client;
    if (interpreter.queuedCommands < 0 && !/^client\|/i.test(lastCommand)) this.isExcepted = false;
  }

  private followUntracked(command: ClientCommand, answer: Answer): Answer {
    const { tracking } = this.client.server;
    const mayFlush = command.kind === 'transaction' || isAboutDatabases(command);
    const followed =
      tracking.isActive && mayFlush && keyUseOf(command).flushes ? tracking.followFlush(answer) : answer;
    return command.kind === 'transaction' ? this.followRestart(command, followed) : followed;
  }

  /** A transaction that turns tracking on has read its keys before that, so the client must not keep them. */
  private followRestart(command: ClientCommand, answer: Answer): Answer {
    const before = this.tracker;
    return (reply) => {
      const { tracker } = this;
      answer(reply);
      if (tracker === null || tracker === before) return;
      for (const key of keyUseOf(command).read) tracker.invalidate(key);
      tracker.sendDue();
    };
  }

  /** RESP2 has no pushes, so there only a subscriber can get invalidations, as messages. */
  private send(keys: Reply): void {
    const { client } = this;
    const redirect = this.options?.redirect ?? null;
    const receiver = redirect ?? client;
    if (redirect?.isClosing === true) {
      this.isRedirectBroken = true;
      if (client.protocol === 3)
        client.pushBehindReplies(new PushReply(['tracking-redir-broken', redirect.id]));
    } else if (receiver.protocol === 3) receiver.pushBehindReplies(new PushReply(['invalidate', keys]));
    else if (redirect !== null && client.server.subscriptions.has(redirect))
      redirect.pushBehindReplies(new PushReply(['message', CHANNEL, keys]));
  }
}
