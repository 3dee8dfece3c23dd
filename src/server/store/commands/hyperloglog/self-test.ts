/** PFSELFTEST: checks that the two encodings agree, and that the error of a count is small. It is brief, so that it needs no pause. */
import { ErrorReply, OK, type Reply } from '../../../../base/resp/reply.js';
import { Counter } from './counter.js';
import { estimate } from './estimate.js';
import { REGISTER_COUNT } from './sparse.js';

const CHECKPOINTS = [1, 10, 100, 1000, 10_000];
/** Six times the standard error. */
const RELATIVE_ERROR_MAX = (6 * 1.04) / Math.sqrt(REGISTER_COUNT);

export function selfTest(): Reply {
  const [sparse, dense] = [new Counter(), new Counter()];
  dense.makeDense();
  let added = 0;
  for (const checkpoint of CHECKPOINTS) {
    for (; added < checkpoint; added += 1) {
      if (sparse.add(`${added}`) !== dense.add(`${added}`)) return failure('the encodings disagree', added);
    }
    const { registers } = new Counter(sparse.value);
    if (Buffer.compare(registers, dense.registers) !== 0) return failure('the registers differ', added);
    if (Math.abs(Number(estimate(registers)) - added) > RELATIVE_ERROR_MAX * added)
      return failure('the count is too far off', added);
  }
  return OK;
}

function failure(what: string, added: number): ErrorReply {
  return new ErrorReply(`ERR TESTFAILED ${what} after ${added} elements`);
}
