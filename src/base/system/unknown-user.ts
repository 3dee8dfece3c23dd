/**
 * Handles a user without an entry in /etc/passwd, as under `docker run --user`. Some libraries look up the shell and the home folder
 * there while they load, and fail unless the environment has both.
 */
import { userInfo } from 'node:os';

const DEFAULTS: Readonly<Record<string, string>> = { SHELL: '/bin/sh', HOME: '/nonexistent' };

/** Returns a function that removes the defaults again. */
export function setUserDefaults(environment: NodeJS.ProcessEnv): () => void {
  const missing = Object.keys(DEFAULTS).filter((name) => !environment[name]);
  const added = missing.length === 0 || isKnownUser() ? [] : missing;
  for (const name of added) environment[name] = DEFAULTS[name];
  return () => {
    for (const name of added.splice(0)) delete environment[name];
  };
}

function isKnownUser(): boolean {
  try {
    userInfo();
    return true;
  } catch {
    return false;
  }
}
