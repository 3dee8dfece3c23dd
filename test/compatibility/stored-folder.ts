/** Folders that a release wrote, each packed into one small file in `releases/`. */
import { mkdirSync, readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';

const FOLDER = fileURLToPath(new URL('../../test/compatibility/releases', import.meta.url));
const SUFFIX = '.json.br';

/** By path: the size, and the content in Latin-1 without the zeros at its end, of which logs have megabytes. */
type Packed = Record<string, readonly [size: number, content: string]>;

/** Names such as `2cb29b9-raft`. */
export function storedFolders(): readonly string[] {
  return readdirSync(FOLDER).map((name) => name.replace(SUFFIX, ''));
}

/** The paths of all files, relative to `folder`. */
export function filesIn(folder: string): readonly string[] {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  // A running node may rename a temporary file after it was listed.
  return paths.filter((path) => statSync(join(folder, path), { throwIfNoEntry: false })?.isFile()).sort();
}

export function pack(folder: string, name: string): void {
  const packed: Packed = {};
  // A process ID means nothing on another machine.
  for (const path of filesIn(folder).filter((each) => !each.endsWith('process.json'))) {
    const bytes = readFileSync(join(folder, path));
    packed[path] = [bytes.length, bytes.toString('latin1', 0, bytes.findLastIndex((byte) => byte !== 0) + 1)];
  }
  writeFileSync(join(FOLDER, name + SUFFIX), brotliCompressSync(JSON.stringify(packed)));
}

export function unpack(name: string, folder: string): void {
  const packed: Packed = JSON.parse(
    brotliDecompressSync(readFileSync(join(FOLDER, name + SUFFIX))).toString(),
  );
  for (const [path, [size, content]] of Object.entries(packed)) {
    const file = join(folder, path);
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    writeFileSync(file, content, { encoding: 'latin1', mode: 0o600 });
    truncateSync(file, size);
  }
}

export function readJson(file: string): ReturnType<typeof JSON.parse> {
  return JSON.parse(readFileSync(file, 'utf8'));
}
