/** Keeps the output of `monitor` from piling up in memory while its reader is slow. */
import type { MissedCommands, SeenCommand } from '../../../contracts/trace/seen-commands.js';
import { outputDrained } from '../../terminal/standard-streams.js';

const UNREAD_BYTES_MAX = 1024 * 1024;

type Show = (seen: SeenCommand | MissedCommands) => void;

/** Like `show`, but it only counts from when too much is unread until all is read, and then shows the counts. */
export function skippingWhileUnread(show: Show, signal: AbortSignal): Show {
  const missed = new Map<string, number>();
  const showMissed = (): void => {
    for (const [node, count] of missed) show({ type: 'missed', node, count });
    missed.clear();
  };
  return (seen) => {
    if (missed.size === 0 && process.stdout.writableLength <= UNREAD_BYTES_MAX) {
      show(seen);
      return;
    }
    if (missed.size === 0) void outputDrained(signal).then(showMissed);
    missed.set(seen.node, (missed.get(seen.node) ?? 0) + (seen.type === 'missed' ? seen.count : 1));
  };
}
