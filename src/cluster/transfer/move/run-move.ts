/**
 * Runs `conclave move`: makes the keys of one cluster equal to those of another one. A pass skips what is there already, so
 * no position is saved: after an interruption, another pass continues.
 */

import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import { UserError } from '../../../base/errors/user-error.js';
import type { Progress } from '../../../base/system/progress.js';
import { formatCount, formatNumber } from '../../../base/text/count.js';
import { sizeText } from '../../../base/text/figures.js';
import { toPrintable } from '../../../base/text/printable.js';
import { explainClientError, isOperatingError, TEMPORARY_CODES } from '../../api/client-error.js';
import type { Keys } from '../../api/keys.js';
import type { Operation } from '../../api/operation.js';
import { moveCommand } from '../../api/operation-commands.js';
import { KeyLoader, LoadCounts } from '../backup/key-loader.js';
import { PartialKeys } from '../backup/partial-keys.js';
import { raiseTokens } from '../backup/raise-tokens.js';
import { type RefusedKey, RefusedKeys } from '../backup/refused-keys.js';
import { syncWrites } from '../in-place/sync-writes.js';
import { claimTarget, targetNotEmpty } from './claim-target.js';
import { type Compared, equalize, type Sides } from './equalize.js';
import { type MoveRequest, type SideConnection, scopeOf } from './move-side.js';
import { ServerHistory } from './server-history.js';
import { withSide } from './with-side.js';

/** Enough for a source that is written to, unless it changes faster than it can be copied. */
const PASSES_MAX = 5;
/** How often a pass is repeated because a node was lost. */
const FAILURES_MAX = 10;
/** The fingerprints of so many keys take 64 MiB. */
const SLICE_KEYS_MAX = 2 ** 21;
/** A node was lost, but its cluster may still work; or a key of Redis was replaced while it was read. */
const TEMPORARY = [...TEMPORARY_CODES, 'KEY_CHANGED'];
const CONTINUE = 'To continue, run the same command again.';

export interface Moved extends LoadCounts, Compared {
  /** Whether the last pass found the same keys on both sides, apart from those that cannot be copied. */
  readonly isComplete: boolean;
  /** Why not: the source changes, the target does not keep what was written, or the target evicts keys. Null if it is complete. */
  readonly obstacle: 'source' | 'target' | 'eviction' | null;
  /** While there are any, the move stays unfinished, so that the same request can copy them later. */
  readonly refused: readonly RefusedKey[];
  /** Whether a command on the target may name only keys of one slot. */
  readonly hasSlots: boolean;
}

/** If this fails or is interrupted, the same request continues. */
export async function runMove(request: MoveRequest, signal: AbortSignal, progress: Progress): Promise<Moved> {
  try {
    await claimTarget(request, signal);
    return await new Move(request, signal, progress).run();
  } finally {
    progress.clear();
  }
}

class Move {
  private readonly counts = new LoadCounts();
  private readonly servers = new ServerHistory();
  private readonly refused = new RefusedKeys();
  private readonly partial: PartialKeys;
  private hasSlots = false;
  /** Null until both clusters have answered: a move that fails before that leaves nothing unfinished. */
  private operation: Operation | null = null;

  constructor(
    private readonly request: MoveRequest,
    private readonly signal: AbortSignal,
    private readonly progress: Progress,
  ) {
    this.partial = new PartialKeys(request.to.moveJournalFile, request.prefix, () => this.syncTarget());
  }

  async run(): Promise<Moved> {
    let isComplete = false;
    try {
      let earlier: Compared | null = null;
      for (let pass = 1; ; pass += 1) {
        const compared = await this.pass();
        await this.syncTarget();
        isComplete = compared.source.equals(compared.target);
        const obstacle = isComplete ? null : this.obstacleOf(compared, earlier);
        // Further passes would only evict more keys.
        if (isComplete || obstacle === 'eviction' || pass === PASSES_MAX)
          return {
            ...this.counts,
            ...compared,
            isComplete,
            obstacle,
            refused: this.refused.all,
            hasSlots: this.hasSlots,
          };
        earlier = compared;
      }
    } catch (error) {
      throw await this.explained(error);
    } finally {
      const { operation, request } = this;
      const hasEnded = isComplete && this.refused.all.length === 0;
      if (operation !== null)
        await request.to.markOperation(operation, hasEnded ? 'ended' : 'stopped', request);
    }
  }

  /** When Redis syncs is up to its own configuration. */
  private async syncTarget(): Promise<void> {
    const { timeoutMs, to } = this.request;
    if (to.engine !== 'redis') await syncWrites(to, { signal: this.signal, timeoutMs });
  }

  /** A pass leaves the target with the keys that it found in the source, so the next one shows which side has changed. */
  private obstacleOf({ missed, source, target }: Compared, earlier: Compared | null): Moved['obstacle'] {
    if (earlier === null || missed + earlier.missed > 0) return 'source';
    const isSourceSteady = source.equals(earlier.source);
    if (this.servers.hasTargetEvicted && (isSourceSteady || target.keys < earlier.source.keys))
      return 'eviction';
    return isSourceSteady ? 'target' : 'source';
  }

  private async begin(): Promise<Operation> {
    const { from, prefix, redisFlags = '', timeoutMs, to } = this.request;
    const operation: Operation = {
      kind: 'move',
      command: moveCommand(from.name, to.name, prefix) + redisFlags,
      from: from.clusterId,
      prefix,
    };
    await to.markOperation(operation, 'running', { timeoutMs, signal: this.signal });
    return operation;
  }

  /** Repeats the pass if a node is lost, as long as both clusters still answer. */
  private async pass(): Promise<Compared> {
    for (let failures = 1; ; failures += 1) {
      let hasBegun = false;
      try {
        return await this.withSides(async (sides) => {
          const slices = await sliceCount(sides);
          await this.servers.note(sides, this.request.from.name);
          hasBegun = true;
          this.operation ??= await this.begin();
          const refusal = this.request.wipe ? undefined : (count: number): Error => this.foreignKeys(count);
          // The scope must not change within a pass, which may be in the middle of a collection.
          const [isInScope, leftOut] = [scopeOf(this.request), this.refused.copy()];
          return equalize(sides, {
            scope: (name) => isInScope(name) && !leftOut.has(name),
            slices,
            refusal,
            onRead: (...read) => this.report(...read),
          }).catch(async (error: unknown) => {
            // If this fails too, `explained` names the keys that stay incomplete.
            if (isOperatingError(error) && !isTemporary(error))
              await sides.loader.discardPartial().catch(() => undefined);
            throw error;
          });
        });
      } catch (error) {
        if (!hasBegun || failures === FAILURES_MAX || !isTemporary(error)) throw error;
      }
    }
  }

  /** A collection that is evicted while it is written continues as one that the source never had. */
  private foreignKeys(count: number): Error {
    const eviction = this.servers.hasTargetEvicted
      ? ' It evicts keys, which may have cut collections short: raise its maxmemory.'
      : '';
    return targetNotEmpty(this.request, count, ` that this move did not write.${eviction}`);
  }

  private withSides<T>(work: (sides: Sides) => Promise<T>): Promise<T> {
    const { request } = this;
    const { from, to } = request;
    const journal = to.moveJournalFile;
    return withSide(from, request, this.signal, ({ source }) =>
      withSide(to, request, this.signal, ({ source: target }) =>
        withSide(to, request, this.signal, async (writer) => {
          this.hasSlots = writer.traits.hasSlots === true;
          const loader = new KeyLoader(await withValueLimit(writer), writer.traits, this.counts, {
            clocks: writer.clocks,
            partial: this.partial,
            refused: this.refused,
          });
          const result = await work({ source, target, journal, loader });
          if (to.engine !== 'redis') await raiseTokens(writer, source.highestToken?.() ?? null);
          return result;
        }),
      ),
    );
  }

  private report(side: 'source' | 'target', read: number, about: number): void {
    const { name } = side === 'source' ? this.request.from : this.request.to;
    this.progress.update(
      `Copied ${formatCount(this.counts.written, 'key')}; read ${formatNumber(read)} of about ${formatNumber(about)} of "${name}"`,
    );
  }

  /** Says how far the move got, and how to continue. */
  private async explained(error: unknown): Promise<unknown> {
    const copied = formatCount(this.counts.written, 'key');
    if (isAbort(error)) return new InterruptedError(`Interrupted after copying ${copied}. ${CONTINUE}`);
    if (!isOperatingError(error)) return error;
    if (error.code === 'TARGET_NOT_EMPTY') return error;
    const { code, hint, message } = explainClientError(error);
    const next = hint === null ? CONTINUE : `${hint}\n${CONTINUE}`;
    const names = (await this.partial.read()).map(({ key }) => toPrintable(key)).join(', ');
    const partial = names === '' ? '' : `\nUntil the move continues, these keys may be incomplete: ${names}`;
    return new UserError(code, `The move stopped after copying ${copied}: ${message}${partial}`, next);
  }
}

async function sliceCount({ source, target }: Sides): Promise<number> {
  const counts = await Promise.all([source.count(), target.count()]);
  return Math.max(1, Math.ceil(Math.max(...counts) / SLICE_KEYS_MAX));
}

function isTemporary(error: unknown): boolean {
  return isOperatingError(error) && TEMPORARY.includes(error.code);
}

/** A server closes the connection when a value is too long, which would fail the other keys too. So such a value is never sent. */
async function withValueLimit(target: SideConnection): Promise<Pick<Keys, 'send'>> {
  const bytesMax = await target.valueBytesMax();
  const message = `The target takes no value of more than ${sizeText(bytesMax)} (proto-max-bulk-len).`;
  return {
    send: (command, options) =>
      command.some(({ length }) => length > bytesMax)
        ? Promise.reject(new UserError('TOO_LARGE', message))
        : target.send(command, options),
  };
}
