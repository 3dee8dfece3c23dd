/**
 * Programs that watch counters with conclave's own client, and one that increments them. A counter takes each value once, so a watcher that
 * misses or repeats a change sees a step other than one.
 */

import type { ChangesRequest, KeyChange, WatchScope, WatchState } from '../../../../cluster/api/changes.js';
import { isOperatingError } from '../../../../cluster/api/client-error.js';
import type { ClusterKeys } from '../../../../cluster/client/cluster-keys.js';
import { keyPrefixesOf } from '../../workload/key-prefixes.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Actor, type Failure, OTHER_DATABASE } from './actor.js';

const EVERY_CHANGE = 'watchers get every change';
const PREFIX = 'watched:';
const WRITE_PAUSE_MS_MAX = 400;
const STAYS_MS = [1000, 12_000];
const LOSS_PAUSE_MS_MAX = 3000;
const BUSY_MS_MAX = 1500;
/** It gives two changes one revision. */
const INCREMENT_BOTH = "return {redis.call('INCR', KEYS[1]), redis.call('INCR', KEYS[2])}";

/** What the programs know together. */
interface Counters {
  readonly database: number;
  /** The beginning of the two keys of each shard in use. */
  readonly stems: readonly string[];
  /** By key, the highest value that the writer was told. */
  readonly written: Map<string, number>;
  /** By key and value, the revision at which a watcher has first seen it. */
  readonly revisions: Map<string, number>;
}

export function startWatches(world: ClientWorld): readonly Client[] {
  const writer = new Actor(world, 'counter');
  const { random } = writer;
  const database = world.plan.sharding === undefined && random.chance(0.3) ? OTHER_DATABASE : 0;
  const stems = keyPrefixesOf(world.plan).map((tag) => PREFIX + tag);
  const written = new Map(stems.flatMap((stem) => [`${stem}a`, `${stem}b`]).map((key) => [key, 0]));
  const counters = { database, stems, written, revisions: new Map() };
  const keys = writer.openKeys({ database });
  writer.repeat(WRITE_PAUSE_MS_MAX, async () => {
    const stem = random.pick(stems);
    const names = random.sample([`${stem}a`, `${stem}b`], random.integer(1, 2));
    const words = names.length === 1 ? ['INCR', ...names] : ['EVAL', INCREMENT_BOTH, '2', ...names];
    const reply = await writer.call(words, () => keys.send(words));
    if (isOperatingError(reply)) return;
    for (const [at, name] of names.entries())
      written.set(name, Number(Array.isArray(reply) ? reply[at] : reply));
  });
  return [
    writer,
    ...['watcher1', 'watcher2'].map((name) => new Watcher(new Actor(world, name), counters).actor),
  ];
}

class Watcher {
  private readonly keys: ClusterKeys;
  private readonly scope: WatchScope;
  /** By key in the scope, its value as of the changes so far. It is missing while that is not known. */
  private values = new Map<string, number>();
  /** By shard, the latest change. */
  private latest = new Map<number | undefined, KeyChange>();
  /** Where the next watch continues, if it can. */
  private from: ChangesRequest['from'];
  /** What the writer had been told when the watch began. */
  private before = new Map<string, number>();
  /** The same when it was first live. A watch of only the next changes need not get these. */
  private live: ReadonlyMap<string, number> | null = null;
  private state: WatchState['kind'] = 'lost';
  private ending = new AbortController();
  private hasBegun = false;
  private isFinal = false;

  constructor(
    readonly actor: Actor,
    private readonly counters: Counters,
  ) {
    const stem = actor.random.pick(counters.stems);
    const all = { prefix: PREFIX };
    this.scope = actor.random.pick([
      all,
      all,
      { ...all, pattern: '*a' },
      { prefix: stem },
      { key: `${stem}a` },
    ]);
    this.keys = actor.openKeys({ database: counters.database, timeoutMs: actor.random.pick([10_000, 2000]) });
    actor.spawn(this.work());
    if (actor.random.chance(0.7)) actor.keepLosingConnections(LOSS_PAUSE_MS_MAX);
    actor.lastChecks = async () => {
      await actor.eventually(EVERY_CHANGE, () => this.missing());
      this.isFinal = true;
      this.ending.abort();
    };
  }

  private async work(): Promise<void> {
    const { actor } = this;
    while (!this.isFinal) {
      const ending = new AbortController();
      this.ending = ending;
      this.hasBegun = false;
      // The last watch stays, so that no new one hides what it has missed.
      actor.host.after(
        actor.random.between(0, actor.random.pick(STAYS_MS)),
        () => actor.world.isEnding() || ending.abort(),
      );
      const onState = actor.checking((state: WatchState) => this.noteState(state));
      const request = { ...this.scope, ...this.chooseStart(), signal: ending.signal, onState };
      const failure = await actor.call(['CHANGES', 'FOLLOW'], () => this.watch(request), [
        'COMPACTED',
        'TIMEOUT',
      ]);
      if (isOperatingError(failure)) this.noteFailure(failure);
      this.state = 'lost';
      await actor.sleep(BUSY_MS_MAX);
    }
  }

  /** A watch that has begun waits for as long as it takes, unless no node has the next changes. */
  private noteFailure({ code, message }: Failure): void {
    if (code === 'COMPACTED') this.from = undefined;
    else this.actor.require(!this.hasBegun, EVERY_CHANGE, `had its watch end with "${message}"`);
  }

  private chooseStart(): Pick<ChangesRequest, 'from' | 'initial'> {
    const { actor, counters, from } = this;
    if (from !== undefined && actor.random.chance(0.7)) return { from };
    const start = actor.random.pick([{ initial: true }, { initial: true }, { from: 1 }, {}]);
    this.from = undefined;
    this.latest = new Map();
    this.live = null;
    this.before = 'from' in start ? new Map() : new Map(counters.written);
    // A key that is not among the initial ones does not exist yet.
    const known = 'from' in start || 'initial' in start ? this.scopeKeys : [];
    this.values = new Map(known.map((key) => [key, 0]));
    return start;
  }

  private async watch(request: ChangesRequest): Promise<void> {
    const { actor } = this;
    for await (const change of this.keys.watchChanges(request)) {
      this.take(change);
      if (actor.random.chance(0.03)) await actor.sleep(BUSY_MS_MAX);
    }
    actor.require(request.signal?.aborted === true, EVERY_CHANGE, 'had its watch end without an error');
  }

  private noteState({ kind }: WatchState): void {
    this.actor.require(kind !== this.state, EVERY_CHANGE, `was told twice that it is ${kind}`);
    this.state = kind;
    this.hasBegun = true;
    this.live ??= new Map(this.counters.written);
  }

  private take(change: KeyChange): void {
    const { actor, counters, values } = this;
    const { initial, key, last, position, revision, shard } = change;
    const value = Number(change.value);
    const what = `${key}=${value} at revision ${revision}`;
    actor.require(
      key !== null && this.scopeKeys.includes(key),
      EVERY_CHANGE,
      `got ${what}, which it does not watch`,
    );
    if (key === null) return;
    const known = values.get(key);
    const least = this.before.get(key) ?? 0;
    const isNext = initial
      ? known === 0 && value >= least
      : value > least && value === (known ?? value - 1) + 1;
    actor.require(isNext, EVERY_CHANGE, `got ${what} after ${known ?? least}`);
    values.set(key, value);
    // A position within a revision would repeat the beginning of that revision.
    this.from = last ? (shard === undefined ? revision + 1 : position) : undefined;
    if (initial) return;
    const latest = this.latest.get(shard);
    const isInOrder =
      latest === undefined || (latest.last ? revision > latest.revision : revision === latest.revision);
    actor.require(isInOrder, EVERY_CHANGE, `got ${what} after revision ${latest?.revision}`);
    this.latest.set(shard, change);
    const first = counters.revisions.get(`${key}=${value}`) ?? revision;
    actor.require(first === revision, EVERY_CHANGE, `got ${what}, which was at ${first} before`);
    counters.revisions.set(`${key}=${value}`, revision);
  }

  private missing(): string | null {
    if (this.state !== 'live') return 'had no live watch';
    const seen = (key: string): number => this.values.get(key) ?? this.live?.get(key) ?? 0;
    const key = this.scopeKeys.find((each) => seen(each) < (this.counters.written.get(each) ?? 0));
    return key === undefined ? null : `had seen ${key} only up to ${seen(key)}`;
  }

  private get scopeKeys(): readonly string[] {
    const { scope } = this;
    return [...this.counters.written.keys()].filter((key) =>
      'key' in scope
        ? key === scope.key
        : key.startsWith(scope.prefix) && (!scope.pattern || key.endsWith('a')),
    );
  }
}
