/** Programs that are installed on this machine. */
import { execFile } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { promisify } from 'node:util';

/** The absolute path of a program; null if it is not installed. */
export function findProgram(name: string, environment: NodeJS.ProcessEnv): string | null {
  const folders = (environment.PATH ?? '').split(delimiter).filter(Boolean);
  return folders.map((folder) => resolve(folder, name)).find(isExecutable) ?? null;
}

/** The first version number that it prints. */
export async function versionOf(program: string): Promise<string> {
  const unknown = 'unknown version';
  try {
    const { stdout } = await promisify(execFile)(program, ['--version']);
    return /\d+\.\d+\.\d+/.exec(stdout)?.[0] ?? unknown;
  } catch {
    return unknown;
  }
}

/** Whether this user may run the file. */
export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
