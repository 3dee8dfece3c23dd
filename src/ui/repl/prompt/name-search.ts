/** Searches all keys, or all fields of a hash, for completion. A long search goes on while the user types. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { waitAtMost } from '../../../base/system/poll.js';
import { formatNumber } from '../../../base/text/count.js';
import { entryName, KeyBranch, KeyIndex } from '../../../cluster/api/key-index.js';
import { commonPrefix } from './candidates.js';

export interface FoundNames {
  /** The first names and branches, in natural order. A single one is the only name. */
  readonly names: readonly BinaryString[];
  /** What all names begin with, including the omitted ones. */
  readonly shared: BinaryString;
  readonly omitted: number;
  readonly notice?: string;
}

export interface NameQuery {
  readonly prefix: BinaryString;
  /** The key whose fields are wanted; null: keys. */
  readonly hash: BinaryString | null;
}

type Fill = (index: KeyIndex, query: NameQuery, signal: AbortSignal) => Promise<void>;

interface Search extends NameQuery {
  readonly index: KeyIndex;
  readonly stop: AbortController;
  readonly ended: Promise<void>;
  hasEnded: boolean;
  validUntilMs: number;
}

/** Typing waits this long for a search. */
const WAIT_MS = 1000;
/** How long the result of a search that took longer serves further presses of Tab. */
const KEPT_MS = 30_000;
const NAMES_MAX = 1000;

export class NameSearch {
  private search: Search | null = null;

  constructor(private readonly fill: Fill) {}

  /** Never rejects. Has no names unless it has seen all of them. */
  async find(query: NameQuery): Promise<FoundNames> {
    const search = this.search !== null && covers(this.search, query) ? this.search : this.start(query);
    await waitAtMost(WAIT_MS, search.ended);
    const { index, hasEnded } = search;
    if (index.isComplete) return namesIn(index, query.prefix);
    const notice = hasEnded
      ? 'The search failed. To check the cluster, type: status'
      : `Still searching; ${formatNumber(index.count)} found so far. Press Tab again.`;
    return { names: [], shared: '', omitted: 0, notice };
  }

  /** Ends the search and frees its result. */
  forget(): void {
    this.search?.stop.abort();
    this.search = null;
  }

  private start(query: NameQuery): Search {
    this.forget();
    const [index, stop, startedMs] = [new KeyIndex(), new AbortController(), performance.now()];
    const end = (): void => {
      const nowMs = performance.now();
      search.hasEnded = true;
      search.validUntilMs = index.isComplete && nowMs - startedMs >= WAIT_MS ? nowMs + KEPT_MS : 0;
    };
    const ended = this.fill(index, query, stop.signal).then(end, end);
    const search: Search = {
      ...query,
      index,
      stop,
      ended,
      hasEnded: false,
      validUntilMs: Number.POSITIVE_INFINITY,
    };
    this.search = search;
    return search;
  }
}

function covers({ hash, index, prefix, validUntilMs }: Search, query: NameQuery): boolean {
  if (hash !== query.hash || performance.now() >= validUntilMs) return false;
  return index.isComplete && index.missing === 0 ? query.prefix.startsWith(prefix) : query.prefix === prefix;
}

function namesIn(index: KeyIndex, prefix: BinaryString): FoundNames {
  const entries = index.children(prefix);
  const [first] = entries;
  const all = (entries.length === 1 && first instanceof KeyBranch ? first.children() : entries).map(
    entryName,
  );
  const listed = { names: all.slice(0, NAMES_MAX), omitted: Math.max(0, all.length - NAMES_MAX) };
  if (index.missing === 0) return { ...listed, shared: commonPrefix(all) };
  const notice = `${formatNumber(index.missing)} of ${formatNumber(index.count)} names are left out to save memory. Type more of the name.`;
  return { ...listed, shared: index.sharedPrefix, notice };
}
