/** Timeline notes that no node reports: what the dashboard has seen itself, and actions taken in it. */
import type { Account, Tone } from './timeline-entry.js';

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
