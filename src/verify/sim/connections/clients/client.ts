/** What all simulated clients with connections have in common. */

import { ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import type { HistoryCommand } from '../../../check/history.js';
import { ViolationError } from '../../violation.js';
import type { Ledger } from '../ledger.js';
import type { Machine } from '../machine.js';
import type { Promises } from '../promises.js';
import type { Command } from './requests.js';

/** The steps of a run show no more of a word or a reply. */
const SHOWN_BYTES_MAX = 60;

/** The cluster as its clients experience it. */
export interface ClientWorld extends Machine, Promises {
  /** Whether the run is ending, so that clients begin nothing new. */
  isEnding(): boolean;
  /** Whether a node or the endpoint has been stopping or stopped at some time since then. */
  hasStoppedSince(sinceMs: number): boolean;
  /** Creates the ledger of a client, on a key of its own in any shard. */
  ledgerOf(client: string): Ledger;
}

export interface Client {
  readonly name: string;
  /** Whether it waits for nothing. */
  readonly isIdle: boolean;
  /** Its last checks, once the cluster has recovered and all clients are idle. It reports a violation itself, and never rejects. */
  judge?(): Promise<void>;
  end(): void;
}

export function noteSent({ observer }: ClientWorld, client: string, place: string, command: Command): void {
  observer.invoked(client, place, shown(command));
}

/** Throws `ViolationError`. `isExcused`: an error breaks no promise. */
export function takeReply(
  world: ClientWorld,
  client: string,
  command: Command,
  reply: Reply,
  isExcused = false,
): void {
  world.observer.completed(
    client,
    shown(command),
    typeof reply === 'string' ? reply.slice(0, SHOWN_BYTES_MAX) : reply,
  );
  command.answered(reply);
  if (!(reply instanceof ErrorReply) || !world.failsNoRequest || isExcused) return;
  const message = `${client} got "${reply.message}" for ${command.words[0]}, although a majority always served`;
  throw new ViolationError('a majority fails no request', message);
}

function shown({ words }: Command): HistoryCommand {
  return { kind: 'single', words: words.map((word) => word.slice(0, SHOWN_BYTES_MAX)) };
}
