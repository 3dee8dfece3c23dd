/**
 * Runs `conclave rewind`. It compares the past with the present, and writes only what differs, with ordinary commands. So a second
 * run finishes one that was interrupted, and a rewind to the revision before its first write undoes it.
 */
import { randomUUID } from 'node:crypto';
import { UserError } from '../../../base/errors/user-error.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { formatNumber } from '../../../base/text/count.js';
import { type ArchivedKey, beginsKey } from '../../../contracts/archive/record.js';
import type { Comparison, Point } from '../../../contracts/past/past.js';
import { commandChecksum, type OtherWrites, type Reversal } from '../../../contracts/past/service.js';
import type { Backend } from '../../api/backend.js';
import type { CallOptions, Keys } from '../../api/keys.js';
import { isSameOperation, type Operation, requireRestored } from '../../api/operation.js';
import { type Past, withPast } from '../../api/past.js';
import { clusterClocks } from '../backup/clocks.js';
import { KeyLoader, loadTraitsOf } from '../backup/key-loader.js';
import { WRITE_MS_MIN, withOwnKeys } from '../backup/own-keys.js';
import { asOperation } from './as-operation.js';
import type { DataOptions } from './data-files.js';

/** A key with less time to live may expire before it is sent. */
const SHORT_TTL_MS = 1000;

export interface RewindRequest {
  readonly point: Point;
  readonly pattern: BinaryString | undefined;
  /** The command line that rewinds the same keys to a revision. */
  commandFor(revision: number): string;
  /** Called if there is something to do, and throws to cancel. Null: do not ask. */
  readonly confirm: ((plan: Comparison) => Promise<void>) | null;
}

export interface Rewound {
  /** From the point to the present before the rewind. */
  readonly comparison: Comparison;
  /** Null if nothing was written, or if the rewind has written so much that its own beginning is out of reach. */
  readonly undoRevision: number | null;
  /** Null if that is not known, for the same reason. */
  readonly otherWrites: OtherWrites | null;
}

type Options = Omit<DataOptions, 'cluster'>;

export function runRewind(backend: Backend, request: RewindRequest, options: Options): Promise<Rewound> {
  // Only `up` can finish the first load.
  requireRestored({
    name: backend.name,
    operations: backend.operations.filter(({ kind }) => kind === 'load'),
  });
  return withPast(backend, options, (past) => new Rewind(backend, past, request, options).run()).catch(
    (error: unknown) => {
      const isUnfinished = backend.operations.some(({ kind }) => kind === 'rewind');
      if (!isUnfinished || !(error instanceof UserError) || error.code !== 'OUT_OF_REACH') throw error;
      const hint = `An earlier rewind is not finished. Rewind to a point within reach, or keep the keys as they are: conclave doctor --abandon -c ${backend.name}`;
      throw new UserError(error.code, error.message, hint);
    },
  );
}

export function hasWork({ added, aged, changed, removed }: Comparison): boolean {
  return added + aged + changed + removed > 0;
}

class Rewind {
  /** Of the commands that were sent, to tell them from those of the application. */
  private readonly checksums: number[] = [];

  constructor(
    private readonly backend: Backend,
    private readonly past: Past,
    private readonly request: RewindRequest,
    private readonly options: Options,
  ) {}

  async run(): Promise<Rewound> {
    const { backend, options, past, request } = this;
    const plan = request.confirm && (await this.compare());
    if (plan === null) await past.check(request.point);
    else if (hasWork(plan)) await request.confirm?.(plan);
    // The log learns the time only from writes. Without this one, undoing would give keys the time to live of the last write.
    await this.withKeys(options.timeoutMs, (keys) => keys.send(['DEL', `conclave:rewind:${randomUUID()}`]));
    await past.refresh();
    const comparison = await this.compare();
    const operation = this.operationFor(comparison);
    const superseded = backend.operations.filter(
      (one) => this.supersedes(one) && !isSameOperation(one, operation),
    );
    // This fails if one of them is still writing.
    for (const one of superseded) await backend.markOperation(one, 'stopped', options);
    await asOperation(backend, operation, options, async () => {
      await this.withKeys(Math.max(options.timeoutMs, WRITE_MS_MIN), (keys) => this.write(keys, comparison));
      for (const one of superseded) await backend.markOperation(one, 'ended', options);
    });
    const { undoRevision } = operation;
    if (!hasWork(comparison) && undoRevision === comparison.until.revision)
      return { comparison, undoRevision: null, otherWrites: { count: 0, keys: [] } };
    return { comparison, ...(await this.review((plan ?? comparison).until.revision, undoRevision)) };
  }

  private compare(): Promise<Comparison> {
    const { pattern, point } = this.request;
    return this.past.compare({ since: point, pattern, separator: ':' });
  }

  /** If it finishes an earlier run, undoing goes back to before that one. */
  private operationFor({ since, until }: Comparison): Operation & { readonly kind: 'rewind' } {
    const command = this.request.commandFor(since.revision);
    const begun = this.backend.operations.find((one) => one.command === command);
    const undoRevision = begun?.kind === 'rewind' ? begun.undoRevision : until.revision;
    return { kind: 'rewind', command, pattern: this.request.pattern, undoRevision };
  }

  /** A rewind of all keys leaves nothing of what these have written. */
  private supersedes({ kind }: Operation): boolean {
    return this.request.pattern === undefined && (kind === 'rewind' || kind === 'reset' || kind === 'import');
  }

  private withKeys<T>(timeoutMs: number, work: (keys: Keys) => Promise<T>): Promise<T> {
    return withOwnKeys(this.backend, { nodes: null, timeoutMs }, this.options.signal, work);
  }

  private async write(keys: Keys, { added, aged, changed, removed, since }: Comparison): Promise<void> {
    const { backend, options } = this;
    const send = (words: readonly BinaryString[], call?: CallOptions): Promise<Reply> => {
      this.checksums.push(commandChecksum(words));
      return keys.send(words, call);
    };
    const clocks = clusterClocks(backend, keys, options.timeoutMs);
    const loader = new KeyLoader({ send }, loadTraitsOf(backend), undefined, { clocks });
    let done = 0;
    for (let part = await this.past.reverse(); part !== null; part = await this.past.reverse()) {
      await writePart(loader, part, since.timeMs);
      done += part.surplus.length + part.expiries.length + part.records.filter(beginsKey).length;
      options.onProgress?.(
        `Rewound ${formatNumber(done)} of ${formatNumber(added + aged + changed + removed)} keys`,
      );
    }
    await loader.finish();
  }

  /** The rewind is complete, so a failure here only leaves these questions open. */
  private async review(sinceRevision: number, undoRevision: number): Promise<Omit<Rewound, 'comparison'>> {
    const { checksums, past, request } = this;
    const unknown = (error: unknown): null => {
      if (error instanceof UserError || this.options.signal.aborted) return null;
      throw error;
    };
    const otherWrites = await past
      .refresh()
      .then(() => past.otherWrites(sinceRevision, { pattern: request.pattern }, checksums))
      .catch(unknown);
    const isLost = (error: unknown): boolean => error instanceof UserError && error.code === 'OUT_OF_REACH';
    const canUndo = await past.check({ revision: undoRevision }).then(
      () => true,
      (error: unknown) => !isLost(error),
    );
    return { otherWrites, undoRevision: canUndo ? undoRevision : null };
  }
}

/** Each key gets the time to live that it had at `thenMs`, counted from now. */
async function writePart(
  loader: KeyLoader,
  { expiries, records, surplus }: Reversal,
  thenMs: number,
): Promise<void> {
  const fromNow = (keys: readonly ArchivedKey[]): readonly ArchivedKey[] => {
    const shiftMs = Date.now() - thenMs;
    return keys.map((key) => ({
      ...key,
      expiresAtMs: key.expiresAtMs === null ? null : key.expiresAtMs + shiftMs,
    }));
  };
  // The loader leaves out a key that has expired, which must not keep its later value.
  const fleeting = records.filter(
    (key) => beginsKey(key) && (key.expiresAtMs ?? Infinity) - thenMs < SHORT_TTL_MS,
  );
  await loader.delete([...surplus.map((name) => ({ ...name, value: '', expiresAtMs: null })), ...fleeting]);
  await loader.load(fromNow(records));
  await loader.expire(fromNow(expiries.map((name) => ({ ...name, value: '' }))));
}
