/** Each group has a folder for its snapshot and its record of a loss. The shared log decides which groups exist. */
import { join } from 'node:path';
import type { GroupId } from '../../../protocols/consensus/types.js';
import { attempt } from '../files/disk-attempt.js';
import type { FileSystem } from '../files/file-system.js';
import { addLoss, type Loss, readLoss } from '../loss.js';

export const GROUPS_FOLDER = 'groups';

/** The record of a replica that is moving to this node. */
export const NEW_REPLICA: Loss = { of: 'disk', reason: 'the replica is new on this node' };

export function groupFolder(dataFolder: string, group: GroupId): string {
  return join(dataFolder, GROUPS_FOLDER, String(group));
}

/** All methods throw DiskFailureError. `prepare` and `addLoss` resolve once their change is durable. */
export class GroupFolders {
  constructor(
    private readonly fileSystem: FileSystem,
    private readonly dataFolder: string,
  ) {}

  pathOf(group: GroupId): string {
    return groupFolder(this.dataFolder, group);
  }

  /** Makes folders that have nothing but the record of `loss`. */
  async prepare(groups: readonly GroupId[], loss: Loss | null): Promise<void> {
    await Promise.all(groups.map((group) => this.empty(group)));
    await this.syncGroups(groups);
    await this.sync(join(this.dataFolder, GROUPS_FOLDER));
    await this.sync(this.dataFolder);
    if (loss !== null) for (const group of groups) await this.addLoss(group, loss);
  }

  /** Empties the folders of all other groups, which a crash has left behind, and makes those of `groups` durable as they are. */
  async keepOnly(groups: readonly GroupId[]): Promise<void> {
    // Listing creates a folder that is missing, which could not be synced.
    await Promise.all(groups.map((group) => this.list(this.pathOf(group))));
    await this.syncGroups(groups);
    const found = (await this.list(join(this.dataFolder, GROUPS_FOLDER))).map(Number);
    for (const group of found)
      if (Number.isInteger(group) && !groups.includes(group)) await this.empty(group);
  }

  /** A power failure may bring the files back, until `keepOnly` or `prepare` removes them again. */
  async empty(group: GroupId): Promise<void> {
    const folder = this.pathOf(group);
    const paths = (await this.list(folder)).map((name) => join(folder, name));
    for (const path of paths) await attempt(path, 'remove', () => this.fileSystem.remove(path));
  }

  lossOf(group: GroupId): Promise<Loss | null> {
    return readLoss(this.fileSystem, this.pathOf(group));
  }

  async addLoss(group: GroupId, loss: Loss): Promise<void> {
    await addLoss(this.fileSystem, this.pathOf(group), loss);
  }

  /** Even if this process changed nothing: a killed one may have left changes that a power failure would undo. */
  private async syncGroups(groups: readonly GroupId[]): Promise<void> {
    await Promise.all(groups.map((group) => this.sync(this.pathOf(group))));
  }

  private list(folder: string): Promise<readonly string[]> {
    return attempt(folder, 'read', () => this.fileSystem.list(folder));
  }

  private sync(folder: string): Promise<void> {
    return attempt(folder, 'sync', () => this.fileSystem.syncFolder(folder));
  }
}
