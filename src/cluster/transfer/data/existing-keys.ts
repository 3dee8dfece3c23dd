/** Finds the keys of a cluster that loading a file would replace. */
import { describedWrite } from '../../../base/resp/catalog/catalog.js';
import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import { KEY_BYTES_MAX } from '../../../base/resp/limits.js';
import type { BinaryString, Words } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { type ArchivedKey, beginsKey } from '../../../contracts/archive/record.js';
import type { Keys } from '../../api/keys.js';
import type { ArchiveFile } from '../backup/archive-file.js';
import type { KeyName } from '../backup/refused-keys.js';
import type { FileCommand } from './read-commands.js';

/** Each key is asked for alone, since the engine may take only one key or slot in a command. */
const KEYS_AT_ONCE = 500;

export interface ExistingKeys {
  readonly of: 'backup' | 'file';
  readonly count: number;
  /** Null if there is none. */
  readonly example: BinaryString | null;
}

/** A backup, or what reads the checked commands of a file from its beginning. */
export type ReplacingData = ArchiveFile | (() => AsyncIterable<readonly FileCommand[]>);

type TakeNames = (names: readonly KeyName[]) => Promise<void>;

export async function findExistingKeys(
  data: ReplacingData,
  keys: Pick<Keys, 'send'>,
  onProgress: (checked: number) => void,
): Promise<ExistingKeys> {
  // Commands may name a key several times. An empty database has null, so that none of its keys is asked for.
  const existing = new Map<number, Set<BinaryString> | null>();
  let checked = 0;
  const take: TakeNames = async (names) => {
    for (const [database, all] of Map.groupBy(names, (name) => name.database)) {
      if (existing.get(database) === null) continue;
      await keys.send(['SELECT', String(database)]);
      if (!existing.has(database))
        existing.set(database, (await keys.send(['DBSIZE'])) === 0 ? null : new Set());
      const found = existing.get(database);
      for (let start = 0; found && start < all.length; start += KEYS_AT_ONCE) {
        const some = all.slice(start, start + KEYS_AT_ONCE);
        const replies = await Promise.all(some.map(({ key }) => keys.send(['EXISTS', key])));
        for (const [at, { key }] of some.entries()) if (Number(replies[at]) > 0) found.add(key);
        checked += some.length;
        onProgress(checked);
      }
    }
  };
  const isBackup = typeof data !== 'function';
  await (isBackup ? data.read((records) => take(records.filter(isLoaded))) : readReplaced(data(), take));
  const found = [...existing.values()].flatMap((names) => [...(names ?? [])]);
  return { of: isBackup ? 'backup' : 'file', count: found.length, example: found[0] ?? null };
}

/** The loader leaves out a key that has expired, and explains one that is too long. */
function isLoaded(record: ArchivedKey): boolean {
  const { expiresAtMs, key } = record;
  return (
    beginsKey(record) && key.length <= KEY_BYTES_MAX && (expiresAtMs === null || expiresAtMs > Date.now())
  );
}

/** An export has no mark, so that redis-cli can load it. Each of its keys begins with SET or DEL, and any file that has those counts. */
async function readReplaced(file: AsyncIterable<readonly FileCommand[]>, take: TakeNames): Promise<void> {
  let database = 0;
  for await (const commands of file) {
    const names = commands.flatMap(({ words }) => {
      const name = upperCase(words[0] ?? '');
      if (name === 'SELECT') database = Number(words[1]);
      return discardedKeys(name, words).map((key) => ({ database, key }));
    });
    await take(names);
  }
}

function discardedKeys(name: string, words: Words): Words {
  const command = describedWrite(name);
  if (command?.effect !== 'replaces' && command?.effect !== 'deletes') return [];
  return command.optionsIn?.(words).some((word) => upperCase(word) === 'NX') ? [] : keysOf(command, words);
}
