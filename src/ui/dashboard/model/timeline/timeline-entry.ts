/** The data of the timeline. Each sentence combines the accounts of all nodes that report the same event. */

export type Tone = 'election' | 'leader' | 'trouble' | 'stop' | 'good' | 'action' | 'quiet';

/** One report of a node's event, a process change, or an action taken in the dashboard. */
export interface Account {
  /** Accounts of the same event have the same key, whichever node reports it. */
  readonly key: string;
  /** Events of the same kind do not cause one another. */
  readonly kind: string;
  readonly timeMs: number;
  /** Sort key: `timeMs`, unless a clock was set back or another node reported the effect earlier. */
  readonly orderMs: number;
  /** The node it happened on; null if it may concern every node, such as an action taken in the dashboard. */
  readonly node: string | null;
  /** The reporting node, whose accounts arrive in the order of its events; null for the dashboard itself. */
  readonly reporter: string | null;
  readonly tone: Tone;
  /** What the sentence lists: reporting nodes, voters, or keys. */
  readonly names: readonly string[];
  /** Nodes that refused their vote. */
  readonly refusals: readonly string[];
  /** True for the event itself, false for another node's part in it, such as a vote. */
  readonly isMain: boolean;
  /** The node that became unreachable or stepped down; null if it was no node. */
  readonly lost: string | null;
  /** The node that became reachable again; null if it was no node. */
  readonly found: string | null;
  /** Only for a change of a process, which becomes known some time after it has happened. */
  readonly noticed?: Noticed;
  /** Builds the sentence from all accounts of the event. */
  readonly toText: (parts: SentenceParts) => string;
}

/** What is known of a change of a process, apart from the time at which it was noticed. */
interface Noticed {
  /** The change happened after this time. */
  readonly afterMs: number;
  /** Whether the loss of the node makes the others elect a leader. */
  readonly mayHaveLed: boolean;
}

/** The variable parts of a sentence. */
export interface SentenceParts {
  readonly names: readonly string[];
  readonly refusals: readonly string[];
  /** Whether the event itself was reported, and not just a node's part in it. */
  readonly hasMain: boolean;
  /** Whether it is part of a stop in order, or of a transfer of leadership. */
  readonly isPlanned: boolean;
  /** How long the cluster had no leader; null if unknown or irrelevant. */
  readonly leaderless: Leaderless | null;
}

export interface Leaderless {
  readonly ms: number;
  /** The leader was paused, and nothing shows how long before that was noticed. */
  readonly isLowerBound: boolean;
}

/** One event as a sentence, which grows as more nodes report it. */
export interface TimelineEntry extends SentenceParts {
  readonly key: string;
  readonly kind: string;
  /** The time of the first account. */
  readonly timeMs: number;
  readonly tone: Tone;
  readonly toText: Account['toText'];
  /** In order of time, without those that add nothing new. */
  readonly accounts: readonly Account[];
}

export interface Timeline {
  /** Causes come before their effects. */
  readonly entries: readonly TimelineEntry[];
}
