/** Checks files of commands and backups as a whole, and then loads them into a cluster. */

import { basename, dirname, resolve } from 'node:path';
import { UserError, usageError } from '../../../base/errors/user-error.js';
import { formatNumber } from '../../../base/text/count.js';
import { sizeText } from '../../../base/text/figures.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { BEGINNING_BYTES, isBeginning } from '../../../contracts/archive/format.js';
import { OPERATIONS_ADVISED, OPERATIONS_MAX } from '../../../contracts/etcd/messages.js';
import type { Backend } from '../../api/backend.js';
import { deleteAllKeys } from '../../api/key-deletion.js';
import type { Keys } from '../../api/keys.js';
import { ArchiveFile } from '../backup/archive-file.js';
import { clusterClocks } from '../backup/clocks.js';
import { KeyLoader, LoadCounts, loadTraitsOf } from '../backup/key-loader.js';
import { describeBareHeads, SAVE_AGAIN } from '../backup/migrations/bare-heads.js';
import { raiseTokens } from '../backup/raise-tokens.js';
import { WRITE_MS_MIN, withOwnKeys } from '../in-place/own-keys.js';
import { type BadLines, LISTED_MAX, WHAT_LOADS } from './bad-lines.js';
import { CollectionGrowth } from './collection-growth.js';
import { CommandChecker } from './command-checker.js';
import { CommandLoader } from './command-loader.js';
import { DataInput } from './data-input.js';
import type { DataTarget } from './engine-limits.js';
import { type ExistingKeys, findExistingKeys, type ReplacingData } from './existing-keys.js';
import { type FileCommand, readRespCommands, readTextCommands } from './read-commands.js';

export interface DataOptions {
  /** The name of the cluster, for advice. */
  readonly cluster: string;
  /** How long to wait for each answer of the cluster. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly onProgress?: ((text: string) => void) | undefined;
}

export interface LoadingOptions extends DataOptions {
  /** Whether `--skip-invalid` is given. Left out if the command has no such flag. */
  readonly skipsInvalid?: boolean | undefined;
  /** Gets whole sentences, before anything is changed. */
  readonly onWarning?: ((text: string) => void) | undefined;
}

/**
 * As `--json` prints it. `ignored` counts the commands that change nothing, and `skipped` those that `--skip-invalid` has left out.
 * `expired` counts the keys that have expired since the backup.
 */
export type LoadedFile = { readonly file: string } & (
  | {
      readonly format: 'commands' | 'resp';
      readonly commands: number;
      readonly ignored: number;
      readonly skipped: number;
    }
  | { readonly format: 'backup'; readonly keys: number; readonly expired: number }
);

/** Loads the checked files in their order. Each begins in database 0. */
export type LoadData = (backend: Backend) => Promise<readonly LoadedFile[]>;

/** For each of the checked files, the keys of the cluster that it would replace. */
type FindReplaced = (backend: Backend) => Promise<readonly ExistingKeys[]>;

interface CheckedFile {
  readonly data: ReplacingData;
  load(backend: Backend, keys: Keys): Promise<LoadedFile>;
}

type OpenFile = DataInput | ArchiveFile;

const RDB_START = /^(?:REDIS\d{4}|VALKEY\d{3})/;
const RESP_START = /^(?:#.*\r\n|[\r\n])*\*\d/;

/** Calls `work` only if all files pass their check. They stay open meanwhile, so replacing one does not change what is loaded. */
export async function withCheckedData<T>(
  paths: readonly string[],
  target: DataTarget,
  options: LoadingOptions,
  work: (load: LoadData, findReplaced: FindReplaced) => Promise<T>,
): Promise<T> {
  const opened: OpenFile[] = [];
  try {
    const files: CheckedFile[] = [];
    for (const path of paths)
      files.push(await checkFile(path, target, options, opened).catch(throwUnchanged));
    const loadAll: LoadData = async (backend) => {
      const loaded: LoadedFile[] = [];
      for (const { load } of files)
        loaded.push(await withWriter(backend, options, (keys) => load(backend, keys)));
      return loaded;
    };
    const findReplaced: FindReplaced = async (backend) => {
      const onProgress = (count: number): void =>
        options.onProgress?.(`Looked for ${formatNumber(count)} keys in the cluster`);
      const found: ExistingKeys[] = [];
      for (const { data } of files)
        found.push(await withWriter(backend, options, (keys) => findExistingKeys(data, keys, onProgress)));
      return found;
    };
    return await work(loadAll, findReplaced);
  } finally {
    for (const file of opened) await file.close();
  }
}

/** Asks an etcd for its limit, so that a command beyond it is found before anything is deleted or loaded. */
export async function dataTargetOf(
  backend: Backend,
  { signal, timeoutMs }: DataOptions,
): Promise<DataTarget> {
  const { engine, sharding, traits } = backend;
  if (traits.hasOwnData) return { engine, sharding };
  const limit = await withOwnKeys(backend, { nodes: null, timeoutMs }, signal, async (keys) => {
    await findMajority(keys);
    // If etcd refuses the probe, its default is the best guess.
    return keys.send(['ETCD', 'PROBE']).then(Number, () => OPERATIONS_MAX);
  });
  return { engine, sharding, keysMax: limit < OPERATIONS_ADVISED ? limit : undefined };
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
  throw new UserError(
    error.code,
    error.message.replace(/$/m, ' Nothing was changed.'),
    error.hint,
    error.kind,
  );
}

async function checkFile(
  path: string,
  target: DataTarget,
  options: LoadingOptions,
  opened: OpenFile[],
): Promise<CheckedFile> {
  const input = await DataInput.open(path, options.signal);
  opened.push(input);
  const start = await input.start();
  if (RDB_START.test(start)) throw await rdbError(input, options.cluster);
  if (start.length < BEGINNING_BYTES || !isBeginning(Buffer.from(start, 'latin1')))
    return checkCommands(path, input, RESP_START.test(start) ? 'resp' : 'commands', target, options);
  const archive = (await input.isPlainFile())
    ? await ArchiveFile.open(path)
    : await ArchiveFile.receive(input.name, input.chunks());
  opened.push(archive);
  return checkBackup(path, archive, target, options);
}

async function checkCommands(
  file: string,
  input: DataInput,
  format: 'commands' | 'resp',
  target: DataTarget,
  { onProgress, onWarning, signal, skipsInvalid }: LoadingOptions,
): Promise<CheckedFile> {
  const { name } = input;
  const read = format === 'resp' ? readRespCommands : readTextCommands;
  async function* checked(checker: CommandChecker): AsyncGenerator<readonly FileCommand[]> {
    for await (const commands of read(input.chunks(), name)) {
      signal.throwIfAborted();
      yield checker.check(commands);
    }
    checker.end();
  }
  const first = new CommandChecker(name, target);
  const { badLines } = first;
  let total = 0;
  const refusal = (isWhole: boolean): UserError =>
    badLines.error(isWhole, total === 0 ? [WHAT_LOADS] : skippingAdvice(badLines, file, skipsInvalid));
  for await (const { length } of checked(first)) {
    total += length;
    // The input may be endless, or no file of commands at all.
    if (badLines.count > LISTED_MAX && !(skipsInvalid && badLines.canBeSkipped)) throw refusal(false);
    onProgress?.(`Checked ${formatNumber(total)} commands`);
  }
  if (badLines.count > 0) {
    if (!skipsInvalid || !badLines.canBeSkipped || total === 0) throw refusal(true);
    onWarning?.(badLines.warning(first.skipped));
  }
  if (first.growth?.warning) onWarning?.(first.growth.warning);
  const load: CheckedFile['load'] = async ({ traits }, keys) => {
    const loader = new CommandLoader(keys, traits, name, (loaded) =>
      onProgress?.(`Loaded ${formatNumber(loaded)} of ${formatNumber(total)} commands`),
    );
    // The second reading checks too, since the file may have been edited in place.
    const second = new CommandChecker(name, target);
    let count = 0;
    for await (const commands of checked(second)) {
      if (second.badLines.count > badLines.count || !second.badLines.canBeSkipped) break;
      count += commands.length;
      await loader.load(commands);
    }
    await loader.finish();
    const { ignored, skipped } = second;
    if (count === total && skipped === first.skipped)
      return { file, format, commands: loader.loaded, ignored, skipped };
    throw new UserError('FILE_FAILED', `${name} changed while it was being loaded.`, 'Load it again.');
  };
  return { data: () => checked(new CommandChecker(name, target)), load };
}

function skippingAdvice(
  { canBeSkipped }: BadLines,
  file: string,
  skipsInvalid: boolean | undefined,
): readonly string[] {
  if (!canBeSkipped)
    return skipsInvalid
      ? ['--skip-invalid does not help here, because the other lines would load wrong data.']
      : [];
  return [howToSkip('lines', file, skipsInvalid)];
}

function howToSkip(items: 'keys' | 'lines', file: string, skipsInvalid: boolean | undefined): string {
  return skipsInvalid === undefined
    ? `To load the other ${items} into a running cluster: conclave import ${shellWord(file)} --skip-invalid`
    : `To load the other ${items}, add --skip-invalid.`;
}

async function checkBackup(
  file: string,
  archive: ArchiveFile,
  { engine }: DataTarget,
  { onProgress, onWarning, signal, skipsInvalid, timeoutMs }: LoadingOptions,
): Promise<CheckedFile> {
  const growth = CollectionGrowth.under(engine);
  const content = await archive.check(signal, (bytes, records) => {
    growth?.addRecords(records, archive.name);
    onProgress?.(`Checked ${sizeText(bytes)} of ${sizeText(archive.length)}`);
  });
  if (archive.bareHeads.length > 0) {
    const lack = describeBareHeads(archive.name, archive.bareHeads, skipsInvalid ? undefined : LISTED_MAX);
    if (!skipsInvalid)
      throw usageError('BAD_DATA', lack, `${SAVE_AGAIN}\n${howToSkip('keys', file, skipsInvalid)}`);
    onWarning?.(`${lack}\nThese keys are skipped.`);
  }
  if (growth?.warning) onWarning?.(growth.warning);
  const load: CheckedFile['load'] = async (backend, keys) => {
    await raiseTokens(keys, content.highestToken ?? null);
    const counts = new LoadCounts();
    const clocks = clusterClocks(backend, keys, timeoutMs);
    const loader = new KeyLoader(keys, loadTraitsOf(backend), counts, { clocks });
    await archive.read(async (part) => {
      await loader.load(part);
      onProgress?.(`Loaded ${formatNumber(counts.written)} of ${formatNumber(content.keys)} keys`);
    });
    await loader.finish();
    return { file, format: 'backup', keys: counts.written, expired: counts.expired };
  };
  return { data: archive, load };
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
