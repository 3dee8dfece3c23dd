/** Shows the commands of this node's clients to the tools that have sent TRACE COMMANDS, once they are answered. */

import type { Cancel, Scheduler } from '../../../base/host/scheduler.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { TOOL_COMMANDS } from '../../../contracts/faults/tool-commands.js';
import type { MissedCommands, SeenCommand } from '../../../contracts/trace/seen-commands.js';
import type { ObservedRequest, RequestObserver } from './request-observer.js';
import { seenCommand } from './seen-command.js';

/** They are no part of an application's work. */
const HIDDEN: ReadonlySet<string> = new Set([...TOOL_COMMANDS, 'ACL', 'CONFIG', 'MONITOR']);
/** How long a follower that has missed commands waits for their number, unless a later command brings it. */
const MISSED_MS = 200;

interface CommandReader {
  readonly perSecondMax: number;
  /** It has not read what it was sent. */
  isBehind(): boolean;
  send(seen: SeenCommand | MissedCommands): void;
}

interface Follower {
  readonly reader: CommandReader;
  second: number;
  sentInSecond: number;
  missed: number;
  cancelReport: Cancel | undefined;
}

export class CommandFollowers implements RequestObserver {
  private readonly followers = new Set<Follower>();

  constructor(
    private readonly node: string,
    private readonly slowLog: { readonly thresholdMs: number },
    private readonly scheduler: Scheduler,
  ) {}

  get isActive(): boolean {
    return this.followers.size > 0;
  }

  /** Returns the function that ends it. */
  follow(reader: CommandReader): () => void {
    const follower: Follower = { reader, second: 0, sentInSecond: 0, missed: 0, cancelReport: undefined };
    this.followers.add(follower);
    return () => {
      follower.cancelReport?.();
      this.followers.delete(follower);
    };
  }

  answered(request: ObservedRequest, reply: Reply, waitedMs: number, blockedMs: number): void {
    if (request.isFollowed) this.offer(request, reply, waitedMs, blockedMs);
  }

  /** A slow or failed command may exceed a follower's rate by as much again. */
  private offer(request: ObservedRequest, reply: Reply, waitedMs: number, blockedMs: number): void {
    if (isHidden(request.words)) return;
    const isNotable = waitedMs - blockedMs >= this.slowLog.thresholdMs || reply instanceof ErrorReply;
    const second = Math.floor(this.scheduler.nowMs() / 1000);
    let seen: SeenCommand | undefined;
    for (const follower of this.followers) {
      const { reader } = follower;
      if (follower.second !== second) Object.assign(follower, { second, sentInSecond: 0 });
      if (follower.sentInSecond >= reader.perSecondMax * (isNotable ? 2 : 1) || reader.isBehind()) {
        follower.missed += 1;
        follower.cancelReport ??= this.reportLater(follower);
        continue;
      }
      if (follower.missed > 0) this.reportMissed(follower);
      follower.sentInSecond += 1;
      seen ??= seenCommand(this.node, this.scheduler.wallMs(), request, reply, waitedMs, blockedMs);
      reader.send(seen);
    }
  }

  private reportLater(follower: Follower): Cancel {
    return this.scheduler.after(MISSED_MS, () => this.reportMissed(follower));
  }

  private reportMissed(follower: Follower): void {
    follower.cancelReport?.();
    if (follower.reader.isBehind()) {
      follower.cancelReport = this.reportLater(follower);
      return;
    }
    follower.reader.send({ type: 'missed', node: this.node, count: follower.missed });
    Object.assign(follower, { missed: 0, cancelReport: undefined });
  }
}

function isHidden([name = '', subcommand = '']: readonly BinaryString[]): boolean {
  const command = upperCase(name);
  // Libraries try it on each connection and expect the error, which Redis's own server gives too.
  return HIDDEN.has(command) || (command === 'CLIENT' && upperCase(subcommand) === 'MAINT_NOTIFICATIONS');
}
