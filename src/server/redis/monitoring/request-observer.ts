/** What counts or shows the requests of applications, without changing them: the statistics, the slow log, MONITOR and TRACE COMMANDS. */
import type { CommandSpecification } from '../../../base/resp/catalog/specification.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import type { Route } from '../../replica/services/dispatch.js';
import type { Calls } from '../../store/commands/scripts/shown-calls.js';

/** A request stays `taken` if an injected fault takes its place. Only one that is `accepted` runs. */
export type RequestStage = 'taken' | 'rejected' | 'queued' | 'accepted';

export interface ObservedClient {
  readonly id: number;
  readonly address: string;
  readonly name: BinaryString;
  readonly database: number;
  readonly isTool: boolean;
}

/** What observers see of `requests/request-record.ts`. */
export interface ObservedRequest {
  readonly client: ObservedClient;
  /** As the client sent them. Once a long write has begun, only what the slow log needs is left, unless it `isFollowed`. */
  readonly words: readonly BinaryString[];
  /** Its size as it was sent. */
  readonly bytes: number;
  /** Null if the command is unknown. */
  readonly specification: CommandSpecification | null;
  /** Null unless it is a command of the replicated machine. */
  readonly route: Route | null;
  /** The one that was selected when it was read, or once EXEC had run it. */
  readonly database: number;
  readonly stage: RequestStage;
  /** False for conclave's own traffic, of which no observer hears. */
  readonly isObserved: boolean;
  /** Whether MONITOR or TRACE COMMANDS was on when it began. Only then are `calls` and `executed` filled in. */
  readonly isFollowed: boolean;
  /** What its script has called; null if no script has run to its end. */
  readonly calls: Calls | null;
  /** The commands that EXEC has run; null if there are none. */
  readonly executed: readonly ObservedRequest[] | null;
}

/** `all-observers.ts` calls these methods for every request, so they must cost next to nothing while no one looks. */
export interface RequestObserver {
  /** Also for a request that is rejected or only queued. */
  began?(request: ObservedRequest): void;
  /** EXEC has run a queued command, and is not answered yet. `shareMs` is an equal part of the time of all its commands. */
  executed?(request: ObservedRequest, reply: Reply, shareMs: number): void;
  /** `blockedMs` is the part of `waitedMs` that it spent blocked, as in BLPOP. */
  answered?(request: ObservedRequest, reply: Reply, waitedMs: number, blockedMs: number): void;
}
