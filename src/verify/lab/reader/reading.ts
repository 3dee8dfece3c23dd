/** A message in the words of Figure 2 of the Raft paper. Null stands for what the message does not tell. */

export type Body = Readonly<Record<string, unknown>>;

export const NODE_NAME = /^n\d+$/;

/** The fields that `--fields` can name. */
export const FIELDS = [
  'term',
  'candidateId',
  'lastLogIndex',
  'lastLogTerm',
  'voteGranted',
  'preVote',
  'leaderId',
  'prevLogIndex',
  'prevLogTerm',
  'entries',
  'leaderCommit',
  'success',
  'matchIndex',
] as const;
export type Field = (typeof FIELDS)[number];

/** The program's own names for fields. The usual names count as well. */
export type FieldNames = Readonly<Partial<Record<Field, string | readonly string[]>>>;

export interface VoteRequest {
  readonly kind: 'requestVote' | 'preVote';
  readonly term: number;
  readonly lastLogIndex: number | null;
  readonly lastLogTerm: number | null;
}

export interface Append {
  readonly kind: 'append';
  readonly term: number;
  readonly prevLogIndex: number | null;
  readonly prevLogTerm: number | null;
  /** One for each entry. Null as a whole if the entries cannot even be counted. */
  readonly entryTerms: readonly (number | null)[] | null;
  readonly leaderCommit: number | null;
  /** It has nothing but a term, so it might also be a follower's sign of life. */
  readonly isBare: boolean;
}

interface Snapshot {
  readonly kind: 'snapshot';
  readonly term: number;
  readonly lastIncludedIndex?: number;
}

export type Request = VoteRequest | Append | Snapshot;

export const REPLY_KINDS = {
  requestVote: 'vote',
  preVote: 'preVoteReply',
  append: 'appendReply',
  snapshot: 'snapshotReply',
} as const;

export interface Reply {
  readonly kind: (typeof REPLY_KINDS)[Request['kind']];
  readonly term: number | null;
  /** Whether the vote is granted, or the entries are accepted. */
  readonly isYes: boolean | null;
  /** Some programs send the next index here, or the length of the log. */
  readonly matchIndex: number | null;
  /** That field is named after the end of the sender's log, so it may be a hint and no promise. */
  readonly isLogEnd?: true;
}

export type Reading =
  | Request
  | Reply
  /** A request of a client or an answer to one, also while it is forwarded between nodes. */
  | { readonly kind: 'client'; readonly body: Body }
  /** `isBulky`: it has room for entries. */
  | { readonly kind: 'unread'; readonly isBulky: boolean };

export function isRequest(reading: Reading): reading is Request {
  return reading.kind in REPLY_KINDS;
}

export function isReply(reading: Reading): reading is Reply {
  return 'isYes' in reading;
}

/** The fields that the rules need from a message of this kind, with whether it has them. */
export function neededFields(reading: Reading): readonly (readonly [field: Field, isFound: boolean])[] {
  if (reading.kind === 'vote') return [['voteGranted', reading.isYes !== null]];
  if (reading.kind === 'appendReply') return [['success', reading.isYes !== null]];
  if (reading.kind === 'requestVote')
    return [
      ['lastLogIndex', reading.lastLogIndex !== null],
      ['lastLogTerm', reading.lastLogTerm !== null],
    ];
  if (reading.kind !== 'append') return [];
  return [
    ['prevLogIndex', reading.prevLogIndex !== null],
    ['prevLogTerm', reading.prevLogTerm !== null],
    ['entries', reading.entryTerms !== null || reading.isBare],
    ['leaderCommit', reading.leaderCommit !== null],
  ];
}

/** The index up to which a follower has the leader's log once it has accepted this. */
export function endOf({ entryTerms, prevLogIndex }: Append): number | null {
  return prevLogIndex === null || entryTerms === null ? null : prevLogIndex + entryTerms.length;
}
