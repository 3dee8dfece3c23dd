/**
 * A _pin_ keeps the history that a rewind started from. The plan of a rewind passes through the log, so one that fails could otherwise push
 * its own point out of reach. A pin is a folder in the past of each node, with hard links to that node's snapshots and segments. It costs
 * nothing until the node drops those files, and does not grow with further attempts.
 *
 * A pin is deleted when a rewind to one of its points succeeds, by the second SNAPSHOT, with the rest of the past, or when there are too many
 * newer ones (`server/past/timelines.ts`).
 */
import { join } from 'node:path';
import { PAST_FOLDER } from '../../contracts/past/past.js';
import { FORMATS } from '../../contracts/versions/formats.js';
import type { MachineDisk } from './files/machine-disk.js';

const PREFIX = `pin.${FORMATS.pin.version}`;
/** The first snapshot that a user asks for leaves this file in a pin, and the second deletes the pin. */
const AGED_FILE = 'aged';

export interface Pin {
  /** The revision at which the history began. After a recovery it differs, and the same revisions mean other entries. */
  readonly beginning: number;
  /** Where the pinned history ends, as in `PastSource`. */
  readonly commitIndex: number;
  readonly term: number;
}

export function pinFolder(dataFolder: string, { beginning, commitIndex, term }: Pin): string {
  return join(dataFolder, PAST_FOLDER, [PREFIX, beginning, term, commitIndex].join('-'));
}

/** The pins that any of the nodes has, newest first. */
export async function listPins(disk: MachineDisk, dataFolders: readonly string[]): Promise<readonly Pin[]> {
  const lists = dataFolders.map((folder) => disk.list(join(folder, PAST_FOLDER)).catch(() => []));
  const pins = [...new Set((await Promise.all(lists)).flat())].flatMap((name) => {
    const [, prefix, ...numbers] = /^(.+)-(\d+)-(\d+)-(\d+)$/.exec(name) ?? [];
    const [beginning = 0, term = 0, commitIndex = 0] = numbers.map(Number);
    return prefix === PREFIX ? { beginning, term, commitIndex } : [];
  });
  return pins.sort((one, other) => other.term - one.term || other.commitIndex - one.commitIndex);
}

export async function deletePin(disk: MachineDisk, dataFolders: readonly string[], pin: Pin): Promise<void> {
  for (const folder of dataFolders) await disk.removeFolder(pinFolder(folder, pin));
}

/** Like the rest of the history, a pin survives one snapshot that the user asks for, but not a second one. */
export async function agePins(disk: MachineDisk, dataFolder: string): Promise<void> {
  for (const pin of await listPins(disk, [dataFolder])) {
    const mark = join(pinFolder(dataFolder, pin), AGED_FILE);
    if (disk.exists(mark)) await deletePin(disk, [dataFolder], pin);
    else await disk.createEmpty(mark).catch(() => deletePin(disk, [dataFolder], pin));
  }
}
