/** Finds the keys of a cluster that loading a file would replace. */
import { describedWrite } from '../../../base/resp/catalog/catalog.js';
import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import { findKeys } from '../../../base/resp/catalog/key-specification.js';
import { DATABASE_COUNT, KEY_BYTES_MAX } from '../../../base/resp/limits.js';
import type { BinaryString, Words } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { type ArchivedKey, beginsKey } from '../../../contracts/archive/record.js';
import type { Keys } from '../../api/keys.js';
import type { ArchiveFile } from '../backup/archive-file.js';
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

/** A name without a key stands for its whole database. */
type TakeNames = (
  names: readonly { readonly database: number; readonly key: BinaryString | null }[],
) => Promise<void>;

export async function findExistingKeys(
  data: ReplacingData,
  keys: Pick<Keys, 'send'>,
  onProgress: (checked: number) => void,
): Promise<ExistingKeys> {
  // Commands may name a key several times.
  const databases = new Map<
    number,
    { readonly size: number; readonly found: Set<BinaryString>; isFlushed: boolean }
  >();
  let checked = 0;
  const take: TakeNames = async (names) => {
    for (const [number, all] of Map.groupBy(names, (name) => name.database)) {
      if (databases.get(number)?.size === 0) continue;
      await keys.send(['SELECT', String(number)]);
      const database = databases.get(number) ?? {
        size: Number(await keys.send(['DBSIZE'])),
        found: new Set(),
        isFlushed: false,
      };
      databases.set(number, database);
      const named = all.flatMap(({ key }) => key ?? []);
      if (named.length < all.length) {
        database.isFlushed = true;
        const example = await keys.send(['RANDOMKEY']);
        if (typeof example === 'string') database.found.add(example);
      }
      for (let start = 0; database.size > 0 && start < named.length; start += KEYS_AT_ONCE) {
        const some = named.slice(start, start + KEYS_AT_ONCE);
        const replies = await Promise.all(some.map((key) => keys.send(['EXISTS', key])));
        for (const [at, key] of some.entries()) if (Number(replies[at]) > 0) database.found.add(key);
        checked += some.length;
        onProgress(checked);
      }
    }
  };
  const isBackup = typeof data !== 'function';
  await (isBackup ? data.read((records) => take(records.filter(isLoaded))) : readReplaced(data(), take));
  const all = [...databases.values()];
  const count = all.reduce((sum, { found, isFlushed, size }) => sum + (isFlushed ? size : found.size), 0);
  const [example = null] = all.find(({ found }) => found.size > 0)?.found ?? [];
  return { of: isBackup ? 'backup' : 'file', count, example };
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
      if (name === 'FLUSHALL')
        return Array.from({ length: DATABASE_COUNT }, (_, each) => ({ database: each, key: null }));
      return discardedKeys(name, words).map((key) => ({ database, key }));
    });
    await take(names);
  }
}

function discardedKeys(name: string, words: Words): readonly (BinaryString | null)[] {
  const command = describedWrite(name);
  if (command?.effect === 'flushes') return [null];
  if (command?.effect !== 'replaces' && command?.effect !== 'deletes')
    return (command?.keys ?? []).flatMap((each) => (each.use === 'OW update' ? findKeys(each, words) : []));
  return command.optionsIn?.(words).some((word) => upperCase(word) === 'NX') ? [] : keysOf(command, words);
}
