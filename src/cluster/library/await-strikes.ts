/** Waits until a fault for single commands has struck. */
import { UserError, usageError } from '../../base/errors/user-error.js';
import { poll } from '../../base/system/poll.js';
import { formatCount } from '../../base/text/count.js';
import { durationText } from '../../base/text/duration.js';
import type { Strike } from '../../contracts/faults/journal.js';
import { type ClusterFault, type FaultControl, isSameFault } from '../api/faults/fault-control.js';

/** Resolves with the first strikes, once there are `count`. Throws `NOT_STRUCK` after the time, or as soon as the fault has ended. */
export async function awaitStrikes(
  control: Pick<FaultControl, 'journal' | 'list'>,
  fault: ClusterFault,
  count: number,
  timeoutMs: number,
): Promise<readonly Strike[]> {
  const name = `${fault.id} (${fault.text})`;
  if (fault.strikes === undefined)
    throw usageError(
      'USAGE',
      `${name} does not strike commands.`,
      'Pass the name of a fault for single commands.',
    );
  return poll({ timeoutMs }, async ({ isOver }) => {
    const hasEnded = !(await control.list()).some((other) => isSameFault(other, fault));
    const { details, matched, strikes } = await control.journal(fault);
    if (strikes >= count) return details;
    if (!isOver && !hasEnded) return undefined;
    const outcome = strikes === 0 ? 'never struck' : `struck only ${strikes} of ${count} times`;
    throw new UserError(
      'NOT_STRUCK',
      `${name} ${outcome} ${hasEnded ? 'before it ended' : `within ${durationText(timeoutMs)}`}: ${formatCount(matched, 'command')} matched.`,
      "Send the command with a Redis client: those of conclave's own client are never struck.",
    );
  });
}
