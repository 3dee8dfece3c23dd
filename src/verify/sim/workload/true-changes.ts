/** What has really changed, by the feeds of the replicas, which do not use the history that watchers read. */
import type { ChangesRequest, KeyChange } from '../../../cluster/api/changes.js';
import { type Commit, stringIn } from '../../../server/store/changes/change.js';

type Fact = Pick<KeyChange, 'type' | 'key' | 'value'>;

export class TrueChanges {
  /** By revision, in database 0. */
  private readonly commits: (readonly Fact[] | undefined)[] = [];

  add({ changes, revision }: Commit): void {
    this.commits[revision] ??= changes.flatMap((change): Fact[] => {
      if (!('database' in change) || change.database !== 0) return [];
      const value = change.kind === 'put' ? stringIn(change.record) : null;
      return [
        { type: change.kind, key: 'key' in change ? change.key : null, ...(value !== null && { value }) },
      ];
    });
  }

  /** Null until a key has changed. */
  get lastKey(): string | null {
    return this.commits.at(-1)?.[0]?.key ?? null;
  }

  /** What is wrong if a watcher has come from `after` to `revision` with these changes; null if nothing. */
  judgeStep(
    request: ChangesRequest,
    after: number,
    revision: number,
    got: readonly KeyChange[],
  ): string | null {
    if (revision < after || (revision === after && got.length > 0))
      return `went from revision ${after} back to the changes of ${revision}`;
    for (let at = after + 1; at <= revision; at += 1) {
      const [expected, found] = [textOf(this.at(request, at)), at === revision ? textOf(got) : ''];
      if (expected !== found)
        return `got ${found || 'nothing'} for revision ${at}, which has ${expected || 'nothing'}`;
    }
    return null;
  }

  /** The same for the initial keys. */
  judgeKeys(request: ChangesRequest, revision: number, got: readonly KeyChange[]): string | null {
    const keys = new Map<string, Fact>();
    for (let at = 1; at <= revision; at += 1) {
      for (const fact of this.at(request, at)) {
        if (fact.key === null) keys.clear();
        else if (fact.type === 'put') keys.set(fact.key, fact);
        else keys.delete(fact.key);
      }
    }
    const expected = [...keys.keys()].sort().flatMap((key) => keys.get(key) ?? []);
    return textOf(expected) === textOf(got)
      ? null
      : `got initial keys that are not those of revision ${revision}`;
  }

  private at(request: ChangesRequest, revision: number): readonly Fact[] {
    return (this.commits[revision] ?? []).filter(
      ({ key }) => key === null || ('key' in request ? key === request.key : key.startsWith(request.prefix)),
    );
  }
}

function textOf(facts: readonly Fact[]): string {
  return facts
    .map(({ key, type, value }) => `${type} ${key}${value === undefined ? '' : `=${value}`}`)
    .join(', ');
}
