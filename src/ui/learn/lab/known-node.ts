/** What one node's messages tell about it. Null stands for what they have not told since it started. */
import type { RaftReport } from '../../../cluster/api/observation.js';
import type { ReplicaEvent } from '../../../contracts/trace/events.js';
import { type Append, endOf } from '../../../verify/lab/reader/reading.js';
import { KnownLog } from './known-log.js';

type Role = RaftReport['role'];

/** Placeholders for the fields that no message tells. */
const UNTOLD = {
  lastApplied: 0,
  electionElapsedMs: 0,
  electionTimeoutMs: 0,
  snapshotIndex: 0,
  firstLogIndex: 1,
  uncommittedBytes: 0,
  usesLeases: false,
  usesAdaptiveHeartbeat: false,
  idleHeartbeatMs: 0,
  isPreCandidate: null,
  recovering: null,
  sharding: null,
  learners: [],
  votersOutgoing: [],
  followers: [],
  snapshotsSent: [],
  faults: [],
  longestPauseMs: null,
  uptimeMs: null,
  rssBytes: null,
} as const;

export class KnownNode {
  role: Role | null = null;
  term: number | null = null;
  private leader: string | null = null;
  private votedFor: string | null = null;
  private commitIndex: number | null = null;
  /** The answers to its own candidacy, by voter. */
  private readonly votes = new Map<string, boolean>();
  private readonly log = new KnownLog();

  constructor(
    readonly id: string,
    private readonly tell: (event: ReplicaEvent) => void,
  ) {}

  /** It may or may not have stored something. The terms of its entries count again once it has confirmed them. */
  restart(): void {
    this.role = this.term = this.leader = this.votedFor = this.commitIndex = this.log.end = null;
    this.votes.clear();
  }

  /** Its term does not count, since programs differ in whether they send the present one or the next. */
  askForPreVotes(term: number): void {
    this.become('candidate', this.term ?? term - 1, 'it asked for pre-votes');
    this.tell({ type: 'electionStarted', term: term - 1, preVote: true });
  }

  stand(term: number): void {
    if (term === this.term && this.votedFor === this.id) return;
    this.become('candidate', term, 'it asked for votes');
    this.votedFor = this.id;
    this.votes.set(this.id, true);
    this.tell({ type: 'electionStarted', term, preVote: false });
  }

  answerVote(candidate: string, term: number, isGranted: boolean): void {
    if (term !== this.term || isGranted) this.become('follower', term, `it answered ${candidate}`);
    if (isGranted) this.votedFor = candidate;
  }

  receiveVote(voter: string, term: number, granted: boolean): void {
    if (this.role === 'candidate' && term === this.term) this.votes.set(voter, granted);
    this.tell({ type: 'voteReceived', term, voter, granted, preVote: false });
  }

  lead(append: Append): void {
    this.become('leader', append.term, 'it sent AppendEntries');
    this.leader = this.id;
    this.log.take(append);
    this.commitIndex = append.leaderCommit ?? this.commitIndex;
  }

  /** `append`: the request; null if it is not known. */
  answerAppend(leader: string, term: number, isAccepted: boolean, append: Append | null): void {
    const follows = append?.term === term && (isAccepted || this.role !== 'leader');
    if (term !== this.term || follows) this.become('follower', term, `it answered ${leader}`);
    if (!follows) return;
    if (this.leader !== leader) this.tell({ type: 'leaderChanged', term, leader });
    this.leader = leader;
    if (!isAccepted) return;
    const discarded = this.log.take(append);
    if (discarded !== null) this.tell({ type: 'entriesDiscarded', term, ...discarded });
    const end = endOf(append);
    if (end !== null && append.leaderCommit !== null)
      this.commitIndex = Math.max(this.commitIndex ?? 0, Math.min(append.leaderCommit, end));
  }

  report(cluster: Pick<RaftReport, 'heartbeatMs' | 'peers' | 'voters'>): RaftReport {
    const { commitIndex, id, leader, log, role, term, votedFor } = this;
    const told = { role, term, commitIndex, lastLogIndex: log.end };
    const missing = (Object.keys(told) as (keyof typeof told)[]).filter((field) => told[field] === null);
    const votersWho = (answer: boolean): readonly string[] =>
      [...this.votes].flatMap(([voter, granted]) => (granted === answer ? voter : []));
    const termRuns = log.termRuns();
    return {
      ...UNTOLD,
      ...cluster,
      engine: 'raft',
      id,
      leader,
      votedFor,
      termRuns,
      role: role ?? 'follower',
      term: term ?? 0,
      commitIndex: Math.max(0, commitIndex ?? 0),
      lastLogIndex: log.end ?? 0,
      lastLogTerm: termRuns.at(-1)?.term ?? 0,
      votesGranted: votersWho(true),
      votesRefused: votersWho(false),
      unknown: [...missing, 'lastApplied', 'electionTimeoutMs'],
    };
  }

  private become(role: Role, term: number, reason: string): void {
    const from = this.role ?? 'follower';
    const isNewTerm = term !== this.term;
    if (role !== from || (isNewTerm && role === 'leader'))
      this.tell({ type: 'roleChanged', term, from, to: role, reason });
    if (isNewTerm) this.votedFor = null;
    if (isNewTerm || role === 'candidate') this.leader = null;
    if (isNewTerm || role === 'follower') this.votes.clear();
    this.role = role;
    this.term = term;
  }
}
