/** A small Raft that runs in the test's own process. It is correct unless it is given a flaw. */
import { Random } from '../../../src/base/random/random.js';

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
  | 'alone';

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
}

export class ModelNode {
  private role = 'follower';
  private term = 0;
  private votedFor: string | null = null;
  private votes = new Set<string>();
  private readonly log: Entry[] = [{ term: 0 }];
  private progress = new Map<string, { next: number; match: number }>();
  private applied = 0;
  private readonly values = new Map<number, number>();
  private readonly waiting = new Map<number, { client: string; request: Request }>();
  private readonly random: Random;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly name: string,
    private readonly peers: readonly string[],
    private readonly trait: Trait | null,
    private readonly send: (to: string, body: object) => void,
  ) {
    this.random = new Random(1, name);
  }

  receive(from: string, body: Body): void {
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
      if (this.trait !== 'alone') this.after(400 + 50 * Number(this.name.slice(1)), () => this.stand());
      reply({ type: 'init_ok' });
    } else if (this.trait === 'only-elects') reply({ type: 'what' });
    else if (this.trait === 'alone' && this.name === 'n2') reply(this.apply(request));
    else if (this.role !== 'leader') reply({ type: 'error', code: 11 });
    else {
      this.waiting.set(this.log.length, { client, request });
      this.log.push({ term: this.term, request });
      this.replicate();
    }
  }

  private onPeer(from: string, body: Body): void {
    const reply = (more: object) => this.send(from, { type: `${body.type}_res`, term: this.term, ...more });
    if (body.term > this.term && !(this.trait === 'deaf-to-replies' && body.type.endsWith('_res'))) {
      if (this.role === 'leader' && this.trait === 'timer-stays-off') clearTimeout(this.timer);
      else if (this.role === 'leader' || this.trait === 'resets-in-new-term') this.wait();
      [this.term, this.role, this.votedFor] = [body.term, 'follower', null];
    }
    const isCurrent = body.term === this.term;
    if (body.type === 'request_vote') reply({ voteGranted: isCurrent && this.vote(from, body) });
    else if (body.type === 'append_entries') reply(isCurrent ? this.append(body) : { success: false });
    else if (isCurrent && this.role === 'leader' && body.type === 'append_entries_res')
      this.onAck(from, body);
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
    [this.term, this.role, this.votedFor, this.votes] = [this.term + 1, 'candidate', this.name, new Set()];
    if (this.trait !== 'stands-once') this.wait();
    const last = { lastLogIndex: this.log.length - 1, lastLogTerm: this.log.at(-1)!.term };
    for (const peer of this.peers) this.send(peer, { type: 'request_vote', term: this.term, ...last });
  }

  private vote(candidate: string, { lastLogIndex, lastLogTerm }: Body): boolean {
    const [newer, longer] = [lastLogTerm - this.log.at(-1)!.term, lastLogIndex + 1 - this.log.length];
    const isFresh = (this.trait === 'wants-longer-log' ? Math.min(newer, longer) : newer || longer) >= 0;
    if (isFresh) this.votedFor ??= candidate;
    if (this.votedFor === candidate || (this.trait === 'refusal-resets' && this.role !== 'leader'))
      this.wait();
    return this.votedFor === candidate;
  }

  private replicate(): void {
    this.after(this.trait === 'rare-beats' ? 900 : 100, () => this.replicate());
    for (const [peer, { next }] of this.progress) {
      const previous = { prevLogIndex: next - 1, prevLogTerm: this.log[next - 1]!.term };
      const news = { entries: this.log.slice(next), leaderCommit: this.applied };
      this.send(peer, { type: 'append_entries', term: this.term, ...previous, ...news });
    }
  }

  private append({ entries, leaderCommit, prevLogIndex, prevLogTerm }: Body): object {
    this.role = 'follower';
    if (this.trait !== 'deaf-to-beats') this.wait();
    if (this.log[prevLogIndex]?.term !== prevLogTerm) return { success: false };
    let matchIndex = prevLogIndex;
    for (const entry of entries)
      if (this.log[++matchIndex]?.term !== entry.term) this.log.splice(matchIndex, this.log.length, entry);
    if (this.trait === 'applies-at-once') for (const { request } of entries) this.apply(request!);
    this.commit(this.trait === 'commits-at-once' ? matchIndex : Math.min(leaderCommit, matchIndex));
    return { success: true, matchIndex };
  }

  private onAck(peer: string, { matchIndex, success }: Body): void {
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
      const answer = this.apply(request);
      const waiter = this.waiting.get(this.applied);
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
