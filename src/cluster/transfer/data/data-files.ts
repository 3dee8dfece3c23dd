/** Checks files of commands and backups as a whole, and then loads them into a cluster. */

import { basename, dirname, resolve } from 'node:path';
import { UserError, usageError } from '../../../base/errors/user-error.js';
import { formatNumber } from '../../../base/text/count.js';
import { sizeText } from '../../../base/text/figures.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { BEGINNING_BYTES, isBeginning } from '../../../contracts/archive/format.js';
import type { Backend } from '../../api/backend.js';
import { deleteAllKeys } from '../../api/key-deletion.js';
import type { Keys } from '../../api/keys.js';
import { ArchiveFile } from '../backup/archive-file.js';
import { KeyLoader, loadTraitsOf } from '../backup/key-loader.js';
import { WRITE_MS_MIN, withOwnKeys } from '../backup/own-keys.js';
import { raiseTokens } from '../backup/raise-tokens.js';
import { CommandChecker } from './command-checker.js';
import { CommandLoader } from './command-loader.js';
import { DataInput } from './data-input.js';
import { type FileCommand, readRespCommands, readTextCommands } from './read-commands.js';

export interface DataOptions {
  /** The name of the cluster, for advice. */
  readonly cluster: string;
  /** How long to wait for each answer of the cluster. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly onProgress?: ((text: string) => void) | undefined;
}

/** As `--json` prints it. `expired` counts the keys that were left out because they have expired since the backup. */
export type LoadedFile = { readonly file: string } & (
  | { readonly format: 'commands' | 'resp'; readonly commands: number }
  | { readonly format: 'backup'; readonly keys: number; readonly expired: number }
);

/** Loads the checked files in their order. Each begins in database 0. */
export type LoadData = (backend: Backend) => Promise<readonly LoadedFile[]>;

type LoadFile = (backend: Backend, keys: Keys) => Promise<LoadedFile>;
type OpenFile = DataInput | ArchiveFile;

const RDB_START = /^(?:REDIS\d{4}|VALKEY\d{3})/;
const RESP_START = /^[\r\n]*\*\d/;

/** Calls `work` only if all files pass their check. They stay open meanwhile, so replacing one does not change what is loaded. */
export async function withCheckedData<T>(
  paths: readonly string[],
  options: DataOptions,
  work: (load: LoadData) => Promise<T>,
): Promise<T> {
  const opened: OpenFile[] = [];
  try {
    const loads: LoadFile[] = [];
    for (const path of paths) loads.push(await checkFile(path, options, opened).catch(throwUnchanged));
    return await work(async (backend) => {
      const loaded: LoadedFile[] = [];
      for (const load of loads)
        loaded.push(await withWriter(backend, options, (keys) => load(backend, keys)));
      return loaded;
    });
  } finally {
    for (const file of opened) await file.close();
  }
}

/** Deletes the keys of all databases. Locks, cached scripts and connections stay. */
export function emptyCluster(backend: Backend, options: DataOptions): Promise<void> {
  options.onProgress?.('Deleting all keys');
  return withWriter(backend, options, (keys) => deleteAllKeys(keys, backend.traits));
}

/** Throws within `timeoutMs` unless the cluster can serve. */
export async function requireServing(backend: Backend, { signal, timeoutMs }: DataOptions): Promise<void> {
  await withOwnKeys(backend, { nodes: null, timeoutMs }, signal, findMajority);
}

/** A read moves on to another node if the first one has lost its majority. Writes that depend on their connection could not. */
function findMajority(keys: Keys): Promise<unknown> {
  return keys.send(['EXISTS', '']);
}

function withWriter<T>(backend: Backend, options: DataOptions, work: (keys: Keys) => Promise<T>): Promise<T> {
  const timeoutMs = Math.max(options.timeoutMs, WRITE_MS_MIN);
  return withOwnKeys(backend, { nodes: null, timeoutMs }, options.signal, async (keys) => {
    await findMajority(keys);
    return work(keys);
  });
}

function throwUnchanged(error: unknown): never {
  if (!(error instanceof UserError)) throw error;
  throw new UserError(error.code, `${error.message} Nothing was changed.`, error.hint, error.kind);
}

async function checkFile(path: string, options: DataOptions, opened: OpenFile[]): Promise<LoadFile> {
  const input = await DataInput.open(path, options.signal);
  opened.push(input);
  const start = await input.start();
  if (RDB_START.test(start)) throw await rdbError(input, options.cluster);
  if (start.length < BEGINNING_BYTES || !isBeginning(Buffer.from(start, 'latin1')))
    return checkCommands(path, input, RESP_START.test(start) ? 'resp' : 'commands', options);
  const archive = (await input.isPlainFile())
    ? await ArchiveFile.open(path)
    : await ArchiveFile.receive(input.name, input.chunks());
  opened.push(archive);
  return checkBackup(path, archive, options);
}

async function checkCommands(
  file: string,
  input: DataInput,
  format: 'commands' | 'resp',
  { onProgress, signal }: DataOptions,
): Promise<LoadFile> {
  const { name } = input;
  const read = format === 'resp' ? readRespCommands : readTextCommands;
  // The second reading checks too, since the file may have been edited in place.
  async function* checked(): AsyncGenerator<readonly FileCommand[]> {
    const checker = new CommandChecker(name);
    for await (const commands of read(input.chunks(), name)) {
      signal.throwIfAborted();
      for (const command of commands) checker.check(command);
      yield commands;
    }
    checker.end();
  }
  let total = 0;
  for await (const { length } of checked()) {
    total += length;
    onProgress?.(`Checked ${formatNumber(total)} commands`);
  }
  return async ({ traits }, keys) => {
    const loader = new CommandLoader(keys, traits, name);
    let count = 0;
    for await (const commands of checked()) {
      count += commands.length;
      await loader.load(commands);
      onProgress?.(`Loaded ${formatNumber(loader.loaded)} of ${formatNumber(total)} commands`);
    }
    await loader.finish();
    if (count === total) return { file, format, commands: loader.loaded };
    throw new UserError('FILE_FAILED', `${name} changed while it was being loaded.`, 'Load it again.');
  };
}

async function checkBackup(
  file: string,
  archive: ArchiveFile,
  { onProgress, signal }: DataOptions,
): Promise<LoadFile> {
  const content = await archive.check(signal, (bytes) =>
    onProgress?.(`Checked ${sizeText(bytes)} of ${sizeText(archive.length)}`),
  );
  return async (backend, keys) => {
    await raiseTokens(keys, content.highestToken ?? null);
    const loader = new KeyLoader(keys, loadTraitsOf(backend));
    const { counts } = loader;
    await archive.read(async (part) => {
      await loader.load(part);
      onProgress?.(`Loaded ${formatNumber(counts.written)} of ${formatNumber(content.keys)} keys`);
    });
    await loader.finish();
    return { file, format: 'backup', keys: counts.written, expired: counts.expired };
  };
}

async function rdbError(input: DataInput, cluster: string): Promise<UserError> {
  const isPlain = await input.isPlainFile();
  const path = resolve(isPlain ? input.name : 'unpacked.rdb');
  const place = `--dir ${shellWord(dirname(path))} --dbfilename ${shellWord(basename(path))}`;
  return usageError(
    'RDB_FILE',
    `Only Redis can read ${input.name}, because it is an RDB file.`,
    [
      `${isPlain ? 'Serve' : 'Save it uncompressed as unpacked.rdb, and serve'} it with a Redis on a free port:`,
      `  redis-server --bind 127.0.0.1 --port 6390 --save '' ${place}`,
      'Then, in another terminal, copy its keys into an empty cluster:',
      `  conclave move --from redis://127.0.0.1:6390 --to ${cluster}`,
    ].join('\n'),
  );
}
