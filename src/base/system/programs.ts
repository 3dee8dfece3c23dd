/** Programs that are installed on this machine. The package `which` would also look in the working folder if PATH is empty or ends with a colon. */
import { accessSync, constants } from 'node:fs';
import { delimiter, resolve } from 'node:path';

/** The absolute path of a program; null if it is not installed. */
export function findProgram(name: string, environment: NodeJS.ProcessEnv): string | null {
  const folders = (environment.PATH ?? '').split(delimiter).filter(Boolean);
  return folders.map((folder) => resolve(folder, name)).find(isExecutable) ?? null;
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
