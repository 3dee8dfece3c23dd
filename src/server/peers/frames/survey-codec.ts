/** Requests and answers between Paxos replicas about their keys, as bytes. */

import {
  type ByteSink,
  readFlag,
  readList,
  readOptional,
  writeList,
  writeOptional,
} from '../../../base/bytes/composite-fields.js';
import type { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import type { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { compareBallots } from '../../../protocols/paxos/ballot.js';
import type { InspectedRegister } from '../../replica/contract/engine.js';
import type { ListedKey, SurveyMessage } from '../../replica/contract/replica-message.js';
import {
  readAcceptance,
  readBallot,
  writeAcceptance,
  writeBallot,
} from '../../replica/engines/paxos/register-codec.js';
import { HASH_LIMIT } from '../../store/keyspace/key-hash.js';
import { INTERNAL_DATABASE } from '../../store/keyspace/keyspace.js';
import { MalformedFrameError } from './malformed-frame-error.js';
import { readRequestId } from './message-codec.js';

/** The numbers are on the wire: never renumber. */
const TYPES = [
  'listKeys',
  'keysListed',
  'inspectRegister',
  'registerInspected',
] as const satisfies readonly SurveyMessage['type'][];

/** Appends a request or an answer. */
export function encodeSurveyMessage(output: OutputBuffer, message: SurveyMessage): void {
  output.writeByte(TYPES.indexOf(message.type));
  output.writeFloat64(message.request);
  switch (message.type) {
    case 'listKeys':
      output.writeCount(message.version);
      output.writeByte(message.database);
      output.writeCount(message.fromHash);
      output.writeCount(message.countMax);
      return;
    case 'keysListed':
      output.writeByte(message.isRecovering ? 1 : 0);
      output.writeCount(message.nextHash);
      writeList(output, message.keys, writeKey);
      return;
    case 'inspectRegister':
      output.writeString(message.key);
      return;
    case 'registerInspected':
      writeOptional(output, message.register, writeRegister);
      return;
  }
}

/**
 * Decodes everything left in `reader`. Throws MalformedFrameError or MalformedBytesError if that is not
 * exactly one message.
 */
export function decodeSurveyMessage(reader: PayloadReader): SurveyMessage {
  const type = TYPES[reader.readByte()];
  if (type === undefined) throw new MalformedFrameError('unknown survey message');
  const message = readFields(reader, type, readRequestId(reader));
  reader.expectEnd();
  return message;
}

function readFields(reader: PayloadReader, type: SurveyMessage['type'], request: number): SurveyMessage {
  switch (type) {
    case 'listKeys': {
      const version = reader.readCount();
      const database = reader.readByte();
      if (database > INTERNAL_DATABASE) throw new MalformedFrameError(`${database} is not a database`);
      const fromHash = readHash(reader);
      const countMax = reader.readCount();
      if (countMax === 0) throw new MalformedFrameError('it requests no keys');
      return { type, request, version, database, fromHash, countMax };
    }
    case 'keysListed':
      return {
        type,
        request,
        isRecovering: readFlag(reader),
        nextHash: readHash(reader),
        keys: readList(reader, readKey),
      };
    case 'inspectRegister':
      return { type, request, key: reader.readString() };
    case 'registerInspected':
      return { type, request, register: readOptional(reader, readRegister) };
  }
}

function writeKey(output: ByteSink, { ballot, expiresAtMs, key }: ListedKey): void {
  output.writeString(key);
  writeBallot(output, ballot);
  output.writeFloat64(expiresAtMs);
}

function readKey(reader: PayloadReader): ListedKey {
  const listed = { key: reader.readString(), ballot: readBallot(reader), expiresAtMs: reader.readFloat64() };
  if (Number.isNaN(listed.expiresAtMs)) throw new MalformedFrameError('invalid time');
  return listed;
}

function readHash(reader: PayloadReader): number {
  const hash = reader.readCount();
  if (hash > HASH_LIMIT) throw new MalformedFrameError(`${hash} is not a hash`);
  return hash;
}

function writeRegister(output: ByteSink, { accepted, isChosen, promised }: InspectedRegister): void {
  writeBallot(output, promised);
  output.writeByte(isChosen ? 1 : 0);
  writeOptional(output, accepted, writeAcceptance);
}

function readRegister(reader: PayloadReader): InspectedRegister {
  const promised = readBallot(reader);
  const isChosen = readFlag(reader);
  const accepted = readOptional(reader, readAcceptance);
  if (accepted !== null && compareBallots(accepted.ballot, promised) > 0) {
    throw new MalformedFrameError('it accepted a ballot that it had not promised');
  }
  return { promised, accepted, isChosen };
}
