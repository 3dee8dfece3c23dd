/** What a run can find: a broken rule, a mistake in the use of the protocol, or a cluster that does not work. */
import type { MessageEvent } from '../reader/events.js';
import { endOf, isReply } from '../reader/reading.js';

export const RULES = [
  'term-grows',
  'refuse-old-term',
  'one-vote',
  'elected-by-majority',
  'one-leader',
  'up-to-date-vote',
  'append-matches',
  'keep-acknowledged',
  'entries-from-leaders',
  'commit-by-majority',
  'commit-own-term',
  'keep-committed',
] as const;
export type Rule = (typeof RULES)[number];

export interface Position {
  readonly index: number;
  readonly term: number;
}

export type Breach =
  | { readonly kind: 'term-grows' | 'refuse-old-term'; readonly term: number; readonly earlierTerm: number }
  | { readonly kind: 'one-vote'; readonly term: number; readonly first: string; readonly second: string }
  | { readonly kind: 'elected-by-majority'; readonly term: number; readonly voters: readonly string[] }
  | { readonly kind: 'one-leader'; readonly term: number; readonly other: string }
  | {
      readonly kind: 'up-to-date-vote';
      readonly candidate: string;
      readonly last: Position;
      readonly entry: Position;
    }
  | { readonly kind: 'append-matches' | 'entries-from-leaders'; readonly entry: Position }
  /** `last`: the end of its log as a candidate; null if it has refused the entry instead. */
  | { readonly kind: 'keep-acknowledged'; readonly entry: Position; readonly last: Position | null }
  | {
      readonly kind: 'commit-by-majority' | 'commit-own-term';
      readonly term: number;
      readonly index: number;
      readonly holders: readonly string[];
    }
  | {
      readonly kind: 'keep-committed';
      readonly entry: Position;
      readonly committer: string;
      readonly committedIn: number;
    }
  | {
      readonly kind: 'linearizable';
      readonly key: number;
      readonly request: string;
      readonly answer: string;
    };

export type Mistake =
  | {
      readonly kind: 'no-init';
      readonly waitedMs: number;
      readonly output: 'none' | 'buffered' | 'unfinished';
    }
  | {
      readonly kind: 'not-a-message';
      readonly line: string;
      readonly lacks: 'json' | 'src' | 'dest' | 'body' | 'type';
    }
  | { readonly kind: 'long-line' | 'flood' | 'old-state' }
  | { readonly kind: 'crash'; readonly code: number | null; readonly signal: string | null }
  | { readonly kind: 'unknown-address' | 'reply-to-nobody'; readonly to: string; readonly line: string }
  | { readonly kind: 'wrong-reply'; readonly request: string; readonly line: string };

export interface Stall {
  readonly kind: 'no-leader' | 'no-service' | 'no-failover' | 'no-progress' | 'no-recovery';
  /** The minority that lab had taken away. */
  readonly away?: readonly string[];
  readonly waitedMs: number;
  /** The request that did not succeed, if it was about one. */
  readonly request: string | null;
  /** What the nodes sent meanwhile, most frequent first. */
  readonly seen: readonly { readonly what: string; readonly count: number }[];
}

/** What had happened to a node that then did not stand for election. */
export type Idleness = 'deposed' | 'unanswered' | 'refused';
/** A part of what clients are promised. */
export type Clause = 'missing' | 'zero' | 'mismatch';

/** A test has set up a situation with one right reaction, and has seen another. */
export type Lapse =
  | {
      readonly kind: 'unstable-leader';
      readonly cause: 'leader' | 'ignored' | 'silence';
      readonly count: number;
      readonly silenceMs: number;
    }
  | {
      readonly kind: 'keeps-leading';
      readonly term: number;
      readonly laterTerm: number;
      readonly count: number;
    }
  | { readonly kind: 'no-candidate'; readonly cause: Idleness; readonly waitedMs: number }
  /** A write was acknowledged by a node that was cut off, or among nodes that have never exchanged a message. */
  | { readonly kind: 'unreplicated'; readonly cause: 'cut-off' | 'silence' }
  | { readonly kind: 'same-timeouts'; readonly count: number; readonly timeoutMs: number }
  | {
      readonly kind: 'wrong-answer';
      readonly clause: Clause;
      readonly request: string;
      readonly answer: string;
      readonly expected: string;
    };

export type Finding = (Breach | Mistake | Stall | Lapse) & {
  /** Null if no single node is to blame. */
  readonly node: string | null;
  /** The few messages that prove it. */
  readonly evidence: readonly MessageEvent[];
};

/** Whether lab has waited in vain for something. */
export const isOnProgress = (finding: Finding): boolean => 'waitedMs' in finding;

/** A rule calls this each time that the messages told enough to apply it. */
export type CountCheck = (rule: Rule) => void;

/** The reply, after the request that it most likely answers. */
export function exchangeOf(reply: MessageEvent): MessageEvent[] {
  const { answers, reading } = reply.message;
  const matchIndex = isReply(reading) ? reading.matchIndex : null;
  const fits = ({ message }: MessageEvent): boolean =>
    message.reading.kind === 'append' && endOf(message.reading) === matchIndex;
  const request = answers.findLast(fits) ?? answers.at(-1);
  return request === undefined ? [reply] : [request, reply];
}
