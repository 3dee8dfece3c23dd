/** What this node's acceptor had accepted at one moment, read piece by piece while it keeps working. A backup merges those of a majority. */

import { OutputBuffer } from '../../../../base/bytes/output-buffer.js';
import { ErrorReply } from '../../../../base/resp/reply.js';
import type { ArchivedPiece } from '../../../../contracts/archive/record.js';
import { type CopiedRegister, writeRegisterPiece } from '../../../../contracts/archive/register-piece.js';
import { KeyArchiver } from '../../../store/codec/key-archiver.js';
import type { RecordVisitor } from '../../../store/keyspace/frozen-table.js';
import { HASH_LIMIT } from '../../../store/keyspace/key-hash.js';
import { isDue } from '../../../store/keyspace/key-record.js';
import { DATABASE_COUNT } from '../../../store/keyspace/keyspace.js';
import { decodeState } from '../../../store/single-key.js';
import type { PieceSource } from '../../contract/engine.js';
import { type FrozenRegisters, type RegisterTable, registerOf } from './register-table.js';

/** Read in a few milliseconds, also if the keys are collections. */
const PIECE_BYTES = 64 * 1024;
const COUNTER_DIGITS = String(Number.MAX_SAFE_INTEGER).length;

export class AcceptorCopy implements PieceSource {
  /** Those that are not read to their end. */
  private readonly databases: FrozenRegisters[] = [];
  private readonly archiver = new KeyArchiver();
  private failure: ErrorReply | null = null;

  /** Keys that are due at `nowMs` count as deleted. */
  constructor(
    private readonly registers: RegisterTable,
    private readonly nowMs: number,
  ) {
    for (const frozen of registers.freeze()) {
      if (frozen.database < DATABASE_COUNT) this.databases.push(frozen);
      else frozen.records.end();
    }
  }

  read(answer: (piece: ArchivedPiece | ErrorReply | null) => void): void {
    const piece = this.failure ?? this.next();
    answer(this.failure ?? piece);
  }

  end(): void {
    for (const { records } of this.databases.splice(0)) records.end();
  }

  private next(): ArchivedPiece | null {
    const [frozen] = this.databases;
    if (frozen === undefined) return null;
    const { database, records } = frozen;
    const registers: CopiedRegister[] = [];
    const visit: RecordVisitor = (memory, address) => {
      const { accepted } = this.registers.registerAt(memory, address);
      if (accepted === null) return;
      const key = memory.keyText(address);
      registers.push({
        name: registerOf(database, key),
        place: database * HASH_LIMIT + memory.hash(address),
        rank: String(accepted.ballot.counter).padStart(COUNTER_DIGITS, '0') + accepted.ballot.nodeId,
        records: this.recordsOf(database, key, accepted.value.state),
      });
    };
    if (!records.read(PIECE_BYTES, visit)) this.databases.shift();
    const output = new OutputBuffer();
    writeRegisterPiece(output, { reached: database * HASH_LIMIT + records.position, registers });
    return { keyCount: registers.length, bytes: Buffer.concat(output.take()) };
  }

  private recordsOf(database: number, key: string, state: string | null): Uint8Array {
    const { archiver, nowMs } = this;
    const record = state === null ? null : decodeState(state);
    if (record !== null && !isDue(record.expiresAtMs, nowMs)) archiver.add(database, key, record, nowMs);
    const parts: Uint8Array[] = [];
    do {
      const piece = archiver.take();
      if (piece instanceof ErrorReply) this.failure = piece;
      else parts.push(piece.bytes);
    } while (!archiver.isIdle && this.failure === null);
    return Buffer.concat(parts);
  }
}
