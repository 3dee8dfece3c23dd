/** Shows the commands of this node's clients to the connections that have sent MONITOR. */

import { calledIn } from '../../../base/resp/catalog/specification.js';
import { SimpleString } from '../../../base/resp/reply.js';
import { quoteBytes } from '../../../base/text/printable.js';
import { TOOL_COMMANDS } from '../../../contracts/faults/tool-commands.js';
import { type SeenCall, seenCall } from '../../../contracts/trace/seen-commands.js';
import { withoutPasswords } from './passwords.js';
import type { ObservedClient, ObservedRequest, RequestObserver } from './request-observer.js';

interface Monitor extends ObservedClient {
  push(line: SimpleString): void;
}

export class Monitors implements RequestObserver {
  readonly clients = new Set<Monitor>();

  constructor(private readonly wallMicroseconds: () => number) {}

  began(request: ObservedRequest): void {
    if (this.clients.size > 0 && request.stage === 'accepted' && !isShownLast(request))
      this.showCommand(request);
  }

  executed(request: ObservedRequest): void {
    if (this.clients.size === 0) return;
    this.showCommand(request);
    this.showCalls(request);
  }

  answered(request: ObservedRequest): void {
    if (this.clients.size === 0) return;
    // As in Redis, an EXEC that is rejected still shows that its transaction is over.
    const isShown =
      request.stage === 'accepted'
        ? isShownLast(request)
        : request.stage === 'rejected' && request.specification?.name === 'EXEC';
    if (isShown) this.showCommand(request);
    this.showCalls(request);
  }

  private showCommand(request: ObservedRequest): void {
    const { client, words } = request;
    if (!isHidden(request))
      this.show(client, client.address, seenCall(client.database, withoutPasswords(words)));
  }

  private showCalls({ calls, client }: ObservedRequest): void {
    for (const call of calls?.calls ?? []) this.show(client, 'lua', call);
    if (calls?.omittedCalls !== undefined)
      this.show(client, 'lua', { database: client.database, words: [`(${calls.omittedCalls} more calls)`] });
  }

  private show(client: ObservedClient, source: string, { database, isTruncated, words }: SeenCall): void {
    const time = String(this.wallMicroseconds()).replace(/\d{6}$/, '.$&');
    const quoted = words.map((word) => quoteBytes(word)).join(' ');
    const line = new SimpleString(
      `${time} [${database} ${source}] ${quoted}${isTruncated ? ' "(truncated)"' : ''}`,
    );
    for (const each of this.clients) if (each !== client) each.push(line);
  }
}

/** Redis leaves out the commands and subcommands with the flag `admin`, such as CLIENT LIST. */
function isHidden({ specification, words }: ObservedRequest): boolean {
  if (specification === null) return true;
  return TOOL_COMMANDS.has(specification.name) || calledIn(specification, words).flags.includes('admin');
}

/**
 * Redis shows a command once it has run, so EXEC follows its commands, and SELECT and RESET have their new database. Other commands are
 * shown when they begin, since they may block, or be answered out of order.
 */
function isShownLast({ specification }: ObservedRequest): boolean {
  return specification?.name === 'EXEC' || specification?.description.group === 'connection';
}
