/** Timeline notes that no node reports: process changes seen by the dashboard, and actions taken in it. */
import type { ProcessState } from '../observation.js';
import type { Account, Tone } from './timeline-entry.js';

/** The note for a change of a node's process; null if nothing changed, or if the node reports it itself. */
export function processChange(
  id: string,
  before: ProcessState,
  after: ProcessState,
  timeMs: number,
): Account | null {
  if (before === after || before === 'unknown') return null;
  const trouble = (kind: string, text: string): Account => ({
    ...noted(kind, id, timeMs, 'trouble', text),
    lost: id,
  });
  if (after === 'crashed') return trouble('exited', `${id} crashed: its process is gone`);
  if (after === 'stopped') return trouble('exited', `${id} stopped`);
  if (after === 'paused') return trouble('paused', `${id} is paused: its process is frozen`);
  if (before !== 'paused') return null;
  return { ...noted('resumed', id, timeMs, 'good', `${id} resumed`), found: id };
}

/** `node`: null if the note may concern every node. */
export function noted(kind: string, node: string | null, timeMs: number, tone: Tone, text: string): Account {
  return {
    kind,
    key: `${kind} ${node ?? ''} ${timeMs} ${text}`,
    node,
    reporter: null,
    timeMs,
    orderMs: timeMs,
    names: [],
    refusals: [],
    isMain: true,
    lost: null,
    found: null,
    tone,
    toText: () => text,
  };
}
