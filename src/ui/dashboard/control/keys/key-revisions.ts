/** The revisions of one key, the newest first, and its value at the selected one. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Send } from '../../../../cluster/api/collection-pages.js';
import type { KeyReader } from '../../../../cluster/api/keys.js';
import type { Past } from '../../../../cluster/api/past.js';
import type { Moment, Revision } from '../../../../contracts/past/past.js';
import type { Page } from '../../model/keys/page.js';
import type { PastSource } from '../../source.js';
import { Pager } from './pager.js';

/** Each page costs a replay. */
const PAGE_REVISIONS = 1000;

/** The rows of the list. The others are for the value below it. */
export function revisionRows(rows: number): number {
  return Math.max(1, Math.floor(rows / 3));
}

export class KeyRevisions {
  readonly pager: Pager;
  /** What the process of the past has said last about its present work. */
  progress: string | null = null;
  /** Where the process of the past stands. */
  private reader: { readonly past: Past; readonly revision: number; readonly keys: KeyReader } | null = null;

  constructor(
    private readonly source: PastSource,
    private readonly database: number,
    private readonly key: BinaryString,
    private readonly isOpen: () => boolean,
    private readonly onChange: () => void,
  ) {
    this.pager = new Pager(
      ({ cursor, signal }) => this.use((past) => this.readPage(past, cursor, signal)),
      onChange,
    );
  }

  get selected(): Moment | Revision | undefined {
    return this.pager.page?.moments?.[this.pager.selected];
  }

  /** Reads at the revision that is selected now. Once it no longer is, its commands are dropped, even those that wait already. */
  sender(): Send {
    const revision = this.selected?.revision;
    return async (command) => {
      const reply = await this.use(async (past) => {
        if (revision === undefined || revision !== this.selected?.revision || !this.isOpen())
          return undefined;
        if (this.reader?.past !== past || this.reader.revision !== revision)
          this.reader = { past, revision, keys: (await past.keysAt({ revision }, this.database)).keys };
        return this.reader.keys.send(command);
      });
      if (reply === undefined) throw new Error('That revision is no longer selected.');
      return reply;
    };
  }

  private async use<Answer>(work: (past: Past) => Promise<Answer>): Promise<Answer> {
    try {
      return await this.source.use(work, (text) => {
        this.progress = text;
        this.onChange();
      });
    } finally {
      this.progress = null;
    }
  }

  /** The cursor is the newest revision of the page, or 0 for the present. */
  private async readPage(past: Past, cursor: string, signal: AbortSignal | undefined): Promise<Page> {
    if (signal?.aborted === true) return { rows: [], next: null };
    this.reader = null;
    const until = { revision: cursor === '0' ? await past.refresh() : Number(cursor) };
    const { database, key } = this;
    const { isComplete, revisions, since } = await past.revisions({
      database,
      key,
      until,
      limit: PAGE_REVISIONS,
    });
    const [oldest] = revisions;
    if (isComplete || oldest === undefined)
      // Unless the key was created within reach, it had a value before its oldest revision.
      return pageOf(oldest?.event === 'created' ? revisions : [since, ...revisions], null);
    // The limit may have divided the commands of a script, so the next page begins with all of them.
    const whole = revisions.filter(({ revision }) => revision > oldest.revision);
    return whole.length > 0 ? pageOf(whole, oldest.revision) : pageOf(revisions, oldest.revision - 1);
  }
}

function pageOf(oldestFirst: readonly (Moment | Revision)[], next: number | null): Page {
  const moments = oldestFirst.toReversed();
  return {
    rows: moments.map(({ revision }) => [String(revision)]),
    moments,
    next: next === null ? null : String(next),
  };
}
