/** How far a watcher has come: turns the pushes of one node after another into changes, and says how to resume. */
import { CHANGE_TYPES, type WatchPushKind } from '../../base/resp/changes.js';
import { compileNameGlob, type Glob } from '../../base/resp/glob.js';
import { type BinaryString, ErrorReply, PushReply, type Reply } from '../../base/resp/reply.js';
import type { GroupRequest, KeyChange } from './changes.js';

/** What a reply means. An error ends the watch on this node. */
export type WatchStep =
  | ErrorReply
  | { readonly kind: Exclude<WatchPushKind, 'ended'> | 'accepted'; readonly changes: readonly KeyChange[] };

const INVALID = new ErrorReply('ERR the node sent something that is not a change');

export class WatchPosition {
  /** All changes up to this one were returned. Null until the first node has begun. */
  revision: number | null = null;
  private history: string | null = null;
  /** Held back until they are complete, because another node would send those of another revision. */
  private initial: (readonly Reply[])[] = [];
  private readonly matches: Glob;

  constructor(private readonly request: GroupRequest) {
    this.matches = compileNameGlob(('prefix' in request ? request.pattern : undefined) ?? '*');
  }

  /** The command for a new connection, on which the database is selected. */
  resume(): readonly BinaryString[] {
    const { history, request, revision } = this;
    const scope = 'key' in request ? ['KEY', request.key] : ['PREFIX', request.prefix];
    const command = ['CHANGES', 'FOLLOW', ...scope];
    this.initial = [];
    if (revision !== null && history !== null)
      return [...command, 'FROM', String(revision + 1), 'HISTORY', history];
    const from = request.from === undefined ? [] : ['FROM', String(request.from)];
    return [...command, ...from, ...(request.initial === true ? ['INITIAL'] : [])];
  }

  /** Takes everything that the node sends after that command. */
  receive(reply: Reply): WatchStep {
    if (reply instanceof ErrorReply) return reply;
    if (!(reply instanceof PushReply)) return { kind: 'accepted', changes: [] };
    const [kind, revision, content] = reply.items;
    if (typeof revision !== 'number') return INVALID;
    if (kind === 'ended') return new ErrorReply(String(content), 'received');
    if (kind === 'following') return this.begin(revision, String(content));
    if (kind === 'keys' && Array.isArray(content)) {
      this.initial.push(content);
      return { kind, changes: [] };
    }
    if (kind !== 'changes' && kind !== 'progress') return INVALID;
    const changes = changesOf(revision, Array.isArray(content) ? content : [], this.matches);
    if (changes === null) return INVALID;
    this.revision = revision;
    return { kind, changes };
  }

  private begin(revision: number, history: string): WatchStep {
    const keys = changesOf(revision, this.initial.flat(), this.matches);
    if (keys === null) return INVALID;
    this.initial = [];
    this.revision = revision;
    this.history = history;
    const changes = keys
      .sort((one, other) => ((one.key ?? '') < (other.key ?? '') ? -1 : 1))
      .map((key, at) => ({ ...key, initial: true as const, last: at === keys.length - 1 }));
    return { kind: 'following', changes };
  }
}

/** Null if one of them is no change. */
function changesOf(revision: number, all: readonly Reply[], matches: Glob): KeyChange[] | null {
  // The others are dropped first, because a position passes a revision only with the change that is marked as its last.
  const items = all.filter((item) => !Array.isArray(item) || typeof item[1] !== 'string' || matches(item[1]));
  const changes: KeyChange[] = [];
  for (const item of items) {
    const [name, key, value]: readonly Reply[] = Array.isArray(item) ? item : [];
    const type = CHANGE_TYPES.find((each) => each === name);
    if (type === undefined || (key !== null && typeof key !== 'string')) return null;
    const last = changes.length === items.length - 1;
    changes.push(
      typeof value === 'string' ? { revision, type, key, value, last } : { revision, type, key, last },
    );
  }
  return changes;
}
