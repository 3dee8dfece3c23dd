/** Finds the watchers of a change without looking at the others. Watchers of the same keys are one group. */
import type { WatchScope } from '../../../../base/resp/changes.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { WatchedChange } from '../../../store/changes/change.js';
import type { Watcher } from './watcher.js';

export type WatcherGroup = ReadonlySet<Watcher>;

interface DatabaseScopes {
  readonly keys: Map<BinaryString, Set<Watcher>>;
  /** By the length of the prefix. */
  readonly prefixes: Map<number, Map<BinaryString, Set<Watcher>>>;
}

export class ScopeIndex {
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
