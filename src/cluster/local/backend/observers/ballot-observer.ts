/** Follows the ballots of a Paxos cluster, and asks acceptors for what those do not tell: what one holds that has not answered. */

import { pause } from '../../../../base/host/waiting.js';
import type { Reply } from '../../../../base/resp/reply.js';
import { processHost } from '../../../../base/system/process-host.js';
import { type BallotFact, KEY_LENGTH_MAX } from '../../../../contracts/trace/ballots/ballot-fact.js';
import { type BallotTables, tablesAfter } from '../../../../contracts/trace/ballots/ballot-table.js';
import type { ClusterEvent } from '../../../../contracts/trace/events.js';
import { unanswered } from '../../../api/client-error.js';
import type { Observation } from '../../../api/observation.js';
import { answerTimeoutMs } from '../../../api/timeouts.js';
import { followFeed } from '../../../client/follow-feed.js';
import { parseBallotFact } from '../../../client/parse-event.js';
import type { ClusterRecord, MemberAddress } from '../../registry/cluster-record.js';
import { clientPassword } from '../../registry/password.js';
import { heldByNode, heldOfNewestKey } from './inspect-registers.js';

const RECONNECT_PAUSE_MS = 250;
/** Most answers arrive within this time, and make a question needless. */
const ASK_AFTER_MS = 250;

export class BallotObserver {
  private tables: BallotTables = [];
  /** By node, what ends the following. */
  private readonly followed = new Map<string, AbortController>();
  /** The nodes whose registers may have changed unseen. */
  private readonly doubted = new Set<string>();
  /** The nodes whose facts arrive at present. */
  private readonly reporting = new Set<string>();
  /** When the key came into view. What was seen of it before may be older than a load or a restart. */
  private staleBeforeMs = 0;
  private isSearchDue = true;
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(
    private record: ClusterRecord,
    private readonly observe: (observation: Observation) => void,
  ) {}

  /** Follows the members of `record` from now on. */
  follow(record: ClusterRecord): void {
    this.record = record;
    for (const [id, following] of this.followed) {
      if (record.members.some((member) => member.id === id)) continue;
      following.abort();
      for (const each of [this.followed, this.doubted]) each.delete(id);
    }
    for (const member of record.members.filter(({ id }) => !this.followed.has(id))) {
      const following = new AbortController();
      this.followed.set(member.id, following);
      void this.followNode(member, following.signal);
    }
  }

  noteEvent({ type }: ClusterEvent): void {
    // These change registers without a ballot.
    if (type !== 'collectionEnded' && type !== 'recoveryEnded') return;
    this.doubt(...this.followed.keys());
    this.askSoon();
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
    for (const following of this.followed.values()) following.abort();
  }

  private async followNode(member: MemberAddress, signal: AbortSignal): Promise<void> {
    const { id } = member;
    const push = (items: readonly Reply[]): void => {
      const fact = parseBallotFact(items[1]);
      if (fact !== null && !signal.aborted) this.take(fact);
    };
    const began = (): void => {
      this.reporting.add(id);
      this.doubt(id);
      this.askSoon();
    };
    while (!signal.aborted) {
      const { record } = this;
      const access = { host: processHost, password: clientPassword(record), cluster: record };
      const options = { ...access, timeoutMs: answerTimeoutMs(record), signal };
      await followFeed(member, options, ['TRACE', 'BALLOTS'], push, began).catch(unanswered);
      this.reporting.delete(id);
      await pause(processHost, RECONNECT_PAUSE_MS, signal);
    }
  }

  private take(fact: BallotFact): void {
    const before = this.tables;
    this.tables = tablesAfter(before, fact);
    if (this.tables === before || this.isClosed) return;
    this.observe({ type: 'ballot', timeMs: fact.timeMs, fact });
    const [table] = this.tables;
    if (table?.key === before[0]?.key && table?.sampledMs === before[0]?.sampledMs) return;
    this.staleBeforeMs = fact.timeMs;
    this.askSoon();
  }

  private doubt(...nodes: readonly string[]): void {
    for (const node of nodes) this.doubted.add(node);
  }

  private askSoon(): void {
    if (this.isClosed) return;
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      this.search();
      this.askAcceptors();
    }, ASK_AFTER_MS);
  }

  /** Nodes that have seen no use since their start cannot name the key that was used last. A search reads many registers, so it runs once. */
  private search(): void {
    if (this.isSearchDue && this.tables.length === 0) this.takeAnswer(heldOfNewestKey(this.record));
    this.isSearchDue = false;
  }

  /** Each is asked itself, since a partition may keep the others from asking it. */
  private askAcceptors(): void {
    const [table] = this.tables;
    if (table === undefined || table.sampledMs !== null || table.key.length > KEY_LENGTH_MAX) return;
    for (const member of this.record.members.filter(({ id }) => this.reporting.has(id))) {
      const isDoubted = this.doubted.delete(member.id);
      if (isDoubted || (table.acceptors[member.id]?.timeMs ?? 0) < this.staleBeforeMs)
        this.takeAnswer(heldByNode(this.record, member, table.key));
    }
  }

  /** What does not answer stays unknown. */
  private takeAnswer(answer: Promise<readonly BallotFact[]>): void {
    void answer
      .catch(() => null)
      .then((facts) => {
        for (const fact of facts ?? []) this.take(fact);
      });
  }
}
