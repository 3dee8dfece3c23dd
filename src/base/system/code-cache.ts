/**
 * Loads CommonJS bundles with the bytecode of an earlier start, because compiling takes a large part of the start of a node or a command. With
 * the cache of Node.js itself, `conclave get` runs a tenth more instructions.
 */
import {
  accessSync,
  constants,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { replaceFile } from './replace-file.js';

/** V8 compiles a function at its first call, so the cache is saved once the program has done some work. */
const SAVE_AFTER_MS = 150;
/** A file ends with the purposes that it has served, one bit for each, and with a checksum. */
const PURPOSES_BYTES = 32;
const CHECKSUM_BYTES = 4;
/** The files of other versions go after this time. Those that are still in use are then made again. */
const KEPT_MS = 7 * 24 * 3600 * 1000;
/** V8 rejects bytecode from another version or other flags, so each has its own file. */
const VARIANT = crc32([process.version, process.arch, process.env.NODE_OPTIONS, ...process.execArgv].join());

/** A folder in `dist`, with a bundle and its chunks. */
export class CachedBundle {
  private readonly modules = new Map<string, { exports: unknown }>();
  private readonly cacheFolder: string | null;
  private readonly requirePackage: (name: string) => unknown;
  private readonly unsaved: (() => void)[] = [];

  /**
   * Each `purpose`, such as the name of a command, calls other functions, so its first run adds them to the cache. `instead` may return what
   * `require` is to return for a file.
   */
  constructor(
    private readonly folder: string,
    private readonly purpose = '',
    private readonly instead: (file: string) => unknown = () => undefined,
  ) {
    this.cacheFolder = chooseCacheFolder(dirname(folder));
    this.requirePackage = createRequire(folder + sep);
    process.once('exit', () => this.save());
  }

  /** Sets the exports of a package that the bundle requires. */
  provide(name: string, exports: unknown): void {
    this.modules.set(name, { exports });
  }

  require(file: string): unknown {
    const known = this.modules.get(file)?.exports ?? this.instead(file);
    if (known !== undefined) return known;
    const loaded = { exports: {} };
    this.modules.set(file, loaded);
    const requireAny = (name: string): unknown => {
      const path = name.startsWith('.') ? resolve(dirname(file), name) : name;
      return path.startsWith(this.folder + sep) || this.modules.has(path)
        ? this.require(path)
        : this.requirePackage(name);
    };
    this.compile(file).runInThisContext()(loaded.exports, requireAny, loaded, file, dirname(file));
    return loaded.exports;
  }

  private compile(file: string): Script {
    const source = readFileSync(file);
    const code = `(function (exports, require, module, __filename, __dirname) {${source}\n})`;
    if (this.cacheFolder === null) return new Script(code, { filename: file });
    // The bytecode holds the path for stack traces.
    const cacheFile = join(this.cacheFolder, `${basename(file)}.${crc32(file, VARIANT)}`);
    const sourceChecksum = crc32(source, crc32(file));
    const content = readCache(cacheFile, sourceChecksum);
    const script = new Script(code, { filename: file, cachedData: content?.subarray(0, -PURPOSES_BYTES) });
    const purposes = Buffer.alloc(
      PURPOSES_BYTES,
      script.cachedDataRejected ? 0 : content?.subarray(-PURPOSES_BYTES),
    );
    const isNew = addPurpose(purposes, this.purpose);
    const write = (): void => writeCache(cacheFile, sourceChecksum, [script.createCachedData(), purposes]);
    if (isNew && this.unsaved.push(write) === 1) setTimeout(() => this.save(), SAVE_AFTER_MS).unref();
    return script;
  }

  private save(): void {
    const writes = this.unsaved.splice(0);
    if (writes.length === 0 || this.cacheFolder === null) return;
    try {
      removeOldFiles(this.cacheFolder);
      for (const write of writes) write();
    } catch {
      // On a disk that is full, the next start compiles again.
    }
  }
}

/**
 * In the installation if that is the user's own and can be written, and otherwise among the temporary files. So no one runs the bytecode of
 * another user, and root leaves no files in the installation of a user. Null if there is no such place.
 */
function chooseCacheFolder(installation: string): string | null {
  const uid = process.getuid?.();
  const inInstallation = (): string | null =>
    statSync(installation).uid === uid ? join(installation, 'code-cache') : null;
  for (const candidate of [inInstallation, () => join(tmpdir(), `conclave-code-cache-${uid}`)]) {
    try {
      const folder = candidate();
      if (folder === null) continue;
      mkdirSync(folder, { recursive: true, mode: 0o755 });
      const status = lstatSync(folder);
      accessSync(folder, constants.W_OK);
      if (status.isDirectory() && status.uid === uid && (status.mode & 0o022) === 0) return folder;
    } catch {
      // The next place may do.
    }
  }
  return null;
}

/** False if it was there already. Purposes that share a bit only miss some speed. */
function addPurpose(purposes: Buffer, purpose: string): boolean {
  const bit = crc32(purpose) % (8 * PURPOSES_BYTES);
  const before = purposes.readUInt8(bit >> 3);
  purposes.writeUInt8(before | (1 << (bit & 7)), bit >> 3);
  return purposes.readUInt8(bit >> 3) !== before;
}

function removeOldFiles(folder: string): void {
  for (const name of readdirSync(folder)) {
    const changedMs = statSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (Date.now() - changedMs > KEPT_MS) rmSync(join(folder, name), { force: true });
  }
}

/** V8 notices neither damage nor a changed source of the same length, so the checksum covers both. */
function readCache(file: string, sourceChecksum: number): Buffer | undefined {
  try {
    const content = readFileSync(file);
    const checked = content.subarray(0, -CHECKSUM_BYTES);
    return content.readUInt32LE(checked.length) === crc32(checked, sourceChecksum) ? checked : undefined;
  } catch {
    return undefined;
  }
}

function writeCache(file: string, sourceChecksum: number, parts: readonly Buffer[]): void {
  const content = Buffer.concat([...parts, Buffer.alloc(CHECKSUM_BYTES)]);
  const end = content.length - CHECKSUM_BYTES;
  content.writeUInt32LE(crc32(content.subarray(0, end), sourceChecksum), end);
  replaceFile(file, content, { mode: 0o644 });
}
