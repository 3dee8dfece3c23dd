/**
 * What the user must learn from a start or a stop of nodes. Nearly every command can cause one, so the notices wait here until the command has a
 * good moment to print them.
 */
import type { Home } from './home.js';

/** By the folder of a home. */
const waiting = new Map<string, Set<string>>();

/** `text` consists of whole lines. A text that is already waiting is shown once. */
export function leaveNotice(home: Home, text: string): void {
  waiting.set(home.folder, (waiting.get(home.folder) ?? new Set<string>()).add(text));
}

/** See `Clusters.takeNotices`. */
export function takeNotices(home: Home): readonly string[] {
  const notices = [...(waiting.get(home.folder) ?? [])];
  waiting.delete(home.folder);
  return notices;
}
