/**
 * Loads CommonJS bundles with the bytecode of an earlier start, because compiling takes a large part of the start of a node. The
 * cache of Node.js itself needs 22.1, and is saved at the exit, which a killed node never reaches.
 */
import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { replaceFile } from './replace-file.js';

/** V8 compiles a function at its first call, so the cache is saved once the program has done some work. */
const SAVE_AFTER_MS = 150;
const CHECKSUM_BYTES = 4;

const modules = new Map<string, { exports: unknown }>();

/**
 * Like `require`, for a bundle and its chunks. Only the owner of the bundle uses `cacheFolder`, so no one runs the bytecode of
 * another user, and root leaves no files in the installation of a user.
 */
export function requireCached(file: string, cacheFolder: string): unknown {
  const known = modules.get(file);
  if (known !== undefined) return known.exports;
  const loaded = { exports: {} };
  modules.set(file, loaded);
  const requirePackage = createRequire(file);
  const requireAny = (name: string): unknown =>
    name.startsWith('.') ? requireCached(join(dirname(file), name), cacheFolder) : requirePackage(name);
  compile(file, cacheFolder).runInThisContext()(loaded.exports, requireAny, loaded, file, dirname(file));
  return loaded.exports;
}

function compile(file: string, cacheFolder: string): Script {
  const source = readFileSync(file);
  const code = `(function (exports, require, module, __filename, __dirname) {${source}\n})`;
  if (!isOwn(file)) return new Script(code, { filename: file });
  // V8 rejects bytecode from another version or other flags, so each has its own file.
  const variant = crc32(
    [process.version, process.arch, process.env.NODE_OPTIONS, ...process.execArgv].join(),
  );
  const cacheFile = join(cacheFolder, `${basename(file)}.${variant}`);
  // The bytecode holds the path for stack traces.
  const sourceChecksum = crc32(source, crc32(file));
  const cachedData = readCache(cacheFile, sourceChecksum);
  const script = new Script(code, { filename: file, cachedData });
  if (cachedData === undefined || script.cachedDataRejected)
    setTimeout(() => saveCache(cacheFile, sourceChecksum, script), SAVE_AFTER_MS).unref();
  return script;
}

function isOwn(file: string): boolean {
  return statSync(file).uid === process.getuid?.();
}

/** V8 notices neither damage nor a changed source of the same length, so the checksum covers both. */
function readCache(file: string, sourceChecksum: number): Buffer | undefined {
  try {
    if (!isOwn(file)) return undefined;
    const content = readFileSync(file);
    const bytecode = content.subarray(0, -CHECKSUM_BYTES);
    return content.readUInt32LE(bytecode.length) === crc32(bytecode, sourceChecksum) ? bytecode : undefined;
  } catch {
    return undefined;
  }
}

function saveCache(file: string, sourceChecksum: number, script: Script): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    const bytecode = script.createCachedData();
    const content = Buffer.concat([bytecode], bytecode.length + CHECKSUM_BYTES);
    content.writeUInt32LE(crc32(bytecode, sourceChecksum), bytecode.length);
    replaceFile(file, content, { mode: 0o644, flag: 'wx' });
  } catch {
    // On a disk that is full or read-only, the next start compiles again.
  }
}
