/** Detects changes to a data folder by the sizes and times of its files. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** Two stamps are equal if nothing was written between them. An inaccessible file is compared by its error. */
export async function dataFolderStamp(dataFolder: string): Promise<string> {
  const stamps: string[] = [];
  const groups = (await namesIn(join(dataFolder, 'groups'))).map((name) => join('groups', name));
  for (const folder of ['', 'log', 'snapshots', ...groups]) {
    const path = join(dataFolder, folder);
    for (const name of ['.', ...(await namesIn(path))])
      stamps.push(`${name} ${await stampOf(join(path, name))}`);
  }
  return stamps.join('\n');
}

async function namesIn(folder: string): Promise<readonly string[]> {
  try {
    const names = await readdir(folder);
    return names.sort();
  } catch {
    return [];
  }
}

async function stampOf(path: string): Promise<string> {
  try {
    const { ino, size, mtimeNs } = await stat(path, { bigint: true });
    return `${ino} ${size} ${mtimeNs}`;
  } catch (error) {
    return String(error);
  }
}
