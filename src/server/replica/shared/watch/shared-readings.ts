/**
 * Gives watchers their changes from a few readings of the history. A watcher may join any reading that is not ahead of
 * it, and skips what it has. A reading takes over the watchers of one that it passes, so all that are up to date share one.
 */

import type { WatchScope } from '../../../../base/resp/changes.js';
import { type BinaryString, type Reply, SharedPushReply } from '../../../../base/resp/reply.js';
import { replyBytesMax } from '../../../../base/resp/reply-size.js';
import type { WatchedChange, WatchedCommit } from '../../../store/changes/change.js';
import { changesUnseen } from '../../contract/error-replies.js';
import type { ChangeHistory, Reading } from '../../contract/history.js';
import { changeReply, compacted, type Watcher, watchPush } from './watcher.js';

const READINGS_MAX = 8;
/** Of the changes of one revision for one watcher. It leaves room below the limit of a connection's output. */
const PUSH_BYTES_MAX = 48 * 1024 * 1024;
/** For so many reports of progress in a row, a reading may be unable to get changes. */
const STALLS_MAX = 6;

interface Shared {
  revision: number;
  stalls: number;
  readonly index: ScopeIndex;
  readonly reading: Reading;
}

export class SharedReadings {
  private readonly all = new Set<Shared>();

  /** `paused` gets a watcher that has left its reading because its client is slow. */
  constructor(
    private readonly history: Pick<ChangeHistory, 'read'>,
    private readonly paused: (watcher: Watcher) => void,
  ) {}

  add(watcher: Watcher): void {
    const newestFirst = [...this.all].sort((one, other) => other.revision - one.revision);
    const nearest = newestFirst.find(({ revision }) => revision <= watcher.revision);
    const isAtLimit = this.all.size >= READINGS_MAX;
    if (nearest !== undefined && (isAtLimit || nearest.revision === watcher.revision)) {
      this.join(nearest, watcher);
      return;
    }
    const opened = this.open(watcher.revision);
    this.join(opened, watcher);
    const oldest = newestFirst.at(-1);
    if (isAtLimit && oldest !== undefined) this.takeOver(opened, oldest);
  }

  /** Call it when a majority has answered. */
  reportProgress(): void {
    for (const shared of this.all) {
      shared.stalls = shared.reading.isLive ? 0 : shared.stalls + 1;
      for (const watcher of shared.index.watchers) {
        if (shared.stalls > STALLS_MAX) watcher.end(changesUnseen());
        else if (shared.stalls === 0 && watcher.isQuiet)
          watcher.send(watchPush('progress', Math.max(watcher.revision, shared.revision)));
        else watcher.isQuiet = true;
      }
    }
  }

  private open(revision: number): Shared {
    const reading = this.history.read(revision, {
      changed: (commit) => this.deliver(shared, commit),
      compacted: (excess) => this.giveUp(shared, excess),
    });
    const shared = { revision, stalls: 0, index: new ScopeIndex(), reading };
    this.all.add(shared);
    return shared;
  }

  private join(shared: Shared, watcher: Watcher): void {
    shared.index.add(watcher);
    watcher.leave = () => {
      watcher.leave = null;
      watcher.revision = Math.max(watcher.revision, shared.revision);
      shared.index.delete(watcher);
      if (shared.index.watchers.size > 0) return;
      shared.reading.end();
      this.all.delete(shared);
    };
  }

  private takeOver(shared: Shared, ahead: Shared): void {
    for (const watcher of ahead.index.watchers) {
      watcher.leave?.();
      this.join(shared, watcher);
    }
  }

  private deliver(shared: Shared, commit: WatchedCommit): void {
    const { revision } = commit;
    for (const other of this.all) {
      const isPassed = other !== shared && other.revision >= shared.revision && other.revision < revision;
      if (isPassed) this.takeOver(shared, other);
    }
    for (const [group, { bytes, changes }] of byGroup(shared.index, commit)) {
      const single = watchPush('changes', revision, changes);
      const push = group.size > 1 ? new SharedPushReply(single.items) : single;
      for (const watcher of group) {
        if (watcher.revision >= revision) continue;
        if (bytes > PUSH_BYTES_MAX) {
          watcher.end(
            compacted(`the changes of revision ${revision} have more than ${PUSH_BYTES_MAX} bytes`),
          );
          continue;
        }
        watcher.revision = revision;
        watcher.send(push);
        if (watcher.isEnded || !watcher.output.isFull()) continue;
        watcher.leave?.();
        this.paused(watcher);
      }
    }
    shared.revision = revision;
  }

  /** Watchers that are ahead of the reading may still find their changes. */
  private giveUp(shared: Shared, excess: string | undefined): void {
    const problem = excess === undefined ? 'is no longer in the history' : `is out of reach: ${excess}`;
    const watchers = [...shared.index.watchers].sort((one, other) => other.revision - one.revision);
    for (const watcher of watchers) watcher.leave?.();
    for (const watcher of watchers) {
      if (watcher.revision > shared.revision) this.add(watcher);
      else watcher.end(compacted(`revision ${watcher.revision + 1} ${problem}`));
    }
  }
}

interface GroupChanges {
  readonly changes: Reply[];
  bytes: number;
}

function byGroup(index: ScopeIndex, { changes }: WatchedCommit): ReadonlyMap<WatcherGroup, GroupChanges> {
  const found = new Map<WatcherGroup, GroupChanges>();
  for (const change of changes) {
    let reply: Reply | undefined;
    for (const group of index.groupsOf(change)) {
      const own = found.get(group) ?? { changes: [], bytes: 0 };
      found.set(group, own);
      if (own.bytes > PUSH_BYTES_MAX) continue;
      reply ??= changeReply(change);
      own.changes.push(reply);
      own.bytes += replyBytesMax(reply);
    }
  }
  return found;
}

type WatcherGroup = ReadonlySet<Watcher>;

interface DatabaseScopes {
  readonly keys: Map<BinaryString, Set<Watcher>>;
  /** By the length of the prefix. */
  readonly prefixes: Map<number, Map<BinaryString, Set<Watcher>>>;
}

/** Finds the watchers of a change without looking at the others. Watchers of the same keys are one group. */
class ScopeIndex {
  readonly watchers = new Set<Watcher>();
  private readonly databases: DatabaseScopes[] = [];

  add(watcher: Watcher): void {
    const groups = this.groupsLike(watcher.scope);
    const { text } = watcher.scope;
    groups.set(text, (groups.get(text) ?? new Set()).add(watcher));
    this.watchers.add(watcher);
  }

  delete(watcher: Watcher): void {
    const { database, isPrefix, text } = watcher.scope;
    const groups = this.groupsLike(watcher.scope);
    this.watchers.delete(watcher);
    groups.get(text)?.delete(watcher);
    if (groups.get(text)?.size === 0) groups.delete(text);
    if (isPrefix && groups.size === 0) this.databases[database]?.prefixes.delete(text.length);
  }

  groupsOf({ database, key }: WatchedChange): readonly WatcherGroup[] {
    const scopes = this.databases[database];
    if (scopes === undefined) return [];
    const { keys, prefixes } = scopes;
    if (key === null) return [keys, ...prefixes.values()].flatMap((groups) => [...groups.values()]);
    const ofKey = keys.get(key);
    const found = ofKey === undefined ? [] : [ofKey];
    for (const [length, groups] of prefixes) {
      const group = groups.get(key.slice(0, length));
      if (group !== undefined) found.push(group);
    }
    return found;
  }

  private groupsLike({ database, isPrefix, text }: WatchScope): Map<BinaryString, Set<Watcher>> {
    this.databases[database] ??= { keys: new Map(), prefixes: new Map() };
    const { keys, prefixes } = this.databases[database];
    if (!isPrefix) return keys;
    const groups = prefixes.get(text.length) ?? new Map<BinaryString, Set<Watcher>>();
    prefixes.set(text.length, groups);
    return groups;
  }
}
