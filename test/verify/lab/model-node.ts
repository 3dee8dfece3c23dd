/** A small Raft that runs in the test's own process. It is correct unless it is given a flaw. */
import type { Random } from '../../../src/base/random/random.js';

export type Trait =
  | 'slow'
  | 'only-elects'
  | 'leads-before-others-start'
  | 'refuses-failures'
  | 'resets-in-new-term'
  | 'rare-beats'
  | 'deaf-to-beats'
  | 'fixed-timeout'
  | 'stands-once'
  | 'deaf-to-replies'
  | 'timer-stays-off'
  | 'refusal-resets'
  | 'needs-all'
  | 'never-goes-back'
  | 'wants-longer-log'
  | 'answers-by-index'
  | 'applies-at-once'
  | 'commits-at-once'
  | 'zero-is-missing'
  | 'cas-creates'
  | 'blind-cas'
  | 'reports-own-end'
  | 'hints-own-end'
  | 'commits-before-check'
  | 'refuses-cas-alone'
  | 'keeps-votes'
  | 'commits-when-refusing'
  | 'shares-values-and-elects'
  | 'fails-in-second-term'
  | 'compares-commits'
  | 'ignores-candidates'
  | 'snapshots'
  | 'snapshots-go-back'
  | 'snapshots-cut-log'
  | 'snapshots-reset-values'
  | 'stores-nothing'
  | 'stores-elsewhere'
  | `late-${Save}`
  | 'shares-values'
  | 'shares-values-and-greets'
  | 'alone';

/** The places at which a node saves. */
type Save = 'vote' | 'candidacy' | 'entries' | 'repair' | 'request' | `term-of-${string}`;

/** What outlasts a process. */
export interface Disk {
  state?: string;
}

interface Request {
  type: string;
  msg_id: number;
  key: number;
  value: number;
  from: number;
  to: number;
}
interface Entry {
  term: number;
  request?: Request;
}
interface Body extends Request {
  term: number;
  lastLogIndex: number;
  lastLogTerm: number;
  voteGranted: boolean;
  prevLogIndex: number;
  prevLogTerm: number;
  entries: Entry[];
  leaderCommit: number;
  success: boolean;
  matchIndex: number;
  lastIncludedIndex: number;
  data: string;
}

export class ModelNode {
  private role = 'follower';
  private term = 0;
  private votedFor: string | null = null;
  private readonly votes = new Set<string>();
  private log: Entry[] = [{ term: 0 }];
  private progress = new Map<string, { next: number; match: number }>();
  private applied = 0;
  private snapshotIndex = 0;
  private isKilled = false;
  private readonly waiting = new Map<number, { client: string; request: Request }>();
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly name: string,
    private readonly peers: readonly string[],
    private readonly trait: Trait | null,
    private readonly send: (to: string, body: object) => void,
    private readonly random: Random,
    private readonly disk: Disk,
    private readonly values = new Map<number, number>(),
  ) {
    if (disk.state !== undefined) [this.term, this.votedFor, this.log] = JSON.parse(disk.state);
  }

  kill(): void {
    this.isKilled = true;
    clearTimeout(this.timer);
  }

  private save(place: Save): void {
    const write = () => {
      if (!this.isKilled) this.disk.state = JSON.stringify([this.term, this.votedFor, this.log]);
    };
    // A leader answers only after a round trip.
    if (this.trait === `late-${place}`) setTimeout(write, place === 'request' ? 20 : 1);
    else if (this.trait !== 'stores-nothing') write();
  }

  receive(from: string, body: Body): void {
    if (this.isKilled) return;
    if (!this.peers.includes(from)) this.onClient(from, body);
    else if (this.trait !== 'leads-before-others-start') this.onPeer(from, body);
  }

  private onClient(client: string, request: Request): void {
    const reply = (body: object) => this.send(client, { ...body, in_reply_to: request.msg_id });
    if (this.trait === 'leads-before-others-start') {
      if (request.type !== 'init') return;
      if (this.name === 'n0') this.send('n1', { type: 'append_entries', term: 1, entries: [] });
      this.after(this.name === 'n0' ? 0 : 2000, () => reply({ type: 'init_ok' }));
    } else if (request.type === 'init') {
      // Even with fixed timeouts, the first election succeeds.
      if (this.trait === 'alone' || this.trait === 'shares-values-and-greets')
        this.send(this.peers[0]!, { type: 'hello' });
      else if (this.trait !== 'shares-values')
        this.after(400 + 50 * Number(this.name.slice(1)), () => this.stand());
      reply({ type: 'init_ok' });
    } else this.serve(client, request, reply);
  }

  private serve(client: string, request: Request, reply: (body: object) => void): void {
    if (this.trait === 'only-elects') reply({ type: 'what' });
    else if (this.trait?.startsWith('shares-values')) reply(this.apply(request));
    else if (this.trait === 'alone' && this.name === 'n2') reply(this.apply(request));
    else if (this.role !== 'leader') reply({ type: 'error', code: 11 });
    else if (
      this.trait === 'refuses-cas-alone' &&
      request.type === 'cas' &&
      this.values.get(request.key) !== request.from
    )
      reply(this.apply(request));
    else {
      this.waiting.set(this.log.length, { client, request });
      this.log.push({ term: this.term, request });
      this.save('request');
      this.replicate();
    }
  }

  private onPeer(from: string, body: Body): void {
    const reply = (more: object) => this.send(from, { type: `${body.type}_res`, term: this.term, ...more });
    if (this.trait === 'ignores-candidates' && this.role === 'leader' && body.type === 'request_vote') return;
    if (body.term > this.term && !(this.trait === 'deaf-to-replies' && body.type.endsWith('_res'))) {
      if (this.role === 'leader' && this.trait === 'timer-stays-off') clearTimeout(this.timer);
      else if (this.role === 'leader' || this.trait === 'resets-in-new-term') this.wait();
      [this.term, this.role, this.votedFor] = [body.term, 'follower', null];
      this.save(`term-of-${body.type}`);
    }
    const isCurrent = body.term === this.term;
    if (body.type === 'request_vote') reply({ voteGranted: isCurrent && this.vote(from, body) });
    else if (body.type === 'append_entries') reply(isCurrent ? this.append(body) : { success: false });
    else if (body.type === 'install_snapshot') reply(isCurrent ? this.install(body) : { success: false });
    else if (isCurrent && this.role === 'leader' && 'success' in body) this.onAck(from, body);
    else if (
      isCurrent &&
      this.role === 'candidate' &&
      body.voteGranted &&
      this.votes.add(from).size * 2 >= this.peers.length
    ) {
      this.role = 'leader';
      this.progress = new Map(this.peers.map((peer) => [peer, { next: this.log.length, match: 0 }]));
      this.replicate();
    }
  }

  private after(ms: number, act: () => void): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(act, this.trait === 'slow' ? 3 * ms : ms);
  }

  private wait(): void {
    this.after(this.trait === 'fixed-timeout' ? 400 : this.random.integer(400, 800), () => this.stand());
  }

  private stand(): void {
    [this.term, this.role, this.votedFor] = [this.term + 1, 'candidate', this.name];
    if (this.trait !== 'keeps-votes') this.votes.clear();
    this.save('candidacy');
    if (this.trait === 'fails-in-second-term' && this.term > 1) this.send('nobody', { type: 'oops' });
    if (this.trait !== 'stands-once') this.wait();
    const last = { lastLogIndex: this.log.length - 1, lastLogTerm: this.log.at(-1)!.term };
    for (const peer of this.peers) this.send(peer, { type: 'request_vote', term: this.term, ...last });
  }

  private vote(candidate: string, { lastLogIndex, lastLogTerm }: Body): boolean {
    const last = this.trait === 'compares-commits' ? this.applied : this.log.length - 1;
    const [newer, longer] = [lastLogTerm - this.log[last]!.term, lastLogIndex - last];
    const isFresh = (this.trait === 'wants-longer-log' ? Math.min(newer, longer) : newer || longer) >= 0;
    if (isFresh) this.votedFor ??= candidate;
    if (isFresh && this.trait !== 'late-term-of-request_vote') this.save('vote');
    if (this.votedFor === candidate || (this.trait === 'refusal-resets' && this.role !== 'leader'))
      this.wait();
    return this.votedFor === candidate;
  }

  private replicate(): void {
    this.after(this.trait === 'rare-beats' ? 900 : 100, () => this.replicate());
    for (const [peer, { next }] of this.progress) {
      const previous = { prevLogIndex: next - 1, prevLogTerm: this.log[next - 1]!.term };
      const news = { entries: this.log.slice(next), leaderCommit: this.applied };
      if (next > this.snapshotIndex)
        this.send(peer, { type: 'append_entries', term: this.term, ...previous, ...news });
      else {
        const data = JSON.stringify(this.log.slice(0, this.snapshotIndex + 1));
        this.send(peer, {
          type: 'install_snapshot',
          term: this.term,
          lastIncludedIndex: this.snapshotIndex,
          data,
        });
      }
    }
  }

  /** To stay small, this node takes the start of its log for a snapshot. */
  private install({ data, lastIncludedIndex: index }: Body): object {
    const entries: Entry[] = JSON.parse(data);
    this.role = 'follower';
    this.wait();
    if (index > this.applied) {
      if (this.log[index]?.term !== entries[index]!.term || this.trait === 'snapshots-cut-log')
        this.log = entries;
      this.save('entries');
      this.commit(index);
    } else if (index < this.snapshotIndex && this.trait === 'snapshots-go-back')
      [this.log, this.applied] = [entries, index];
    else if (this.trait === 'snapshots-reset-values') {
      this.values.clear();
      for (const { request } of entries.slice(1)) this.apply(request!);
    }
    return { success: true, matchIndex: index };
  }

  private append({ entries, leaderCommit, prevLogIndex, prevLogTerm }: Body): object {
    this.role = 'follower';
    if (this.trait !== 'deaf-to-beats') this.wait();
    const fits = this.log[prevLogIndex]?.term === prevLogTerm;
    if (this.trait === 'commits-before-check' || (this.trait === 'commits-when-refusing' && !fits))
      this.commit(Math.min(leaderCommit, this.log.length - 1));
    if (!fits) return { success: false };
    let matchIndex = prevLogIndex;
    for (const entry of entries)
      if (this.log[++matchIndex]?.term !== entry.term)
        this.save(this.log.splice(matchIndex, this.log.length, entry).length > 0 ? 'repair' : 'entries');
    if (this.trait === 'applies-at-once') for (const { request } of entries) this.apply(request!);
    this.commit(this.trait === 'commits-at-once' ? matchIndex : Math.min(leaderCommit, matchIndex));
    if (this.trait === 'hints-own-end') return { success: true, lastLogIndex: this.log.length - 1 };
    return { success: true, matchIndex: this.trait === 'reports-own-end' ? this.log.length - 1 : matchIndex };
  }

  private onAck(peer: string, { lastLogIndex, matchIndex = lastLogIndex, success }: Body): void {
    if (!success && this.trait === 'never-goes-back') return;
    const progress = this.progress.get(peer)!;
    if (success) progress.match = Math.max(progress.match, matchIndex);
    progress.next = Math.max(progress.match + 1, success ? 0 : progress.next - 1);
    const matches = [...this.progress.values()].map(({ match }) => match).sort((one, other) => one - other);
    const index = matches[this.trait === 'needs-all' ? 0 : matches.length >> 1]!;
    if (this.log[index]!.term === this.term) this.commit(index);
  }

  private commit(index: number): void {
    while (this.applied < index) {
      const request = this.log[++this.applied]!.request!;
      if (this.trait?.startsWith('snapshots') && this.applied % 20 === 0) this.snapshotIndex = this.applied;
      const answer = this.apply(request);
      const waiter = this.waiting.get(this.applied);
      if (
        this.trait === 'stores-elsewhere' &&
        waiter === undefined &&
        this.applied === 1 &&
        this.role === 'leader'
      )
        this.send('c0', { ...answer, in_reply_to: request.msg_id });
      const compared = this.trait === 'answers-by-index' ? 'type' : 'msg_id';
      if (waiter?.request[compared] === request[compared])
        this.send(waiter.client, { ...answer, in_reply_to: waiter.request.msg_id });
    }
  }

  private apply({ from, key, to, type, value }: Request): object {
    const error = (code: number) => ({ type: 'error', code: this.trait === 'refuses-failures' ? 11 : code });
    const old = this.values.get(key) ?? (this.trait === 'cas-creates' ? from : undefined);
    if (type !== 'write' && (this.trait === 'zero-is-missing' ? !old : old === undefined)) return error(20);
    if (type === 'read') return { type: 'read_ok', value: old };
    if (type === 'cas' && old !== from && this.trait !== 'blind-cas') return error(22);
    this.values.set(key, value ?? to);
    return { type: `${type}_ok` };
  }
}
