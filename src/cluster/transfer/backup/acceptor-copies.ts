/**
 * Copies the keys of a Paxos cluster as they were at one moment. No node has every value, so the acceptors all freeze their registers, and the
 * value with the highest ballot counts for each key. Their pieces arrive in nearly the same order, so memory holds only a few of them, and the
 * keys that are written during the copy.
 */

import type { ArchivedPiece } from '../../../contracts/archive/record.js';
import { type CopiedRegister, readRegisterPiece } from '../../../contracts/archive/register-piece.js';
import {
  ACCEPTOR_FIELDS,
  type AcceptorReport,
  type BackupReport,
} from '../../../contracts/report/backup-report.js';
import { readFields } from '../../../contracts/report/fields.js';
import { isQuorum } from '../../../protocols/consensus/quorum.js';
import { ClientError } from '../../api/client-error.js';
import { type CopiedKeys, type KeyCopies, readPieces } from './copied-keys.js';
import { BOUND, type CopyOptions, type HeldBackend, HeldNodes, patiently } from './held-nodes.js';

export interface Acceptor {
  readonly id: string;
  readonly report: AcceptorReport;
  readonly pieces: AsyncIterator<ArchivedPiece, void>;
}

export class AcceptorCopies implements KeyCopies {
  /** `byKey` would read each key at a moment of its own, so it only reports. */
  constructor(
    private readonly backend: HeldBackend,
    private readonly byKey: Pick<KeyCopies, 'report'>,
    private readonly options: CopyOptions,
  ) {}

  report(): Promise<BackupReport> {
    return this.byKey.report();
  }

  async open(): Promise<CopiedKeys> {
    // Without a majority, this fails before any write is held.
    await this.report();
    return patiently(this.options, async () => {
      const nodes = await HeldNodes.open(this.backend, this.options);
      try {
        const acceptors = await nodes.during(() => freezeAll(nodes));
        // This report is later than the moment, so no key has a higher token.
        return { report: await this.report(), pieces: newestValues(acceptors), close: () => nodes.close() };
      } catch (error) {
        nodes.close();
        throw error;
      }
    });
  }
}

/** The acceptors that know the newest members. */
async function freezeAll({ connections }: HeldNodes): Promise<readonly Acceptor[]> {
  const frozen = await Promise.all(
    [...connections].map(async ([id, { keys }]) => {
      const reply = await keys.send(['BACKUP', 'FREEZE'], BOUND);
      return reply === null
        ? []
        : [{ id, report: readFields(ACCEPTOR_FIELDS, reply), pieces: readPieces(keys) }];
    }),
  );
  const version = Math.max(...frozen.flat().map(({ report }) => report.version));
  const acceptors = frozen.flat().filter(({ report }) => report.version === version);
  if (!isMajority(acceptors))
    throw new ClientError('NO_QUORUM', 'no majority of the nodes could be copied', 'see `conclave status`');
  return acceptors;
}

function isMajority(acceptors: readonly Acceptor[]): boolean {
  const [first] = acceptors;
  return first !== undefined && isQuorum(first.report, (voter) => acceptors.some(({ id }) => id === voter));
}

/** It goes on without an acceptor that fails, as long as the others are a majority. */
export async function* newestValues(acceptors: readonly Acceptor[]): AsyncGenerator<ArchivedPiece, void> {
  const reached = new Map(acceptors.map((acceptor) => [acceptor, 0]));
  const newest = new Map<string, CopiedRegister>();
  const advance = async (acceptor: Acceptor): Promise<void> => {
    const next = await acceptor.pieces.next();
    const piece = next.done ? null : readRegisterPiece(next.value.bytes);
    reached.set(acceptor, piece?.reached ?? Number.POSITIVE_INFINITY);
    for (const register of piece?.registers ?? []) {
      const known = newest.get(register.name);
      if (known === undefined || known.rank < register.rank) newest.set(register.name, register);
    }
  };
  for (let complete = 0; complete < Number.POSITIVE_INFINITY;) {
    for (const [acceptor, place] of reached) {
      if (place > complete) continue;
      await advance(acceptor).catch((error: unknown) => {
        reached.delete(acceptor);
        if (!(error instanceof ClientError && isMajority([...reached.keys()]))) throw error;
      });
    }
    complete = Math.min(...reached.values());
    yield takeBefore(newest, complete);
  }
}

function takeBefore(registers: Map<string, CopiedRegister>, end: number): ArchivedPiece {
  const keys: Uint8Array[] = [];
  for (const { name, place, records } of registers.values()) {
    if (place >= end) continue;
    registers.delete(name);
    if (records.length > 0) keys.push(records);
  }
  return { keyCount: keys.length, bytes: Buffer.concat(keys) };
}
