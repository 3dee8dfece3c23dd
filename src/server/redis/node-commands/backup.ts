/**
 * BACKUP BEGIN | NEXT | END: a copy of all keys, sent in pieces that the client requests one by one, so neither side
 * holds much of it. The copy belongs to the connection and ends with it. With shards, it is a copy of the selected one.
 * `backup-hold.ts` has the other subcommands.
 */

import { BytesReply, ErrorReply, OK } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { BACKUP_FIELDS, WRITTEN_FIELDS } from '../../../contracts/report/backup-report.js';
import { writeFields } from '../../../contracts/report/fields.js';
import type { Answer } from '../../replica/contract/engine.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { Uses } from '../context/server-context.js';
import { type ScopedClient, scopedEngine } from '../shards/shard-scope.js';
import { freeze, type Holder, hold, release } from './backup-hold.js';

type Caller = ScopedClient & Holder & Uses<'isClosed'>;

const NOT_BEGUN = new ErrorReply('ERR BACKUP NEXT without BACKUP BEGIN on this connection');

const NO_SHARD_SELECTED = new ErrorReply(
  'NOTSUPPORTED each shard is copied by itself. Send SHARD SELECT with its id first',
);

export const backup: NodeBehaviour<Caller> = {
  // A piece is read only after the one before it.
  run: (client, [, subcommand = '', time = ''], answer) => {
    switch (upperCase(subcommand)) {
      case 'BEGIN':
        begin(client, answer);
        return;
      case 'NEXT':
        next(client, answer);
        return;
      case 'HOLD':
        hold(client, time, answer);
        return;
      case 'FREEZE':
        answer(freeze(client));
        return;
      case 'RELEASE':
        answer(release(client));
        return;
      default:
        endCopy(client);
        answer(OK);
    }
  },
};

export function endBackup(client: Uses<'heldCopy' | 'writeHold'>): void {
  release(client);
  endCopy(client);
}

function endCopy(client: Uses<'heldCopy'>): void {
  client.heldCopy?.end();
  client.heldCopy = null;
}

function begin(client: Caller, answer: Answer): void {
  const engine = scopedEngine(client);
  if (engine instanceof ErrorReply || engine.copyKeys === null) {
    answer(engine instanceof ErrorReply ? engine : NO_SHARD_SELECTED);
    return;
  }
  engine.copyKeys((copy) => {
    if (copy instanceof ErrorReply) {
      answer(copy);
      return;
    }
    endCopy(client);
    // The connection may have ended while the copy was being opened.
    if (client.isClosed) copy.end();
    else client.heldCopy = copy;
    engine.locks.run({ type: 'floor', token: 0 }, (token) => {
      if (token instanceof ErrorReply) {
        endCopy(client);
        answer(token);
      } else {
        const report = {
          ...copy.report,
          highestToken: Number(token) || null,
          lastWritten: copy.lastWritten ?? null,
        };
        answer(writeFields({ ...BACKUP_FIELDS, ...WRITTEN_FIELDS }, report));
      }
    });
  });
}

/** The number of keys and their records; null after the last ones. */
function next(client: Caller, answer: Answer): void {
  const copy = client.heldCopy;
  if (copy === null) {
    answer(NOT_BEGUN);
    return;
  }
  copy.read((piece) => {
    if (piece === null) endCopy(client);
    if (piece === null || piece instanceof ErrorReply) answer(piece);
    else answer([piece.keyCount, new BytesReply(piece.bytes)]);
  });
}
