/** Learns from a program's messages who leads, and how fast its timers are. */
import type { LabEvent } from './reader/events.js';
import { endOf } from './reader/reading.js';

const SAMPLES_KEPT = 15;
/** A shorter silence is no timeout: some programs stand at once after their start, or after a pre-vote. */
const ELECTION_MS_MIN = 50;
const HEARTBEAT_MS_MIN = 10;

export class Pace {
  /** The sender of the AppendEntries with the highest term. It may have died since. */
  leader: { readonly node: string; readonly term: number } | null = null;
  /** When any leader has last sent an AppendEntries. */
  ledMs = 0;
  /** Some node has asked for votes. */
  hasCandidates = false;
  private readonly silences: number[] = [];
  /** The silences before any leader was heard. Many programs have another timeout after their start. */
  private readonly firstSilences: number[] = [];
  private readonly beats: number[] = [];
  /** When each node last had a reason to reset its election timer. */
  private readonly resets = new Map<string, number>();
  private readonly lastAppends = new Map<string, { readonly content: string; readonly atMs: number }>();

  /** The usual silence before a node stands for election. Null until it has been seen. */
  get electionMs(): number | null {
    return quantileOf(this.silences, 0.5) ?? quantileOf(this.firstSilences, 0.5);
  }

  /** The usual time after which a leader repeats itself. Null until it has been seen. */
  get heartbeatMs(): number | null {
    // A leader may also repeat itself early, for example to confirm a read.
    return quantileOf(this.beats, 0.8);
  }

  /** The same timers, for fresh nodes. */
  copy(): Pace {
    const pace = new Pace();
    pace.silences.push(...this.silences);
    pace.firstSilences.push(...this.firstSilences);
    pace.beats.push(...this.beats);
    return pace;
  }

  observe(event: LabEvent): void {
    if (event.type === 'paused' || event.type === 'ended') this.resets.delete(event.node);
    if (event.type !== 'sent' && event.type !== 'delivered') return;
    const { atMs } = event;
    const { from, reading, to, type } = event.message;
    if (event.type === 'delivered') {
      if (reading.kind === 'append') this.resets.set(to, atMs);
    } else if (reading.kind === 'requestVote' || reading.kind === 'preVote') {
      this.hasCandidates ||= reading.kind === 'requestVote';
      keep(
        this.leader === null ? this.firstSilences : this.silences,
        atMs - (this.resets.get(from) ?? atMs),
        ELECTION_MS_MIN,
      );
      this.resets.set(from, atMs);
    } else if (reading.kind === 'append') {
      this.ledMs = atMs;
      const known = this.leader?.term ?? -1;
      if (reading.term > known || (reading.term === known && !reading.isBare))
        this.leader = { node: from, term: reading.term };
      const content = [reading.term, reading.prevLogIndex, endOf(reading), reading.leaderCommit].join();
      const last = this.lastAppends.get(to);
      if (last?.content === content) keep(this.beats, atMs - last.atMs, HEARTBEAT_MS_MIN);
      this.lastAppends.set(to, { content, atMs });
      this.resets.delete(from);
    } else if ((type === 'init_ok' && this.leader === null) || (reading.kind === 'vote' && reading.isYes))
      this.resets.set(from, atMs);
  }
}

function keep(samples: number[], ms: number, leastMs: number): void {
  if (ms >= leastMs) samples.push(ms);
  if (samples.length > SAMPLES_KEPT) samples.shift();
}

function quantileOf(samples: readonly number[], share: number): number | null {
  return samples.toSorted((one, other) => one - other)[Math.floor(samples.length * share)] ?? null;
}
