/**
 * A copy of all keys. Each is linearizable by itself, but not together with the others. A key that existed before the
 * copy began is in it, unless it was deleted since.
 *
 * Most keys need no round. If a majority of the acceptors list the same acceptance as their newest, and this node knows
 * that it was chosen, then nothing newer was chosen before they were asked: a majority would have accepted that, and
 * one of the acceptors that answered would have listed it.
 */

import type { BinaryString, ErrorReply, Reply } from '../../../../base/resp/reply.js';
import type { ArchivedPiece } from '../../../../contracts/archive/record.js';
import { isSameBallot } from '../../../../protocols/paxos/ballot.js';
import { KeyArchiver } from '../../../store/codec/key-archiver.js';
import { singleCommand } from '../../../store/command.js';
import { RECORD_READ } from '../../../store/commands/internal-reads.js';
import { HASH_LIMIT } from '../../../store/keyspace/key-hash.js';
import type { Encoding } from '../../../store/keyspace/key-record.js';
import { DATABASE_COUNT } from '../../../store/keyspace/keyspace.js';
import { SingleRecord } from '../../../store/keyspace/single-record.js';
import type { Answer, KeyCopy, PaxosNodeEngine } from '../../contract/engine.js';
import { askAll } from '../../shared/ask-all.js';
import type { AcceptorFigures } from './acceptor-figures.js';
import type { KeyList, KeyPlace, KeySurvey } from './key-survey.js';
import type { PaxosParts } from './paxos-parts.js';
import { registerOf } from './register-table.js';

/** Read together. Enough to share messages and fsyncs, and few enough for a short turn. */
const KEYS_AT_ONCE = 1000;
/** Fewer keys are read together if their values are long. */
const PIECE_BYTES = 256 * 1024;

type PieceAnswer = Parameters<KeyCopy['read']>[0];

export class RegisterCopy implements KeyCopy {
  /** Where the next page begins. */
  private next: KeyPlace = { database: 0, fromHash: 0 };
  /** The database of the last page, and its keys that are still to be read. */
  private database = 0;
  private keys: readonly BinaryString[] = [];
  private agreed: KeyList['agreed'] = new Map();
  private readonly archiver = new KeyArchiver();

  constructor(
    private readonly engine: Pick<PaxosNodeEngine, 'read'>,
    private readonly core: Pick<PaxosParts['core'], 'register'>,
    private readonly survey: Pick<KeySurvey, 'list'>,
    private readonly figures: Pick<AcceptorFigures, 'keyCount'>,
  ) {}

  get report(): KeyCopy['report'] {
    return { index: null, term: null, keyCount: this.figures.keyCount };
  }

  read(answer: PieceAnswer): void {
    const { database, fromHash } = this.next;
    if (!this.archiver.isIdle) answer(this.archiver.take());
    else if (this.keys.length > 0) this.readKeys(answer);
    else if (database === DATABASE_COUNT) answer(null);
    else {
      this.survey.list({ database, fromHash }, answer, ({ agreed, keys, nextHash }) => {
        const isDone = nextHash === HASH_LIMIT;
        this.next = isDone ? { database: database + 1, fromHash: 0 } : { database, fromHash: nextHash };
        this.database = database;
        this.keys = keys;
        this.agreed = agreed;
        this.read(answer);
      });
    }
  }

  end(): void {
    this.archiver.end();
  }

  private readKeys(answer: PieceAnswer): void {
    const { database } = this;
    const keys = this.keys.slice(0, this.countForPiece());
    // A stale read is answered by this node alone, if it knows that its value is chosen.
    const read = (key: BinaryString, done: Answer): void =>
      this.engine.read(
        singleCommand([RECORD_READ, key], database),
        this.isNewest(key) ? 'stale' : 'linearizable',
        done,
      );
    // If one read fails, the keys stay to be read.
    askAll(keys, read, answer, (records) => answer(this.pieceOf(keys, records)));
  }

  /** Whether a majority lists what this node has accepted. */
  private isNewest(key: BinaryString): boolean {
    const accepted = this.core.register(registerOf(this.database, key))?.accepted ?? null;
    return accepted !== null && isSameBallot(accepted.ballot, this.agreed.get(key) ?? null);
  }

  /** How many keys to read together. Usually, this node has their values and knows how long they are. */
  private countForPiece(): number {
    let bytes = 0;
    let count = 0;
    for (const key of this.keys) {
      if (count === KEYS_AT_ONCE || bytes >= PIECE_BYTES) break;
      bytes += this.core.register(registerOf(this.database, key))?.accepted?.value.state?.length ?? 0;
      count += 1;
    }
    return count;
  }

  private pieceOf(keys: readonly BinaryString[], records: readonly Reply[]): ArchivedPiece | ErrorReply {
    for (const [place, key] of keys.entries()) {
      const record = records[place];
      // The key was deleted or has expired.
      if (!Array.isArray(record)) continue;
      const [value, expiresAtMs, encoding] = record as [BinaryString, number | null, Encoding];
      this.archiver.add(this.database, key, new SingleRecord(value, encoding, expiresAtMs));
    }
    this.keys = this.keys.slice(keys.length);
    return this.archiver.take();
  }
}
