/** What has happened to the servers of Redis on both sides since a move began. */
import { UserError } from '../../../base/errors/user-error.js';
import type { Sides } from './equalize.js';

export class ServerHistory {
  /** Both by the name of a server, as of the latest pass. */
  private readonly sourceRuns = new Map<string, string>();
  private readonly targetEvictions = new Map<string, number>();
  hasTargetEvicted = false;

  /** Call it before each pass. Throws if the source has restarted: the target may then have the only copy of its keys. */
  async note({ source, target }: Sides, sourceName: string): Promise<void> {
    for (const { name, runId } of (await source.states?.()) ?? []) {
      if ((this.sourceRuns.get(name) ?? runId) !== runId) {
        throw new UserError(
          'SOURCE_RESTARTED',
          `The server ${name} of "${sourceName}" has restarted, and may have lost keys.`,
          'Check that it has all its keys: a move deletes those that it lacks from the target.',
        );
      }
      this.sourceRuns.set(name, runId);
    }
    for (const { evictedKeys, name } of (await target.states?.()) ?? []) {
      if (evictedKeys > (this.targetEvictions.get(name) ?? evictedKeys)) this.hasTargetEvicted = true;
      this.targetEvictions.set(name, evictedKeys);
    }
  }
}
