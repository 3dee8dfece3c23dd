/** Keeps the paths of Unix sockets short enough for every supported system. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** macOS has 104 bytes for such a path, with its terminator. */
const SOCKET_PATH_BYTES_MAX = 103;

export function fitsSocketAddress(path: string): boolean {
  return Buffer.byteLength(path) <= SOCKET_PATH_BYTES_MAX;
}

/** The user's temporary folder if a socket can have `relativePath` in it, and otherwise that of the system. */
export function temporaryFolderForSocket(relativePath: string): string {
  return fitsSocketAddress(join(tmpdir(), relativePath)) ? tmpdir() : '/tmp';
}
