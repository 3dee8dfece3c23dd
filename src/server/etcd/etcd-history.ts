/** The history of changes on etcd is etcd's own: each reading is a watch stream, and a copy is read at one revision. */
import type { WatchScope } from '../../base/resp/changes.js';
import { ErrorReply } from '../../base/resp/reply.js';
import { METHODS, type RangeAnswer } from '../../contracts/etcd/messages.js';
import type {
  ChangeHistory,
  HistoryReader,
  Present,
  Reading,
  ScopeCopy,
} from '../replica/contract/history.js';
import type { Host } from '../replica/contract/host.js';
import { type Change, stringIn, type WatchedChange } from '../store/changes/change.js';
import { ChangeWatch } from './change-watch.js';
import type { EtcdClient } from './client/etcd-client.js';
import type { CopyParts } from './etcd-copy.js';
import { heldKeyOf } from './keys/held-key.js';
import type { NameRange } from './keys/key-names.js';
import { decodeOverwritten, OVERWRITTEN_NAME } from './keys/overwritten.js';
import { piecesOf, resultOf } from './reads/range-pages.js';

const consistency = 'linearizable';
const STALL_MS = 1000;
/** A stream also seems to be behind if other programs write outside the prefix. */
const REMEDIES_MAX = 3;

export class EtcdHistory implements ChangeHistory {
  /** What each reading does regularly. */
  private readonly ticks = new Set<() => void>();
  private present: Present = { revision: 0, origin: '', term: 0 };

  constructor(
    private readonly client: EtcdClient,
    private readonly parts: Pick<CopyParts, 'clock' | 'names' | 'pages'>,
    private readonly host: Pick<Host, 'log' | 'nowMs' | 'randomBytes' | 'wallMs'>,
    private readonly timeoutMs: number,
  ) {}

  confirm(done: (present: Present | ErrorReply) => void): void {
    const { names, pages } = this.parts;
    const request = { key: names.rangeOf(0).key, keysOnly: true };
    void resultOf(() => pages.call(METHODS.range, request)).then((answer) => {
      if (!(answer instanceof ErrorReply) && answer.header !== null) {
        const { clusterId, raftTerm, revision } = answer.header;
        this.present = { revision, origin: clusterId.toString(16), term: raftTerm };
      }
      done(answer instanceof ErrorReply ? answer : this.present);
    });
  }

  read(after: number, reader: HistoryReader): Reading {
    // Some versions of etcd leave out the deletions of the revision at which they have compacted (etcd #18089).
    const start = after < this.present.revision ? Math.max(after - 1, 0) : after;
    const position = { revision: start, raftTerm: this.present.term };
    const watch = new ChangeWatch(this.client, this.parts.names, this.host, position, true);
    const checkStall = this.stallWatchdog(watch);
    let reached = after;
    const report = (revision: number, changes: readonly Change[]): void => {
      if (revision <= reached || !this.ticks.has(tick)) return;
      reached = revision;
      reader.changed({ revision, changes: watchedOf(changes) });
    };
    const tick = (): void => {
      watch.tick();
      checkStall();
      if (watch.isLive) report(watch.reachedRevision, []);
    };
    const end = (): void => {
      this.ticks.delete(tick);
      unsubscribe();
      watch.close();
    };
    this.ticks.add(tick);
    const unsubscribe = watch.subscribe({
      changed: ({ changes, revision }) => report(revision, changes),
      missed: () => {
        end();
        reader.compacted(watch.excess ?? undefined);
      },
    });
    return {
      get isLive() {
        return watch.isLive;
      },
      end,
    };
  }

  copy(scope: WatchScope, { revision }: Present, done: (copy: ScopeCopy) => void): void {
    const pieces = this.piecesIn(scope, revision);
    const next = async (): Promise<readonly WatchedChange[] | null> => (await pieces.next()).value ?? null;
    done({ revision, read: (answer) => void resultOf(next, 0).then(answer), end: () => undefined });
  }

  /** Call it regularly. */
  tick(): void {
    for (const tick of this.ticks) tick();
  }

  /**
   * After a revision with many changes, etcd 3.4 keeps a buffer of that size and copies it for each previous value that it reads
   * (`bucketBuffer.Copy`), which stalls a stream for minutes. It drops the buffer once it saves something that changes no key
   * (`txBuffer.reset`), such as an empty lease. Call the returned function regularly.
   */
  private stallWatchdog(watch: ChangeWatch): () => void {
    let stall = { revision: -1, sinceMs: 0, remedies: 0 };
    return () => {
      const nowMs = this.host.nowMs();
      const revision = watch.reachedRevision;
      if (!watch.isLive || revision !== stall.revision || revision >= this.present.revision)
        stall = { revision, sinceMs: nowMs, remedies: 0 };
      if (stall.remedies >= REMEDIES_MAX || nowMs - stall.sinceMs < STALL_MS * 4 ** stall.remedies) return;
      stall.remedies += 1;
      void this.client.ask(METHODS.leaseGrant, { ttlSeconds: 1 }, { timeoutMs: this.timeoutMs });
    };
  }

  /** Names first, then their values in narrow ranges: see `EtcdCopy`. */
  private async *piecesIn(scope: WatchScope, revision: number): AsyncGenerator<WatchedChange[], void> {
    const { clock, names, pages } = this.parts;
    const { database } = scope;
    const nowMs = Math.min(clock.nowMs(), clock.agreedMs);
    let range: NameRange | null = rangeOf(names.nameOf(database, scope.text), scope.isPrefix);
    while (range !== null) {
      const page = await pages.read(range, { consistency, revision, keysOnly: true });
      for (const piece of piecesOf(page.keyValues)) {
        const { keyValues } = await pages.read(piece, { consistency, revision });
        for (const part of inParts(keyValues)) {
          yield part.flatMap((keyValue) => {
            const held = heldKeyOf(keyValue);
            if (held.record === null || clock.hasExpired(keyValue.key, held, nowMs)) return [];
            const key = names.keyIn(database, keyValue.key);
            return { type: 'put', database, key, value: stringIn(held.record) } as const;
          });
        }
      }
      range = page.rest;
    }
  }
}

const PART_BYTES = 1024 * 1024;

/** A piece may have more bytes than a connection takes at once. */
function* inParts(keyValues: RangeAnswer['keyValues']): Iterable<RangeAnswer['keyValues']> {
  let start = 0;
  let bytes = 0;
  for (const [at, { value }] of keyValues.entries()) {
    bytes += value.length;
    if (bytes < PART_BYTES && at + 1 < keyValues.length) continue;
    yield keyValues.slice(start, at + 1);
    start = at + 1;
    bytes = 0;
  }
}

/** A name has a slash before its key, so it has a byte that can be raised. */
function rangeOf(name: string, isPrefix: boolean): NameRange {
  if (!isPrefix) return { key: name, rangeEnd: `${name}\0` };
  let last = name.length - 1;
  while (name[last] === '\xff') last -= 1;
  return { key: name, rangeEnd: name.slice(0, last) + String.fromCharCode(name.charCodeAt(last) + 1) };
}

/** The changes of one revision. Whether an overwritten key had expired depends on when one asks, so that is left out. */
function watchedOf(changes: readonly Change[]): readonly WatchedChange[] {
  const placeOf = ({ database, key }: WatchedChange): string => `${database}/${key}`;
  const watched: WatchedChange[] = [];
  /** The last listed change of each key, until etcd's own event follows. */
  const listed = new Map<string, WatchedChange>();
  for (const [position, change] of changes.entries()) {
    if (change.kind === 'note' && change.name.startsWith(OVERWRITTEN_NAME)) {
      for (const one of decodeOverwritten(change.value)) {
        watched.push(one);
        listed.set(placeOf(one), one);
      }
    } else if ('key' in change) {
      const { database, key, kind: type } = change;
      const next = changes[position + 1];
      if (type === 'expire' && next?.kind === 'put' && next.key === key && next.database === database)
        continue;
      const one = { type, database, key, value: change.kind === 'put' ? stringIn(change.record) : null };
      if (type === 'put' || listed.get(placeOf(one))?.type !== 'delete') watched.push(one);
      listed.delete(placeOf(one));
    }
  }
  // A list without `v` leaves out the deletion of a key that the revision has created.
  for (const one of listed.values())
    if (one.type === 'put') watched.push({ ...one, type: 'delete', value: null });
  return watched;
}
