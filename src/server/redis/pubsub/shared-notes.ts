/**
 * A few values that all running nodes agree on, although they are no data: they end with the last process, as what CONFIG SET has
 * changed does in Redis. They travel as messages, so they are ordered with the writes. The channel is a sharded one, which no
 * pattern matches, so clients do not come across them.
 */

import type { Scheduler } from '../../../base/host/scheduler.js';
import type { Engine } from '../../replica/contract/engine.js';
import type { EventFeed } from '../../replica/services/feeds/event-feed.js';
import type { Audience } from '../../store/publication.js';

const CHANNEL = '__conclave__:notes';
const NOTE_NAMES = [
  'notify-keyspace-events',
  'sentinel-in-use',
  'cluster-in-use',
  'timeout',
  'tcp-keepalive',
] as const;
/** Such a note says all in its name. Its value is for how many milliseconds it holds. */
type PassingName = `masters:${string}`;
type NoteName = (typeof NOTE_NAMES)[number] | PassingName;

const PASSING_NOTES_MAX = 256;
/** Renewing a note sooner would only fill the log. */
const RENEWAL_MS = 10_000;

interface Note {
  /** The later note wins, so any node may repeat what it knows. All nodes share the clock of one machine. */
  readonly writtenMs: number;
  readonly value: string;
}

interface NoteDependencies {
  readonly engine: Engine;
  readonly events: EventFeed;
  readonly scheduler: Scheduler;
}

export class SharedNotes {
  private readonly notes = new Map<NoteName, Note>();
  private readonly listeners = new Map<NoteName, (value: string) => void>();
  /** A node that applies its log again after a restart also meets the messages of processes that have ended. */
  private readonly startedMs: number;
  private isRepeating = false;

  constructor(private readonly node: NoteDependencies) {
    this.startedMs = node.scheduler.wallMs();
    node.events.subscribe(({ shard, type }) => {
      // A node that has just started knows nothing, and a message may have been lost with its leader.
      if (shard === undefined && (type === 'peerUp' || type === 'leaderChanged')) this.repeat();
    });
  }

  has(name: NoteName): boolean {
    return this.notes.has(name);
  }

  /** `changed` is called for what other nodes write. */
  follow(name: NoteName, changed: (value: string) => void): void {
    this.listeners.set(name, changed);
  }

  /** `value` has no spaces. Calls `done` once the message is committed, or has failed; it is then repeated when the cluster recovers. */
  write(name: NoteName, value: string, done: () => void = () => undefined): void {
    const note = {
      writtenMs: Math.max(this.node.scheduler.wallMs(), (this.notes.get(name)?.writtenMs ?? 0) + 1),
      value,
    };
    this.notes.set(name, note);
    this.send(name, note, done);
  }

  /** Makes a note hold for at least `forMs` from now. `done` is as for `write`, or is called at once. */
  renew(name: PassingName, forMs: number, done: () => void = () => undefined): void {
    this.dropPassed();
    if (this.node.scheduler.wallMs() - (this.notes.get(name)?.writtenMs ?? 0) < RENEWAL_MS) done();
    else this.write(name, String(forMs + RENEWAL_MS), done);
  }

  /** The rest of the names of the notes that begin with `prefix` and still hold. */
  passing(prefix: PassingName): readonly string[] {
    this.dropPassed();
    return [...this.notes.keys()].flatMap((name) =>
      name.startsWith(prefix) ? [name.slice(prefix.length)] : [],
    );
  }

  /** Sends all notes again, for nodes that may have missed them. */
  repeat(): void {
    this.dropPassed();
    if (this.notes.size === 0 || this.isRepeating) return;
    this.isRepeating = true;
    this.node.scheduler.defer(() => {
      this.isRepeating = false;
      for (const [name, note] of this.notes) this.send(name, note, () => undefined);
    });
  }

  /** Takes the notes out of the messages, and passes on the rest. */
  before(audience: Audience): Audience {
    return {
      get isEmpty() {
        return audience.isEmpty === true;
      },
      deliver: (publication) => {
        if (publication.isSharded && publication.channel === CHANNEL) this.receive(publication.payload);
        else audience.deliver(publication);
      },
      missed: () => audience.missed(),
    };
  }

  private send(name: NoteName, { value, writtenMs }: Note, done: () => void): void {
    const words = ['SPUBLISH', CHANNEL, `${name} ${this.node.scheduler.wallMs()} ${writtenMs} ${value}`];
    this.node.engine.write({ kind: 'single', database: 0, arguments: words }, done);
  }

  private receive(payload: string): void {
    const [given = '', sent, written, value = ''] = payload.split(' ', 4);
    const name = isPassing(given) ? given : NOTE_NAMES.find((one) => one === given);
    if (name === undefined || !(Number(sent) >= this.startedMs)) return;
    const known = this.notes.get(name) ?? { writtenMs: 0, value };
    const writtenMs = Number(written);
    if (!(writtenMs > known.writtenMs || (writtenMs === known.writtenMs && value > known.value))) return;
    this.notes.set(name, { writtenMs, value });
    this.dropPassed();
    this.listeners.get(name)?.(value);
  }

  private dropPassed(): void {
    const nowMs = this.node.scheduler.wallMs();
    const newestFirst = [...this.notes]
      .filter(([name]) => isPassing(name))
      .sort(([, one], [, other]) => other.writtenMs - one.writtenMs);
    for (const [at, [name, { value, writtenMs }]] of newestFirst.entries())
      if (at >= PASSING_NOTES_MAX || !(nowMs < writtenMs + Number(value))) this.notes.delete(name);
  }
}

function isPassing(name: string): name is PassingName {
  return name.startsWith('masters:');
}
