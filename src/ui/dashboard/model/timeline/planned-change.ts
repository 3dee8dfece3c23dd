/** A stop in order has the same effects as a crash, such as lost connections. Only what came before them tells the two apart. */
import type { Account, TimelineEntry, Tone } from './timeline-entry.js';

/** A transfer that has not led to an election within this time has failed. */
const TRANSFER_MS_MAX = 3000;
const PROCESS_KINDS: ReadonlySet<string> = new Set(['nodeStarted', 'nodeStopping', 'stopped', 'crashed']);

/** The tone of an account that was to be expected after the entries `before` it; null for all others. */
export function plannedTone(account: Account, before: readonly TimelineEntry[]): Tone | null {
  switch (account.kind) {
    case 'replaced':
      return isStopping(account.lost, before) ? 'stop' : null;
    case 'down':
      return isStopping(account.lost, before) ? 'quiet' : null;
    case 'leaderless':
    case 'resigned':
      return isTransferring(account.orderMs, before) ? 'election' : null;
    default:
      return null;
  }
}

function isStopping(node: string | null, before: readonly TimelineEntry[]): boolean {
  const last = before.findLast(({ accounts, kind }) => PROCESS_KINDS.has(kind) && accounts[0]?.node === node);
  return last?.tone === 'stop';
}

function isTransferring(nowMs: number, before: readonly TimelineEntry[]): boolean {
  const last = before.findLast(
    ({ hasMain, kind }) => kind === 'transferStarted' || (kind === 'leader' && hasMain),
  );
  return last?.kind === 'transferStarted' && nowMs - last.timeMs <= TRANSFER_MS_MAX;
}
