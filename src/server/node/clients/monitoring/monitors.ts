/** Shows the commands of this node's clients to those who look: to MONITOR when they begin, and to TRACE COMMANDS when they are answered. */

import { type BinaryString, SimpleString } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { quoteBytes } from '../../../../base/text/printable.js';
import { TOOL_COMMANDS } from '../../../../contracts/faults/tool-commands.js';
import {
  type MissedCommands,
  type SeenCall,
  type SeenCommand,
  seenCall,
} from '../../../../contracts/trace/seen-commands.js';
import type { Calls } from '../../../store/commands/scripts/shown-calls.js';
import { withoutPasswords } from './passwords.js';

/** As in Redis, commands for administrators are left out. */
const HIDDEN: ReadonlySet<string> = new Set([...TOOL_COMMANDS, 'ACL', 'CONFIG', 'MONITOR']);
/** How long a follower that has missed commands waits for their number, unless a later command brings it. */
const MISSED_MS = 200;

interface MonitoredClient {
  readonly address: string;
  readonly database: number;
  readonly isUnobserved: boolean;
  push(line: SimpleString): void;
}

export interface CommandReader {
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
  timer: NodeJS.Timeout | undefined;
}

export class Monitors {
  /** The connections that have sent MONITOR. */
  readonly clients = new Set<MonitoredClient>();
  private readonly followers = new Set<Follower>();

  constructor(
    private readonly node: string,
    private readonly wallMicroseconds: () => number,
  ) {}

  get hasFollowers(): boolean {
    return this.followers.size > 0;
  }

  /** Shows a command of `client`, as it was sent, to all other connections that have sent MONITOR. */
  began(client: MonitoredClient, words: readonly BinaryString[]): void {
    if (this.clients.size === 0 || client.isUnobserved || isHidden(words)) return;
    this.show(client, client.address, seenCall(client.database, withoutPasswords(words)));
  }

  /** Likewise for the calls of its script. */
  called(client: MonitoredClient, { calls = [], omittedCalls }: Calls): void {
    if (this.clients.size === 0) return;
    for (const call of calls) this.show(client, 'lua', call);
    if (omittedCalls !== undefined)
      this.show(client, 'lua', { database: client.database, words: [`(${omittedCalls} more calls)`] });
  }

  /** Returns the function that ends it. */
  follow(reader: CommandReader): () => void {
    const follower: Follower = { reader, second: 0, sentInSecond: 0, missed: 0, timer: undefined };
    this.followers.add(follower);
    return () => {
      clearTimeout(follower.timer);
      this.followers.delete(follower);
    };
  }

  /** `describe` is called only if a follower takes the command. One that `isNotable` may exceed a follower's rate by as much again. */
  answered(nowMs: number, isNotable: boolean, describe: () => SeenCommand): void {
    const second = Math.floor(nowMs / 1000);
    let seen: SeenCommand | undefined;
    for (const follower of this.followers) {
      const { reader } = follower;
      if (follower.second !== second) Object.assign(follower, { second, sentInSecond: 0 });
      if (follower.sentInSecond >= reader.perSecondMax * (isNotable ? 2 : 1) || reader.isBehind()) {
        follower.missed += 1;
        follower.timer ??= setTimeout(() => this.reportMissed(follower), MISSED_MS);
        continue;
      }
      if (follower.missed > 0) this.reportMissed(follower);
      follower.sentInSecond += 1;
      seen ??= describe();
      reader.send(seen);
    }
  }

  private reportMissed(follower: Follower): void {
    if (follower.reader.isBehind()) {
      follower.timer?.refresh();
      return;
    }
    clearTimeout(follower.timer);
    follower.reader.send({ type: 'missed', node: this.node, count: follower.missed });
    Object.assign(follower, { missed: 0, timer: undefined });
  }

  private show(client: MonitoredClient, source: string, { database, isTruncated, words }: SeenCall): void {
    const time = String(this.wallMicroseconds()).replace(/\d{6}$/, '.$&');
    const quoted = words.map((word) => quoteBytes(word)).join(' ');
    const line = new SimpleString(
      `${time} [${database} ${source}] ${quoted}${isTruncated ? ' "(truncated)"' : ''}`,
    );
    for (const each of this.clients) if (each !== client) each.push(line);
  }
}

export function isHidden([name = '']: readonly BinaryString[]): boolean {
  return HIDDEN.has(upperCase(name));
}
