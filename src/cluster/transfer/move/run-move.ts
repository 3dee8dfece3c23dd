/**
 * Runs `conclave move`: makes the keys of one cluster equal to those of another one. A pass skips what is there already, so
 * no position is saved: after an interruption, another pass continues.
 */

import { UserError } from '../../../base/errors/user-error.js';
import { InterruptedError, isAbort } from '../../../base/system/interruption.js';
import type { Progress } from '../../../base/system/progress.js';
import { formatCount, formatNumber } from '../../../base/text/count.js';
import { ClientError, explainClientError } from '../../api/client-error.js';
import type { Operation } from '../../api/operation.js';
import { moveCommand } from '../../api/operation-commands.js';
import { KeyLoader, LoadCounts } from '../backup/key-loader.js';
import { PartialKeys } from '../backup/partial-keys.js';
import { raiseTokens } from '../backup/raise-tokens.js';
import { claimTarget, type MoveRequest, scopeOf, targetNotEmpty } from './claim-target.js';
import { type Compared, equalize, type Sides } from './equalize.js';
import { withSide } from './with-side.js';

/** Enough for a source that is written to, unless it changes faster than it can be copied. */
const PASSES_MAX = 5;
/** How often a pass is repeated because a node was lost. */
const FAILURES_MAX = 10;
/** The fingerprints of so many keys take 64 MiB. */
const SLICE_KEYS_MAX = 2 ** 21;
/** A node was lost, but its cluster may still work; or a key of Redis was replaced while it was read. */
const TEMPORARY: readonly string[] = [
  'UNREACHABLE',
  'TIMEOUT',
  'NO_QUORUM',
  'UNKNOWN_OUTCOME',
  'OVERLOADED',
  'KEY_CHANGED',
];
const CONTINUE = 'To continue, run the same command again.';

export interface Moved extends LoadCounts, Compared {
  /** Whether the last pass found the same keys on both sides. */
  readonly isComplete: boolean;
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
  /** Null until both clusters have answered: a move that fails before that leaves nothing unfinished. */
  private operation: Operation | null = null;

  constructor(
    private readonly request: MoveRequest,
    private readonly signal: AbortSignal,
    private readonly progress: Progress,
  ) {}

  async run(): Promise<Moved> {
    let isComplete = false;
    try {
      for (let pass = 1; ; pass += 1) {
        const compared = await this.pass();
        const { source, target } = compared;
        isComplete = source.keys === target.keys && source.text === target.text;
        if (isComplete || pass === PASSES_MAX) return { ...this.counts, ...compared, isComplete };
      }
    } catch (error) {
      throw this.explained(error);
    } finally {
      const { operation, request } = this;
      if (operation !== null)
        await request.to.markOperation(operation, isComplete ? 'ended' : 'stopped', request);
    }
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
          hasBegun = true;
          this.operation ??= await this.begin();
          const { wipe } = this.request;
          const refusal = wipe
            ? undefined
            : (count: number): Error => targetNotEmpty(this.request, count, ' that this move did not write.');
          return equalize(sides, {
            scope: scopeOf(this.request),
            slices,
            refusal,
            onRead: (...read) => this.report(...read),
          });
        });
      } catch (error) {
        if (!hasBegun || failures === FAILURES_MAX || !isTemporary(error)) throw error;
      }
    }
  }

  private withSides<T>(work: (sides: Sides) => Promise<T>): Promise<T> {
    const { from, prefix, timeoutMs, to } = this.request;
    const journal = to.moveJournalFile;
    return withSide(from, timeoutMs, this.signal, ({ source }) =>
      withSide(to, timeoutMs, this.signal, ({ source: target }) =>
        withSide(to, timeoutMs, this.signal, async (writer) => {
          const loader = new KeyLoader(writer, writer.traits, this.counts, {
            partial: new PartialKeys(journal, prefix),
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
  private explained(error: unknown): unknown {
    const copied = formatCount(this.counts.written, 'key');
    if (isAbort(error)) return new InterruptedError(`Interrupted after copying ${copied}. ${CONTINUE}`);
    if (!(error instanceof UserError || error instanceof ClientError)) return error;
    if (error.code === 'TARGET_NOT_EMPTY') return error;
    const { code, hint, message } = explainClientError(error);
    const next = hint === null ? CONTINUE : `${hint}\n${CONTINUE}`;
    return new UserError(code, `The move stopped after copying ${copied}: ${message}`, next);
  }
}

async function sliceCount({ source, target }: Sides): Promise<number> {
  const counts = await Promise.all([source.count(), target.count()]);
  return Math.max(1, Math.ceil(Math.max(...counts) / SLICE_KEYS_MAX));
}

function isTemporary(error: unknown): boolean {
  return (error instanceof ClientError || error instanceof UserError) && TEMPORARY.includes(error.code);
}
