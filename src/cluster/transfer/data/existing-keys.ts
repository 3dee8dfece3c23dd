/** Finds the keys of a cluster that a backup would replace. */
import { KEY_BYTES_MAX } from '../../../base/resp/limits.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { type ArchivedKey, beginsKey } from '../../../contracts/archive/record.js';
import type { Keys } from '../../api/keys.js';
import type { ArchiveFile } from '../backup/archive-file.js';

/** Each key is asked for alone, since the engine may take only one key or slot in a command. */
const KEYS_AT_ONCE = 500;

export interface ExistingKeys {
  readonly count: number;
  /** Null if there is none. */
  readonly example: BinaryString | null;
}

export async function findExistingKeys(
  archive: ArchiveFile,
  keys: Pick<Keys, 'send'>,
  onProgress: (checked: number) => void,
): Promise<ExistingKeys> {
  let [checked, count] = [0, 0];
  let example: BinaryString | null = null;
  await archive.read(async (records) => {
    const loaded = records.filter(isLoaded);
    for (const database of new Set(loaded.map((one) => one.database))) {
      await keys.send(['SELECT', String(database)]);
      const names = loaded.filter((one) => one.database === database).map(({ key }) => key);
      for (let start = 0; start < names.length; start += KEYS_AT_ONCE) {
        const some = names.slice(start, start + KEYS_AT_ONCE);
        const replies = await Promise.all(some.map((name) => keys.send(['EXISTS', name])));
        const found = some.filter((_, at) => Number(replies[at]) > 0);
        example ??= found[0] ?? null;
        count += found.length;
        checked += some.length;
        onProgress(checked);
      }
    }
  });
  return { count, example };
}

/** The loader leaves out a key that has expired, and explains one that is too long. */
function isLoaded(record: ArchivedKey): boolean {
  const { expiresAtMs, key } = record;
  return (
    beginsKey(record) && key.length <= KEY_BYTES_MAX && (expiresAtMs === null || expiresAtMs > Date.now())
  );
}
