/** Applies all rules to the events of a run, live or recorded. */
import type { LabEvent, MessageEvent } from '../reader/events.js';
import { FIELDS, type Field, neededFields } from '../reader/reading.js';
import { CommitRules } from './commits.js';
import { ElectionRules } from './elections.js';
import { type Finding, RULES, type Rule } from './finding.js';
import { History } from './history.js';
import { Logs } from './logs.js';
import { ReplicationRules } from './replication.js';
import { TermRules } from './terms.js';

/** These count where messages cannot be read. Paxos may have terms as well, but also has words of its own. */
const RAFT_WORDS = /term"|raft|append.?entr|request.?vote|vote.?req/i;
const PAXOS_WORDS = /prepare|promise|ballot/i;

export class Judge {
  readonly history: History;
  /** How often each rule was applied. */
  readonly checks = new Map<Rule, number>(RULES.map((rule) => [rule, 0]));
  /** The number of messages between nodes that could not be read, by their type. */
  readonly unread = new Map<string, number>();
  /** For each field that a message should have had, whether any had it. */
  readonly fields = new Map<Field, boolean>();
  private readonly logs = new Logs();
  private readonly rules: readonly { observe(event: LabEvent): Finding | null }[];
  /** Some node has sent another a message that is no client's request or answer. */
  hasTraffic = false;
  private hasAnyTraffic = false;
  private mayHaveSentEntries = false;
  private hasRaftWords = false;
  private hasPaxosWords = false;

  constructor(
    private readonly nodes: readonly string[],
    lastOldId = 0,
  ) {
    this.history = new History(lastOldId);
    const count = (rule: Rule): void => void this.checks.set(rule, (this.checks.get(rule) ?? 0) + 1);
    this.rules = [
      new TermRules(count),
      new ElectionRules(nodes, count),
      new ReplicationRules(this.logs, count),
      new CommitRules(nodes, this.logs, count),
    ];
  }

  /** Those that no message had, perhaps because the program calls them differently. */
  get missingFields(): readonly Field[] {
    return FIELDS.filter((field) => this.fields.get(field) === false);
  }

  /** Such a program passes only if the rules could be checked. */
  get looksLikeRaft(): boolean {
    const isRead = this.fields.has('lastLogTerm') || this.fields.get('prevLogIndex') === true;
    return isRead || (this.hasRaftWords && !this.hasPaxosWords);
  }

  /** The nodes elect a leader and answer clients, but their logs stay empty. So they keep their data in some other way. */
  get servesWithoutLog(): boolean {
    const hasGrown = this.logs.end > (this.logs.start ?? 0);
    return this.looksLikeRaft && !hasGrown && !this.mayHaveSentEntries && this.history.lastWrite().length > 0;
  }

  /** Only the first finding can be trusted: the rules assume that none was broken before. The history has a `check` of its own. */
  observe(event: LabEvent): Finding | null {
    if ('message' in event) {
      const mistake = event.type === 'sent' ? this.onSent(event) : null;
      if (mistake !== null) return mistake;
      this.logs.observe(event);
    }
    for (const rules of this.rules) {
      const finding = rules.observe(event);
      if (finding !== null) return { ...finding, evidence: [...new Set(finding.evidence)] };
    }
    return null;
  }

  /** Checks the answers that clients have got since the last call. */
  checkAnswers(): Finding | null {
    const evidence = this.hasAnyTraffic ? [] : this.history.lastWrite();
    const node = evidence.at(-1)?.message.from;
    return (
      this.history.check() ??
      (node === undefined ? null : { kind: 'unreplicated', node, cause: 'silence', evidence })
    );
  }

  private onSent(event: MessageEvent): Finding | null {
    const { from, reading, to, type } = event.message;
    this.hasAnyTraffic ||= from !== to && this.nodes.includes(from) && this.nodes.includes(to);
    if (reading.kind === 'client') {
      if (!this.nodes.includes(from)) this.history.onRequest(event, reading.body);
      return this.nodes.includes(to) ? null : this.history.onReply(event, reading.body);
    }
    if (reading.kind === 'unread') this.unread.set(type, (this.unread.get(type) ?? 0) + 1);
    this.mayHaveSentEntries ||=
      reading.kind === 'append'
        ? reading.entryTerms?.length !== 0
        : reading.kind === 'unread' || reading.kind === 'snapshot';
    this.hasRaftWords ||= RAFT_WORDS.test(event.message.quote);
    this.hasPaxosWords ||= PAXOS_WORDS.test(event.message.quote);
    for (const [field, isFound] of neededFields(reading))
      this.fields.set(field, isFound || this.fields.get(field) === true);
    const isFirst = !this.hasTraffic;
    this.hasTraffic = true;
    // A new log may begin with a sentinel, and with an entry for each member.
    const isOld = 'lastLogIndex' in reading && (reading.lastLogIndex ?? 0) > this.nodes.length + 1;
    return isFirst && isOld ? { kind: 'old-state', node: from, evidence: [event] } : null;
  }
}
