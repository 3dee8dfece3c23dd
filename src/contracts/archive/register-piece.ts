/**
 * A piece of what one Paxos acceptor had accepted at the moment of a backup. It has a place (float64), and then for each register its name, its
 * place, its rank and the records of its key. A place counts the databases, and within each the hashes of the keys.
 */
import type { OutputBuffer } from '../../base/bytes/output-buffer.js';
import { PayloadReader } from '../../base/bytes/payload-reader.js';

export interface CopiedRegister {
  readonly name: string;
  readonly place: number;
  /** A text that sorts as the ballot of the value does. */
  readonly rank: string;
  /** Empty if the key is deleted or has expired. */
  readonly records: Uint8Array;
}

export interface RegisterPiece {
  /** All registers before this place are in this piece or an earlier one. Some later ones may be, too. */
  readonly reached: number;
  readonly registers: readonly CopiedRegister[];
}

export function writeRegisterPiece(output: OutputBuffer, { reached, registers }: RegisterPiece): void {
  output.writeFloat64(reached);
  for (const { name, place, rank, records } of registers) {
    output.writeString(name);
    output.writeFloat64(place);
    output.writeString(rank);
    output.writeCount(records.length);
    output.writeBytes(records);
  }
}

/** Throws `MalformedBytesError`. */
export function readRegisterPiece(bytes: Uint8Array): RegisterPiece {
  const reader = new PayloadReader(bytes);
  const reached = reader.readFloat64();
  const registers: CopiedRegister[] = [];
  while (reader.position < bytes.length) {
    const name = reader.readString();
    const place = reader.readFloat64();
    const rank = reader.readString();
    const length = reader.readCount();
    reader.pass(length);
    registers.push({
      name,
      place,
      rank,
      records: bytes.subarray(reader.position - length, reader.position),
    });
  }
  return { reached, registers };
}
