/**
 * BACKUP HOLD | FREEZE | RELEASE: how a backup gets one moment where no single log orders the writes. It makes every node hold back its
 * writes, begins its copies, and releases the nodes. A hold belongs to its connection, and ends with it or after the time that it names.
 */

import { type BinaryString, ErrorReply, OK, type Reply } from '../../../base/resp/reply.js';
import { ACCEPTOR_FIELDS, HOLD_MS_MAX } from '../../../contracts/report/backup-report.js';
import { writeFields } from '../../../contracts/report/fields.js';
import type { Answer } from '../../replica/contract/engine.js';
import type { Uses } from '../context/server-context.js';

export type Holder = Uses<'heldCopy' | 'writeHold', 'engine' | 'scheduler'>;

const NEEDLESS = new ErrorReply(
  'NOTSUPPORTED a copy of this cluster is of one moment anyway. Send BACKUP BEGIN',
);
const BAD_TIME = new ErrorReply(`ERR BACKUP HOLD takes a time from 1 to ${HOLD_MS_MAX} milliseconds`);
const NO_ACCEPTORS = new ErrorReply('NOTSUPPORTED only Paxos has acceptors to freeze. Send BACKUP BEGIN');
/** A backup that gets this begins again. */
const NOT_HOLDING = new ErrorReply(
  'TRYAGAIN this connection holds no writes, or the time of its BACKUP HOLD is over',
);

/** Answers once the writes that had begun are answered. */
export function hold(client: Holder, time: BinaryString, answer: Answer): void {
  const { engine, scheduler } = client.server;
  const durationMs = /^\d+$/.test(time) ? Number(time) : 0;
  if (engine.holdWrites === undefined) answer(NEEDLESS);
  else if (durationMs < 1 || durationMs > HOLD_MS_MAX) answer(BAD_TIME);
  else {
    release(client);
    const held = engine.holdWrites(() => answer(OK));
    const cancel = scheduler.after(durationMs, () => release(client), false);
    client.writeHold = {
      ...held,
      release: () => {
        cancel();
        held.release();
      },
    };
  }
}

/** BACKUP NEXT then sends the registers. The reply is null at a node whose acceptor does not count. */
export function freeze(client: Holder): Reply {
  const { writeHold } = client;
  if (writeHold === null) return NOT_HOLDING;
  if (writeHold.freeze === undefined) return NO_ACCEPTORS;
  const frozen = writeHold.freeze();
  client.heldCopy?.end();
  client.heldCopy = frozen?.copy ?? null;
  return frozen && writeFields(ACCEPTOR_FIELDS, frozen.report);
}

/** The reply is an error unless the hold has lasted until now. */
export function release(client: Pick<Holder, 'writeHold'>): Reply {
  const { writeHold } = client;
  client.writeHold = null;
  writeHold?.release();
  return writeHold === null ? NOT_HOLDING : OK;
}
